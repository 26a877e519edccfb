package testregistry

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"cadastre/fsm"
	"cadastre/registry"
	"cadastre/store"
)

// TestMain is also the program of the test registries.
func TestMain(m *testing.M) {
	if len(os.Args) != 3 || os.Args[1] != "serve" {
		m.Run()
	} else if err := Serve(context.Background(), os.Args[2], os.Stdin, os.Stdout); err != nil {
		panic(err)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// keeperOfOne runs one test registry at a time, for the registrars reg-a and partner.
func keeperOfOne(t *testing.T) *Keeper {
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
	k := NewKeeper(Config{
		Dir: t.TempDir(), Most: 1, Host: "127.0.0.1", State: state, Logger: slog.New(slog.DiscardHandler),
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
		if o, err := k.Look(ctx, id); !errors.Is(err, want) || err == nil && !o.Now.Equal(later) {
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
