package fsm_test

import (
	"slices"
	"testing"

	"cadastre/registry"
)

// goesOnInAFreeze has the commands of registrars, or single attempts at them, that the freeze of a
// TLD does not stop, each with the reason.
var goesOnInAFreeze = map[string]string{
	"registrar_password":            "it belongs to no TLD",
	"poll_ack":                      "messages keep working",
	"auth_info_failure":             "guesses are still counted",
	"contact_create":                "no name uses a new contact",
	"contact_delete":                "only a contact that no name uses can be deleted",
	"org_create":                    "no name uses a new organisation",
	"org_delete":                    "only an organisation that no name uses can be deleted",
	"host_create: outside the TLDs": "no name uses a new host",
}

// TestFreezeStopsEveryCommandOfRegistrars sends all that the table of authorisations has for
// registrars, which TestAuthorization keeps complete, while frozen names use every object.
func TestFreezeStopsEveryCommandOfRegistrars(t *testing.T) {
	t.Parallel()
	w := court(t, "")
	w.must(`sponsor domain_update {"name": "user.example", "add_name_servers": ["ns1.elsewhere.test"], "add_orgs": [{"role": "reseller", "id": "o-free"}], ` +
		`"add_contacts": [{"role": "tech", "id": "c-free"}, {"role": "admin", "id": "c-asked"}]}`)
	w.must(`sponsor domain_update {"name": "plain.example", "add_orgs": [{"role": "reseller", "id": "o-linked"}]}`)
	w.must(`operator! freeze {"tld": "example", "on": true}`)
	w.must(`operator! freeze {"tld": "launch", "on": true}`)
	registrars := slices.DeleteFunc(senders(), func(s sender) bool {
		return !slices.Contains([]string{"sponsor", "other, authInfo", "gaining"}, s.title)
	})
	isStopped := map[string]bool{}
	for _, a := range authorizationAttempts() {
		for _, s := range registrars {
			if !a.right.admits(&s) {
				continue
			}
			code := w.send(&s, &a)
			isStopped[a.verb] = isStopped[a.verb] || code == registry.CodeOverloaded
			if code.IsSuccess() && goesOnInAFreeze[a.verb]+goesOnInAFreeze[a.verb+": "+a.object] == "" {
				t.Errorf("%s (%s) passes a freeze: write through the gate, or say why in goesOnInAFreeze", a.verb, a.object)
			}
		}
	}
	for verb, stops := range isStopped {
		if stops == (goesOnInAFreeze[verb] != "") {
			t.Errorf("%s is stopped: %v; give it an attempt about a name of .example, or correct goesOnInAFreeze", verb, stops)
		}
	}
	w.expect(`sponsor contact_update {"id": "c-linked", `+reportEmail+`}`, answerFrozen)
}

func TestFreezeSparesWhatOnlyOtherTLDsUse(t *testing.T) {
	s := newScenario(t, "")
	s.do(`reg-a org_create {"id": "o-one", "roles": [{"type": "dns-operator"}, {"type": "reseller"}]}`)
	s.do(`reg-a domain_create {"name": "shop.third", "registrant": "c-one", "name_servers": ["ns1.net.test", "ns2.net.test"], ` +
		`"orgs": [{"role": "reseller", "id": "o-one"}]}`)
	changes := []string{
		`reg-a org_update {"id": "o-one", "email": "b@example.net"}`,
		`reg-a host_update {"name": "ns1.net.test", "add_statuses": ["clientDeleteProhibited"]}`,
		`reg-a contact_update {"id": "c-one", ` + reportEmail + `}`,
	}
	s.do(`operator! freeze {"tld": "third", "on": true}`)
	for _, line := range changes {
		s.expect(answerFrozen, "%s", line)
	}
	s.do(`operator! freeze {"tld": "third"}`)
	s.do(`operator! freeze {"tld": "example", "on": true}`)
	for _, line := range changes {
		s.expect(answerDone, "%s", line)
	}
}

func TestFreezeSparesWhatACommandInAnotherTLDEntails(t *testing.T) {
	s := newScenario(t, `"verify_on_create": true`)
	s.register("isp.example")
	s.must(contactNamed("reg-a", "c-tech", "Tom Tech"))
	s.do(`reg-a host_create {"name": "ns1.isp.example", "addresses": ["CQkJCQ=="]}`)
	s.do(`reg-a domain_create {"name": "shop.third", "registrant": "c-one", "name_servers": ["ns1.isp.example", "ns2.net.test"], ` +
		`"contacts": [{"role": "tech", "id": "c-tech"}]}`)
	s.wait(days(70))
	s.do(`reg-b domain_transfer_request {"name": "isp.example", "auth_proof": $AUTH}`)
	s.do(`operator! freeze {"tld": "third", "on": true}`)
	s.expect(answerDone, `reg-a domain_create {"name": "tom.example", "registrant": "c-tech"}`)
	s.expect(answerDone, `reg-a domain_transfer_approve {"name": "isp.example"}`)
}

func TestFreezeLeavesTimeToRejectTheTransferOfAContact(t *testing.T) {
	s := newScenario(t, "")
	s.do(`reg-a contact_update {"id": "c-one", "auth_info": $AUTH}`)
	s.register("shop.example")
	s.do(`reg-b contact_transfer_request {"id": "c-one", "auth_proof": $AUTH}`)
	s.wait(days(1))
	s.do(`operator! freeze {"tld": "example", "on": true}`)
	s.expect(answerFrozen, `reg-a contact_transfer_reject {"id": "c-one"}`)
	s.wait(days(10))
	s.do(`operator! freeze {"tld": "example"}`)
	s.wait(days(3)) // four of the five days were left
	s.expect(answerDone, `reg-a contact_transfer_reject {"id": "c-one"}`)
}
