package courier_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/ProtonMail/go-crypto/openpgp/packet"
	"golang.org/x/crypto/ssh"

	"cadastre/escrow"
	"cadastre/escrow/courier"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// everyStep sends the deposit of a day for each event of writing, uploading, reporting and of the
// log, with something done at that event.
func everyStep(t *testing.T, strike func(w *world, kill func()) error) {
	w := newWorld(t)
	var struck, documents []string
	for step := int32(1); len(struck) == int(step)-1; step++ {
		date := w.midnight()
		ctx, kill := context.WithCancel(t.Context())
		var seen atomic.Int32
		hit := make(chan string, 1)
		w.on(func(event string) error {
			if !strings.HasSuffix(event, "RENEW") && seen.Add(1) == step {
				hit <- event
				return strike(w, kill)
			}
			return ctx.Err()
		})
		w.n1.SendNext(ctx)
		kill()
		if len(hit) > 0 {
			struck = append(struck, <-hit)
		}
		w.on(nil)
		w.finish([]*courier.Courier{w.n2, w.n2, w.n1}[step%3]) // another node, or the same one restarted
		documents = append(documents, w.arrived("example_" + date + "_full_S1_R0")[0], w.report(date))
		if left := append(w.files("*.part"), must(filepath.Glob(w.n1.Dir+"/*"))...); len(left) > 0 || w.report(date) == "" {
			t.Fatalf("after %q: left behind %q, reported %q", struck, left, w.report(date))
		}
	}
	for _, event := range []string{"after CLAIM", "disk", "after write ryde", "before UPLOADED", "after rename sig", "after rename ryde", "after report", "after DONE"} {
		if !slices.Contains(struck, event) {
			t.Errorf("%q is not among %q", event, struck)
		}
	}
	t.Logf("%d steps", len(struck))
	lint(t, documents...)
}

func TestNodeDiesAtEveryStep(t *testing.T) {
	everyStep(t, func(_ *world, kill func()) error { kill(); return errors.New("dead") })
}

// TestNodeSleepsAtEveryStep: it wakes up when another node has done all, and goes on as if nothing
// had happened.
func TestNodeSleepsAtEveryStep(t *testing.T) {
	everyStep(t, func(w *world, _ func()) error { w.finish(w.n2); return nil })
}

func TestEscrowEveryStepFails(t *testing.T) {
	long(t)
	everyStep(t, func(*world, func()) error { return errors.New("failure") })
}

// TestFaultsAreNamed: while a fault lasts the deposit stays open with its cause, from which the
// alarms come; then it arrives, under the same name.
func TestFaultsAreNamed(t *testing.T) {
	w := newWorld(t)
	fail := func(event string, err error) func() { return func() { w.at(event, func() error { return err }) } }
	var hung atomic.Bool
	hang := func(event string) func() {
		return func() {
			hung.Store(false)
			w.n1.Stall = 500 * time.Millisecond
			w.at(event, func() error { hung.Store(true); <-t.Context().Done(); return errors.New("late") })
		}
	}
	otherHost, expired := w.recipient, w.recipient
	otherHost.HostKey = string(ssh.MarshalAuthorizedKey(newSSHKey(w.key("other")).PublicKey()))
	expired.PGPKey = newPGPKey(w.key("old.asc"), &packet.Config{KeyLifetimeSecs: 60, Time: func() time.Time { return time.Now().Add(-time.Hour) }})
	for i, c := range []struct {
		fault   func()
		problem registry.DepositProblem
	}{
		{fail("connect", errors.New("down")), registry.ProblemConnect},
		{fail("before write ryde", syscall.ENOSPC), registry.ProblemUpload},
		{fail("before write ryde", errSwallow), registry.ProblemUpload},
		{fail("before rename", os.ErrPermission), registry.ProblemUpload},
		{hang("connect"), registry.ProblemStall},
		{hang("before write ryde"), registry.ProblemStall},
		{hang("before rename ryde"), registry.ProblemStall},
		{hang("before report"), registry.ProblemICANN},
		{fail("before report", errors.New("down")), registry.ProblemICANN},
		{fail("before report", resultCode(2007)), registry.ProblemICANNRefusal},
		{func() { w.n1.ICANN.PasswordDir = t.TempDir() }, registry.ProblemICANNLogin},
		{func() { w.n1.SSHKeyFile = w.key("other") }, registry.ProblemLogin},
		{func() { w.n1.PGPKeyFile = w.key("old.asc") }, registry.ProblemOwnKey},
		{func() { w.n1.FreeBytes = func() (uint64, error) { return 1 << 20, nil } }, registry.ProblemRoom},
		{func() { w.n1.Services = escrow.Services{} }, registry.ProblemCheck}, // the schema wants an objURI
		{func() { check(w.policy("example", otherHost)) }, registry.ProblemHostKey},
		{func() { check(w.policy("example", expired)) }, registry.ProblemRecipientKey},
	} {
		date := w.midnight()
		w.n1 = w.courier("n1")
		c.fault()
		w.n1.SendNext(t.Context())
		for ; w.n1.Stall != 0 && w.n1.Stall < time.Minute && !hung.Load(); w.n1.SendNext(t.Context()) { // a busy machine stalled before the server did
			w.n1.Stall *= 2
			w.pass(time.Hour)
		}
		open := w.openDeposits()
		if len(open) != 1 || open[0].Problem != c.problem || escrow.Problem(open[0]) == "" || !open[0].DueAt.Equal(w.today().AddDate(0, 0, 1)) {
			t.Fatalf("fault %d: want problem %d, have %+v", i, c.problem, open)
		}
		w.on(nil)
		if w.n2.SendNext(t.Context()); len(w.openDeposits()) != 1 {
			t.Fatalf("fault %d: the recipient is tried again at once", i)
		}
		check(w.policy("example", w.recipient))
		w.finish(w.n2)
		if w.arrived("example_" + date + "_full_S1_R0"); len(w.files("*.part")) > 0 || w.report(date) == "" {
			t.Fatalf("fault %d: left behind %q, reported %q", i, w.files("*.part"), w.report(date))
		}
	}
}

// TestNoNameIsUsedTwice: not where the agent has taken files away before the cluster knew of them,
// nor where somebody else has brought some.
func TestNoNameIsUsedTwice(t *testing.T) {
	w := newWorld(t)
	name := "example_" + w.midnight() + "_full_S1_R"
	w.at("before ARRIVED", func() error { return errors.New("dead") })
	w.n1.SendNext(t.Context())
	w.on(nil)
	w.arrived(name + "0")
	check(errors.Join(os.Remove(w.path(name+"0.ryde")), os.WriteFile(w.path(name+"1.ryde"), nil, 0o600)))
	w.finish(w.n2)
	w.arrived(name + "2")
}

func TestFormerRecipientGetsNothing(t *testing.T) {
	for _, stop := range []func(*world) error{
		func(w *world) error { return w.policy("example") },
		func(w *world) error { return w.send(&fsmpb.EscrowSend{GiveUp: true}) },
	} {
		w := newWorld(t)
		w.midnight()
		w.at("after write ryde", func() error { return stop(w) })
		w.finish(w.n1)
		if w.arrived(); len(w.files("*")) > 0 {
			t.Errorf("the recipient has %q", w.files("*"))
		}
	}
}

func TestOneAtATime(t *testing.T) {
	w := newWorld(t)
	w.midnight()
	w.at("after CLAIM", func() error { return errors.New("slow") })
	w.n1.SendNext(t.Context())
	w.on(nil)
	for _, kind := range []fsmpb.EscrowStep_Kind{fsmpb.EscrowStep_CLAIM, fsmpb.EscrowStep_RENEW, fsmpb.EscrowStep_DONE} {
		result := w.apply(&fsmpb.Command{Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM}, Body: &fsmpb.Command_EscrowStep{EscrowStep: &fsmpb.EscrowStep{
			Tld: "example", To: w.recipient.To, DayMs: w.today().UnixMilli(), Node: "n2", Kind: kind,
		}}}, time.Second)
		if registry.Code(result.GetCode()) != registry.CodeStatusProhibits {
			t.Errorf("%s beside the node with the lease: %v", kind, result)
		}
	}
}
