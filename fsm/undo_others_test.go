package fsm_test

import (
	"fmt"
	"strings"
	"testing"

	"cadastre/registry"
	"cadastre/store"
)

// What an undo does where the actor's changes meet those of others.

func newUndoScenario(t *testing.T, names int) (s scenario, undo string) {
	t.Parallel()
	s = scenario{newPlanWorld(t, names)}
	return s, s.undoFromNow("reg-a")
}

func (s scenario) runPlan(action string, results ...string) {
	s.t.Helper()
	s.apply(s.draft("ann", action))
	s.wantPlan(append([]string{"done"}, results...)...)
	s.requireSound()
}

func (s scenario) createStranger(id string) {
	s.do(`reg-a contact_create {"id": %q, "postal": [{"type": "int", "name": "Stranger", "city": "X", "country_code": "DE"}], "email": "stranger@second.net"}`, id)
}

func (s scenario) holderEmail(name string) (email string) {
	id := s.domain(name).Registrant
	s.view(func(tx *store.ReadTx) { c, _ := tx.Contact(id); email = c.Email })
	return email
}

func TestErasureReachesWhatAnUndoHasCopied(t *testing.T) {
	for _, isOverwritten := range []bool{false, true} {
		for erased := range 2 {
			t.Run(fmt.Sprint(isOverwritten, erased), func(t *testing.T) {
				s, undo := newUndoScenario(t, 0)
				original := s.roidOf("other")
				if s.do(`reg-a contact_delete {"id": "other"}`); isOverwritten {
					s.createStranger("other")
				}
				s.apply(s.draft("ann", undo))
				s.tickAll()
				s.do(`operator! contact_erase {"id": %q}`, []registry.ROID{original, s.roidOf("other")}[erased])
				s.tickAll()
				s.requireNoRowWith("other@first.net")
			})
		}
	}
}

func TestUndoGivesNoNameToTheNextUserOfAnID(t *testing.T) {
	s, undo := newUndoScenario(t, 1)
	s.pointToThief("n0.example")
	s.do(`reg-a domain_update {"name": "n0.example", "registrant": "other"}`)
	s.do(`operator! contact_erase {"id": "holder"}`)
	s.tickAll()
	s.createStranger("holder")
	s.runPlan(undo, "holder left new", "n0 partly registrant:refused")
}

func TestUndoOverwritesNoOtherHolder(t *testing.T) {
	for name, link := range map[string]string{
		"n1.example":  `operator! domain_server_set {"name": %q, "registrant": "other"}`,
		"new.example": `reg-a domain_create {"name": %q, "registrant": "other"}`,
	} {
		t.Run(name, func(t *testing.T) {
			s, undo := newUndoScenario(t, 2)
			s.pointToThief("n0.example")
			s.do(`reg-a contact_delete {"id": "other"}`)
			s.createStranger("other")
			s.do(link, name)
			results := []string{"other left conflict", "other left new", "n0 changed"}
			if name == "new.example" {
				results = append(results, "new left new")
			}
			s.runPlan(undo, results...)
			want(s, "the holder", s.holderEmail(name), "stranger@second.net")
		})
	}
}

func TestUndoListsAnErasureOnce(t *testing.T) {
	s, undo := newUndoScenario(t, 1)
	s.pointToThief("n0.example")
	s.do(`reg-a contact_delete {"id": "other"}`)
	s.do(`operator! contact_erase {"id": "other"}`)
	s.tickAll()
	s.runPlan(undo, "other left erased", "n0 changed")
}

func TestUndoTakesBackWhatPassedReview(t *testing.T) {
	s, undo := newUndoScenario(t, 2)
	s.do(`operator tld_put @tld_sacrificial.json {"approval": {"needed_for": [%d]}}`, registry.NeedDelegation)
	s.pointToThief(planNames(2)...)
	s.do(`operator approval_decide {"number": 1, "approve": true}`)
	s.do(`operator! domain_server_set {"name": "n1.example", "name_servers": {"names": ["c.host.net", "d.host.net"]}}`)
	s.runPlan(undo, "n0 changed", "n1 unchanged")
	s.wantDelegation("n0.example", "[a.host.net b.host.net] []")
}

func TestUndoOfARenameLeavesLaterUsers(t *testing.T) {
	s, undo := newUndoScenario(t, 2)
	s.do(`reg-a host_update {"name": "a.host.net", "new_name": "c.host.net"}`)
	s.createNamedContact("reg-b", "bee", "Bee", "")
	s.do(`reg-b domain_create {"name": "bee.example", "registrant": "bee", "name_servers": ["b.host.net", "c.host.net"]}`)
	s.runPlan(undo, "a.host.net changed", "n0 changed", "n1 changed")
	s.wantDelegation("n0.example", "[a.host.net b.host.net] []")
	s.wantDelegation("bee.example", "[b.host.net c.host.net] []")
}

func TestUndoSetsNoDSForOtherServers(t *testing.T) {
	s, _ := newUndoScenario(t, 4)
	for _, name := range planNames(4) {
		s.do(`reg-a domain_update {"name": %q, "add_ds": [{"key_tag": 1, "algorithm": 13, "digest_type": 2, "digest": %s}]}`, name, sumOf("key"))
	}
	s.passDays(1)
	undo := s.undoFromNow("reg-a")
	s.pointToThief(planNames(3)...)
	for _, name := range planNames(4) {
		s.do(`reg-a domain_update {"name": %q, "remove_all_ds": true}`, name)
	}
	for i, server := range []string{"a", "rescue", "rescue"} {
		s.do(`operator! domain_server_set {"name": "n%d.example", "name_servers": {"names": ["%s.host.net", "b.host.net"]}}`, i+1, server)
	}
	s.runPlan(undo, "n0 changed", "n1 changed", "n2 left name_servers:conflict ds:conflict", "n3 left ds:conflict")
}

func TestUndoTakesANewNameBackToItsRegistration(t *testing.T) {
	s, undo := newUndoScenario(t, 0)
	s.createStranger("fresh")
	s.do(`reg-a domain_create {"name": "new.example", "registrant": "fresh", "name_servers": ["a.host.net", "b.host.net"]}`)
	s.pointToThief("new.example")
	s.do(`reg-a contact_update {"id": "fresh", "email": "thief@example.net"}`)
	s.runPlan(undo, "fresh partly new", "new partly new")
	s.wantDelegation("new.example", "[a.host.net b.host.net] []")
	want(s, "the holder", s.holderEmail("new.example"), "stranger@second.net")
}

func TestUndoCanBeWidenedAndRepeated(t *testing.T) {
	s, wide := newUndoScenario(t, 2)
	s.pointToThief("n0.example")
	s.passDays(1)
	narrow := s.undoFromNow("reg-a")
	s.do(`reg-a domain_update {"name": "n0.example", "add_name_servers": ["a.host.net"]}`)
	s.runPlan(narrow, "n0 changed")
	s.runPlan(`{"undo": {"actor": "plan:1"}}`, "n0 changed")
	s.runPlan(narrow, "n0 changed")
	s.runPlan(wide, "n0 changed")
	s.pointToThief("n1.example")
	s.runPlan(narrow, "n0 left name_servers:conflict", "n1 changed")
	s.wantDelegation("n0.example", "[a.host.net b.host.net] []")
}

func TestUndoGivesAReturnedNameItsContacts(t *testing.T) {
	s, undo := newUndoScenario(t, 3)
	s.do(`operator tld_put @tld_sacrificial.json {"contacts_at_transfer": %d}`, registry.ContactsCopied)
	s.tickAll()
	s.do(`reg-a contact_update {"id": "holder", "email": "thief@example.net"}`)
	for _, name := range planNames(3) {
		s.do(`reg-a domain_update {"name": %q, "auth_info": $AUTH}`, name)
		s.do(askForName, name)
	}
	s.passDays(6)
	s.do(`reg-b domain_update {"name": "n1.example", "add_name_servers": ["ns.thief.net"]}`)
	s.createNamedContact("reg-b", "bee", "Bee", "")
	s.do(`reg-b domain_create {"name": "bee.example", "registrant": "bee"}`)
	s.do(`operator! registrar_update {"id": "reg-a", "disable": true}`)
	s.runPlan(undo, "holder changed", "n0 left transferred", "n1 left transferred", "n2 left transferred")
	s.requireAnswer(`operator! domain_server_transfer {"name": "bee.example", "to": "reg-a"}`, "the registrar is disabled")
	for i, registrant := range []string{"", "", "other"} {
		s.do(`operator! domain_server_transfer {"name": "n%d.example", "to": "reg-a", "registrant": %q}`, i, registrant)
	}
	s.runPlan(undo, "holder unchanged", "n0 changed", "n1 partly name_servers:conflict", "n2 left registrant:conflict")
	want(s, "the holder", s.holderEmail("n0.example"), "holder@first.net")
}

func TestUndoTellsOfEachVariant(t *testing.T) {
	s := newVariantScenario(t, "")
	s.passDays(1)
	undo := s.undoFromNow("reg-a")
	s.do(`reg-a domain_update {"name": %q, "registrant": "c-next"}`, doubleS)
	s.polled("reg-a")
	s.runPlan(undo, "strasse changed", "xn--strae-oqa changed")
	want(s, "the variant has a message", strings.Contains(s.polled("reg-a"), sharpS), true)
}

func TestUndoKeepsTheRegistrantThatStaffChoseElsewhere(t *testing.T) {
	s, undo := newUndoScenario(t, 2)
	s.do(`operator tld_put @tld_sacrificial.json {"contacts_at_transfer": %d}`, registry.ContactsCopied)
	s.tickAll()
	s.pointToThief("n1.example")
	s.do(`reg-a domain_update {"name": "n0.example", "auth_info": $AUTH}`)
	s.do(askForName, "n0.example")
	s.passDays(6)
	s.createNamedContact("reg-b", "winner", "Winner", "")
	s.do(`operator! domain_server_set {"name": "n0.example", "registrant": "winner"}`)
	chosen := s.holderEmail("n0.example")
	s.do(`operator! domain_server_transfer {"name": "n0.example", "to": "reg-a"}`)
	s.runPlan(undo, "n0 left registrant:conflict", "n1 changed")
	want(s, "the holder", s.holderEmail("n0.example"), chosen)
}

func TestUndoListsANameWhoseContactWasReplaced(t *testing.T) {
	for name, results := range map[string][]string{
		"":            {"holder changed", "holder left new", "n0 changed"},
		"new.example": {"holder left conflict", "holder left new", "n0 partly registrant:conflict", "new left new"},
	} {
		t.Run(name, func(t *testing.T) {
			s, undo := newUndoScenario(t, 1)
			s.pointToThief("n0.example")
			s.do(`reg-a domain_update {"name": "n0.example", "registrant": "other"}`)
			s.do(`reg-a contact_delete {"id": "holder"}`)
			s.createStranger("holder")
			if s.do(`reg-a domain_update {"name": "n0.example", "registrant": "holder"}`); name != "" {
				s.do(`reg-a domain_create {"name": %q, "registrant": "holder"}`, name)
			}
			s.runPlan(undo, results...)
		})
	}
}

func TestUndoCanBeWidenedToTheRegistrar(t *testing.T) {
	s, wide := newUndoScenario(t, 1)
	s.do(`operator person_set {"name": "tom", "registrar": "reg-a", "roles": [%d]}`, registry.TechnicalRole)
	narrow := s.undoFromNow("tom")
	s.pointToThief("n0.example")
	s.do(`tom@reg-a domain_update {"name": "n0.example", "add_name_servers": ["a.host.net"]}`)
	s.runPlan(narrow, "n0 changed")
	s.runPlan(wide, "n0 changed")
	s.wantDelegation("n0.example", "[a.host.net b.host.net] []")
}

func TestUndoTakesNoNameOutOfTheDNSSilently(t *testing.T) {
	s, _ := newUndoScenario(t, 2)
	s.do(`reg-a domain_update {"name": "n0.example", "add_statuses": ["clientHold"]}`)
	s.do(`reg-a domain_create {"name": "old.example", "registrant": "holder"}`)
	s.passDays(1)
	undo := s.undoFromNow("reg-a")
	s.do(`reg-a domain_update {"name": "n0.example", "remove_statuses": ["clientHold"]}`)
	s.pointToThief("n1.example")
	s.do(`reg-a domain_create {"name": "new.example", "registrant": "holder"}`)
	for _, name := range []string{"new.example", "old.example"} {
		s.do(`reg-a domain_update {"name": %q, "add_name_servers": ["a.host.net", "b.host.net"]}`, name)
	}
	s.view(func(tx *store.ReadTx) {
		draft, err := s.previewIn(tx, "ann", undo)
		want(s, "the error", err, nil)
		want(s, "the names in the warning", fmt.Sprint(draft.LeavingDNS), "[n0.example old.example]")
	})
	s.runPlan(undo, "n0 changed", "n1 changed", "new left new name_servers:conflict", "old changed")
	s.wantDelegation("new.example", "[a.host.net b.host.net] []")
}

func TestUndoRemovesTheActorsDSIfTheFormerCannotReturn(t *testing.T) {
	s, _ := newUndoScenario(t, 2)
	setDS := func(tag int, names ...string) {
		for _, name := range names {
			s.do(`reg-a domain_update {"name": %q, "remove_all_ds": true, "add_ds": [{"key_tag": %d, "algorithm": 13, "digest_type": 2, "digest": %s}]}`, name, tag, sumOf("key"))
		}
	}
	const setServers = `operator! domain_server_set {"name": %q, "name_servers": {"names": ["a.host.net", "%s.host.net"]}}`
	setDS(1, planNames(2)...)
	s.passDays(1)
	undo := s.undoFromNow("reg-a")
	setDS(666, planNames(2)...)
	s.do(setServers, "n0.example", "c")
	s.do(setServers, "n1.example", "c")
	start := s.draft("ann", undo)
	setDS(1, "n1.example")
	s.apply(start)
	s.wantPlan("done", "n0 partly ds:conflict", "n1 left ds:conflict")
	want(s, "the number of records", len(s.domain("n0.example").DS), 0)
	s.do(setServers, "n0.example", "b")
	s.runPlan(undo, "n0 changed", "n1 unchanged")
	want(s, "the key on the former servers", s.domain("n0.example").DS[0].KeyTag, 1)
}

func TestUndoneSurgeIsNotUsual(t *testing.T) {
	for _, isDismissedFirst := range []bool{false, true} {
		t.Run(fmt.Sprint(isDismissedFirst), func(t *testing.T) {
			s, undo := newUndoScenario(t, 100)
			const dismiss = `operator! surge_dismiss {"registrar": "reg-a"}`
			names := planNames(100)
			if s.pointToThief(names...); isDismissedFirst {
				s.do(dismiss)
			}
			s.apply(s.draft("ann", undo))
			if s.tickAll(); !isDismissedFirst {
				s.do(dismiss)
			}
			for surges, part := range [][]string{names[:99], names[99:]} {
				s.pointToThief(part...)
				s.view(func(tx *store.ReadTx) { want(s, "the surges", len(tx.Surges()), surges) })
			}
		})
	}
}

func TestUndoOfTheRegistrantCancelsATransfer(t *testing.T) {
	s, _ := newUndoScenario(t, 1)
	s.do(`as-ben! domain_server_set {"name": "n0.example", "registrant": "other", "name_servers": {"names": ["c.host.net", "d.host.net"]}}`)
	s.do(`reg-a domain_update {"name": "n0.example", "auth_info": $AUTH}`)
	s.do(askForName, "n0.example")
	s.runPlan(s.undoFromNow("ben"), "c.host.net left new", "d.host.net left new", "n0 changed")
	s.wantDelegation("n0.example", "[a.host.net b.host.net] []")
	want(s, "the transfer", s.domain("n0.example").Transfer.Status, registry.TransferServerCancelled)
	s.requireSound()
}

func TestUndoSetsNoServersForOtherDS(t *testing.T) {
	s, _ := newUndoScenario(t, 3)
	const addDS = `reg-a domain_update {"name": "n%d.example", "add_ds": [{"key_tag": %d, "algorithm": 13, "digest_type": 2, "digest": %s}]}`
	s.do(addDS, 1, 1, sumOf("former")) // n1 keeps a key of its former servers, and n2 keeps those servers
	for i, servers := range []string{`"d.host.net"`, `"d.host.net"`, `"a.host.net", "b.host.net"`} {
		s.do(`as-ben! domain_server_set {"name": "n%d.example", "name_servers": {"names": ["c.host.net", %s]}}`, i, servers)
		s.do(addDS, i, 2, sumOf("new"))
	}
	s.runPlan(s.undoFromNow("ben"), "c.host.net left new", "d.host.net left new", "n0 left name_servers:conflict", "n1 changed", "n2 changed")
}

func TestUndoListsWhatPassedReviewAfterItsPreview(t *testing.T) {
	s, undo := newUndoScenario(t, 2)
	s.do(`operator tld_put @tld_sacrificial.json {"approval": {"needed_for": [%d]}}`, registry.NeedDelegation)
	s.pointToThief(planNames(2)...)
	start := s.draft("ann", undo)
	s.do(`operator approval_decide {"number": 1, "approve": true}`)
	s.do(`operator! approval_decide {"number": 2}`)
	s.apply(start)
	s.wantPlan("done", "n0 left pending_update:conflict", "n1 unchanged")
	s.runPlan(undo, "n0 changed", "n1 unchanged")
}

func TestUndoDeletesNoNameThatIsWantedSinceItsRestore(t *testing.T) {
	s, _ := newUndoScenario(t, 3)
	for i, change := range []string{`"registrant": "other"`, `"add_statuses": ["clientDeleteProhibited"]`, `"add_statuses": ["clientHold"]`} {
		s.do(`reg-a domain_delete {"name": "n%d.example"}`, i)
		s.do(`as-ben! domain_server_restore {"name": "n%d.example"}`, i)
		s.do(`reg-a domain_update {"name": "n%d.example", %s}`, i, change)
	}
	s.runPlan(s.undoFromNow("ben"), "n0 left deletion:conflict", "n1 left deletion:conflict", "n2 changed")
}

func TestUndoRemovesAThiefsServersDespiteNewDS(t *testing.T) {
	s, undo := newUndoScenario(t, 1)
	s.pointToThief("n0.example")
	s.do(`operator! domain_server_set {"name": "n0.example", "ds": {"records": %s}}`, dsOfKey(2))
	s.runPlan(undo, "n0 partly ds:conflict")
	s.wantDelegation("n0.example", "[a.host.net b.host.net] []")
}

func TestUndoOfAHandoverEndsTheTakersRoles(t *testing.T) {
	s, _ := newUndoScenario(t, 1)
	s.do(`operator! registrar_update {"id": "reg-a", "house": true}`)
	s.createStranger("taker")
	s.do(`reg-a domain_update {"name": "n0.example", "add_contacts": [{"role": "admin", "id": "holder"}]}`)
	s.do(`as-ben! domain_server_set {"name": "n0.example", "registrant": "taker"}`)
	s.do(`reg-a domain_update {"name": "n0.example", "add_contacts": [{"role": "tech", "id": "other"}]}`)
	s.runPlan(s.undoFromNow("ben"), "n0 partly contacts:conflict")
	links := s.domain("n0.example").Contacts
	want(s, "the number of roles", len(links), 2)
	for _, link := range links {
		want(s, string(link.Role), link.ID, "holder")
	}
}
