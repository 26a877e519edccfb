package epp

import (
	"context"
	"io"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"cadastre/epp/eppxml"
)

// TestOfTwoPasswordChangesTheLaterOneFails: both programs have shown the old password before either
// change is made. The one that is answered 1000 logs in with its new password, the other one knows
// that it did not get through (RFC 5730 section 2.9.1.1).
func TestOfTwoPasswordChangesTheLaterOneFails(t *testing.T) {
	h := newHarness(t, Limits{}, io.Discard)
	login := func(password, next string) int {
		frame, _ := offline(h.server, "127.0.0.1", registrarA).answer(t.Context(), loginCommand(&eppxml.Login{
			ClID: registrarA, Password: password, NewPassword: next, Version: "1.0", Lang: "en", ObjURIs: objectURIs,
		}, "ROTATE-1"))
		r, err := eppxml.ParseResponse(frame)
		if err != nil {
			t.Error(err)
			return 0
		}
		return r.Code()
	}
	var calls atomic.Int32
	bothRead := make(chan struct{})
	h.registry.setHook(func(context.Context) error { // each login reads once and changes once
		switch calls.Add(1) {
		case 1:
			<-bothRead
		case 2:
			close(bothRead)
		}
		return nil
	})
	next, codes := []string{"new-first", "new-second"}, make([]int, 2)
	var logins sync.WaitGroup
	for i := range next {
		logins.Go(func() { codes[i] = login(passwordA, next[i]) })
	}
	logins.Wait()
	h.registry.setHook(nil)
	if !slices.Contains(codes, codeOK) || !slices.Contains(codes, codeAuthentication) {
		t.Fatalf("the changes got %v", codes)
	}
	for i, want := range codes {
		if got := login(next[i], ""); got != want {
			t.Errorf("a login with the password whose change got %d gets %d", want, got)
		}
	}
}
