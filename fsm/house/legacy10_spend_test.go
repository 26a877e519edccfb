package house_test

import (
	"testing"

	"cadastre/registry"
	"cadastre/test/logtest"
)

// deletedShopAt10 is deletedShop at the level at which spare credit restores names.
func deletedShopAt10(t *testing.T, names ...string) shop {
	s := newShopAt(t, registry.LevelPaidNameReturns, names...)
	s.goTo("2026-12-11", "2027-01-10")
	s.changePolicy(func(p *registry.TLDPolicy) { p.DirectRenewPriceMinor = 1500 })
	s.goTo("2027-01-30", "2027-02-20")
	return s
}

func (s shop) raisesLevel() {
	s.Do("operator", "feature_level_raise", `"level": %d`, registry.LevelPaidIsBought)
	s.settle()
}

func TestOneReferencePaysForTwoRestoresAtLevel10(t *testing.T) {
	for minor, want := range map[int64]string{15100: "2028", 15099: "deleted"} {
		s := deletedShopAt10(t, "one", "two")
		s.pays(minor, s.requestFor("one"))
		s.wantName("one", "2028")
		s.wantName("two", want)
	}
}

func TestRestoreLeavesTheMoneyOfAQuotedNameAtLevel10(t *testing.T) {
	s := deletedShopAt10(t, "one")
	order := s.Do("operator", "billing_request", `"names": ["new.example"], "registrant": "jane", "years": 4`).GetPaymentRequest()
	s.pays(9000, order) // of 96.80
	s.wantName("one", "deleted")
	s.pays(680+7550, order)
	s.wantName("new", "2031")
	s.wantName("one", "2028")
}

// The new holder's money came after the deletion, and before she was offered the restore.
func TestOlderCreditPaysNoFeeUnaskedAtLevel10(t *testing.T) {
	for name, asks := range map[string]func(shop){
		"": nil, "she pays the fee": func(s shop) { s.pays(6050, s.requestFor("one")) }, "she orders it": func(s shop) { s.asks("one") },
	} {
		t.Run(name, func(t *testing.T) {
			s := deletedShopAt10(t, "one")
			s.customer("rich", "other")
			s.pays(1500+10000, s.asks("other"))
			s.goTo("2027-02-25")
			logtest.Check(t, s.staff("domain_server_set", `"name": "one.example", "registrant": "rich"`))
			s.wantRequest(s.requestFor("one"), "unpaid due 60.50 left 0.00")
			if asks == nil {
				s.goTo("2027-03-04", "2027-03-10", "2027-04-10")
				s.wantName("one", "free")
				return
			}
			asks(s)
			s.wantName("one", "2028")
		})
	}
}

func TestNameThatWasPaidAtLevel9ReturnsWithTheLevel(t *testing.T) {
	s := newShopAt(t, registry.LevelBankDay, "one", "two")
	s.goTo("2026-12-11", "2027-01-10", "2027-01-30", "2027-02-10")
	s.pays(2*7260, s.requestFor("one"))
	s.wantName("two", "deleted")
	s.Do("operator", "feature_level_raise", `"level": %d`, registry.LevelPaidNameReturns)
	s.settle()
	s.wantName("two", "2028")
}

// The old reference quotes both deleted names, and the money covers one.
func TestRaisingTheLevelBuysTheRestoreThatReadsPaid(t *testing.T) {
	s := newShopAt(t, registry.LevelPaidNameReturns, "one", "two")
	s.goTo("2026-12-11")
	renewal := s.requestFor("one")
	s.goTo("2027-01-10", "2027-01-30", "2027-02-20")
	s.pays(7260, renewal)
	restores := s.open()
	paid, unpaid := restores[0], restores[1]
	if s.describe(paid).State != "paid" {
		paid, unpaid = unpaid, paid
	}
	s.wantRequest(paid, "paid due 0.00 left 0.00")
	s.raisesLevel()
	s.wantRequest(paid, "done due 0.00 left 0.00, 60.00+12.60")
	s.wantRequest(unpaid, "unpaid due 72.60 left 0.00")
}

// At level 9 the credit of 90.00 covers the restore of 72.60, and leaves enough for the renewal of two.example.
// The raise to level 10 would have spent it on the restore.
func TestRaisingTheLevelPaysNoFeeAndKeepsARenewalPaid(t *testing.T) {
	s := newShopAt(t, registry.LevelBankDay, "one")
	s.goTo("2026-03-01")
	s.registers("two", 1)
	s.registers("third", 2)
	s.goTo("2026-12-11", "2027-01-10", "2027-01-30", "2027-02-10")
	order := s.asks("third")
	s.pays(1210+9000, order)
	renewal := s.requestFor("two")
	s.wantRequest(renewal, "paid due 0.00 left 0.00")
	s.raisesLevel()
	s.wantRequest(renewal, "paid due 0.00 left 0.00")
	s.wantRequest(s.requestFor("one"), "unpaid due 72.60 left 0.00")
	s.goTo("2027-03-01", "2027-03-10", "2027-04-10")
	s.wantName("one", "free")
	s.wantName("two", "2028")
	s.wantMoney(order, "77.90 0.00")
}

// The holder was asked for the fee alone, because their credit counted for the year.
func TestFeeThatWasAskedAtLevel10StillRestores(t *testing.T) {
	s := deletedShopAt10(t, "one")
	s.customer("rich", "other")
	s.pays(1500+1500, s.asks("other"))
	s.goTo("2027-02-25")
	logtest.Check(t, s.staff("domain_server_set", `"name": "one.example", "registrant": "rich"`))
	s.wantRequest(s.requestFor("one"), "unpaid due 60.50 left 0.00")
	s.raisesLevel()
	s.pays(6050, s.requestFor("one"))
	s.wantName("one", "2028")
}

func TestRaisingTheLevelHoldsARefusedRenewal(t *testing.T) {
	s := newShopAt(t, registry.LevelPaidNameReturns, "one")
	order := s.asks("one")
	logtest.Check(t, s.staff("domain_server_update", `"name": "one.example", "add_statuses": ["serverRenewProhibited"]`))
	s.pays(1210, order)
	s.wantHeld("")
	s.raisesLevel()
	if r := s.describe(order); r.State != "paid" || len(r.Held) != 1 {
		t.Errorf("the request is %s, and holds %v", r.State, r.Held)
	}
}
