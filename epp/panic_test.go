package epp

import (
	"context"
	"io"
	"testing"
)

// TestPanicEndsOneSession meets a fault of the program in one session after the other, with one
// place for a session.
func TestPanicEndsOneSession(t *testing.T) {
	h := newHarness(t, Limits{SessionsPerRegistrar: 1}, io.Discard)
	for range 3 {
		c := h.login(t, registrarA, passwordA)
		h.registry.setHook(func(context.Context) error { panic("a fault of the program") })
		c.send(checkFrame("one.example"))
		c.wantClosed()
		h.registry.setHook(nil)
	}
	h.login(t, registrarA, passwordA).want(codeOK, checkFrame("one.example"))
	eventually(t, "three panics are counted, and one connection with its session is left", func() bool {
		got := h.server.Stats()
		return got.Panics == 3 && got.Sessions == 1 && got.Connections == 1
	})
}
