package epp

import (
	"io"
	"strings"
	"testing"

	"cadastre/epp/eppxml"
)

// TestSessionsBeforeTheLevelIsRaised: while the cluster is at the level of the first release, this
// program sends nothing that it refuses but what it had no answer for then.
func TestSessionsBeforeTheLevelIsRaised(t *testing.T) {
	h := newHarnessOver(t, newLocalRegistryAt(t, 4), Limits{}, io.Discard)
	h.dial(t, registrarA).want(codeOK, loginCommand(&eppxml.Login{
		ClID: registrarA, Password: passwordA, NewPassword: "another-secret", Version: "1.0", Lang: "en", ObjURIs: objectURIs, ExtURIs: extensionURIs(),
	}, "L-1"))
	a := h.login(t, registrarA, "another-secret")
	a.want(codeOK, contactFrame("con-1", "contact-pw-1"))
	a.want(codeOK, eppxml.AppendCommand(nil, &eppxml.Command{Body: &eppxml.DomainCreate{Name: "alpha.example", Registrant: "con-1", AuthInfo: &eppxml.AuthInfo{Password: "domain-pw-1"}}}))
	h.login(t, registrarB, passwordB).want(codeOKPending, transferFrame(eppxml.TransferRequest, "domain-pw-1", ""))
	a.want(codeOK, transferFrame(eppxml.TransferApprove, "", ""))
	r := a.want(codeUnimplementedOption, []byte(commandFrame(`<update><contact:update><contact:id>con-1</contact:id><contact:chg><contact:postalInfo type="loc"/></contact:chg></contact:update></update>`, 1)))
	if reasons := strings.Join(r.Results[0].Reasons, " "); !strings.Contains(reasons, "does not offer this yet") {
		t.Errorf("the reason is %q", reasons)
	}
}
