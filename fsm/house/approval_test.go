package house_test

import (
	"testing"

	"cadastre/registry"
	"cadastre/test/billingtest"
)

func (s shop) needsSecondPerson(group registry.ApprovalGroup) {
	for _, name := range []string{"operator", "second"} {
		s.Do("operator", "person_set", `"name": %q, "roles": [2, 3, 4, 5]`, name)
	}
	s.Do("operator", "approval_rules", `"groups": [%d], "list_rows": 1`, group)
}

func (s shop) approves(number uint64) registry.ProposalState {
	c := s.Build("operator", "approval_decide", `"number": %d, "approve": true`, number)
	c.Actor.Id = "second"
	result := s.MustApply(c)
	s.settle()
	return registry.ProposalState(result.GetProposalState())
}

func TestNameWaitsForAPaymentThatNeedsApproval(t *testing.T) {
	s, request := expiredShop(t, "one")
	s.needsSecondPerson(registry.ApproveMoney)
	s.goTo("2027-01-19")
	payment := s.Do("operator", "billing_book", `"registrar": %q, "kind": "payment", "amount_minor": 1210`, request).GetWaitingPayment()
	s.goTo("2027-01-30", "2027-02-01") // a proposal would have lapsed by now
	s.wantHeld("one.example is past its deadline, and is kept until 2027-07-30. Assign or dismiss payment 1.")
	proposal := s.Do("operator", "billing_decide", `"number": %d, "registrar": %q, "amount_minor": 1210`, payment, request).GetProposal()
	s.wantName("one", "2027")
	s.approves(proposal)
	s.wantName("one", "2028")
}

func TestApprovedPricesKeepTheirCurrency(t *testing.T) {
	for currency, want := range map[string]registry.ProposalState{"EUR": registry.ProposalApproved, "USD": registry.ProposalVoid} {
		s := shop{billingtest.New(t)}
		s.changePolicy(func(p *registry.TLDPolicy) { p.PremiumNames = nil })
		s.needsSecondPerson(registry.ApproveLists)
		number := s.Do("operator", "premium_load",
			`"tld": "example", "names": [{"label": "silver", "class": "b", "create_price_minor": 7000, "renew_price_minor": 3000}]`).GetProposal()
		s.changePolicy(func(p *registry.TLDPolicy) { p.Currency = currency })
		if have := s.approves(number); have != want {
			t.Errorf("in %s the proposal is %s, want %s", currency, have, want)
		}
	}
}
