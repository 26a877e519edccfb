package mail

import (
	"bytes"
	"encoding/base64"
	"strings"
	"testing"
)

func sumOf(b byte) string { return base64.StdEncoding.EncodeToString(bytes.Repeat([]byte{b}, 32)) }

func TestPinnedCertificatesAreMailedAboutWithoutBeingUsed(t *testing.T) {
	for name, pin := range map[string]string{
		"own":    `"add_own_certificates": [{"sha256": %q, "expires_at_ms": %d}]`,
		"issued": `"add_certificate_sha256": [%q], "issued_certificates": [{"sha256": %[1]q, "expires_at_ms": %d}]`,
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, "")
			w.must(`operator "registrar_update": {"id": "reg-a", "email": "noc@a.test"}`)
			update := `operator "registrar_update": {"id": "reg-a", ` + pin + `}`
			w.must(update, sumOf(1), w.Now.Add(31*day).UnixMilli())
			w.must(update, sumOf(2), w.Now.Add(400*day).UnixMilli())
			w.mails(0, 0)
			has(t, w.mails(2*day, 1)[0], "expires on 2027-04-01")
			w.mails(day, 0)
			w.must(`operator "registrar_update": {"id": "reg-a", "remove_certificate_sha256": [%q]}`, sumOf(1))
			w.mails(20*day, 0)
		})
	}
}

func TestOnlyTokensInUseAreMailedAbout(t *testing.T) {
	w := newWorld(t, "")
	w.must(`operator "registrar_update": {"id": "reg-a", "email": "noc@a.test"}`)
	w.must(`operator "person_set": {"name": "tom", "registrar": "reg-a", "roles": [10]}`)
	for i, label := range []string{"shop", "forgotten"} {
		w.must(`reg-a/tom "api_token_create": {"name": "tom", "registrar": "reg-a", "token_sha256": %q,
			"label": %q, "lifetime_seconds": 7776000}`, sumOf(byte(i)), label)
	}
	w.mails(50*day, 0)
	w.must(`system "session_use": {"name": "tom", "registrar": "reg-a", "token_sha256": %q}`, sumOf(0))
	w.mails(9*day, 0)
	m := w.mails(2*day, 1)[0]
	has(t, m, "(shop) of tom expires on 2027-05-30")
	if strings.Contains(m.Body, "forgotten") {
		t.Errorf("the mail names a token that nothing uses:\n%s", m.Body)
	}
	w.mails(16*day, 1)
	w.mails(11*day, 0) // its last use is 38 days ago
}
