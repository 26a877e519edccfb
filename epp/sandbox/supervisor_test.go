package sandbox

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"cadastre/fsm"
	"cadastre/registry"
	"cadastre/registry/policy/document"
	"cadastre/store"
)

// TestMain is also the program of the test registries.
func TestMain(m *testing.M) {
	if len(os.Args) != 3 || os.Args[1] != "serve" {
		m.Run()
	} else if err := Serve(context.Background(), os.Args[2], &swellingInput{}, os.Stdout); err != nil {
		panic(err)
	}
}

// swellVariable has the process keep 100 MiB more with each request.
const swellVariable = "CADASTRE_TEST_SWELL"

type swellingInput struct{ kept [][]byte }

func (s *swellingInput) Read(p []byte) (int, error) {
	n, err := os.Stdin.Read(p)
	if os.Getenv(swellVariable) != "" && bytes.HasSuffix(p[:n], []byte("\n")) {
		s.kept = append(s.kept, make([]byte, 100<<20))
	}
	return n, err
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// keeperOfOne runs one test registry at a time, for the registrars reg-a and partner.
func keeperOfOne(t *testing.T) *Supervisor {
	state, err := store.Open(t.TempDir())
	must(t, err)
	t.Cleanup(func() { _ = state.Close() })
	first := &request{}
	must(t, state.Update(func(tx *store.Tx) (err error) {
		tx.BeginEntry(1, 1)
		tx.SetNow(time.Date(2027, 3, 16, 0, 0, 0, 0, time.UTC))
		tx.SetFeatureLevel(registry.MaxFeatureLevel)
		tx.Keep()
		first.Commands, err = firstCommands(&tx.ReadTx, &registry.Registrar{ID: "reg-a", Currency: "EUR"}, "password")
		tx.EndEntry()
		return err
	}))
	must(t, (&process{store: state, machine: fsm.New(state)}).answer(t.Context(), first, &reply{}))
	k := NewSupervisor(Config{
		Dir: t.TempDir(), MaxRunning: 1, Host: "127.0.0.1", State: state, Logger: slog.New(slog.DiscardHandler),
		Command: func(dir string) *exec.Cmd { return exec.CommandContext(t.Context(), os.Args[0], "serve", dir) },
	})
	must(t, k.Listen(t.Context()))
	t.Cleanup(func() { k.Close(); k.stopUnused(0) })
	return k
}

func TestRegistriesTakeTurnsAndComeBack(t *testing.T) {
	k, ctx, later := keeperOfOne(t), t.Context(), time.Date(2028, 1, 1, 0, 0, 0, 0, time.UTC)
	look := func(id registry.RegistrarID, want error) {
		t.Helper()
		if o, err := k.Status(ctx, id); !errors.Is(err, want) || (err == nil && !o.Now.Equal(later)) {
			t.Fatalf("%s: %+v, %v; want %v", id, o, err, want)
		}
	}
	must(t, k.Start(ctx, "reg-a"))
	must(t, k.Pass(ctx, "reg-a", later))
	k.stopUnused(idleTime)
	if err := k.Start(ctx, "partner"); !errors.Is(err, registry.CodeOverloaded) {
		t.Fatalf("a second one beside one in use: %v", err)
	}
	look("partner", registry.CodeObjectDoesNotExist)
	k.of("reg-a").usedAt = time.Now().Add(-time.Hour)
	k.stopUnused(idleTime)
	must(t, k.Start(ctx, "partner"))
	look("reg-a", registry.CodeOverloaded)
	if err := k.Start(ctx, "reg-a"); !errors.Is(err, registry.CodeOverloaded) { // and so it stays as it is
		t.Fatalf("afresh without room: %v", err)
	}
	k.stopUnused(0)
	look("reg-a", nil)

	k.of("reg-a").child.kill()
	look("reg-a", registry.CodeUnavailable)
	look("reg-a", nil)

	filler := filepath.Join(k.of("reg-a").dir, "filler")
	must(t, errors.Join(os.WriteFile(filler, nil, 0o600), os.Truncate(filler, roomBytes)))
	look("reg-a", registry.CodeStatusProhibits)
	must(t, k.Start(ctx, "reg-a"))
	must(t, k.Pass(ctx, "reg-a", later))
}

func TestRegistryEndsAtItsMemoryBoundAndLosesNothing(t *testing.T) {
	k, ctx, logged := keeperOfOne(t), t.Context(), &bytes.Buffer{}
	k.cfg.Logger = slog.New(slog.NewTextHandler(logged, nil))
	t.Setenv(swellVariable, "1")
	later := time.Date(2028, 1, 1, 0, 0, 0, 0, time.UTC)
	must(t, k.Start(ctx, "reg-a"))
	must(t, k.Pass(ctx, "reg-a", later))
	_ = k.Pass(ctx, "reg-a", later) // with 300 MiB it is beyond the bound, if it was not with 200 and its own
	_, _ = k.Status(ctx, "reg-a")
	if !bytes.Contains(logged.Bytes(), []byte("used up its memory")) {
		t.Fatalf("it has not ended for its memory: %s", logged)
	}
	if o, err := k.Status(ctx, "reg-a"); err != nil || !o.Now.Equal(later) {
		t.Errorf("the next process: %+v, %v", o, err)
	}
}

func TestOneNetworkLeavesRoomForOthers(t *testing.T) {
	k := NewSupervisor(Config{MaxRunning: 1, Logger: slog.New(slog.DiscardHandler)})
	first := k.connections.Enter(netip.MustParseAddr("192.0.2.0"), nil)
	for i := range 1000 {
		k.connections.Enter(netip.AddrFrom4([4]byte{192, 0, 2, byte(i)}), nil)
	}
	if k.connections.Count() >= MaxHandshakes || k.connections.Enter(netip.MustParseAddr("198.51.100.1"), nil) == nil {
		t.Error("one network has taken all places")
	}
	first.Leave()
	if k.connections.Enter(netip.MustParseAddr("192.0.2.0"), nil) == nil {
		t.Error("a place was not given back")
	}
}

func TestRecipientsOfDepositsStayBehind(t *testing.T) {
	tld := document.Default("example", []registry.ApexServer{{Name: "a.nic.example"}})
	tld.ROID, tld.Policy.Escrow = "T1-TEST", []registry.EscrowRecipient{{To: "file:///agent/"}}
	must(t, keeperOfOne(t).cfg.State.Update(func(tx *store.Tx) error {
		tx.BeginEntry(100, 1)
		defer tx.EndEntry()
		tx.PutTLD(tld)
		tx.Keep()
		commands, err := firstCommands(&tx.ReadTx, &registry.Registrar{ID: "reg-a", TLDs: []registry.DomainName{tld.Name}}, "password")
		if all := bytes.Join(commands, nil); !bytes.Contains(all, []byte("example")) || bytes.Contains(all, []byte("/agent/")) {
			t.Errorf("want the TLD without its recipient: %q", all)
		}
		return err
	}))
}
