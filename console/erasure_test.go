package console_test

import (
	"net/http"
	"strings"
	"testing"
)

// TestStoryErasureInTheConsole erases a contact in the console, and then looks for it on every page.
func TestStoryErasureInTheConsole(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	s.epp(t, "registrar-a", "create", "contact", "leaving", "--name", "Ida Markedname", "--city", "Markedcity", "--cc", "NO", "--email", "markedmail@mail.invalid")
	s.epp(t, "registrar-a", "update", "domain", "meadow.example", "--registrant", "leaving")
	s.run(t, "domain", "status", "meadow.example", "--add", "serverHold", "--reason", "Ms Markedname does not answer")
	s.run(t, "note", "add", "leaving", "markednote")
	support := s.as(t, "support")
	support.get("/contacts/leaving").follow("Erase personal data").submit("Show what changes").has("meadow.example uses the contact")
	s.epp(t, "registrar-a", "update", "domain", "meadow.example", "--registrant", "holder-a")
	s.as(t, "auditor").get("/erasures/new").is(http.StatusForbidden)
	support.get("/contacts/leaving").follow("Erase personal data").submit("Show what changes").has("Erased: all versions; it is deleted").
		submit("Erase for good", "reason", "Ida Markedname asked").has("The erasure has begun")
	eventually(t, "the erasure is done", func() bool {
		return !strings.Contains(support.get("/erasures").has("All personal data").Text, "Under way")
	})
	support.get("/contacts/leaving/disclose").submit("Put on record", "reason", "a check").has("Its personal data have been erased").
		lacks("Show it", "Erase personal data")
	support.get("/erasures").has("leaving").lacks("-EXAMPLE")
	pages := []string{"/contacts/leaving", "/domains/meadow.example", "/audit?object=leaving", "/audit?object=meadow.example", "/search?q=ida"}
	for person, from := range map[string][]string{"support": pages, "manager-a": {"/registrars/registrar-a/messages"}} {
		for _, v := range crawl(t, s.as(t, person), person, from...) {
			if strings.Contains(strings.ToLower(v.Body), "markedn") || strings.Contains(v.Body, "Markedcity") || strings.Contains(v.Body, "markedmail") {
				t.Errorf("%s still sees a marker at %s", person, v.URL)
			}
		}
	}

	s.run(t, "note", "add", "meadow.example", "the holder is ill")
	support.get("/domains/meadow.example").follow("Erase the note").has("the holder is ill").submit("Erase for good", "reason", "asked").has("The text is erased")
	if strings.Contains(support.get("/domains/meadow.example").Text, "the holder is ill") {
		t.Error("the erased note is still shown")
	}

	s.run(t, "clock", "advance", "400d")
	s.epp(t, "registrar-a", "update", "contact", "holder-a", "--email", "new@mail.invalid")
	form := s.as(t, "policy").get("/erasures").has("for ever").follow("Change the retention periods")
	form.submit("Show what changes", "history", "soon").has("such as 180d")
	form.submit("Show what changes", "messages", "1y").has("messages are deleted now", "--messages 1y").
		submit("Change the periods", "reason", "the privacy notice").has("unread messages of registrars: 1 year")
}
