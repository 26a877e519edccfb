package epp

import (
	"encoding/binary"
	"io"
	"strings"
	"testing"

	"cadastre/epp/eppxml"
)

// TestTheReasonReachesWhoStillSends: the answer to a frame that is too long comes through although
// most of the frame is unread when it is sent.
func TestTheReasonReachesWhoStillSends(t *testing.T) {
	h := newHarness(t, Limits{}, io.Discard)
	for range 5 {
		c := h.login(t, registrarA, passwordA)
		frame := make([]byte, 2<<20)
		binary.BigEndian.PutUint32(frame, uint32(len(frame)))
		if _, err := c.conn.Write(frame); err != nil {
			t.Fatalf("the client fails while it sends: %v", err)
		}
		r := c.readResponse()
		if r.Code() != codeFailedClosing || !strings.Contains(strings.Join(r.Results[0].Reasons, " "), "frame length") {
			t.Errorf("got %d %q", r.Code(), r.Results[0].Reasons)
		}
		c.wantClosed()
	}
}

// TestTheReasonReachesWhoSendsAhead: the same for frames that come after the one that ends the
// session.
func TestTheReasonReachesWhoSendsAhead(t *testing.T) {
	h := newHarness(t, Limits{CommandsPerSession: 1}, io.Discard)
	c := h.login(t, registrarA, passwordA)
	for range 2000 {
		if err := eppxml.WriteFrame(c.conn, checkFrame(strings.Repeat("a", 63)+".example")); err != nil {
			t.Fatalf("the client fails while it sends: %v", err)
		}
	}
	if r := c.readResponse(); r.Code() != codeFailedClosing {
		t.Errorf("got %d", r.Code())
	}
	c.wantClosed()
}
