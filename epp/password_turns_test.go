package epp

import (
	"context"
	"errors"
	"io"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"cadastre/fsm/fsmpb"
)

// TestRegistrarsShareThePasswordChecks: the login of a registrar waits for one check at most,
// however many another one has sent.
func TestRegistrarsShareThePasswordChecks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		checks, err := newPasswordChecks(1)
		if err != nil {
			t.Fatal(err)
		}
		hash := cheapHash("right")
		if err := checks.semaphore.Acquire(t.Context(), "somebody"); err != nil {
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
		synctest.Wait()
		verify("other", "right")
		synctest.Wait()
		verifying.Go(func() { // its turn comes after one of each party
			if err := checks.semaphore.Acquire(t.Context(), "observer"); err != nil {
				t.Error(err)
				return
			}
			defer checks.semaphore.Release()
			if _, isKnown := checks.known[checks.digest("other", hash, "right")]; !isKnown || len(checks.known) != 2 {
				t.Errorf("the first round has %d checks, with the other one's: %v", len(checks.known), isKnown)
			}
		})
		synctest.Wait()
		checks.semaphore.Release()
		verifying.Wait()
		if len(checks.known) != 9 {
			t.Errorf("%d of 9 checks were made", len(checks.known))
		}
	})
}

// TestAPasswordIsVerifiedOnceInAWhile: with all places taken, a login with the password of a moment
// ago goes through, and one with the password from before a change does not.
func TestAPasswordIsVerifiedOnceInAWhile(t *testing.T) {
	h := newHarness(t, Limits{PasswordChecks: 1}, io.Discard)
	h.login(t, registrarA, passwordA)
	if err := h.server.passwords.semaphore.Acquire(t.Context(), "somebody"); err != nil {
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
