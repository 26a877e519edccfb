package house_test

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"cadastre/fsm/core"
	"cadastre/query/invoice"
	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/logtest"
)

const asBuyer = `"email": "buyer@mail.test", "postal": [{"type": "loc", "name": "Bea Buyer"}]`

func personData(name, organisation, address string) string {
	const postal = `{"type": "loc", "name": %q, "organization": %q, "city": "Bern", "country_code": "CH"}`
	return fmt.Sprintf(`"email": %q, "postal": [`+postal+`]`, address, name, organisation)
}

func janesData() string { return personData("Jane Müller", "", "jane@mail.test") }

func (s shop) createContact(registrar, id, data string) {
	s.settle() // which indexes the addresses
	s.Do(registrar, "contact_create", `"id": %q, "roid": "C", %s`, id, data)
}

func (s shop) importContact(id, data string) {
	const objects = `"objects": [{"kind": 3, "key": %q, "sponsor": "house", "contact": {%s}}]`
	logtest.Check(s.T, s.staff("object_import", objects, id, data))
}

func (s shop) registration(label string) (d *registry.Domain) {
	s.View(func(tx *store.ReadTx) { d, _ = tx.Domain(registry.DomainName(label + ".example")) })
	return d
}

func (s shop) wantOneCustomer(a, b string, want bool) {
	s.T.Helper()
	if s.customerOf(a) == 0 || s.customerOf(b) == 0 || (s.customerOf(a) == s.customerOf(b)) != want {
		s.T.Errorf("%s is customer %d and %s is %d; want one customer: %t", a, s.customerOf(a), b, s.customerOf(b), want)
	}
}

// openRival makes a registrar with two contacts that equal Jane's, as the registrant and billing contact of the names.
func (s shop) openRival(labels ...string) {
	s.changePolicy(func(p *registry.TLDPolicy) { p.ContactsAtTransfer = registry.ContactsCopied })
	s.Do("operator", "registrar_create",
		`"id": "rival", "roid": "R", "currency": "EUR", "tlds": ["example"], "credit_limit_minor": 100000`)
	s.createContact("rival", "owner", janesData())
	s.createContact("rival", "payer", janesData())
	for _, label := range labels {
		s.Do("rival", "domain_create",
			`"name": "%s.example", "roid": "D", "registrant": "owner", "contacts": [{"role": "billing", "id": "payer"}]`, label)
	}
	s.settle()
}

func (s shop) takeOver(label string) *registry.Domain {
	logtest.Check(s.T, s.staff("domain_server_transfer", `"name": "%s.example", "to": "house"`, label))
	return s.registration(label)
}

func (s shop) confirmAddress(id registry.ContactID) {
	logtest.Check(s.T, s.staff("contact_verify", `"id": %q, "check": {"fields": ["email"], "method": "document"}`, id))
}

func TestCopyServesOnlyForItsOriginal(t *testing.T) {
	s := newShop(t)
	s.openRival("one", "two", "three")
	one := s.takeOver("one")
	if one.Registrant == one.Contacts[0].ID {
		t.Errorf("the registrant and the billing contact have become %s", one.Registrant)
	}
	if two := s.takeOver("two"); two.Registrant != one.Registrant || !slices.Equal(two.Contacts, one.Contacts) {
		t.Errorf("the second name has %s and %v, want the copies of the first", two.Registrant, two.Contacts)
	}
	s.confirmAddress(one.Registrant)
	s.Do("rival", "contact_update", `"id": "payer", "email": "books@mail.test"`)
	if three := s.takeOver("three"); three.Registrant == one.Registrant || slices.Equal(three.Contacts, one.Contacts) {
		t.Errorf("a confirmed or an outdated copy serves again: %s and %v", three.Registrant, three.Contacts)
	}
}

func TestTransferredHolderJoinsOnceConfirmed(t *testing.T) {
	s := newShop(t, "hers")
	s.openRival("one")
	copied := s.takeOver("one").Registrant
	s.pays(500, s.asks("one"))
	s.wantOneCustomer(string(copied), "jane", false)
	s.confirmAddress(copied)
	s.wantOneCustomer(string(copied), "jane", true)
	s.wantMoney(s.asks("hers"), "5.00 0.00")
}

func TestImportedContactsAreOneCustomer(t *testing.T) {
	s := newShop(t)
	s.settle()
	s.importContact("again", janesData())
	s.wantOneCustomer("again", "jane", true)
	s.importContact("firm", personData("Jane Müller", "Mill Ltd", "jane@mail.test"))
	s.wantOneCustomer("firm", "jane", false)
	for n := range 30 {
		s.importContact(fmt.Sprint("client-", n), personData(fmt.Sprint("Client ", n), "", "agency@mail.test"))
	}
	s.importContact("last", personData("CLIENT 9", "", "agency@mail.test"))
	s.wantOneCustomer("last", "client-9", true)
	s.wantOneCustomer("client-8", "client-9", false)
}

func TestEqualCustomersOfLevel8AreOnlyOffered(t *testing.T) {
	s := newShopAt(t, registry.LevelCustomers)
	s.importContact("again", janesData())
	s.Do("operator", "feature_level_raise", `"level": %d`, registry.LevelOneCustomer)
	s.confirmAddress("again")
	s.wantOneCustomer("again", "jane", false)
	s.View(func(tx *store.ReadTx) {
		jane, _ := invoice.CustomerOf(tx, tx.CustomerOf("jane"))
		if want := []uint64{tx.CustomerOf("again")}; !slices.Equal(jane.Equal, want) {
			t.Errorf("the equal customers are %v, want %v", jane.Equal, want)
		}
		staff := visible.NewViewer(t.Context(), &registry.Person{Roles: []registry.PersonRole{registry.ViewerRole}}, nil, "").In(tx)
		offered, err := staff.EqualCustomers(10)
		if want := map[uint64]uint64{tx.CustomerOf("again"): jane.Number}; err != nil || !maps.Equal(offered, want) {
			t.Errorf("the joins on offer are %v (%v), want %v", offered, err, want)
		}
	})
}

func TestCompanyOutlastsItsContactPerson(t *testing.T) {
	s := newShop(t)
	for _, id := range []string{"firm", "branch"} {
		s.createContact("house", id, personData("First Clerk", "Mill Ltd", "first@mail.test"))
	}
	s.Do("house", "contact_update", `"id": "firm", %s`, asBuyer)
	s.wantOneCustomer("firm", "branch", true)
	s.Do("house", "contact_update", `"id": "firm", "postal": [{"type": "loc", "organization": "Other Ltd"}]`)
	s.wantOneCustomer("firm", "branch", false)
}

func TestOnlyACorrectionKeepsTheCustomerAndHerContacts(t *testing.T) {
	var labels []string
	for n := range core.SecretStep + 1 {
		labels = append(labels, fmt.Sprintf("name%03d", n))
	}
	firstAndLast := []string{labels[0], labels[core.SecretStep]}
	for isCorrection, wantAdmin := range map[bool]registry.ContactID{true: "helper", false: "jane"} {
		s := newShop(t, labels...)
		s.customer("helper")
		s.createContact("house", "again", janesData())
		for _, label := range firstAndLast {
			s.Do("house", "domain_update", `"name": "%s.example", "add_contacts": [{"role": "admin", "id": "helper"}]`, label)
		}
		s.Do("house", "contact_update", `"id": "jane", "is_correction": %t, %s`, isCorrection, asBuyer)
		s.settle()
		s.wantOneCustomer("jane", "again", isCorrection)
		for _, label := range firstAndLast {
			if links := s.registration(label).Contacts; len(links) != 1 || links[0].ID != wantAdmin {
				t.Errorf("correction %t: %s has %v, want %s", isCorrection, label, links, wantAdmin)
			}
		}
	}
}

func TestNameLeavesItsRequestWithItsRegistrant(t *testing.T) {
	s := newShop(t, "one", "two")
	s.createContact("house", "again", janesData())
	s.goTo("2026-12-11")
	old := s.requestFor("one")
	s.Do("house", "domain_update", `"name": "one.example", "registrant": "again"`)
	s.settle()
	s.wantRequest(old, "unpaid due 12.10 left 0.00")
	reference := s.requestFor("one")
	s.View(func(tx *store.ReadTx) {
		if p, _ := tx.PaymentRequest(reference); p.Contact != "again" {
			t.Errorf("the request goes to %s", p.Contact)
		}
	})
	// Her old reference still buys both, also before next year's requests are made.
	for _, year := range []string{"2028", "2029"} {
		s.pays(2420, old)
		s.wantName("one", year)
		s.wantName("two", year)
		s.goTo("2027-10-01")
	}
}

func TestNameKeepsItsPriceAmongHerContacts(t *testing.T) {
	s := newShop(t, "one", "sold")
	s.createContact("house", "again", janesData())
	s.customer("buyer")
	s.goTo("2026-12-11")
	s.changePolicy(func(p *registry.TLDPolicy) { p.DirectRenewPriceMinor = 1500 })
	s.Do("house", "domain_update", `"name": "one.example", "registrant": "again"`)
	s.Do("house", "domain_update", `"name": "sold.example", "registrant": "buyer"`)
	s.settle()
	s.wantRequest(s.requestFor("one"), "unpaid due 12.10 left 0.00")
	s.wantRequest(s.requestFor("sold"), "unpaid due 15.00 left 0.00")
}

func TestPlaceholderMakesNoCompany(t *testing.T) {
	s := newShop(t)
	for _, id := range []string{"sold", "kept"} {
		s.createContact("house", id, personData("Sam Seller", "Private", "sam@mail.test"))
	}
	s.Do("house", "contact_update", `"id": "sold", "email": "bea@mail.test",
		"postal": [{"type": "loc", "name": "Bea Buyer", "address": {"city": "Chur", "country_code": "CH"}}]`)
	s.wantOneCustomer("sold", "kept", false)
}
