package epp

import (
	"io"
	"slices"
	"testing"

	"cadastre/epp/eppxml"
)

func TestWhyALoginFailedIsKeptForTheCertificatesRegistrar(t *testing.T) {
	h := newHarness(t, Limits{}, io.Discard)
	h.dial(t, registrarA).want(codeAuthentication, loginFrame(registrarA, "not-the-password"))
	h.dial(t, registrarA).want(codeAuthentication, loginFrame(registrarB, passwordB))
	h.dial(t, registrarA).want(codeAuthentication, loginFrame("nobody-here", passwordA))
	var reasons []string
	for _, r := range h.server.Activity(registrarA).Refused {
		reasons = append(reasons, r.Reason)
	}
	const another = "the login name is not that of the certificate's registrar, " + registrarA
	if !slices.Equal(reasons, []string{"the password is wrong", another, another}) {
		t.Errorf("the reasons are %q", reasons)
	}
	if others := h.server.Activity(registrarB).Refused; len(others) > 0 {
		t.Errorf("the registrar that was named has %+v", others)
	}
}

func TestARefusalKeepsIdentifiersAndNoOtherValues(t *testing.T) {
	h := newHarness(t, Limits{}, io.Discard)
	for value, want := range map[eppxml.Value]string{
		{NS: eppxml.NSDomain, Name: "registrant", Text: "jane-1"}:      `wrong ("jane-1")`,
		{NS: eppxml.NSHost, Name: "addr", Text: "10.0.0.1"}:            `wrong ("10.0.0.1")`,
		{NS: eppxml.NSContact, Name: "addr", Text: "High Street 1"}:    "wrong",
		{NS: eppxml.NSContact, Name: "name", Text: "Jane Doe"}:         "wrong",
		{NS: eppxml.NSContact, Name: "email", Text: "jane@mail.test"}:  "wrong",
		{NS: eppxml.NSDomain, Name: "authInfo", Text: "transfer-code"}: "wrong",
	} {
		c := &call{}
		(&session{server: h.server, isRelayed: true, certRegistrar: "mistyped"}).recordActivity(c, eppxml.VerbCreate, c.refused(codeParameterPolicy, value, "wrong"))
		if all := h.server.RelayedRefusals(); all[len(all)-1].Reason != want {
			t.Errorf("%s is kept as %q, want %q", value.Name, all[len(all)-1].Reason, want)
		}
	}
}
