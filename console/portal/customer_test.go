package portal

import (
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"cadastre/outbox/mail"
	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/await"
	"cadastre/test/smtptest"
)

// shareMailbox gives ann@mail.test three names of Ann Lund, each with a contact of its own, and one of Piet Smit.
func (w *world) shareMailbox() {
	for _, c := range [][3]string{
		{"ann-1", "Ann Lund", "Old 1"}, {"ann-2", "Ann Lund", "Old 1a"}, {"ann-3", "ann lund", "Old 1"}, {"piet", "Piet Smit", "Farm 9"},
	} {
		w.Must(fmt.Sprintf(`nic contact_create {"id": %q, "email": "ann@mail.test", "postal": [{"type": "int", "name": %q, "street": [%q], "city": "Bern", "country_code": "CH"}]}`, c[0], c[1], c[2]),
			fmt.Sprintf(`nic domain_create {"name": "of-%s.example", "registrant": %q}`, strings.ReplaceAll(c[0], "-", ""), c[0]))
	}
}

func (w *world) streetOf(id registry.ContactID) (street string) {
	w.View(func(tx *store.ReadTx) {
		c, _ := tx.Contact(id)
		street = c.Postal[0].Street[0]
	})
	return street
}

func TestNewAddressReachesTheWholeCustomer(t *testing.T) {
	w := newWorld(t)
	w.shareMailbox()
	w.Must(`staff domain_lock {"name": "of-ann3.example"}`)
	c := w.as("ann")
	shown := c.get("/data").is(http.StatusOK, "of-ann1.example of-ann2.example of-ann3.example", "Piet Smit").text()
	if strings.Count(shown, "Full name") != 2 || strings.Contains(shown, "ann-") {
		t.Errorf("want two sets of details, and no id: %s", shown)
	}
	c.get("/data/ann-1/change").is(http.StatusOK, "The details for of-ann3.example are locked", "of-ann1.example, of-ann2.example")
	c.post("/data/ann-1/change", "street", "New 7", "city", "Thun", "country", "CH").is(http.StatusSeeOther)
	for id, want := range map[registry.ContactID]string{"ann-1": "New 7", "ann-2": "New 7", "ann-3": "Old 1", "piet": "Farm 9"} {
		if got := w.streetOf(id); got != want {
			t.Errorf("%s lives at %s, want %s", id, got, want)
		}
	}
	c.get("/data").is(http.StatusOK, "New 7", "is stored for of-ann3.example, and is locked")
	c.get("/data/ann-1/copy").is(http.StatusOK, "Old 1a", "New 7", "of-ann2.example Holder").lacks("Farm 9")

	c.post("/data/ann-1/erasure").is(http.StatusSeeOther)
	if asked := w.requests(registry.RequestWaiting); len(asked) != 3 {
		t.Errorf("%d of Ann's three contacts are to be erased", len(asked))
	}
	c.get("/data").is(http.StatusOK, "You asked for erasure")
}

func TestDetailsAskForWhatTheNamesRequire(t *testing.T) {
	w := newWorld(t)
	w.setPolicy(func(p *registry.TLDPolicy) { p.RequiredFields = []string{"voice"} })
	w.as("bert").get("/data/bert/change").is(http.StatusOK).lacks("Telephone (optional)")
	w.as("tech").get("/data/tech/change").is(http.StatusOK, "Telephone (optional)")
}

func TestFurtherApplicationProposesTheHolder(t *testing.T) {
	w := newWorld(t)
	w.shareMailbox()
	c := w.as("ann")
	for query, want := range map[string]string{"": `(?i)value="Ann Lund"`, "&holder=piet": `value="Farm 9"`, "&holder=-": `value="ann@mail.test"`} {
		if a := c.get("/apply?name=new.example" + query).is(http.StatusOK); !regexp.MustCompile(want).MatchString(a.Body.String()) {
			t.Errorf("%s lacks %s", a.request, want)
		}
	}
	c.get("/apply?name=new.example&holder=-").lacks("Old 1", "Farm 9")
	c.get("/apply?name=new.example&holder=bert").lacks("Lane 1")
	w.client().get("/apply?name=new.example&holder=piet").lacks("Piet", "Farm 9")
}

func TestApplicantSeesAndWithdrawsTheApplication(t *testing.T) {
	for _, isBilled := range []bool{false, true} {
		t.Run(fmt.Sprint("billed ", isBilled), func(t *testing.T) {
			w := newWorld(t)
			if isBilled {
				w.billCustomers()
			}
			id := w.apply("new.example", "nora@mail.test")
			payment := "/payments/" + registry.RequestReference(id)
			nora, bert := w.as("nora"), w.as("bert")
			nora.get("/names").is(http.StatusOK, "Your applications new.example", "Holder: Jürg Müller, Zürich")
			nora.get("/data").is(http.StatusOK, "Seeweg 3", "withdraw the application and apply again")
			if isBilled {
				nora.get("/payments").is(http.StatusOK, "To pay new.example")
				nora.get(payment).is(http.StatusOK, "Withdraw the application")
			}
			bert.get(payment).is(http.StatusNotFound)
			bert.post("/names", "withdraw", id).is(http.StatusConflict)
			nora.post("/names", "withdraw", id).is(http.StatusSeeOther)
			w.pass(time.Second)
			nora.get("/names").is(http.StatusOK).lacks("new.example")
			nora.get("/data").is(http.StatusOK, "no open application has your e-mail address")
			if isBilled {
				nora.get(payment).is(http.StatusOK, "Do not pay it")
			}
			if err := w.decide(id, "APPROVE"); !errors.Is(err, registry.CodeStatusProhibits) {
				t.Errorf("the approval of a withdrawn application: %v", err)
			}
			w.requireConsistent()
			must(t, w.decide(id, "ERASE"))
			nora.get("/names").is(http.StatusSeeOther)
			w.requireConsistent()
		})
	}
}

func TestHolderRestoresWhatSheDeleted(t *testing.T) {
	w := newWorld(t)
	w.billCustomers()
	w.setPolicy(func(p *registry.TLDPolicy) { p.DirectRestorePriceMinor = 6050 })
	w.pass(w.domain("shop.example").ExpiresAt.Add(-time.Hour).Sub(w.now()))
	w.Must(`nic domain_delete {"name": "bert.example"}`)
	w.as("bert").get("/names/bert.example").is(http.StatusOK, "contact us now").lacks("Restore for")
	c := w.as("holder")
	c.post(shop+"/delete", "again", "shop.example").is(http.StatusSeeOther)
	w.mail("holder@mail.test", "shop.example was deleted", siteURL+shop)
	c.get(shop).is(http.StatusOK, "Restore for 72.60 EUR").lacks("contact its registrar")
	c.get(shop+"/renew").is(http.StatusOK, "Restore: 60.50 EUR", ": 12.10 EUR")
	reference := regexp.MustCompile(`RF\d+`).FindString(c.post(shop+"/renew", "years", "0").Header().Get("Location"))
	w.Must(fmt.Sprintf(`staff billing_book {"registrar": %q, "kind": "payment", "amount_minor": 7260}`, reference))
	w.pass(time.Minute)
	if phase := w.domain("shop.example").Phase; phase != registry.PhaseNone {
		t.Fatalf("the name is in the phase %v", phase)
	}
	w.View(func(tx *store.ReadTx) {
		issued, err := invoice.Find(tx, "", "INV-000001")
		must(t, err)
		d, err := invoice.DocumentOf(tx, issued)
		must(t, err)
		if len(d.Lines) != 2 || d.Lines[0].Sum != "50.00" || d.Lines[1].Sum != "10.00" { // without 21% of tax
			t.Errorf("the invoice has the lines %+v", d.Lines)
		}
	})
	w.requireConsistent()
}

func TestDeletionNamesWhatDependsOnIt(t *testing.T) {
	w := newWorld(t)
	w.setPolicy(func(p *registry.TLDPolicy) { p.SacrificialDomain = "sacrificial.example" })
	w.pass(30 * 24 * time.Hour)
	holder, bert := w.as("holder"), w.as("bert")
	holder.post(shop+"/servers", "servers", "ns1.shop.example 93.184.216.34").is(http.StatusSeeOther)
	holder.get(shop + "/delete").is(http.StatusOK).lacks("These other names")
	bert.post("/names/bert.example/servers", "servers", "ns1.shop.example").is(http.StatusSeeOther)
	holder.get(shop+"/delete").is(http.StatusOK, "These other names", "bert.example")
	bert.get("/names/bert.example").lacks("may stop working")
	holder.post(shop+"/delete", "again", "shop.example").is(http.StatusSeeOther)
	bert.get("/names/bert.example").is(http.StatusOK, "ns1.shop.example belongs to a domain that was deleted")
}

func TestBothHoldersHearOfAHandoverByStaff(t *testing.T) {
	w := newWorld(t)
	w.Must(`nic/staff:clerk domain_update {"name": "shop.example", "registrant": "bert"}`)
	w.mail("holder@mail.test", "shop.example has a new holder")
	w.mail("bert@mail.test", "shop.example is now yours", siteURL+shop)
}

func TestSlipsAreCaught(t *testing.T) {
	w := newWorld(t)
	c := w.as("holder")
	c.post(shop+"/contacts", person("role", "tech", "email", "Tech@mail.test")...).is(http.StatusUnprocessableEntity, "has this role already")
	c.post("/apply", person("name", "new.example", "years", "1", "email", "a@mail.test", "kind", "organisation")...).
		is(http.StatusUnprocessableEntity, "the name of the organisation")
	c.post(shop+"/handover", "email", "holder@mail.test").is(http.StatusUnprocessableEntity, "your own address", "somebody else who uses")
	c.post(shop+"/handover", "email", "holder@mail.test", "shared", "yes").is(http.StatusSeeOther)
	c.get(shop).is(http.StatusOK, "You have offered this name", "Withdraw the offer")
}

func TestLookupLeadsOn(t *testing.T) {
	w := newWorld(t)
	c := w.client()
	for name, want := range map[string]string{"new.example": `href="/apply?name=new.example"`, "shop.example": `href="/report?name=shop.example"`} {
		if a := c.get("/lookup?name=" + name); !strings.Contains(a.Body.String(), want) {
			t.Errorf("%s lacks %s: %s", a.request, want, a.text())
		}
	}
	c.get("/lookup?name=ab--c.example").is(http.StatusNotFound).lacks("It is available", "A registrar can tell")
	c.get("/lookup?name=new.other").is(http.StatusNotFound, "A registrar can tell").lacks("/apply")
}

// TestStoryMailsThroughSMTP reads what a German customer gets, as a real SMTP server has decoded it.
func TestStoryMailsThroughSMTP(t *testing.T) {
	relay := smtptest.Start(t)
	w := newWorld(t, func(w *world) {
		w.transport = &mail.Relay{Address: relay.Address, CAFile: relay.CAFile, User: relay.User, PasswordFile: relay.PasswordFile}
	})
	w.billCustomers()
	var inbox []smtptest.Mail
	receive := func(texts ...string) (link string) {
		t.Helper()
		await.True(t, time.Minute, fmt.Sprint("a mail with ", texts), func() bool {
			inbox = append(inbox, relay.Take()...)
			for _, m := range inbox {
				if m.To[0] == "juerg@mail.test" && lacks(m.Header["Subject"]+m.Body, texts) == "" {
					link = strings.TrimPrefix(regexp.MustCompile(`https://\S+`).FindString(m.Body), siteURL)
					return true
				}
			}
			return false
		})
		return link
	}
	c := w.client()
	c.header.Set("Accept-Language", "de")
	c.post("/apply", person("name", "brot.example", "years", "1", "email", "juerg@mail.test")...)
	c.post(receive("/confirm?"))
	reference := w.requests(registry.RequestWaiting)[0].Payment
	receive("Ihr Antrag für brot.example ist eingegangen", reference)
	w.Must(fmt.Sprintf(`staff billing_book {"registrar": %q, "kind": "payment", "amount_minor": %d}`, reference,
		w.requests(registry.RequestWaiting)[0].PriceMinor))
	w.pass(time.Minute)
	c.post("/login", "email", "juerg@mail.test")
	c.post(receive("/enter?"))
	holder := w.domain("brot.example").Registrant
	w.Must(fmt.Sprintf(`nic domain_create {"name": "torte.example", "registrant": %q}`, holder))

	c.post("/names/brot.example/servers", "servers", "ns1.brot.example 93.184.216.34")
	c.post("/names/brot.example/renew", "years", "1")
	c.post("/data/"+string(holder)+"/change", person("street", "Bergstraße 9")...)
	w.Must(`nic domain_update {"name": "torte.example", "auth_info": `+someCode+`}`,
		`reg-a domain_transfer_request {"name": "torte.example", "auth_proof": `+someCode+`}`)
	for _, texts := range [][]string{
		{"ist angenommen"}, {"Rechnung INV-000001"}, {"bitte zahlen Sie 12,10 EUR bis zum"},
		{"mit Ihrer eigenen Anmeldung", "Die Adressen von ns1.brot.example", "Vorher: keine", "Jetzt:  93.184.216.34"},
		{"Vorher: Seeweg 3, 8001 Zürich", "Jetzt:  Bergstraße 9"}, {"Hier können Sie ihn ablehnen"},
	} {
		link := receive(texts...)
		if c.get(link).is(http.StatusOK); link == "/" {
			t.Errorf("the mail with %q leads to the first page", texts)
		}
	}
	for _, m := range inbox {
		if odd := regexp.MustCompile(`Hello|\d{4}-\d\d-\d\d|\d\.\d\d EUR|` + string(holder)).FindString(m.Body); odd != "" {
			t.Errorf("a German mail has %q:\n%s", odd, m.Body)
		}
		if !strings.Contains(m.Header["From"], "Example Registry") || !strings.Contains(m.Body, "\nExample Registry") {
			t.Errorf("a mail from %s lacks the registry's name:\n%s", m.Header["From"], m.Body)
		}
		t.Log(m.Header["Subject"], "\n", m.Body)
	}
}

func TestLoginLeadsToThePageOfAMail(t *testing.T) {
	w := newWorld(t)
	c := w.client()
	c.get(shop).leadsTo("/login")
	c.post(w.loginLink("holder@mail.test")).leadsTo(shop)
	c.cookies[wantedCookie] = "//elsewhere.invalid/names"
	c.post(w.loginLink("holder@mail.test")).leadsTo("/names")
}

func TestNamesakesKeepTheirAddresses(t *testing.T) {
	w := newWorld(t)
	w.shareMailbox()
	c := w.as("ann")
	c.get("/data").is(http.StatusOK, "Old 1 Bern", "Old 1a Bern", "Stored for of-ann")
	c.get("/data/ann-1/change").is(http.StatusOK, "Do not change of-ann1.example, of-ann3.example, and keep: Old 1, Bern")
	c.get("/data/piet/change").is(http.StatusOK).lacks("Do not change")
	moved := []string{"street", "New 7", "city", "Thun", "country", "CH", "keep-ann-1", "yes"}
	c.post("/data/ann-1/change", append(moved, "keep-ann-2", "yes")...).is(http.StatusUnprocessableEntity, "nothing was changed")
	c.post("/data/ann-1/change", moved...).is(http.StatusSeeOther)
	if got := w.streetOf("ann-1") + ", " + w.streetOf("ann-2") + ", " + w.streetOf("ann-3"); got != "Old 1, New 7, Old 1" {
		t.Errorf("the contacts live at %s", got)
	}
}

func TestOfferProposesTheRecipientsCustomers(t *testing.T) {
	w := newWorld(t)
	w.shareMailbox()
	w.Must(`nic contact_create {"id": "works", "email": "ann@mail.test",
		"postal": [{"type": "int", "name": "Wim", "organization": "Works", "city": "Thun", "country_code": "CH"}]}`,
		`nic domain_create {"name": "works.example", "registrant": "works"}`)
	ann := w.as("ann")
	ann.post("/names/of-ann1.example/handover", "email", "ann@mail.test", "shared", "yes").is(http.StatusSeeOther)
	link := w.link("ann@mail.test", "/accept")
	ann.get(link).is(http.StatusOK, "the details of Piet Smit, Bern", "Accept for Works, Wim, Thun").lacks("Lund")
	if a := ann.get(link + "&holder=works"); !strings.Contains(a.Body.String(), `value="organisation" selected`) {
		t.Errorf("a company without a kind is not proposed as an organisation: %s", a.Body)
	}
	w.client().get(link).is(http.StatusOK).lacks("Piet")
	w.as("bert").get(link).is(http.StatusOK).lacks("Piet", "Mx")
}

func TestUsedLinkLeadsToTheNames(t *testing.T) {
	w := newWorld(t)
	c := w.client()
	c.post("/apply", person("name", "new.example", "years", "1", "email", "nora@mail.test")...)
	link := w.link("nora@mail.test", "/confirm")
	c.post(link).is(http.StatusOK)
	for _, again := range []*answer{c.get(link), c.post(link), c.get("/accept?id=none&code=none")} {
		again.is(http.StatusNotFound, "This link no longer works", "Log in to see your names and applications")
	}
}

func TestLeavingNameAsksForNoRenewal(t *testing.T) {
	w := newWorld(t)
	w.billCustomers()
	c := w.as("holder")
	c.post(shop+"/renew", "years", "1").is(http.StatusSeeOther)
	c.get(shop).is(http.StatusOK, "is on a payment request")
	w.Must(`nic domain_update {"name": "shop.example", "auth_info": `+someCode+`}`,
		`reg-a domain_transfer_request {"name": "shop.example", "auth_proof": `+someCode+`}`)
	c.get(shop).is(http.StatusOK, "has asked to take over").lacks("is on a payment request")
}
