package fsm_test

import (
	"encoding/base64"
	"fmt"
	"slices"
	"testing"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

const (
	verifiesEmail = `, "verify_on_create": true, "verify_fields": ["email"]`
	reportEmail   = `"checks": [{"fields": ["email"], "method": "reachability"}]`
	failEmail     = `operator! contact_verify {"id": "c-one", "check": {"fields": ["email"], "method": "reachability", "failed": true}}`
)

// jane returns the members of a contact that differs from her others only by its id.
func jane(id string) string {
	return `"id": "` + id + `", "postal": [{"type": "int", "name": "Jane", "city": "Bern", "country_code": "CH"}], "email": "jane@example.net"`
}

func (w *world) setVerification(settings string) {
	w.must(`operator tld_put @tld_copy.json {"verify_delete_after_days": 90` + settings + `}`)
}

// transferToB moves a name from reg-a to reg-b, and returns its registrant there.
func (w *world) transferToB(name string) (registrant string) {
	w.must(`reg-b domain_transfer_request {"name": "` + name + `", "auth_proof": $AUTH}`)
	w.must(`reg-a domain_transfer_approve {"name": "` + name + `"}`)
	w.view(func(tx *store.ReadTx) {
		d, _ := tx.Domain(registry.DomainName(name))
		registrant = string(d.Registrant)
	})
	return registrant
}

func TestTransferTakesNoContactWithOtherChecks(t *testing.T) {
	w := verifyingWorld(t, "")
	w.must(`reg-b contact_create {` + jane("jane-b") + `}`)
	w.must(`operator! contact_verification_request {"id": "jane-b"}`)
	w.must(`reg-a contact_create {` + jane("jane-a") + `, ` + reportEmail + `}`)
	for _, name := range []string{"shop.example", "shed.example"} {
		w.must(`reg-a domain_create {"name": "` + name + `", "registrant": "jane-a", ` + twoServers + `, "auth_info": $AUTH}`)
	}
	w.onDay(100)
	first, second := w.transferToB("shop.example"), w.transferToB("shed.example")
	w.wantDeadline("shop.example", "free")
	w.wantChecks(registry.ContactID(first), "email:verified")
	w.wantDeadline("shed.example", "free")
	w.wantChecks(registry.ContactID(second), "email:verified")
	if first == second {
		t.Errorf("the second name got the contact %s of the first", second)
	}
}

func TestDeadlineWaitsForAVerifiedRegistrantInReview(t *testing.T) {
	for sentOn, waiting := range map[int]string{10: "due 2000-01-22 2000-04-07", 86: "held 2000-04-07"} {
		w := verifyingWorld(t, fmt.Sprintf(`, "approval": {"needed_for": [%d]}`, registry.NeedRegistrant))
		w.must(`operator! contact_verification_request {"id": "c-one"}`)
		w.onDay(sentOn)
		w.must(`reg-a contact_update {"id": "c-two", ` + reportAll + `}`)
		w.wantAnswer(`reg-a domain_update {"name": "one.example", "registrant": "c-two"}`, answerWaits)
		w.onDay(sentOn + 4)
		w.wantDeadline("one.example", waiting)
		w.onDay(sentOn + 13)
		w.must(`as-bob approval_decide {"number": 1, "approve": true}`)
		w.wantDeadline("one.example", "free")
	}
}

func TestOnlyOneRequestPutsOffADeadline(t *testing.T) {
	w := verifyingWorld(t, fmt.Sprintf(`, "approval": {"needed_for": [%d]}`, registry.NeedRegistrant))
	w.must(`operator! contact_verification_request {"id": "c-one"}`)
	w.onDay(10)
	w.must(`reg-a contact_update {"id": "c-two", ` + reportAll + `}`)
	const request = `reg-a domain_update {"name": "one.example", "registrant": "c-two"}`
	w.wantAnswer(request, answerWaits)
	w.onDay(14)
	w.must(`as-bob approval_decide {"number": 1}`)
	w.wantAnswer(request, answerWaits)
	w.onDay(21)
	w.wantDeadline("one.example", "held 2000-04-07")
}

func TestWrongAddressDoesNotComeBackAsTheAdditionalOne(t *testing.T) {
	w := verifyingWorld(t, "")
	w.must(`reg-a contact_update {"id": "c-one", "email": "nobody@dead.test"}`)
	w.must(failEmail)
	w.must(`reg-a contact_update {"id": "c-one", "email": "other@dead.test"}`)
	w.wantAnswer(`reg-a contact_update {"id": "c-one", "additional_email": {"address": "nobody@dead.test", "primary": true}}`, "wrong earlier")
}

func TestWrongPrimaryAddressStaysShutOut(t *testing.T) {
	const stranger = `"additional_email": {"address": "stranger@dead.test", "primary": true}`
	w := verifyingWorld(t, "")
	w.must(`reg-a contact_update {"id": "c-one", ` + stranger + `}`)
	w.must(failEmail)
	w.must(`reg-a contact_update {"id": "c-one", "email": "other@mail.test", ` + stranger + `}`)
	w.wantChecks("c-one", "email:failed")
	w.must(`reg-a contact_update {"id": "c-one", "email": "right@mail.test"}`)
	w.wantAnswer(`reg-a contact_update {"id": "c-one", `+stranger+`}`, "wrong earlier")
	w.wantAnswer(`reg-a contact_update {"id": "c-one", "email": "stranger@dead.test"}`, "wrong earlier")
}

func TestWrongValueFollowsTheName(t *testing.T) {
	w := verifyingWorld(t, "")
	w.must(`reg-a contact_update {"id": "c-one", "email": "nobody@dead.test"}`)
	w.must(failEmail)
	for _, id := range []string{"jane-1", "jane-2"} {
		w.must(`reg-a contact_create {` + jane(id) + `}`)
		w.must(`reg-a domain_update {"name": "one.example", "registrant": "` + id + `"}`)
		w.wantAnswer(`reg-a contact_update {"id": "`+id+`", "email": "nobody@dead.test", `+reportEmail+`}`, "wrong earlier")
	}
	w.must(`reg-a contact_update {"id": "jane-2", ` + reportEmail + `}`)
	w.wantDeadline("one.example", "free")
}

func TestEqualRegistrantNeedsTheSameChecks(t *testing.T) {
	for checks, deadline := range map[string]string{"": "due 2000-01-15 2000-03-31", ", " + reportEmail: "free"} {
		w := verifyingWorld(t, verifiesEmail)
		w.must(`reg-a contact_create {` + jane("jane-1") + `, ` + reportEmail + `}`)
		w.must(`reg-a domain_create {"name": "shop.example", "registrant": "jane-1", ` + twoServers + `}`)
		w.must(`reg-a contact_create {` + jane("jane-2") + checks + `}`)
		w.must(`reg-a domain_update {"name": "shop.example", "registrant": "jane-2"}`)
		w.wantDeadline("shop.example", deadline)
	}
}

func TestAnyReviewStopsTheDeletionButNotTheHold(t *testing.T) {
	w := verifyingWorld(t, fmt.Sprintf(`, "approval": {"needed_for": [%d], "days": 90}`, registry.NeedRegistrant))
	w.must(`operator! contact_verification_request {"id": "c-one"}`)
	w.onDay(10)
	w.wantAnswer(`reg-a domain_update {"name": "one.example", "registrant": "c-two"}`, answerWaits)
	w.onDay(14)
	w.wantDeadline("one.example", "held 2000-03-31")
	w.onDay(95)
	w.wantDeadline("one.example", "held")
	w.must(`as-bob approval_decide {"number": 1}`)
	w.wantDeadline("one.example", "held 2000-04-12") // day 102
	w.onDay(102)
	w.wantDeadline("one.example", "deleted")
}

func TestOlderNamesGetTheirNumberAndLeave(t *testing.T) {
	w := verifyingWorld(t, "")
	for i := range 4 {
		w.must(fmt.Sprintf(`reg-a contact_create {%s}`, jane(fmt.Sprint("jane-", i))))
		w.must(fmt.Sprintf(`reg-a domain_create {"name": "n%d.example", "registrant": "jane-%[1]d", "auth_info": $AUTH}`, i))
	}
	w.setVerification(`, "require_registrant_id": true, "max_domains_per_registrant": 2`)
	const number = `"identity": {"type": "national", "country": "NO", "number": "01019012345"}`
	for i := range 3 {
		w.must(fmt.Sprintf(`reg-a contact_update {"id": "jane-%d", %s}`, i, number))
	}
	w.transferToB("n2.example")
	copied := w.transferToB("n3.example") // although reg-a has not entered the number
	w.must(`reg-b contact_update {"id": "` + copied + `", ` + number + `}`)
	w.wantAnswer(`reg-a domain_create {"name": "n4.example", "registrant": "jane-0"}`, "at most 2 names")
}

func TestWrongValueDoesNotComeBack(t *testing.T) {
	w := verifyingWorld(t, "")
	w.must(`reg-a contact_update {"id": "c-one", "email": "nobody@dead.test"}`)
	w.must(failEmail)
	w.onDay(15)
	w.wantAnswer(`reg-a contact_update {"id": "c-one", "email": "Nobody@dead.test", `+reportEmail+`}`, "found this value wrong")
	w.must(`reg-a contact_update {"id": "c-two", "email": "nobody@dead.test", ` + reportEmail + `}`)
	w.wantAnswer(`reg-a domain_update {"name": "one.example", "registrant": "c-two"}`, "found this contact's email wrong")
	w.must(`reg-a contact_update {"id": "c-one", "email": "other@dead.test"}`)
	w.wantAnswer(`reg-a contact_update {"id": "c-one", "email": "nobody@dead.test", `+reportEmail+`}`, "wrong earlier")
	w.wantDeadline("one.example", "held 2000-03-31")

	w.must(`reg-a contact_update {"id": "c-one", ` + reportEmail + `}`)
	w.wantDeadline("one.example", "free")
	w.wantAnswer(`reg-a domain_update {"name": "one.example", "registrant": "c-two"}`, "found this contact's email wrong")
	copied := w.transferToB("one.example")
	back := `reg-b contact_update {"id": "` + copied + `", "email": "nobody@dead.test"}`
	w.wantAnswer(back, "wrong earlier")
	w.must(`operator! contact_verification_request {"id": "` + copied + `", "withdraw": true}`)
	w.wantChecks(registry.ContactID(copied), "email:verified")
	w.must(back)
}

func TestAddingToAWrongNameCorrectsNothing(t *testing.T) {
	w := verifyingWorld(t, "")
	w.must(`operator! contact_verify {"id": "c-two", "check": {"fields": ["name"], "method": "register", "failed": true}}`)
	w.must(`reg-a contact_update {"id": "c-two", "identity": {"type": "tax", "country": "CH", "number": "1"}}`)
	w.wantChecks("c-two", "name:failed")
	w.must(`reg-a contact_update {"id": "c-two", "identity": {}}`)
	w.wantAnswer(`reg-a contact_update {"id": "c-two", "identity": {"type": "tax", "country": "CH", "number": "1"}}`, "wrong earlier")
}

func TestErasureForgetsAWrongValue(t *testing.T) {
	w := verifyingWorld(t, "")
	w.must(`reg-a contact_update {"id": "c-one", "email": "nobody@dead.test"}`)
	w.must(failEmail)
	w.must(`reg-a contact_update {"id": "c-one", "email": "other@example.net", ` + reportEmail + `}`)
	w.must(`operator! contact_erase {"id": "c-one", "former": true}`)
	w.onDay(1)
	w.must(`reg-a contact_update {"id": "c-one", "email": "nobody@dead.test"}`)
}

func TestFirstNumberEndsTheCheckOfTheName(t *testing.T) {
	w := verifyingWorld(t, "")
	w.must(`reg-a contact_update {"id": "c-one", ` + reportAll + `}`)
	w.must(`reg-a contact_update {"id": "c-one", "kind": "person"}`)
	w.wantChecks("c-one", "name:verified address:verified email:verified phone:verified")
	w.must(`reg-a contact_update {"id": "c-one", "identity": {"type": "tax", "country": "CH", "number": "1"}}`)
	w.wantChecks("c-one", "address:verified email:verified phone:verified")
	w.wantDeadline("one.example", "free")
}

func TestPolicyVerifiesAChangedRegistrantAgain(t *testing.T) {
	const anotherPerson = `{"id": "c-one", "postal": [{"type": "int", "name": "Another"}], "email": "another@example.net"`
	for name, c := range map[string]struct {
		settings string
		lines    []string
		want     string
	}{
		"another person":  {"", []string{anotherPerson + `}`}, "due 2000-01-15 2000-03-31"},
		"a checked value": {"", []string{`{"id": "c-one", "email": "new@example.net"}`}, "due 2000-01-15 2000-03-31"},
		"with its report": {"", []string{anotherPerson + `, ` + reportEmail + `}`}, "free"},
		"a later report":  {"", []string{anotherPerson + `}`, `{"id": "c-one", ` + reportEmail + `}`}, "free"},
		"an unlisted one": {"", []string{`{"id": "c-one", "voice": {"number": "+41.1"}}`}, "free"},
		"no time to hold": {`, "verify_hold_after_days": 4294967295`, []string{anotherPerson + `}`}, "due 2000-01-08 2000-04-07"},
		"after a failure": {"", []string{
			`{"id": "c-one", "checks": [{"fields": ["email"], "method": "other", "failed": true}]}`, `{"id": "c-one", "email": "new@example.net"}`,
		}, "due 2000-01-15 2000-03-31"},
	} {
		t.Run(name, func(t *testing.T) {
			w := verifyingWorld(t, "")
			w.addOtherTLD()
			w.must(`reg-a domain_create {"name": "locked.example", "registrant": "c-one", ` + twoServers + `}`)
			w.must(`operator! domain_server_update {"name": "locked.example", "add_statuses": ["serverUpdateProhibited"]}`)
			w.must(`reg-a domain_update {"name": "one.other", "add_name_servers": ["ns1.elsewhere.test", "ns2.elsewhere.test"]}`)
			w.setVerification(verifiesEmail + c.settings)
			w.must(`reg-a contact_update {"id": "c-one", ` + reportAll + `}`)
			for _, line := range c.lines {
				w.must(`reg-a contact_update ` + line)
			}
			w.wantDeadline("one.example", c.want)
			w.wantDeadline("one.other", "free")
			w.wantDeadline("locked.example", "free")
		})
	}
}

// largeHolder gives c-one more names than the bounds of the machine, all before one.example.
func largeHolder(t *testing.T, level uint32) *world {
	w := newWorldAt(t, level)
	w.machine.MaxBound = 2
	w.setVerification("")
	w.must(`operator registrar_create {"id": "reg-a", "roid": "RA", "currency": "EUR", "tlds": ["example"], "opening_deposit_minor": 900000}`)
	w.must(`reg-a contact_create @contact.json`)
	w.must(`reg-a host_create {"name": "ns1.elsewhere.test"}`)
	w.must(`reg-a host_create {"name": "ns2.elsewhere.test"}`)
	for i := range 5 {
		w.must(fmt.Sprintf(`reg-a domain_create {"name": "brand-%d.example", "registrant": "c-one", %s}`, i, twoServers))
	}
	w.setVerification(verifiesEmail)
	w.must(`reg-a domain_create {"name": "one.example", "registrant": "c-one", ` + twoServers + `}`)
	return w
}

func TestLastNameOfALargeHolderIsDue(t *testing.T) {
	for _, level := range []uint32{6, registry.MaxFeatureLevel} {
		w := largeHolder(t, level)
		w.must(fmt.Sprintf(`operator feature_level_raise {"level": %d}`, registry.MaxFeatureLevel))
		w.onDay(1)
		w.view(func(tx *store.ReadTx) {
			c, _ := tx.Contact("c-one")
			if due := core.DueFields(tx, c); !slices.Equal(due, []registry.CheckedField{registry.CheckedEmail}) || !core.MayConfirmByLink(tx, c) {
				t.Errorf("from level %d: due are %v, want the e-mail address, by a link", level, due)
			}
			tx.VerifyIndexes(func() bool { return true }, func(m store.IndexMismatch) { t.Errorf("from level %d: %+v", level, m) })
		})
		w.must(`operator! contact_verification_request {"id": "c-one", "withdraw": true}`)
		w.onDay(20)
		w.wantDeadline("one.example", "free")
	}
}

// The change comes while the report is still on its way to the names, and at the same instant.
func TestAllNamesOfALargeHolderAreVerifiedAgain(t *testing.T) {
	w := largeHolder(t, registry.MaxFeatureLevel)
	w.must(`reg-a contact_update {"id": "c-one", ` + reportEmail + `}`)
	w.must(`reg-a contact_update {"id": "c-one", "email": "new@example.net"}`)
	w.must(`reg-a contact_update {"id": "c-one", "checks": [{"fields": ["name"], "method": "document"}]}`)
	w.onDay(0)
	for _, name := range []registry.DomainName{"brand-0.example", "brand-4.example", "one.example"} {
		w.wantDeadline(name, "due 2000-01-15 2000-03-31")
	}
}

func TestApplicationDoesNotLapseInAFreeze(t *testing.T) {
	w := verifyingWorld(t, `, "portal_enabled": true, "portal_applications": true, "portal_payment": "By bank transfer."`)
	w.must(`operator registrar_create {"id": "nic", "roid": "RN", "currency": "EUR", "tlds": ["example"], "house": true}`)
	const id, address = "K7M2QX9ABC", "jane@example.net"
	w.must(fmt.Sprintf(`system portal_request {"id": %q, "kind": "application", "language": "en", "name": "wish.example", "address": %q,
		"holder": {"postal": {"type": "int", "name": "Jane", "city": "Bern", "country_code": "CH"}}}`, id, address))
	w.must(fmt.Sprintf(`system mail_step {"step": "BEGIN", "notices": [{"recipient": "request:%s", "kind": "apply", "queued_at_ms": %d,
		"link_sha256": %q}]}`, id, w.now.UnixMilli(), base64.StdEncoding.EncodeToString(registry.LinkHash("secret", address))))
	w.must(fmt.Sprintf(`system portal_confirm {"id": %q, "secret": "secret"}`, id))
	wantState := func(day int, want registry.RequestState) {
		t.Helper()
		w.onDay(day)
		w.view(func(tx *store.ReadTx) {
			if request, _ := tx.PortalRequest(id); request.State != want {
				t.Errorf("on day %d the application is %s, want %s", day, request.State, want)
			}
		})
	}
	w.onDay(50)
	w.must(`operator! freeze {"tld": "example", "on": true}`)
	wantState(61, registry.RequestWaiting)
	wantState(70, registry.RequestWaiting)
	w.onDay(75)
	w.must(`operator! freeze {"tld": "example"}`)
	wantState(81, registry.RequestWaiting)
	wantState(82, registry.RequestLapsed)
}

func TestOnlyOneRequestPutsOffADeletion(t *testing.T) {
	w := verifyingWorld(t, fmt.Sprintf(`, "approval": {"needed_for": [%d]}`, registry.NeedRegistrant))
	w.must(`operator! contact_verification_request {"id": "c-one"}`)
	w.must(`reg-a contact_create {` + jane("jane-1") + `}`)
	const request = `reg-a domain_update {"name": "one.example", "registrant": "jane-1"}`
	w.onDay(85) // the deletion is due on day 90
	w.wantAnswer(request, answerWaits)
	w.onDay(91)
	w.must(`as-bob approval_decide {"number": 1}`)
	w.wantAnswer(request, answerWaits) // the name has outlived the first request
	w.onDay(99)
	w.must(`operator! domain_server_restore {"name": "one.example"}`)
}

func TestStaffOverturnAFinding(t *testing.T) {
	w := verifyingWorld(t, "")
	w.must(failEmail)
	w.onDay(1)
	w.must(`reg-a contact_create {` + jane("jane-1") + `}`)
	w.must(`reg-a domain_update {"name": "one.example", "registrant": "jane-1"}`)
	w.onDay(2)
	w.must(`operator! contact_verify {"id": "c-one", "check": {"fields": ["email"], "method": "reachability"}}`)
	w.must(`reg-a domain_update {"name": "one.example", "registrant": "c-one"}`)
}

func TestFindingAboutAnAddressEndsOnlyIfItIsNamed(t *testing.T) {
	const (
		withdraw = `operator! contact_verification_request {"id": "c-one", "withdraw": true%s}`
		verify   = `operator contact_verify {"id": "c-one", "check": {"method": "document"%s}}`
		refusal  = "say which fields you mean"
	)
	for _, step := range []string{withdraw, verify} {
		w := verifyingWorld(t, "")
		wantWrong := func(want bool) {
			t.Helper()
			w.view(func(tx *store.ReadTx) {
				if c, _ := tx.Contact("c-one"); core.HasWrongEmail(tx, c) != want {
					t.Errorf("%s: the address counts as wrong: %v, want %v", step, !want, want)
				}
			})
		}
		w.must(failEmail)
		w.must(`operator! contact_verification_request {"id": "c-one", "fields": ["name"]}`)
		w.wantAnswer(fmt.Sprintf(step, ""), refusal)
		w.wantAnswer(`operator contact_verify {"id": "c-one", "until_ms": 4102444800000, "evidence_sha256": "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA="}`, refusal)
		w.must(fmt.Sprintf(step, `, "fields": ["name"]`))
		wantWrong(true)
		w.wantAnswer(fmt.Sprintf(step, ""), refusal)
		w.must(fmt.Sprintf(step, `, "fields": ["email"]`))
		wantWrong(false)
	}
}
