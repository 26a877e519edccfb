package epp

import (
	"fmt"
	"io"
	"net/netip"
	"strings"
	"testing"
	"time"

	"cadastre/epp/eppxml"
	"cadastre/fsm/fsmpb"
)

// shown makes up what stands for the i-th password.
func shown(i int) passwordDigest { return passwordDigest{byte(i), byte(i >> 8)} }

func TestThrottle(t *testing.T) {
	th := newThrottle()
	now := time.Unix(1_000_000, 0)
	office, home := door{place: "cert at office", certificate: "cert"}, door{place: "cert at home", certificate: "cert"}
	th.succeeded(now, office)
	for i := range throttleFailures {
		if th.closed(now, home) {
			t.Fatalf("closed after %d passwords", i)
		}
		th.failed(now, home, shown(i))
	}
	elsewhere := door{place: "cert elsewhere", certificate: "cert"}
	if !th.closed(now, home) || !th.closed(now, elsewhere) || th.closed(now, office) || th.closed(now, door{place: "another at home", certificate: "another"}) {
		t.Error("not closed for the certificate that guesses, or closed for where it is used, or for another one")
	}
	if th.closed(now.Add(throttleWindow), home) {
		t.Error("closed for ever")
	}
	for range 2 * throttleFailures {
		th.failed(now, office, shown(1))
	}
	if th.closed(now, office) {
		t.Error("closed by one wrong password that is shown again and again")
	}
	for i := range 2 * throttleEntries {
		d := door{place: fmt.Sprint(i)}
		th.failed(now, d, shown(1))
		th.succeeded(now, d)
	}
	if len(th.guesses) > throttleEntries || len(th.trusted) > throttleEntries {
		t.Errorf("%d entries and %d places", len(th.guesses), len(th.trusted))
	}
}

// loginAt logs in from an address with a certificate, and returns the result code.
func (h *harness) loginAt(t *testing.T, address, cert string, fingerprint []byte, id, password string) int {
	t.Helper()
	s := offline(h.server, address, cert)
	s.source, s.fingerprint = netip.MustParseAddr(address), fingerprint
	frame, _ := s.answer(t.Context(), loginFrame(id, password))
	r, err := eppxml.ParseResponse(frame)
	if err != nil {
		t.Fatal(err)
	}
	if told := strings.Contains(string(frame), "try again in five minutes"); told != (r.Code() == codeAuthenticationClosing) {
		t.Errorf("the client is told to wait: %v\n%s", told, frame)
	}
	return r.Code()
}

func TestGuessingPasswordsIsThrottled(t *testing.T) {
	h := newHarness(t, Limits{}, io.Discard)
	guess := func(address, cert, id string) {
		t.Helper()
		for i := range throttleFailures {
			if code := h.loginAt(t, address, cert, nil, id, fmt.Sprint("wrong-secret-", i)); code != codeAuthentication {
				t.Fatalf("guess %d: got %d", i, code)
			}
		}
	}
	guess("192.0.2.1", registrarC, registrarA) // a certificate that opens nothing there
	guess("192.0.2.3", registrarB, registrarB) // one that does
	for _, c := range []struct {
		client, cert, id, password string
		want                       int
	}{
		{"192.0.2.1", registrarC, registrarA, passwordA, codeAuthenticationClosing},
		{"192.0.2.3", registrarB, registrarB, passwordB, codeAuthenticationClosing},
		{"192.0.2.4", registrarB, registrarB, passwordB, codeAuthenticationClosing}, // or it would guess from many addresses
		{"192.0.2.1", registrarA, registrarA, passwordA, codeOK},                    // neither the victim nor who shares the address is locked out
		{"192.0.2.1", registrarC, registrarC, passwordC, codeOK},                    // nor who holds the certificate, with its own password
		{"127.0.0.1", registrarB, registrarB, passwordB, codeOK},                    // loopback is not throttled
	} {
		if got := h.loginAt(t, c.client, c.cert, nil, c.id, c.password); got != c.want {
			t.Errorf("%s at %s as %s: got %d, want %d", c.cert, c.client, c.id, got, c.want)
		}
	}
}

// TestOutsidersKeepNobodyOut: whatever somebody does whose certificate or address is not the
// registrar's any more, or not yet, and whatever a forgotten program of the registrar's own
// repeats, the registrar logs in.
func TestOutsidersKeepNobodyOut(t *testing.T) {
	h := newHarness(t, Limits{}, io.Discard)
	removed, current := make([]byte, 32), []byte(strings.Repeat("c", 32))
	h.changeRegistrar(t, &fsmpb.RegistrarUpdate{AddCertificateSha256: [][]byte{current}, AddSources: []string{"198.51.100.0/24"}})
	for i := range 2 * throttleFailures {
		h.loginAt(t, "203.0.113.9", registrarA, removed, registrarA, fmt.Sprint("anything-", i)) // a stolen certificate
		h.loginAt(t, "203.0.113.8", registrarA, current, registrarA, passwordA)                  // a gateway that is not on the list yet
		h.loginAt(t, "198.51.100.9", registrarA, current, registrarA, "old-password")            // a program that was forgotten
	}
	for _, address := range []string{"198.51.100.7", "198.51.100.9"} {
		if got := h.loginAt(t, address, registrarA, current, registrarA, passwordA); got != codeOK {
			t.Errorf("the registrar at %s gets %d", address, got)
		}
	}
	if got := h.loginAt(t, "203.0.113.9", registrarB, nil, registrarB, passwordB); got != codeOK {
		t.Errorf("another registrar at the address of the stolen certificate gets %d", got)
	}
	h.changeRegistrar(t, &fsmpb.RegistrarUpdate{AddSources: []string{"203.0.113.8/32"}})
	if got := h.loginAt(t, "203.0.113.8", registrarA, current, registrarA, passwordA); got != codeOK {
		t.Errorf("the new gateway, once it is on the list, gets %d", got)
	}
}
