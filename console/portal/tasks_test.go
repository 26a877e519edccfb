package portal

import (
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/query/check"
	"cadastre/query/contactcopy"
	"cadastre/query/history"
	"cadastre/registry"
	"cadastre/store"
)

const shop, saved = "/names/shop.example", "/names/shop.example?done=saved"

func (w *world) decide(id, decision string) error {
	return w.Try(fmt.Sprintf(`staff portal_decide {"id": %q, "decision": %q}`, id, decision))
}

func TestApplication(t *testing.T) {
	w := newWorld(t)
	w.setPolicy(func(p *registry.TLDPolicy) {
		p.RequiredContacts, p.RegistrantCountries = []string{"registrant", "tech"}, []string{"CH"}
	})
	c := w.client()
	c.get("/?q=Shop").is(http.StatusOK, "shop.example Not available")
	c.get("/?q=new.other").is(http.StatusOK, "Not available")
	c.get("/?q=a+b").is(http.StatusUnprocessableEntity, "is not a domain name")
	c.get("/?q=www.new.example").is(http.StatusOK, "new.example Available 1 year for 12.50 EUR")
	for want, entries := range map[string][]string{
		"must be in: Switzerland": {"country", "DE"}, "from the list": {"country", "XX"}, "“City”": {"city", " "}, "the whole telephone number": {"voice", "044 123"},
		"invisible": {"person", "a\u202eb"}, "“Period and price”": {"years", "11"},
	} {
		a := w.client().post("/apply", person(append([]string{"name", "new.example", "years", "1", "email", "a@mail.test"}, entries...)...)...).is(http.StatusUnprocessableEntity, want)
		if !strings.Contains(a.Body.String(), `value="Seeweg 3"`) {
			t.Errorf("the form has lost its entries: %s", a.text())
		}
	}
	first, second := w.apply("new.example", "juerg@mail.test"), w.apply("new.example", "rival@mail.test")
	w.mail("juerg@mail.test", "25.00 EUR", first, "Pay to XX00 1234.")
	if w.domain("new.example") != nil {
		t.Fatal("the name is registered before staff have approved")
	}
	must(t, w.decide(first, "APPROVE"))
	w.mail("juerg@mail.test", "is approved", "now registered to you")
	d := w.domain("new.example")
	if d.Sponsor != "nic" || !d.ExpiresAt.Equal(d.CreatedAt.AddDate(2, 0, 0)) || len(d.Contacts) != 1 {
		t.Errorf("got %+v", d)
	}
	w.View(func(tx *store.ReadTx) {
		if by := tx.FirstVersionOf(d.ROID).Person; by != "staff:staff" {
			t.Errorf("the history names %q", by)
		}
	})
	w.as("juerg").get("/data").is(http.StatusOK, "Jürg Müller", "8001 Zürich", "+41 441234567", "E-mail address confirmed Yes")
	if err := w.decide(first, "APPROVE"); !errors.Is(err, registry.CodeStatusProhibits) {
		t.Errorf("a second approval: %v", err)
	}
	if err := w.decide(second, "APPROVE"); !errors.Is(err, registry.CodeObjectExists) {
		t.Errorf("the approval of a rival: %v", err)
	}
	must(t, w.decide(second, "REFUSE"))
	w.mail("rival@mail.test", "is refused", "a test")
	must(t, w.decide(w.apply("more.example", "juerg@mail.test"), "APPROVE"))
	if again := w.domain("more.example").Registrant; again != d.Registrant {
		t.Errorf("the same person has the contacts %s and %s", d.Registrant, again)
	}
	w.requireConsistent()
}

func (w *world) requireConsistent() {
	w.t.Helper()
	w.View(func(tx *store.ReadTx) {
		must(w.t, check.Run(w.t.Context(), tx, check.Options{}, func(p check.Problem) { w.t.Error(p) }))
	})
}

func TestRequestsAreForgotten(t *testing.T) {
	w := newWorld(t)
	w.client().post("/apply", person("name", "never.example", "years", "1", "email", "never@mail.test")...)
	w.apply("unpaid.example", "unpaid@mail.test")
	must(t, w.decide(w.apply("gone.example", "gone@mail.test"), "ERASE"))
	count := func() (n int) {
		for _, state := range registry.RequestStates() {
			n += len(w.requests(state))
		}
		return n
	}
	if w.pass(registry.ConfirmationTime); count() != 1 {
		t.Errorf("%d requests are left, want the unpaid one", count())
	}
	w.pass(registry.PaymentTime - registry.ConfirmationTime)
	w.mail("unpaid@mail.test", "has lapsed")
	if lapsed := w.requests(registry.RequestLapsed); len(lapsed) != 1 || lapsed[0].Holder != nil {
		t.Errorf("got %+v", lapsed)
	}
	if w.pass(registry.RequestMemory); count() != 0 {
		t.Errorf("%d requests are left", count())
	}
	w.pass(registry.ScrubDeadline)
	w.View(func(tx *store.ReadTx) {
		if !tx.ScrubNeed(0).IsDue {
			t.Error("the nodes do not scrub their files")
		}
	})
	w.requireConsistent()
}

func TestOwnDataAndErasure(t *testing.T) {
	w := newWorld(t)
	w.Must(`nic contact_update {"id": "bert", "voice": {"number": "+41.999"}}`)
	w.Must(`nic contact_update {"id": "bert", "email": "anna@mail.test", "voice": {"number": "+41.111"}}`, `staff note_add {"name": "bert", "text": "anna@mail.test is under watch"}`)
	c := w.as("anna")
	c.get("/data/bert/download").is(http.StatusOK, "+41.111", "bert.example", `"login"`).lacks("+41.999", "bert@", "under watch")
	c.get("/names/bert.example").is(http.StatusOK, "Front desk", "Anybody who looks up this name sees: Holder Switzerland").lacks("Lane 1")
	c.get("/data").is(http.StatusOK, "E-mail address confirmed No")
	c.post("/data/bert/confirm").leadsTo("/data?done=confirmed")
	c.post("/data/bert/change", person("person", "Somebody Else")...).leadsTo("/data?done=saved")
	c.get("/data").is(http.StatusOK, "E-mail address confirmed Yes", "Mx <b>bert</b>", "8001 Zürich")
	w.mail("anna@mail.test", "Your postal address or telephone number was changed", "Before: Lane 1, Bern, CH, +41 111")

	c.post("/data/bert/erasure").leadsTo("/data/bert/erasure")
	c.post("/data/bert/erasure").is(http.StatusUnprocessableEntity, "We have had your request")
	w.as("tech").post("/data/tech/erasure", "withdraw", w.requests(registry.RequestWaiting)[0].ID).is(http.StatusConflict)
	w.Must(`staff contact_erase {"id": "bert", "former": true}`)
	w.mail("anna@mail.test", "erased your former data")

	paid := w.apply("new.example", "anna@mail.test")
	w.client().post("/apply", person("name", "more.example", "years", "1", "email", "anna@mail.test")...).is(http.StatusOK)
	c.get("/data/bert/download").is(http.StatusOK, `"erasure"`).lacks("staff", paid, "more.example", "Jürg Müller") // who only shares the address
	c.post("/names/bert.example/delete", "again", "shop.example").is(http.StatusUnprocessableEntity, "nothing was deleted")
	c.post("/names/bert.example/delete", "again", "bert.example").leadsTo("/names?done=deleted")
	w.mail("anna@mail.test", "The name was deleted")
	c.post("/data/bert/erasure").leadsTo("/data/bert/erasure")
	w.Must(`staff contact_erase {"id": "bert"}`)
	c.get("/data").leadsTo("/login")
	w.View(func(tx *store.ReadTx) {
		if left := tx.PortalRequestsOf(registry.AddressKeyOf("anna@mail.test")); len(left) != 2 ||
			left[0].Kind != registry.RequestApplication || left[1].Kind != registry.RequestApplication {
			t.Errorf("the erasure has left %+v, want only the two applications of somebody else", left)
		}
	})
	must(t, w.decide(paid, "APPROVE"))
	w.requireConsistent()
}

func TestCopyHasTheApplicationAndWhoSawIt(t *testing.T) {
	w := newWorld(t)
	w.apply("other.example", "other@mail.test")
	id := w.apply("new.example", "juerg@mail.test")
	clerk := &history.Reader{Cluster: w.Registry, Node: "n1", Staff: "clerk", Level: registry.LevelPortal, Purpose: history.PurposeOfRequest(id)}
	must(t, clerk.Record(t.Context(), registry.KindDomain, "new.example", registry.ViaStatus))
	w.pass(time.Hour)
	must(t, w.decide(id, "APPROVE"))
	contact := w.domain("new.example").Registrant
	w.Must(fmt.Sprintf(`nic contact_update {"id": %q, "email": "moved@mail.test"}`, contact))
	w.View(func(tx *store.ReadTx) {
		made, err := contactcopy.Make(t.Context(), tx, string(contact), &history.Reader{}) // which records nothing
		must(t, err)
		if len(made.SiteRequests) != 1 || made.SiteRequests[0].Reference != id || len(made.Looks) != 1 || made.Looks[0].Who != "clerk" {
			t.Errorf("got the requests %+v and the looks %+v", made.SiteRequests, made.Looks)
		}
		var page strings.Builder
		if must(t, made.WriteHTML(&page)); !strings.Contains(page.String(), "price: 25.00 EUR") {
			t.Errorf("the page lacks the application:\n%s", &page)
		}
	})
}

func TestChangesByRole(t *testing.T) {
	w := newWorld(t)
	tech := w.as("tech")
	for entry, want := range map[string]string{
		"ns1.shop.example": "Add its IP addresses", "ns1.hoster.test 192.0.2.1": "Leave out", "ns1.bert.example": "not registered as a name server", "a.test\na.test": "twice",
	} {
		tech.post(shop+"/servers", "servers", entry).is(http.StatusUnprocessableEntity, want)
	}
	tech.post(shop+"/servers", "servers", "NS1.hoster.test.\r\nns1.shop.example 93.184.216.34").leadsTo(saved)
	tech.post(shop+"/servers", "servers", "ns1.hoster.test\nns1.shop.example 93.184.216.35").leadsTo(saved)
	tech.get(shop+"/servers").is(http.StatusOK, "ns1.hoster.test ns1.shop.example 93.184.216.35")
	w.mail("holder@mail.test", "by Mx <b>tech</b> (tech@mail.test)", "The name servers were changed")
	tech.post(shop+"/servers", "servers", "ns1.hoster.test,ns2.hoster.test ;").leadsTo(saved)
	w.View(func(tx *store.ReadTx) {
		if tx.HasHost("ns1.shop.example") {
			t.Error("the host that nothing uses stays")
		}
	})
	tech.post(shop+"/dnssec", "records", "1 13 2").is(http.StatusUnprocessableEntity, "is not such a record")
	tech.post(shop+"/dnssec", "records", "shop.example. 3600 IN DS 12345 13 2 "+strings.Repeat("AB", 16)+" "+strings.Repeat("CD", 16)).leadsTo(saved)
	w.mail("holder@mail.test", "The DNSSEC records were changed")
	if d := w.domain("shop.example"); !slices.Equal(d.NameServers, []registry.DomainName{"ns1.hoster.test", "ns2.hoster.test"}) || len(d.DS) != 1 || d.DS[0].KeyTag != 12345 {
		t.Errorf("got %+v", d)
	}

	admin := w.as("admin")
	admin.post(shop+"/contacts", person("role", "tech", "email", "new@mail.test")...).leadsTo(saved)
	admin.post(shop+"/contacts", "remove", "tech:tech").leadsTo(saved)
	w.mail("holder@mail.test", "by Mx <b>admin</b> (admin@mail.test)", "A contact was added or removed")
	tech.get(shop).is(http.StatusNotFound)
	w.as("new").get(shop + "/servers").is(http.StatusOK)

	shown := w.as("holder").post(shop+"/code").is(http.StatusOK, "Copy the code")
	w.mail("holder@mail.test", "A transfer code was made")
	if code := regexp.MustCompile(`<code>(.{16,})</code>`).FindString(shown.Body.String()); code == "" || !w.domain("shop.example").AuthInfo.IsSet(w.now()) {
		t.Errorf("there is no code: %s", shown.text())
	}
	w.requireConsistent()
}

func TestHandover(t *testing.T) {
	w := newWorld(t)
	holder, tech := w.as("holder"), w.as("tech")
	offer := func() string {
		holder.post(shop+"/handover", "email", "next@mail.test").leadsTo(shop + "/handover")
		return w.link("next@mail.test", "/accept")
	}
	link := offer()
	w.mail("holder@mail.test", "offered to a new holder, at next@mail.test.")
	holder.post(shop+"/handover", "withdraw", w.requests(registry.RequestUnconfirmed)[0].ID).leadsTo(shop + "?done=withdrawn")
	w.client().get(link).is(http.StatusNotFound)

	link = offer()
	w.Must(`nic contact_update {"id": "holder", "email": "safe@mail.test"}`)
	w.client().post(link, person()...).is(http.StatusNotFound)
	holder = w.as("safe")

	holder.post(shop + "/code").is(http.StatusOK)
	link = offer()
	if w.domain("shop.example").Registrant != "holder" {
		t.Fatal("the name has gone before it was accepted")
	}
	w.client().post(link, person()...).is(http.StatusOK, "shop.example is yours")
	w.mail("safe@mail.test", "given to a new holder, who has accepted your offer")
	holder.get(shop).is(http.StatusNotFound)
	tech.get(shop).is(http.StatusNotFound)
	w.as("next").get(shop).is(http.StatusOK, "Holder, Administrative contact, Technical contact")
	if w.domain("shop.example").AuthInfo.IsSet(w.now()) {
		t.Error("the former holder's transfer code still works")
	}
	w.requireConsistent()
}

func TestLocksCasesAndReviewApply(t *testing.T) {
	for name, lines := range map[string][]string{
		"registry lock": {`staff domain_lock {"name": "shop.example"}`},
		"case":          {`staff case_open {"id": "C-77", "type": "court", "names": ["shop.example"]}`, `staff case_act {"id": "C-77", "lock": true}`},
		"freeze":        {`staff freeze {"tld": "example", "on": true}`},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			c := w.as("holder")
			c.post(shop+"/handover", "email", "next@mail.test")
			link := w.link("next@mail.test", "/accept")
			w.Must(lines...)
			w.pass(time.Second)
			before, status, text := w.domain("shop.example"), http.StatusConflict, "cannot be changed now"
			if name == "freeze" {
				status, text = http.StatusServiceUnavailable, "try again later"
			}
			for _, path := range []string{shop + "/servers", shop + "/dnssec", shop + "/contacts", shop + "/code", shop + "/handover", shop + "/delete", link} {
				c.post(path, everyEntry("shop.example")...).is(status, text).lacks("C-77")
			}
			if after := w.domain("shop.example"); !after.UpdatedAt.Equal(before.UpdatedAt) || after.Registrant != "holder" {
				t.Errorf("the name has changed: %+v", after)
			}
		})
	}
	t.Run("review", func(t *testing.T) {
		w := newWorld(t)
		w.setPolicy(func(p *registry.TLDPolicy) { p.Approval.NeededFor, p.Approval.IsGiven = registry.StaffNeeds(), true })
		w.as("tech").post(shop+"/servers", "servers", "ns1.hoster.test").leadsTo(shop + "?done=pending")
		w.mail("holder@mail.test", "once our staff have reviewed it")
		w.as("bert").post("/names/bert.example/handover", "email", "next@mail.test")
		w.client().post(w.link("next@mail.test", "/accept"), person()...).is(http.StatusOK, "once our staff have reviewed it")
		must(t, w.decide(w.apply("new.example", "new@mail.test"), "APPROVE"))
		w.mail("new@mail.test", "after a last review")
		if w.domain("shop.example").HasNameServers() || w.domain("bert.example").Registrant != "bert" || w.domain("new.example").Pending == nil {
			t.Fatal("a change has passed the review")
		}
		for n := range 3 {
			w.Must(fmt.Sprintf(`staff approval_decide {"number": %d, "approve": true}`, n+1))
		}
		if !w.domain("shop.example").HasNameServers() || w.domain("bert.example").Registrant == "bert" || w.domain("new.example").Pending != nil {
			t.Error("a change that was approved has not taken effect")
		}
	})
}

func TestLongListsHavePages(t *testing.T) {
	w := newWorld(t)
	want := []string{"far.example"}
	for i := range 2*namesOfPage + 5 {
		want = append(want, fmt.Sprintf("n%03d.example", i))
		w.Must(fmt.Sprintf([]string{`nic domain_create {"name": %q, "registrant": "holder"}`, `reg-a domain_create {"name": %q, "registrant": "holder-far"}`}[i%3/2], want[i+1]))
	}
	var got []string
	for c, path := w.as("holder"), "/names"; path != ""; {
		body := c.get(path).Body.String()
		for _, match := range regexp.MustCompile(`href="/names/([^"]+)"`).FindAllStringSubmatch(body, -1) {
			got = append(got, match[1])
		}
		path = regexp.MustCompile(`/names\?after=[^"]+`).FindString(body)
	}
	if want = append(want, "shop.example"); !slices.Equal(got, want) {
		t.Errorf("got %v", got)
	}
}
