package console_test

import (
	"net/url"
	"strings"
	"testing"

	"cadastre/test/await"
	"cadastre/test/devtest"
)

func TestStoryRehearsalBesideAPreview(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	preview := func(person string) *page {
		return s.as(t, person).get("/tlds/example").follow("Change Prices").submit(showChanges, "renew_price", "25")
	}
	preview("policy").lacks("Rehearse it first")
	s.as(t, "policy").post("/rehearsal", nil).is(403)
	var document string
	for n := range preview("operator").has("Rehearse it first").root.Descendants() {
		if n.Data == "input" && attribute(n.Parent, "id") == "rehearse" {
			document = attribute(n, "value")
		}
	}
	c := s.as(t, "operator")
	c.post("/rehearsal", url.Values{"toml": {"no policy"}}).is(422)
	c.post("/rehearsal", url.Values{"toml": {document}}).is(200)
	await.True(t, devtest.RehearsalTimeout, "the end of the rehearsal", func() bool { return !strings.Contains(c.get("/rehearsal").Text, "Stop it") })
	report := c.get("/rehearsal").has("Nothing needs attention", "the previewed policy of example", "registrar-a balance at the end, EUR", "Started by operator")
	c.get("/tlds/example").lacks("25.00")
	report.submit("Rehearse 400 days").submit("Stop it")
	await.True(t, devtest.RehearsalTimeout, "the stop", func() bool { return strings.Contains(c.get("/rehearsal").Text, "operator stopped it") })
}
