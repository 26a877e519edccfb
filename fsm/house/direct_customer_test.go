package house_test

import (
	"fmt"
	"testing"

	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/logtest"
)

func (s shop) customerOf(contact string) (number uint64) {
	s.Read(func(tx *store.ReadTx) error { number = tx.CustomerOf(registry.ContactID(contact)); return nil })
	return number
}

func (s shop) customerOfRequest(reference string) (number uint64) {
	s.Read(func(tx *store.ReadTx) error {
		p, _ := tx.PaymentRequest(reference)
		number = p.CustomerNumber
		return nil
	})
	return number
}

func TestApplicationJoinsACustomerByAddressAndName(t *testing.T) {
	s := newShop(t)
	s.settle() // which indexes the addresses
	for n, c := range []struct {
		address, name string
		isJane        bool
	}{{"jane@mail.test", "JANE  müller", true}, {"jane@mail.test", "Her Client", false}, {"other@mail.test", "Jane Müller", false}} {
		id := fmt.Sprint("AAAAAAAAA", n+2)
		request := s.appliesAs(id, fmt.Sprint("name", n), c.address, c.name)
		number := s.customerOfRequest(request)
		s.pays(2420, request)
		if isJane := number == s.customerOf("jane"); isJane != c.isJane || s.customerOf("w"+id) != number {
			t.Errorf("%s at %s is customer %d with the contact of %d, and Jane is %d", c.name, c.address, number, s.customerOf("w"+id), s.customerOf("jane"))
		}
	}
}

func TestOneTransferPaysTwoApplications(t *testing.T) {
	s := newShop(t)
	first := s.appliesAs("AAAAAAAAAA", "one", "ann@mail.test", "Ann")
	s.appliesAs("BBBBBBBBBB", "two", "ann@mail.test", "Ann")
	s.pays(4840, first)
	s.wantName("one", "2027")
	s.wantName("two", "2027")
}

func TestNewNameAndAddressMakeANewCustomer(t *testing.T) {
	const name, address = `"postal": [{"type": "loc", "name": "Nina Next"}]`, `"email": "new@mail.test"`
	for _, c := range []struct {
		updates []string
		isNew   bool
	}{{[]string{name}, false}, {[]string{address}, false}, {[]string{name + ", " + address}, true}, {[]string{name, address}, true}} {
		s := newShop(t, "one")
		was := s.customerOf("jane")
		for _, update := range c.updates {
			s.Do("house", "contact_update", `"id": "jane", %s`, update)
		}
		if isNew := s.customerOf("jane") != was; isNew != c.isNew {
			t.Errorf("after %q, she is a new customer: %t", c.updates, isNew)
		}
	}
}

func TestStaffSayThatACustomerIsTheSame(t *testing.T) {
	s := newShop(t, "one", "two")
	old := s.asks("one")
	s.pays(1700, old)
	was := s.customerOf("jane")
	s.goTo("2026-12-11")
	s.Do("house", "contact_update", `"id": "jane", "email": "new@mail.test", "postal": [{"type": "loc", "name": "Jane Married"}]`)
	s.settle()
	request, is := s.requestFor("two"), s.customerOf("jane")
	s.wantRequest(request, "unpaid due 12.10 left 0.00")
	s.wantIn(s.transfer(720, old), "waits: its customer no longer has the contact")
	s.Read(func(tx *store.ReadTx) error {
		c, _ := invoice.CustomerOf(tx, is)
		s.wantIn(fmt.Sprint(c.Earlier, invoice.ReadStatus(tx).Warnings), fmt.Sprintf("[%d]", was), fmt.Sprintf("money and no contact: %d.", was))
		return nil
	})
	logtest.Check(t, s.staff("customer_join", `"from": %d, "into": %d`, was, is))
	s.wantRequest(request, "unpaid due 7.20 left 0.00")
	s.wantMoney(old, "4.90 0.00")
	s.wantIn(fmt.Sprint(s.staff("customer_join", `"from": %d, "into": %d`, is, was)), fmt.Sprintf("this customer was joined into customer %d", is))
	s.wantIn(fmt.Sprint(s.staff("customer_join", `"from": 99, "into": %d`, is)), "no such customer")
}

func TestRestoreGivesNoCustomerNumberTwice(t *testing.T) {
	s := newShop(t)
	s.Do("offline", "numbers_raise", `"floor": 1000`)
	if s.customer("later"); s.customerOf("later") != 1001 {
		t.Errorf("she is customer %d", s.customerOf("later"))
	}
}

// TestMoneyOfLevel7IsCarriedOver has one customer in each of the states that a request could be in.
func TestMoneyOfLevel7IsCarriedOver(t *testing.T) {
	for _, paysMeanwhile := range []bool{false, true} {
		s := newShopAt7(t)
		requests := map[string]string{}
		for _, id := range []string{"part", "credit", "debt", "refund", "heir", "buyer"} {
			s.customer(id, id)
			requests[id] = s.asks(id)
		}
		s.pays(500, requests["part"])
		s.pays(2000, requests["credit"], requests["heir"])
		s.reverses(requests["debt"], s.paidOn("2026-01-10", 1210, requests["debt"]))
		s.pays(1210, requests["refund"])
		logtest.Check(t, s.staff("billing_book", `"registrar": %q, "kind": "credit", "invoice": "INV-000004", "text": "In error"`, requests["refund"]))
		s.pays(400, requests["buyer"])
		requests["applicant"] = s.applies("AAAAAAAAAA", "new")
		s.pays(420, requests["applicant"])
		s.goTo("2026-01-11")
		for _, id := range []string{"heir", "buyer"} {
			s.Do("house", "contact_update", `"id": %q, "email": "new-%[1]s@mail.test", "postal": [{"type": "loc", "name": "Nina Next"}]`, id)
		}
		s.goTo("2026-01-20")
		if s.Do("operator", "feature_level_raise", `"level": %d`, registry.LevelCustomers); paysMeanwhile {
			s.statement(710, requests["part"])
		}
		s.settle()
		if !paysMeanwhile {
			s.wantRequest(requests["part"], "unpaid due 7.10 left 5.00")
			s.pays(710, requests["part"])
		}
		s.wantName("part", "2028")
		for id, want := range map[string]string{"credit": "7.90 0.00", "debt": "-12.10 0.00", "refund": "0.00 12.10", "heir": "7.90 0.00", "buyer": "4.00 0.00"} {
			s.wantMoney(requests[id], want)
			if isHers := s.customerOfRequest(requests[id]) == s.customerOf(id); isHers != (id != "heir" && id != "buyer") {
				t.Errorf("the money of %s is that of the contact's customer: %t", id, isHers)
			}
		}
		s.wantRequest(requests["debt"], "unpaid due 12.10 left -12.10, 10.00+2.10")
		s.wantRequest(s.asks("credit"), "unpaid due 4.20 left 0.00")
		s.wantRequest(s.asks("heir"), "unpaid due 12.10 left 0.00")
		s.pays(2000, requests["applicant"])
		s.wantName("new", "2027")
		s.Read(func(tx *store.ReadTx) error {
			s.wantIn(fmt.Sprint(invoice.ReadStatus(tx).Warnings), "customers have money and no contact")
			return nil
		})
	}
}
