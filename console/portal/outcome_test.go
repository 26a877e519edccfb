package portal

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"cadastre/query/contactcopy"
	"cadastre/query/history"
	"cadastre/registry"
	"cadastre/store"
)

// reviewTime is above the days for which a request waits for review.
const reviewTime = 15 * 24 * time.Hour

func newReviewingWorld(t *testing.T) *world {
	w := newWorld(t)
	w.setPolicy(func(p *registry.TLDPolicy) { p.Approval.NeededFor, p.Approval.IsGiven = registry.StaffNeeds(), true })
	return w
}

func (w *world) review(name string, approve bool) {
	w.t.Helper()
	w.Must(fmt.Sprintf(`staff approval_decide {"number": %d, "approve": %t}`, w.domain(name).Pending.Proposal, approve))
}

func TestApplicantHearsThatTheRegistrationFailed(t *testing.T) {
	for name, end := range map[string]func(*world){
		"refused": func(w *world) { w.review("new.example", false) },
		"lapsed":  func(w *world) { w.pass(reviewTime) },
		"refused after another contact of hers was erased": func(w *world) {
			w.Must(`reg-a contact_create {"id": "old-1", "postal": [{"type": "int", "name": "Nora", "city": "Bern", "country_code": "CH"}], "email": "nora@mail.test"}`,
				`staff contact_erase {"id": "old-1"}`)
			w.review("new.example", false)
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newReviewingWorld(t)
			id := w.apply("new.example", "nora@mail.test")
			must(t, w.decide(id, "APPROVE"))
			w.mail("nora@mail.test", "is held for you")
			end(w)
			w.mail("nora@mail.test", "new.example was not registered", "25.00 EUR", id)
			w.pass(2 * registry.RequestMemory)
			owed := w.requests(registry.RequestRefundDue)
			if len(owed) != 1 {
				t.Fatalf("staff see %d applications to pay back", len(owed))
			}
			w.Must(fmt.Sprintf(`staff contact_erase {"id": %q}`, owed[0].Contact))
			if err := w.decide(id, "APPROVE"); !errors.Is(err, registry.CodeStatusProhibits) {
				t.Errorf("a second approval: %v", err)
			}
			w.Must(`staff person_set {"name": "staff", "roles": [2, 5]}`, `staff mail_set {"recipient": "staff:staff", "address": "desk@nic.example"}`)
			w.mail("desk@nic.example", id, "pay the money back")
			w.requireConsistent()
			must(t, w.decide(id, "REFUSE"))
			w.mail("nora@mail.test", "is refused", "a test")
		})
	}
}

func TestApplicantGetsNoContactWhoseCodeSomebodyKnows(t *testing.T) {
	w := newWorld(t)
	registrantOf := func(name string) registry.ContactID {
		must(t, w.decide(w.apply(name, "nora@mail.test"), "APPROVE"))
		return w.domain(name).Registrant
	}
	first := registrantOf("first.example")
	if second := registrantOf("second.example"); second != first {
		t.Errorf("the second name has the contact %s, want %s", second, first)
	}
	const code = `{"salt": "c2FsdC1vbmU=", "hash": "BwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwc="}`
	w.Must(fmt.Sprintf(`%s contact_update {"id": %q, "auth_info": %s}`, w.domain("first.example").Sponsor, first, code))
	if third := registrantOf("third.example"); third == first {
		t.Errorf("the third name has the contact %s, whose code opens it", third)
	}
}

func TestApplicantHearsOfALateRegistration(t *testing.T) {
	w := newReviewingWorld(t)
	w.setPolicy(func(p *registry.TLDPolicy) { p.Approval.Days = 40 })
	must(t, w.decide(w.apply("new.example", "nora@mail.test"), "APPROVE"))
	w.mail("nora@mail.test", "is held for you")
	w.pass(registry.RequestMemory + time.Hour)
	w.review("new.example", true)
	w.mail("nora@mail.test", "now registered to you")
	if w.pass(registry.RequestMemory); len(w.requests(registry.RequestApproved)) > 0 {
		t.Error("the request is never forgotten")
	}
}

func TestWhoOrdersHearsOfTheReview(t *testing.T) {
	for want, end := range map[string]func(*world){
		"is made":    func(w *world) { w.review("shop.example", true) },
		"is refused": func(w *world) { w.review("shop.example", false) },
		"has lapsed": func(w *world) { w.pass(reviewTime) },
		"has ended":  func(w *world) { w.Must(`staff domain_server_transfer {"name": "shop.example", "to": "reg-a"}`) },
	} {
		t.Run(want, func(t *testing.T) {
			w := newReviewingWorld(t)
			w.as("tech").post(shop+"/servers", "servers", "ns1.hoster.test").leadsTo(shop + "?done=pending")
			end(w)
			w.mail("tech@mail.test", "The change of shop.example "+want, "that you ordered")
			w.mail("holder@mail.test", "The change of shop.example "+want)
		})
	}
}

func TestBothHoldersHearOfARefusedHandover(t *testing.T) {
	w := newReviewingWorld(t)
	w.as("holder").post(shop+"/handover", "email", "next@mail.test")
	w.client().post(w.link("next@mail.test", "/accept"), person()...).is(http.StatusOK)
	w.review("shop.example", false)
	w.mail("holder@mail.test", "The handover of shop.example is refused")
	w.mail("next@mail.test", "The handover of shop.example is refused")
}

func TestWhoOffersHearsOfTheLapse(t *testing.T) {
	w := newWorld(t)
	w.as("holder").post(shop+"/handover", "email", "next@mail.test")
	w.link("next@mail.test", "/accept")
	w.pass(registry.HandoverTime)
	w.mail("holder@mail.test", "Your offer of shop.example has lapsed", "was not accepted in time")
}

func TestWhoOffersHearsThatAChangeEndedTheOffer(t *testing.T) {
	w := newWorld(t)
	w.as("holder").post(shop+"/handover", "email", "next@mail.test")
	w.Must(`nic contact_update {"id": "holder", "email": "other@mail.test"}`)
	w.mail("holder@mail.test", "Your offer of shop.example has ended")
}

func TestCopyOfADeletedContactHasItsNotices(t *testing.T) {
	w := newWorld(t)
	w.as("holder").post(shop + "/code").is(http.StatusOK)
	w.Must(`nic domain_update {"name": "shop.example", "registrant": "bert"}`)
	var former registry.ROID
	w.View(func(tx *store.ReadTx) { former = tx.ROIDsOf(registry.KindContact, "holder")[0] })
	w.Must(`nic contact_delete {"id": "holder"}`)
	w.contact("reg-a", "holder", "stranger@mail.test")
	w.mail("holder@mail.test", "A transfer code was made")
	w.View(func(tx *store.ReadTx) {
		present, _ := tx.Contact("holder")
		for roid, want := range map[registry.ROID]bool{former: true, present.ROID: false} {
			made, err := contactcopy.Make(t.Context(), tx, string(roid), &history.Reader{})
			must(t, err)
			if got := slices.ContainsFunc(made.Mail, func(m contactcopy.Mail) bool { return m.Kind == registry.NoticeChanged }); got != want {
				t.Errorf("the copy of %s has the notice: %t", roid, got)
			}
		}
	})
	w.requireConsistent()
}

func TestErasureTakesAnApplicationWhileALaterChangeWaits(t *testing.T) {
	w := newWorld(t)
	must(t, w.decide(w.apply("new.example", "nora@mail.test"), "APPROVE"))
	d := w.domain("new.example")
	links := ""
	for _, link := range d.Contacts {
		links += fmt.Sprintf(`, {"role": %q, "id": %q}`, link.Role, link.ID)
	}
	w.Must(`nic domain_update {"name": "new.example", "registrant": "bert", "remove_contacts": [` + links[min(1, len(links)):] + `]}`)
	w.setPolicy(func(p *registry.TLDPolicy) { p.Approval.NeededFor, p.Approval.IsGiven = registry.StaffNeeds(), true })
	w.as("bert").post("/names/new.example/servers", "servers", "ns1.hoster.test").leadsTo("/names/new.example?done=pending")
	before := len(w.requests(registry.RequestApproved))
	w.Must(fmt.Sprintf(`staff contact_erase {"id": %q}`, d.Registrant))
	if after := len(w.requests(registry.RequestApproved)); before != 1 || after != 0 {
		t.Errorf("%d approved applications before the erasure and %d after it, want 1 and 0", before, after)
	}
}
