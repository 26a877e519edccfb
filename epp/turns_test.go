package epp

import (
	"context"
	"errors"
	"io"
	"slices"
	"sync"
	"testing"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/test/await"
)

// waitFor polls a condition of the test.
func waitFor(t *testing.T, what string, isSo func() bool) {
	t.Helper()
	await.True(t, testPatience, what, isSo)
}

func (t *turns) waiters() int {
	t.mu.Lock()
	defer t.mu.Unlock()
	count := 0
	for _, queue := range t.waiting {
		count += len(queue)
	}
	return count
}

// TestTurns: ten that came before wait for the one of another party, and who gives up holds up
// nobody.
func TestTurns(t *testing.T) {
	turns := newTurns(1)
	if err := turns.take(t.Context(), "first"); err != nil {
		t.Fatal(err)
	}
	served := make(chan string, 20)
	wait := func(ctx context.Context, party string) {
		before := turns.waiters()
		go func() {
			if err := turns.take(ctx, party); err != nil {
				served <- err.Error()
				return
			}
			served <- party
		}()
		waitFor(t, party+" waits", func() bool { return turns.waiters() == before+1 })
	}
	for range 10 {
		wait(t.Context(), "crowd")
	}
	leaving, leave := context.WithCancel(t.Context())
	wait(leaving, "crowd")
	wait(leaving, "impatient")
	wait(t.Context(), "single")
	leave()
	for range 2 {
		if got := <-served; got != context.Canceled.Error() {
			t.Fatalf("%s instead of the end of the wait", got)
		}
	}
	var order []string
	for range 11 {
		turns.give()
		order = append(order, <-served)
	}
	if at := slices.Index(order, "single"); at > 1 {
		t.Errorf("the order is %v", order)
	}
	turns.give()
	if turns.free != 1 || len(turns.waiting)+len(turns.order) > 0 {
		t.Errorf("%d places are free at the end, %v wait", turns.free, turns.order)
	}
}

// TestRegistrarsShareThePasswordChecks: the login of a registrar waits for one check at most,
// however many another one has sent.
func TestRegistrarsShareThePasswordChecks(t *testing.T) {
	checks, err := newPasswordChecks(1)
	if err != nil {
		t.Fatal(err)
	}
	hash := cheapHash("right")
	if err := checks.turns.take(t.Context(), "somebody"); err != nil {
		t.Fatal(err)
	}
	var verifying sync.WaitGroup
	verify := func(party, password string) {
		verifying.Go(func() {
			if _, _, err := checks.verify(t.Context(), party, hash, password); err != nil {
				t.Error(err)
			}
		})
	}
	for i := range 8 {
		verify("busy", string(rune('a'+i)))
	}
	waitFor(t, "all are queued", func() bool { return checks.turns.waiters() == 8 })
	verify("other", "right")
	waitFor(t, "the other one is queued", func() bool { return checks.turns.waiters() == 9 })
	checks.turns.give()
	verifying.Wait()
	// An outcome is dated during its turn, whereas the calls may return in any order.
	other, isKnown := checks.known[checks.digest("other", hash, "right")]
	earlier := 0
	for _, outcome := range checks.known {
		if outcome.until.Before(other.until) {
			earlier++
		}
	}
	if !isKnown || len(checks.known) != 9 || earlier > 1 {
		t.Errorf("%d of %d checks came before the other one's, which was made: %v", earlier, len(checks.known), isKnown)
	}
}

// TestAPasswordIsVerifiedOnceInAWhile: with all places taken, a login with the password of a moment
// ago goes through, and one with the password from before a change does not.
func TestAPasswordIsVerifiedOnceInAWhile(t *testing.T) {
	h := newHarness(t, Limits{PasswordChecks: 1}, io.Discard)
	h.login(t, registrarA, passwordA)
	if err := h.server.passwords.turns.take(t.Context(), "somebody"); err != nil {
		t.Fatal(err)
	}
	h.login(t, registrarA, passwordA)
	changed := cheapHash("another-secret")
	h.changeRegistrar(t, &fsmpb.RegistrarUpdate{PasswordHash: &changed})
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
	defer cancel()
	s := offline(h.server, "127.0.0.1", registrarA)
	a, err := s.applicant(t.Context(), &call{server: h.server}, registrarA)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := s.authenticate(ctx, a, passwordA); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("a password is not looked at anew after a change: %v", err)
	}
}
