package mail

import (
	"context"
	"strings"
	"testing"
	"time"
)

func TestLoginLinksDoNotWait(t *testing.T) {
	w := newWorld(t, `, "portal_enabled": true`)
	w.holder("jane", "Jane", "jane@mail.test", "jane.example")
	w.sender.Portal, w.sender.Interval = "https://my.nic.example/", time.Hour
	w.sender.recent = map[string][]time.Time{}
	for range maxDailyToContact {
		w.sender.recent["jane@mail.test"] = append(w.sender.recent["jane@mail.test"], w.now)
	}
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
