package portal

import (
	"net/http"
	"strings"
	"testing"

	"cadastre/registry"
	"cadastre/store"
)

func TestAbuseReport(t *testing.T) {
	w := newWorld(t)
	send := func(c *client, name, details string) *answer {
		return c.post("/report", "name", name, "category", "phishing", "details", details, "reporter", "cert@bank.test")
	}
	send(w.client(), "free.example", "seen").is(http.StatusUnprocessableEntity, "is not registered here")
	send(w.client(), "shop.example", " ").is(http.StatusUnprocessableEntity, "Please fill in")
	send(w.client(), "shop.example", strings.Repeat("ä", registry.MaxAbuseDetailsChars+1)).is(http.StatusUnprocessableEntity, "more than 4000")
	c := w.client()
	for _, name := range []string{"Shop.example", "https://bank.test@www.shop.example:8443/login?a=b@c", "hxxp://www.shop[.]example/x", "anna@shop.example", "shop.example."} {
		send(c, name, "A false bank.\r\nSee /login.").is(http.StatusOK, "your report about shop.example")
	}
	send(c, "shop.example", "once more").is(http.StatusTooManyRequests)
	w.View(func(tx *store.ReadTx) {
		count := 0
		tx.EachAbuseReport(false, "", func(r *registry.AbuseReport) bool {
			if count++; r.Name != "shop.example" || r.Details != "A false bank.\nSee /login." || r.Reporter != "cert@bank.test" || r.RecordedBy != "" {
				t.Errorf("the queue has %+v", r)
			}
			return true
		})
		if count != 5 {
			t.Errorf("the queue has %d reports, want 5", count)
		}
	})
}
