package mail

import (
	"context"
	"encoding/base64"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/registry"
)

func TestLoginLinksDoNotWait(t *testing.T) {
	w := newWorld(t, `, "portal_enabled": true`)
	w.holder("jane", "Jane", "jane@mail.test", "jane.example")
	w.sender.Portal, w.sender.Interval = "https://my.nic.example/", time.Hour
	w.sender.recent = map[counter][]time.Time{{lane{registry.NoticeVerification, "reg-a"}, addressKey("jane@mail.test")}: slices.Repeat([]time.Time{w.Now}, maxDailyToOthers)}
	seen := w.sender.promptMailAt()
	w.must(`system "portal_link": {"contact": "jane", "language": "de"}`)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if err := w.sender.rest(ctx, seen); err != nil {
		t.Fatalf("the sender waits for its interval: %v", err)
	}
	if body := w.mails(0, 1)[0].Body; !strings.Contains(body, "https://my.nic.example/enter?id=jane&lang=de&code=") || !strings.Contains(body, "Guten Tag") {
		t.Errorf("got %s", body)
	}

	w.must(`system "portal_link": {"contact": "jane", "language": "en"}`)
	w.mails(time.Hour, 0)
	w.sender.Portal = ""
	w.must(`system "portal_link": {"contact": "jane", "language": "en"}`)
	w.mails(0, 0)
	for _, want := range []string{"login sent 0", "login dropped 0", "login failed 4"} {
		if got := w.notices("contact:jane"); !strings.Contains(got, want) {
			t.Errorf("want %q among %q", want, got)
		}
	}
}

func TestStaffHearOfRequestsThatWait(t *testing.T) {
	w := newWorld(t, `, "portal_enabled": true`)
	w.holder("jane", "Jane", "jane@mail.test", "jane.example")
	w.sender.Portal = "https://my.nic.example/"
	for name, rights := range map[string]string{"alice": `"roles": [2, 5]`, "bob": `"roles": [4]`, "carol": `"roles": [2], "tlds": ["example"]`} {
		w.must(`operator "person_set": {"name": %q, %s}`, name, rights)
		w.must(`%s "mail_set": {"recipient": "staff:%[1]s", "address": "%[1]s@nic.example"}`, name)
	}
	w.must(`system "portal_link": {"contact": "jane", "language": "en"}`)
	secret := regexp.MustCompile(`code=(\w+)`).FindStringSubmatch(w.mails(0, 1)[0].Body)[1]
	key := registry.NewSessionKey(registry.AddressKeyOf("jane@mail.test"), "cookie")
	session := base64.StdEncoding.EncodeToString(key[:])
	w.must(`system "portal_login": {"contact": "jane", "secret": %q, "session": %q}`, secret, session)
	w.must(`system "portal_request": {"id": "K7M2QX9ABC", "kind": "erasure", "language": "en", "contact": "jane", "session": %q}`, session)
	m := w.mails(0, 1)[0]
	has(t, m, "alice@nic.example", "Subject: Request K7M2QX9ABC waits", "request for erasure", "https://console.nic.example/portal-requests")
	if strings.Contains(strings.ToLower(m.Body), "jane") {
		t.Errorf("the mail says who has asked:\n%s", m.Body)
	}
	w.mails(day, 0)
}
