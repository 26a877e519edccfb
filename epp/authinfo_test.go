package epp

import (
	"fmt"
	"io"
	"math/rand/v2"
	"strings"
	"testing"

	"cadastre/epp/eppxml"
	"cadastre/fsm/fsmpb"
)

func TestWeakAuthInfo(t *testing.T) {
	for _, c := range []struct {
		password             string
		isWeak, isWeakSecure bool
	}{
		{"", true, true},
		{"2fooBAR", true, true}, // seven, as the RFCs show it
		{"a1a1a1a1a1a1a1a1a1a1a1a1", true, true},
		{"q7mK2xPd", false, true},
		{"40274196", false, true},
		{"77177174", false, true},             // three digits happen
		{"aaaabbbbccccddddaaaa", false, true}, // four letters
		{"x7Lq9Zr2Wk5Tv8nB3mG", false, true},  // 19
		{"x7Lq9Zr2Wk5Tv8nB3mGd", false, false},
		{"mfrggzdfmztwqlknnwgt", false, false},
		{"31415926535897932384", false, false},
	} {
		if got := isWeakAuthInfo(c.password, usualAuthInfoCharacters); got != c.isWeak {
			t.Errorf("%q: weak %v, want %v", c.password, got, c.isWeak)
		}
		if got := isWeakAuthInfo(c.password, secureAuthInfoCharacters); got != c.isWeakSecure {
			t.Errorf("%q by RFC 9154: weak %v, want %v", c.password, got, c.isWeakSecure)
		}
	}
}

// TestRandomAuthInfoIsAccepted: programs draw it from letters, digits or hexadecimal digits, of the least length that is asked for.
func TestRandomAuthInfoIsAccepted(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for _, alphabet := range []string{"0123456789abcdef", "0123456789abcdefghijklmnopqrstuvwxyz"} {
		for _, needed := range []int{usualAuthInfoCharacters, 12, secureAuthInfoCharacters, 64} {
			refused := 0
			for range 2000 {
				text := make([]byte, needed)
				for i := range text {
					text[i] = alphabet[random.IntN(len(alphabet))]
				}
				if isWeakAuthInfo(string(text), needed) {
					refused++
				}
			}
			if refused > 1 {
				t.Errorf("%d of 2000 random texts of %d from %q are refused", refused, needed, alphabet)
			}
		}
	}
}

// TestTheSessionDecidesOnAuthInfo: a client that named RFC 9154 at login needs 20 characters, others 8, and a TLD can ask for more.
func TestTheSessionDecidesOnAuthInfo(t *testing.T) {
	h := newHarness(t, Limits{}, io.Discard)
	for tld, characters := range map[string]uint32{"example": 0, "attr": 12, "other": 0} {
		policy := testPolicy(tld)
		policy.AllowWeakAuthInfo, policy.AuthInfoCharacters, policy.RegistrantRequired = false, characters, false
		policy.HostAttributes = tld == "attr"
		h.registry.operator(t, &fsmpb.Command{Body: &fsmpb.Command_TldPut{TldPut: &fsmpb.TLDPut{Name: tld, Roid: "T" + tld, Policy: policy}}})
	}
	usual, secure := h.login(t, registrarA, passwordA), h.dial(t, registrarA)
	secure.want(codeOK, loginCommand(&eppxml.Login{
		ClID: registrarA, Password: passwordA, Version: "1.0", Lang: "en", ObjURIs: objectURIs, ExtURIs: []string{eppxml.NSSecureAuthInfo},
	}, "L-1"))
	for i, c := range []struct {
		client   *client
		tld      string
		password string
		needed   string // "" if it is accepted
	}{
		{usual, "example", "q7mK2xPd", ""},
		{usual, "example", "q7mK2xP", "8"},
		{secure, "example", "q7mK2xPdq7mK2xPdq7m", "20"},
		{secure, "example", "x7Lq9Zr2Wk5Tv8nB3mGd", ""},
		{usual, "attr", "q7mK2xPdW4z", "12"},
		{usual, "attr", "q7mK2xPdW4z9", ""},
		{secure, "attr", "q7mK2xPdW4z9", "20"},
	} {
		frame := eppxml.AppendCommand(nil, &eppxml.Command{ClTRID: "D-1", Body: &eppxml.DomainCreate{
			Name: fmt.Sprintf("name%d.%s", i, c.tld), AuthInfo: &eppxml.AuthInfo{Password: c.password},
		}})
		if c.needed == "" {
			c.client.want(codeOK, frame)
			continue
		}
		r := c.client.want(codeInvalidAuthInfo, frame)
		if reason := strings.Join(r.Results[0].Reasons, " "); !strings.Contains(reason, "at least "+c.needed+" random characters") {
			t.Errorf("%s under .%s: %q", c.password, c.tld, reason)
		}
	}
	usual.want(codeInvalidAuthInfo, contactFrame("con-1", "q7mK2xPdW4z")) // of all TLDs the one that asks for most
	usual.want(codeOK, contactFrame("con-1", "q7mK2xPdW4z9"))
}

// TestWeakAuthInfoIsRefusedByPolicy runs under a TLD that keeps to RFC 9154.
func TestWeakAuthInfoIsRefusedByPolicy(t *testing.T) {
	h := newHarness(t, Limits{}, io.Discard)
	for _, tld := range []string{"example", "other"} {
		policy := testPolicy(tld)
		policy.AllowWeakAuthInfo = false
		h.registry.operator(t, &fsmpb.Command{Body: &fsmpb.Command_TldPut{TldPut: &fsmpb.TLDPut{Name: tld, Roid: "T" + tld, Policy: policy}}})
	}
	const strong = "x7$Lq!9Zr@2Wk#5Tv^8n"
	c := h.login(t, registrarA, passwordA)
	domain := func(name, password string) []byte {
		return eppxml.AppendCommand(nil, &eppxml.Command{ClTRID: "D-1", Body: &eppxml.DomainCreate{Name: name, Registrant: "con-1", AuthInfo: &eppxml.AuthInfo{Password: password}}})
	}
	change := func(password string) []byte {
		return eppxml.AppendCommand(nil, &eppxml.Command{ClTRID: "D-2", Body: &eppxml.DomainUpdate{Name: "alpha.example", Chg: &eppxml.DomainChg{AuthInfo: &eppxml.AuthInfo{Password: password}}}})
	}
	info := func(password string) []byte {
		return eppxml.AppendCommand(nil, &eppxml.Command{ClTRID: "D-3", Body: &eppxml.DomainInfo{Name: "alpha.example", AuthInfo: &eppxml.AuthInfo{Password: password}}})
	}
	c.want(codeInvalidAuthInfo, contactFrame("con-1", "weak"))
	c.want(codeOK, contactFrame("con-1", ""))
	c.want(codeInvalidAuthInfo, domain("alpha.example", "weak"))
	c.want(codeOK, domain("alpha.example", ""))
	c.want(codeOK, info("")) // none is set
	c.want(codeInvalidAuthInfo, change("weak"))
	c.want(codeOK, change(strong))
	c.want(codeInvalidAuthInfo, info("")) // one is set
	c.want(codeOK, info(strong))
	c.want(codeOK, change(""))
	c.want(codeInvalidAuthInfo, info(strong))
	c.want(codeOK, info(""))
	c.want(codeOK, domain("beta.example", strong))
}

func TestLogHoldsNoPasswordsOfTheExtension(t *testing.T) {
	var log syncBuffer
	h := newHarness(t, Limits{}, &log)
	login := func(l *eppxml.Login, sec *eppxml.LoginSec) []byte {
		l.ClID, l.Version, l.Lang, l.ObjURIs, l.ExtURIs = registrarA, "1.0", "en", objectURIs, extensionURIs()
		part := func(name, content string) string {
			if content == "" {
				return ""
			}
			return "<loginSec:" + name + ">" + content + "</loginSec:" + name + ">"
		}
		agent := ""
		if sec.UserAgent != nil {
			agent = part("app", sec.UserAgent.App)
		}
		e, err := eppxml.ParseElement([]byte(`<loginSec:loginSec xmlns:loginSec="` + eppxml.NSLoginSec + `">` +
			part("userAgent", agent) + part("pw", sec.Password) + part("newPW", sec.NewPassword) + `</loginSec:loginSec>`))
		if err != nil {
			t.Fatal(err)
		}
		return eppxml.AppendCommand(nil, &eppxml.Command{Body: l, Extensions: []eppxml.Element{e}, ClTRID: "LOGIN-1"})
	}
	long := strings.Repeat("long-secret ", 9) + "end"
	agent := &eppxml.UserAgent{App: "agent-of-the-test"}
	c := h.dial(t, registrarA)
	c.want(codeAuthentication, login(&eppxml.Login{Password: eppxml.LoginSecMarker}, &eppxml.LoginSec{Password: "wrong-secret"}))
	c.want(codeOK, login(&eppxml.Login{Password: passwordA, NewPassword: eppxml.LoginSecMarker}, &eppxml.LoginSec{UserAgent: agent, NewPassword: long}))
	c = h.dial(t, registrarA)
	r := c.want(codeOK, login(&eppxml.Login{Password: eppxml.LoginSecMarker, NewPassword: "short-secret"}, &eppxml.LoginSec{Password: long}))
	if len(r.Extensions) != 1 || r.Extensions[0].Name != "loginSecData" {
		t.Errorf("extensions %v, want the warning about the certificate", r.Extensions)
	}
	c.want(codeOK, checkFrame("a.example"))
	h.login(t, registrarA, "short-secret")
	h.stop()
	if got := log.String(); strings.Contains(got, "secret") || !strings.Contains(got, "agent-of-the-test") {
		t.Errorf("the log says %s", got)
	}
}

func TestPasswordChangeFailsWithTheLogin(t *testing.T) {
	h := newHarness(t, Limits{SessionsPerRegistrar: 1}, io.Discard)
	suspended := uint32(2)
	h.registry.operator(t, &fsmpb.Command{Body: &fsmpb.Command_RegistrarUpdate{RegistrarUpdate: &fsmpb.RegistrarUpdate{Id: registrarA, State: &suspended}}})
	c := h.dial(t, registrarA)
	frame := loginCommand(&eppxml.Login{ClID: registrarA, Password: passwordA, NewPassword: "another-secret", Version: "1.0", Lang: "en", ObjURIs: objectURIs}, "L-1")
	c.want(codeAuthorization, frame)
	c.want(codeUseError, checkFrame("a.example"))
	c.want(codeOK, loginFrame(registrarA, passwordA)) // the place of the session was given back
}

func TestGreetingOffersTheTableOfExtensions(t *testing.T) {
	h := newHarness(t, Limits{}, io.Discard)
	g, err := eppxml.ParseGreeting(h.server.greeting())
	if err != nil {
		t.Fatal(err)
	}
	if fmt.Sprint(g.ExtURIs) != fmt.Sprint(standardExtensionURIs()) || len(g.ExtURIs) == 0 {
		t.Errorf("the greeting offers %v, the table holds %v", g.ExtURIs, standardExtensionURIs())
	}
	seen := map[string]bool{}
	for _, uri := range g.ExtURIs {
		if seen[uri] || !strings.HasPrefix(uri, "urn:ietf:params:xml:ns:") {
			t.Errorf("%s is offered twice or is not registered", uri)
		}
		seen[uri] = true
	}
}
