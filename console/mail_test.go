package console_test

import (
	"net/http"
	"testing"
	"time"

	"cadastre/test/await"
)

func TestStoryMailPages(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	s.as(t, "tech-a").get("/registrars/registrar-a/mail").is(http.StatusForbidden)
	s.as(t, "manager-b").get("/registrars/registrar-a/mail").is(http.StatusNotFound)
	s.as(t, "manager-a").get("/mail").is(http.StatusForbidden)
	s.as(t, "auditor").get("/mail/drop").is(http.StatusForbidden)
	form := s.as(t, "manager-a").get("/registrars/registrar-a/mail")
	form.submit("Show what", "address", "a@b.test, c@d.test").has("is no e-mail address")
	form.submit("Show what", "address", "noc@acme.test", "language", "de", "digest", "true").submit("Change the mail settings").has("are changed")
	wantMatch(t, s.run(t, "mail", "show", "registrar:registrar-a"), `noc@acme.test, in the language de\. It includes`)
	s.as(t, "auditor").get("/mail/mine").submit("Show what", "address", "auditor@nic.example").submit("Change the mail settings").has("are changed")
	wantMatch(t, s.run(t, "mail", "show", "staff:auditor"), "auditor@nic.example")

	s.run(t, "contact", "request-verification", "holder-a", "--reason", "a complaint") // so that a poll message waits
	await.True(t, time.Minute, "the digest is sent", func() bool {
		return len(s.run(t, "mail", "list", "registrar:registrar-a", "--state", "done", "--json")) > 100
	})
	s.as(t, "auditor").get("/mail?to=registrar:registrar-a").has("Sent", "Digest").lacks("noc@")
	s.as(t, "operator").get("/mail/retry").submit("Show what", "to", "registrar:registrar-a").submit("Retry the mail").has("That is done")
}
