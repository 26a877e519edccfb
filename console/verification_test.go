package console_test

import (
	"encoding/json"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"cadastre/query/contactcopy"
)

func wantMatch(t testing.TB, text, pattern string) {
	t.Helper()
	if !regexp.MustCompile(pattern).MatchString(text) {
		t.Errorf("want %s in:\n%s", pattern, text)
	}
}

// TestStoryVerification takes a name from the request to its hold and back. The clock starts on
// 16 March 2027.
func TestStoryVerification(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	s.as(t, "scoped").get("/contacts/holder-b/request-verification").is(http.StatusNotFound)
	s.as(t, "auditor").get("/contacts/holder-a/request-verification").is(http.StatusForbidden)
	s.as(t, "scoped").get("/domains/meadow.example").follow("Request it").submit("Show what", "fields", "name", "fields", "email").has("go on hold on 30 Mar 2027").
		submit("Request verification", "reason", "mail bounces").has("meadow.example", "name, e-mail", "Requested", "30 Mar 2027")
	s.as(t, "manager-b").get("/verification").lacks("meadow")
	wantMatch(t, s.run(t, "domain", "list", "--verification", "due", "--csv"), `verify,hold_at,delete_at\r?\nmeadow.example,.*,name email,2027-03-30T[\d:]+Z,\r?\n$`)
	wantMatch(t, s.run(t, "contact", "list", "--verification", "due", "--csv"), `requested_at\r?\nholder-a,.*,name email,2027-03-16T[\d:]+Z\r?\n$`)

	s.run(t, "disclosure", "request", "add", "R-1", "--from", "A Lawyer", "--about", "meadow.example", "--purpose", "a trademark")
	s.run(t, "clock", "advance", "15d")
	s.as(t, "auditor").get("/data-requests").has("R-1 Overdue")
	tech := s.as(t, "tech-a")
	tech.get("/registrars/registrar-a/messages").has("registrant not verified")
	tech.get("/domains/meadow.example").has("It does not resolve", "The registrant is not verified")
	form := tech.get("/verification").has("On hold").follow("Report a check")
	form.submit("Show what", "fields", "email").has("Choose how it was checked")
	form.submit("Show what", "fields", "email", "method", "reachability", "reference", "ticket-77").has("jane@mail.invalid").submit("Report the check").has("ticket-77")
	tech.get("/verification").has("On hold")
	wantMatch(t, s.epp(t, "registrar-a", "update", "contact", "holder-a", "--verified", "address", "--method", "document"), "^1000")

	s.as(t, "auditor").get("/contacts/holder-a").has("E-mail Verified").lacks("ticket-77", "jane@")
	s.as(t, "scoped").get("/domains/meadow.example").follow("Report a check").submit("Show what", "fields", "name", "method", "register").has("Jane Doe").
		submit("Record the check", "reason", "extract seen").lacks("meadow.example")
	s.as(t, "auditor").get("/audit/disclosures").has("scoped holder-a")
	tech.get("/domains/meadow.example").has("Registered and in the DNS")
	s.run(t, "check")
}

// TestEveryLookIsRecorded reads one contact in each way, and finds each look in its copy.
func TestEveryLookIsRecorded(t *testing.T) {
	const org = "<script>Watchful & Co</script>" // which no other contact has, so that no other record quotes it
	s := sample(t)
	s.epp(t, "registrar-a", "create", "contact", "watched", "--name", "Wanda Watched", "--org", org, "--city", "Ghent", "--cc", "BE", "--email", "first@mail.invalid")
	s.epp(t, "registrar-a", "update", "contact", "watched", "--email", "second@mail.invalid")
	for _, name := range []string{"watched.example", "watched-too.example"} {
		s.epp(t, "registrar-a", "create", "domain", name, "--registrant", "watched")
	}
	s.run(t, "note", "add", "watched.example", "Wanda Watched telephoned")
	s.run(t, "case", "open", "W-1", "--type", "court", "--secret", "--reason", "sealed: Wanda Watched", "--name", "watched-too.example")
	s.run(t, "disclosure", "request", "add", "W-2", "--from", "A Lawyer", "--about", "watched.example", "--purpose", "a trademark")
	s.run(t, "disclosure", "request", "add", "W-3", "--from", "Sealed Office", "--about", "watched-too.example", "--purpose", "sealed")

	wantMatch(t, s.run(t, "contact", "status", "watched"), "second@mail.invalid")
	wantMatch(t, s.run(t, "history", "watched"), "first@mail.invalid")
	s.run(t, "contact", "list")
	s.run(t, "history", "watched.example") // neither has personal data
	support := s.as(t, "support")
	support.get("/search?q=wanda+w*").has("watched")
	support.get("/contacts/watched").lacks("Wanda", "second@") // a look without a reason opens no page
	support.get("/data-requests").has("W-2 Open").follow("Record the answer").submit("Show what", "answer", "granted").submit("Record the answer", "reason", "it has a right")
	support.get("/contacts/watched").follow("Copy for the person").submit("Put on record").has("first@mail.invalid", "Wanda Watched telephoned", "A Lawyer").lacks(org, "ealed")

	text := s.run(t, "contact", "export", "watched")
	var made contactcopy.Copy
	must(t, json.NewDecoder(strings.NewReader(text[strings.Index(text, "{"):])).Decode(&made))
	var looks []string
	for _, look := range made.Looks {
		looks = append(looks, look.Who+" "+look.Via)
	}
	if got, want := strings.Join(looks, ", "), "operator status, operator history, support search, A Lawyer request, support export"; got != want {
		t.Errorf("the copy has the looks %q, want %q", got, want)
	}
	if len(made.Versions) != 2 || len(made.Uses) != 2 || len(made.Mentions) != 1 || len(made.Requests) != 1 || made.Requests[0].State != "granted" {
		t.Errorf("the copy is incomplete, or has what is secret: %d versions, %+v, %+v, %+v", len(made.Versions), made.Uses, made.Mentions, made.Requests)
	}
	if page := s.run(t, "contact", "export", "watched", "--html"); !strings.Contains(page, "<td>second@mail.invalid</td>") || strings.Contains(page, org) || strings.Contains(page, "ealed") {
		t.Errorf("the page lacks the data, does not escape them, or has what is secret:\n%s", page)
	}
	wantMatch(t, s.run(t, "disclosure", "request", "list", "--all", "--csv"), `(?s)W-3,open,.*W-2,granted,`)
}

func TestStoryFormsKeepAFindingAboutTheAddress(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	s.run(t, "contact", "verify", "holder-a", "--fields", "email", "--method", "reachability", "--failed", "--reason", "a stranger answers")
	s.run(t, "contact", "request-verification", "holder-a", "--fields", "name", "--reason", "a sample")
	const withdraw, stays, ends = "/contacts/holder-a/withdraw-verification", "e-mail address is wrong stays", "That finding ends"
	staff := s.as(t, "support")
	staff.get("/contacts/holder-a/verify").submit("Show what", "method", "document").has(stays)
	staff.get("/contacts/holder-a/verify").submit("Show what", "fields", "email", "method", "document").has(ends)
	staff.get(withdraw).submit("Show what").has(stays).lacks("lose their deadline").submit("Withdraw the request", "reason", "not needed").has("is withdrawn")
	staff.get(withdraw).submit("Show what", "fields", "email").has(ends, "lose their deadline").submit("Withdraw the request", "reason", "it was right").has("is withdrawn")
	staff.get(withdraw).has("Nothing is requested.")
}
