package console_test

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"
)

func TestStoryCustomerWithSeveralNamesIsCheckedOnce(t *testing.T) {
	t.Parallel()
	s := houseSite(t)
	s.run(t, "tld", "set", "example", "contacts_at_transfer=copy", "--yes")
	s.run(t, "tld", "set", "test", "contacts_at_transfer=copy", "--yes")
	s.epp(t, "registrar-a", "create", "contact", "anna", "--name", "Anna Berg", "--city", "Bern", "--cc", "CH", "--email", "agency@mail.invalid")
	s.epp(t, "registrar-a", "create", "contact", "bert", "--name", "Bert Dahl", "--city", "Bern", "--cc", "CH", "--email", "agency@mail.invalid")
	const code = "Moved-secret-0123456789-abcdefgh"
	bring := func(name, holder string) string {
		s.epp(t, "registrar-a", "create", "domain", name, "--registrant", holder, "--auth", code)
		s.run(t, "house", "transfer", "request", "domain", name, "--auth", code)
		s.epp(t, "registrar-a", "transfer", "approve", "domain", name)
		return regexp.MustCompile(`"registrant",\s*"value": "([^"]+)"`).FindStringSubmatch(s.run(t, "domain", "show", name, "--json"))[1]
	}
	one, two, three, four := bring("one.example", "anna"), bring("two.example", "anna"), bring("three.example", "anna"), bring("four.test", "anna")
	five := bring("five.example", "anna")
	bring("stranger.example", "bert")
	check := []string{"--fields", "email", "--method", "document"}

	told := s.run(t, append([]string{"contact", "verify", one}, check...)...)
	for _, line := range []string{two + "  two.example", three + "  three.example", four + "  four.test"} {
		wantMatch(t, told, regexp.QuoteMeta(line))
	}
	if strings.Contains(told, "stranger.example") || strings.Contains(told, "one.example") {
		t.Errorf("the command lists another holder, or the checked contact:\n%s", told)
	}

	s.as(t, "scoped").get("/contacts/" + two + "/verify").has("three.example").lacks("four.test")
	s.as(t, "support").get("/contacts/"+two+"/verify").has(three+": three.example", four+": four.test").lacks("one.example", "stranger.example").
		submit("Show what", "fields", "email", "method", "document", "also", three).has(three+", E-mail").lacks(four+", E-mail").
		submit("Record the check", "reason", "she has called")

	var result struct {
		Contacts    []string
		Unconfirmed []struct{ ID string }
	}
	must(t, json.Unmarshal([]byte(s.run(t, append([]string{"contact", "verify", one, four, "--json"}, check...)...)), &result))
	if len(result.Contacts) != 2 || len(result.Unconfirmed) != 1 || result.Unconfirmed[0].ID != five {
		t.Errorf("the command gives %+v, and only %s is left", result, five)
	}
}

func TestStoryNameServerUnderACustomersNameOnAnotherLevel(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	const warning = "ns.meadow.example lies under the customer's name meadow.example.*renews free of charge"
	wantMatch(t, s.run(t, "tld", "add", "co.example", "soa.mname=ns.meadow.example", "--yes", "--json"), warning)
	wantMatch(t, s.run(t, "tld", "set", "co.example", "renew_price=6.00", "--dry-run", "--json"), warning)
	s.run(t, "domain", "status", "meadow.example", "--add", "serverUpdateProhibited", "--reason", "the registry's own")
	if told := s.run(t, "tld", "set", "co.example", "renew_price=6.00", "--dry-run", "--json"); strings.Contains(told, "meadow.example,") {
		t.Errorf("the registry's own name gets a warning:\n%s", told)
	}
}
