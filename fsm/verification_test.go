package fsm_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

const (
	reportAll  = `"checks": [{"fields": ["name", "address", "email", "phone"], "method": "document", "reference": "file 1"}]`
	twoServers = `"name_servers": ["ns1.elsewhere.test", "ns2.elsewhere.test"]`
)

// verifyingWorld has one.example of the contact c-one at reg-a on 1 January 2000, under a policy that
// holds after 14 days and deletes after 90.
func verifyingWorld(t *testing.T, settings string) *world {
	w := uncheckedVerifyingWorld(t, settings)
	t.Cleanup(w.checkInvariants)
	return w
}

// uncheckedVerifyingWorld leaves out the check of the whole state and log at the end.
func uncheckedVerifyingWorld(t *testing.T, settings string) *world {
	w := newWorld(t)
	w.must(`operator tld_put @tld_copy.json {"verify_delete_after_days": 90` + settings + `}`)
	for _, id := range []string{"a", "b"} {
		w.must(`operator registrar_create {"id": "reg-` + id + `", "roid": "R` + strings.ToUpper(id) + `", "currency": "EUR", "tlds": ["example"], "opening_deposit_minor": 900000000}`)
	}
	w.must(`reg-a contact_create @contact.json`)
	w.must(`reg-a contact_create {"id": "c-two", "postal": [{"type": "int", "name": "B", "city": "Basel", "country_code": "CH"}], "voice": {"number": "+41.61"}, "email": "b@example.net"}`)
	w.must(`reg-a host_create {"name": "ns1.elsewhere.test"}`)
	w.must(`reg-a host_create {"name": "ns2.elsewhere.test"}`)
	w.must(`reg-a domain_create {"name": "one.example", "registrant": "c-one", ` + twoServers + `, "auth_info": $AUTH}`)
	return w
}

// onDay moves to so many days after 1 January 2000, and does what is due.
func (w *world) onDay(days int) {
	w.now = time.Date(2000, 1, 1+days, 0, 0, 0, 0, time.UTC)
	w.tickAll()
}

// wantDeadline compares how a name stands: "free", "due HOLD DELETE", "held DELETE" or "deleted".
func (w *world) wantDeadline(name registry.DomainName, want string) {
	w.t.Helper()
	got := ""
	w.view(func(tx *store.ReadTx) {
		d, _ := tx.Domain(name)
		switch v := d.Verification; {
		case d.Phase != registry.PhaseNone:
			got = "deleted"
		case v.Holds() == d.IsDelegated():
			got = fmt.Sprint("statuses ", d.Statuses)
		case v == nil:
			got = "free"
		case v.DeletionWaits:
			got = "held"
		case v.IsHeld:
			got = "held " + v.DeleteAt.Format(time.DateOnly)
		default:
			got = "due " + v.HoldAt.Format(time.DateOnly) + " " + v.DeleteAt.Format(time.DateOnly)
		}
	})
	if got != want {
		w.t.Errorf("on %s %s is %q, want %q", w.now.Format(time.DateOnly), name, got, want)
	}
}

func (w *world) wantChecks(id registry.ContactID, want string) {
	w.t.Helper()
	var got []string
	w.view(func(tx *store.ReadTx) {
		c, _ := tx.Contact(id)
		for _, check := range c.Checks {
			got = append(got, string(check.Field)+":"+string(check.State))
		}
	})
	if strings.Join(got, " ") != want {
		w.t.Errorf("the checks of %s are %q, want %q", id, got, want)
	}
}

func (w *world) wantAnswer(line, part string) {
	w.t.Helper()
	if got := w.run(line); !strings.Contains(got, part) {
		w.t.Errorf("%s\nanswers %q, want %q in it", line, got, part)
	}
}

// reasonsOfMessages returns what the change messages of a registrar say.
func (w *world) reasonsOfMessages(id registry.RegistrarID) (reasons []string) {
	w.view(func(tx *store.ReadTx) {
		queue := tx.PollQueue(id)
		for n := queue.Head; n < queue.Head+queue.Count; n++ {
			if m, _ := tx.PollMessage(id, n); m.Change != nil {
				reasons = append(reasons, m.Key+": "+m.Change.Why())
			}
		}
	})
	return reasons
}

func TestUnverifiedNameIsHeldThenDeleted(t *testing.T) {
	w := verifyingWorld(t, "")
	w.must(`reg-a domain_create {"name": "other.example", "registrant": "c-two", "contacts": [{"role": "tech", "id": "c-one"}], ` + twoServers + `}`)
	w.must(`operator! contact_verification_request {"id": "c-one", "fields": ["email", "name"]}`)
	w.onDay(13)
	w.must(`operator! contact_verification_request {"id": "c-one", "fields": ["name"]}`)
	w.wantDeadline("one.example", "due 2000-01-15 2000-03-31") // 2000 is a leap year
	w.onDay(14)
	w.wantDeadline("one.example", "held 2000-03-31")
	w.wantDeadline("other.example", "free")
	w.wantAnswer(`operator! domain_server_update {"name": "one.example", "remove_statuses": ["serverHold"]}`, "until its registrant is verified")
	w.onDay(89)
	w.wantDeadline("one.example", "held 2000-03-31")
	w.onDay(90)
	w.wantDeadline("one.example", "deleted")
	want := []string{
		"c-one: a reason",
		"one.example: verify registrant by 2000-01-15; without a check of its name, email, the name goes on hold at 2000-01-15T00:00:00Z and is deleted at 2000-03-31T00:00:00Z",
		"c-one: a reason",
		"one.example: on hold: registrant not verified; without a check of its name, email, the name stays on hold and is deleted at 2000-03-31T00:00:00Z",
		"one.example: deleted: registrant not verified",
	}
	if got := w.reasonsOfMessages("reg-a"); strings.Join(got, "\n") != strings.Join(want, "\n") {
		t.Errorf("the registrar was told:\n%s", strings.Join(got, "\n"))
	}
	w.must(`operator! domain_server_restore {"name": "one.example"}`)
	w.wantDeadline("one.example", "held 2000-04-07")
}

func TestCheckLiftsOnlyItsOwnHold(t *testing.T) {
	w := verifyingWorld(t, "")
	w.must(`operator! contact_verification_request {"id": "c-one"}`)
	w.onDay(20)
	w.must(`reg-a contact_update {"id": "c-one", "checks": [{"fields": ["name", "address"], "method": "register"}, {"fields": ["email"], "method": "reachability", "failed": true}]}`)
	w.wantChecks("c-one", "name:verified address:verified email:failed phone:requested")
	w.wantDeadline("one.example", "held 2000-03-31")
	w.must(`reg-a contact_update {"id": "c-one", "email": "new@example.net", "postal": [{"type": "int", "name": "Another"}]}`)
	w.wantChecks("c-one", "name:requested address:verified email:requested phone:requested")

	// No lock keeps a registrar from reporting, and the registrar's and the operator's holds stay.
	w.must(`reg-a domain_create {"name": "two.example", "registrant": "c-one", ` + twoServers + `}`)
	w.wantDeadline("two.example", "held 2000-04-06") // it joins late, and has its 76 days on hold
	w.must(`operator! domain_server_update {"name": "two.example", "add_statuses": ["serverHold"]}`)
	w.must(`operator! domain_lock {"name": "one.example"}`)
	w.must(`operator! contact_server_update {"id": "c-one", "add_statuses": ["serverUpdateProhibited"]}`)
	w.wantAnswer(`reg-b contact_update {"id": "c-one", `+reportAll+`}`, "another registrar")
	w.wantAnswer(`reg-a contact_update {"id": "c-one", "email": "x@example.net", `+reportAll+`}`, "forbids updates")
	w.must(`reg-a contact_update {"id": "c-one", ` + reportAll + `}`)
	w.wantDeadline("one.example", "free")
	w.wantDeadline("two.example", "statuses [serverHold]")
}

func TestChangedValueEndsItsCheckOnly(t *testing.T) {
	w := verifyingWorld(t, "")
	w.must(`reg-a contact_update {"id": "c-one", ` + reportAll + `}`)
	w.must(`reg-a contact_update {"id": "c-one", "voice": {"number": "+41.319999999"}, "fax": {"number": "+41.1"}}`)
	w.wantChecks("c-one", "name:verified address:verified email:verified")
	w.must(`reg-a contact_update {"id": "c-one", "postal": [{"type": "int", "address": {"city": "Thun", "country_code": "CH"}}], "checks": [{"fields": ["email"], "method": "other", "failed": true}]}`)
	w.wantChecks("c-one", "name:verified email:failed")
	w.wantDeadline("one.example", "free") // a registrar's failure starts no deadline
	w.must(`operator! contact_verify {"id": "c-one", "check": {"fields": ["email"], "method": "reachability", "failed": true}}`)
	w.wantDeadline("one.example", "due 2000-01-15 2000-03-31")
	w.must(`operator! contact_verification_request {"id": "c-one", "fields": ["email"], "withdraw": true}`)
	w.wantDeadline("one.example", "free")
	w.wantAnswer(`operator! contact_verification_request {"id": "c-one", "withdraw": true}`, "no such request")
}

func TestDeadlineIsNotShakenOff(t *testing.T) {
	w := verifyingWorld(t, "")
	w.must(`reg-a contact_update {"id": "c-two", ` + reportAll + `}`)
	w.must(`reg-a domain_create {"name": "two.example", "registrant": "c-one", ` + twoServers + `}`)
	w.onDay(1)
	w.must(`operator! contact_verification_request {"id": "c-one"}`)
	w.onDay(2)
	w.must(`reg-a domain_update {"name": "two.example", "registrant": "c-two"}`)
	w.must(`reg-b domain_transfer_request {"name": "one.example", "auth_proof": $AUTH}`)
	w.must(`reg-a domain_transfer_approve {"name": "one.example"}`)
	w.must(`reg-a contact_update {"id": "c-one", ` + reportAll + `}`) // which holds neither any more
	w.onDay(15)
	w.wantDeadline("one.example", "held 2000-04-01")
	w.wantDeadline("two.example", "held 2000-04-01")

	var copied registry.ContactID
	w.view(func(tx *store.ReadTx) { d, _ := tx.Domain("one.example"); copied = d.Registrant })
	w.must(`reg-b contact_update {"id": "` + string(copied) + `", ` + reportAll + `}`)
	w.must(`reg-a contact_update {"id": "c-two", ` + reportAll + `}`)
	w.wantDeadline("one.example", "free")
	w.wantDeadline("two.example", "free")
}

func TestCheckOfAFormerValueEndsNoDeadline(t *testing.T) {
	w := verifyingWorld(t, "")
	w.must(`operator! contact_verification_request {"id": "c-one", "fields": ["email"]}`)
	w.onDay(20)
	w.must(`reg-a contact_update {"id": "c-two", ` + reportAll + `}`)
	w.must(`reg-a contact_update {"id": "c-two", "email": "nobody@example.net"}`)
	w.must(`reg-a domain_update {"name": "one.example", "registrant": "c-two"}`)
	w.wantDeadline("one.example", "held 2000-03-31")
}

func TestRegistrarDoesNotOverruleStaff(t *testing.T) {
	w := verifyingWorld(t, "")
	w.must(`operator! contact_verify {"id": "c-one", "check": {"fields": ["email"], "method": "reachability", "failed": true}}`)
	if got := w.reasonsOfMessages("reg-a"); len(got) == 0 || got[0] != "c-one: a reason" {
		t.Errorf("the registrar is not told why the check failed: %q", got)
	}
	w.onDay(20)
	w.wantAnswer(`reg-a contact_update {"id": "c-one", `+reportAll+`}`, "found this value wrong")
	w.wantAnswer(`reg-a contact_update {"id": "c-one", "checks": [{"fields": ["email"], "method": "other", "failed": true}]}`, "found this value wrong")
	w.wantDeadline("one.example", "held 2000-03-31")
	w.must(`reg-a contact_update {"id": "c-one", "email": "right@example.net", ` + reportAll + `}`)
	w.wantDeadline("one.example", "free")
}

func TestPolicyLeavesEarlierNamesAlone(t *testing.T) {
	w := verifyingWorld(t, "")
	w.must(`operator tld_put @tld_copy.json {"verify_delete_after_days": 90, "verify_on_create": true, "verify_hold_after_days": 4294967295}`)
	w.must(`reg-a domain_create {"name": "two.example", "registrant": "c-one", ` + twoServers + `}`)
	w.onDay(1)
	w.wantDeadline("one.example", "free")
	w.wantDeadline("two.example", "held 2000-03-31")
	w.must(`reg-a contact_update {"id": "c-one", ` + reportAll + `}`)
	w.wantDeadline("two.example", "free")
}

// Commands of one batch have the same time, and a withdrawal settles the requests up to its time.
func TestWithdrawalCoversANameOfTheSameInstant(t *testing.T) {
	w := verifyingWorld(t, "")
	w.must(`operator tld_put @tld_copy.json {"verify_delete_after_days": 90, "verify_on_create": true, "verify_fields": ["email"]}`)
	w.must(`operator! contact_verification_request {"id": "c-one", "fields": ["email"]}`)
	w.must(`operator! contact_verification_request {"id": "c-one", "withdraw": true}`)
	w.must(`reg-a domain_create {"name": "two.example", "registrant": "c-one", ` + twoServers + `}`)
	w.wantDeadline("two.example", "free")
	w.onDay(1)
	w.must(`reg-a domain_create {"name": "three.example", "registrant": "c-one", ` + twoServers + `}`)
	w.wantDeadline("three.example", "due 2000-01-16 2000-04-01")
}

func TestEarlierWithdrawalOfANewRegistrantEndsNoDeadline(t *testing.T) {
	w := verifyingWorld(t, "")
	w.must(`reg-a domain_create {"name": "two.example", "registrant": "c-two", ` + twoServers + `}`)
	w.must(`operator! contact_verification_request {"id": "c-one", "fields": ["email"]}`)
	w.onDay(1)
	w.must(`operator! contact_verification_request {"id": "c-two", "fields": ["email"]}`)
	w.must(`operator! contact_verification_request {"id": "c-two", "withdraw": true}`)
	w.onDay(2)
	w.must(`reg-a domain_update {"name": "one.example", "registrant": "c-two"}`)
	w.wantDeadline("one.example", "due 2000-01-15 2000-03-31")
	w.must(`operator contact_verify {"id": "c-two", "check": {"method": "document"}}`)
	w.wantDeadline("one.example", "free")
}

func TestStaffEndADeadlineThatANameBroughtAlong(t *testing.T) {
	for _, end := range []string{
		`operator! contact_verification_request {"id": "c-two", "withdraw": true}`,
		`operator contact_verify {"id": "c-two", "check": {"method": "document"}}`,
	} {
		w := verifyingWorld(t, "")
		w.must(`operator! contact_verification_request {"id": "c-one", "fields": ["email", "phone"]}`)
		w.must(`reg-a domain_update {"name": "one.example", "registrant": "c-two"}`)
		w.onDay(20)
		w.must(end)
		w.wantDeadline("one.example", "free")
	}
}

func TestDeadlineWaitsWhileAnotherTLDRefusesTheReport(t *testing.T) {
	w := verifyingWorld(t, "")
	w.addOtherTLD()
	w.must(`operator! contact_verification_request {"id": "c-one"}`)
	w.must(`operator! freeze {"tld": "other", "on": true}`)
	w.wantAnswer(`reg-a contact_update {"id": "c-one", `+reportAll+`}`, "stopped all changes")
	w.onDay(14)
	w.wantDeadline("one.example", "due 2000-01-22 2000-04-07")
	w.must(`operator! freeze {"tld": "other"}`)
	w.onDay(21)
	w.wantDeadline("one.example", "held 2000-04-07")
}

// addOtherTLD registers one.other for c-one.
func (w *world) addOtherTLD() {
	w.must(`operator tld_put ` + strings.NewReplacer(`.example`, `.other`, `"example"`, `"other"`, `"T1"`, `"T2"`).Replace(w.fileWith("tld_copy.json")))
	w.must(`operator registrar_update {"id": "reg-a", "add_tlds": ["other"]}`)
	w.must(`reg-a domain_create {"name": "one.other", "registrant": "c-one"}`)
}

func TestDisputeStopsTheDeletion(t *testing.T) {
	w := verifyingWorld(t, "")
	w.must(`operator! contact_verification_request {"id": "c-one"}`)
	w.must(`operator! case_open {"id": "D-1", "type": "udrp", "names": ["one.example"]}`)
	w.onDay(200)
	w.wantDeadline("one.example", "held")
	w.must(`operator! case_close {"id": "D-1"}`)
	w.wantDeadline("one.example", "held 2000-07-26") // day 207
	w.onDay(207)
	w.wantDeadline("one.example", "deleted")
}

func TestDeadlineStandsStillInAFreeze(t *testing.T) {
	w := verifyingWorld(t, "")
	w.must(`operator! contact_verification_request {"id": "c-one"}`)
	w.onDay(10)
	w.must(`operator! freeze {"tld": "example", "on": true}`)
	w.onDay(30)
	w.wantAnswer(`reg-a contact_update {"id": "c-one", `+reportAll+`}`, "stopped all changes")
	w.must(`operator! freeze {"tld": "example"}`)
	w.onDay(33)
	w.wantDeadline("one.example", "due 2000-02-04 2000-04-20")
}

func TestPolicyVerifiesNewRegistrants(t *testing.T) {
	w := verifyingWorld(t, `, "verify_on_create": true, "verify_fields": ["email"], "verify_hold_after_days": 4294967295`)
	w.wantChecks("c-one", "email:requested")
	w.wantDeadline("one.example", "held 2000-03-31")
	w.must(`operator contact_verify {"id": "c-one", "check": {"method": "reachability"}}`)
	w.wantDeadline("one.example", "free")
	w.must(`reg-a domain_create {"name": "two.example", "registrant": "c-one", ` + twoServers + `}`)
	w.wantDeadline("two.example", "free")
	w.must(`reg-a domain_update {"name": "two.example", "registrant": "c-two"}`)
	w.wantDeadline("two.example", "held 2000-03-31")
}

func TestStaffOfOneTLDVerifiesItsContacts(t *testing.T) {
	w := verifyingWorld(t, "")
	w.must(`operator person_set {"name": "operator", "roles": [` + fmt.Sprint(uint32(registry.KeeperRole), ",", uint32(registry.PolicyRole)) + `]}`)
	w.must(`operator person_set {"name": "ann", "roles": [` + fmt.Sprint(uint32(registry.SupportRole)) + `], "tlds": ["example"]}`)
	w.must(`as-ann! contact_verification_request {"id": "c-one"}`)
	w.must(`as-ann contact_verify {"id": "c-one", "check": {"method": "document"}}`)
	w.wantAnswer(`as-ann contact_verify {"id": "c-two", "check": {"method": "document"}}`, "for .example only")

	w.addOtherTLD()
	w.must(`as-ann contact_verify {"id": "c-one", "check": {"method": "document"}}`)
	w.wantAnswer(`as-ann! contact_verification_request {"id": "c-one"}`, "for .example only")
}

func TestManyNamesGoOnHoldInSteps(t *testing.T) { holdAndRelease(t, verifyingWorld(t, ""), 450) }

func TestStoryFiftyThousandNamesGoOnHoldInSteps(t *testing.T) {
	holdAndRelease(t, uncheckedVerifyingWorld(t, ""), 50_000)
}

// holdAndRelease takes the names of one contact out of the zone and back, and requires that no
// entry changes more than 200 of them and that each tick asks for the next at once.
func holdAndRelease(t *testing.T, w *world, names int) {
	for made := 1; made < names; {
		var commands []*fsmpb.Command
		for ; made < names && len(commands) < 500; made++ {
			commands = append(commands, w.command("reg-a", "domain_create", fmt.Sprintf(`{"name": "n%d.example", "registrant": "c-one", %s}`, made, twoServers)))
		}
		w.apply(commands...)
	}
	settle := func(first *fsmpb.Command, wantHeld int) {
		t.Helper()
		entries, began := 0, time.Now()
		for command, isDue := first, true; isDue; command = w.command("system", "tick", "{}") {
			result := w.apply(command)
			if err := fsm.ResultError(result); err != nil {
				t.Fatal(err)
			}
			entries++
			w.view(func(tx *store.ReadTx) {
				changed := 0
				tx.ChangesBack(w.index+1, func(c *store.Change) bool {
					tx.ReadChange(c)
					if c.Index == w.index && c.Kind == registry.KindDomain {
						changed++
					}
					return c.Index == w.index
				})
				if isDue = fsm.Rules().HasWork(tx); changed > 200 || entries > names/200+5 {
					t.Fatalf("entry %d of %s changed %d names", entries, core.Verb(first), changed)
				}
				if isDue && command.GetTick() != nil && !result.GetMoreDue() {
					t.Fatalf("entry %d of %s lets the leader pause before the next", entries, core.Verb(first))
				}
			})
		}
		t.Logf("%s: %d entries in %v", core.Verb(first), entries, time.Since(began))
		held := 0
		w.view(func(tx *store.ReadTx) {
			tx.EachDomainAfter("", func(d *registry.Domain) bool {
				if !d.IsDelegated() {
					held++
				}
				return true
			})
		})
		if held != wantHeld {
			t.Errorf("after %s, %d names are out of the zone, want %d", core.Verb(first), held, wantHeld)
		}
	}
	settle(w.command("operator!", "contact_verification_request", `{"id": "c-one"}`), 0)
	w.now = w.now.AddDate(0, 0, 14)
	settle(w.command("system", "tick", "{}"), names)
	settle(w.command("reg-a", "contact_update", `{"id": "c-one", `+reportAll+`}`), 0)
}
