package console_test

import (
	"net/http"
	"net/http/httptest"
	"testing"
)

// TestRegistrarSetsUpAWebhook points one at a server on loopback, which the node's settings do not allow.
func TestRegistrarSetsUpAWebhook(t *testing.T) {
	t.Parallel()
	s := sample(t)
	receiver := httptest.NewTLSServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("a request has reached loopback") }))
	defer receiver.Close()
	const list = "/registrars/registrar-a/webhooks"
	tech := s.as(t, "tech-a")
	form := tech.get(list).follow("Add a webhook")
	form.submit("Show what changes", "name", "shop", "url", "http://hooks.invalid/").refusesAt("url").has("only HTTPS is allowed")
	form.submit("Show what changes", "name", "shop", "url", receiver.URL, "type", "application.*").submit("Add the webhook").has("Shown only this once", "whsec_")
	tech.get(list).follow("shop").lacks("whsec_").follow("Send a test event").submit("Send the test event").has("The test failed", "webhook.test", "loopback")
	tech.get(list).follow("shop").follow("Change").submit("Show what changes", "switch", "off").submit("Change the webhook").has("switched off")
	for _, person := range []string{"billing-a", "manager-b", "support"} {
		if p := s.as(t, person).get(list + "/shop/log"); p.Status != http.StatusForbidden && p.Status != http.StatusNotFound {
			t.Errorf("%s gets the status %d", person, p.Status)
		}
	}
	s.as(t, "keeper").get("/webhooks").follow("shop").follow("Remove").submit("Remove the webhook").has("The webhook is removed")
}
