package house_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"cadastre/fsm/house"
	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/logtest"
)

const withoutHolder = `"name": "nobody.example", "roid": "D", "fee": {"amount_minor": 9999}`

func (s shop) wantWithoutHolder(want ...registry.DomainName) {
	s.T.Helper()
	s.View(func(tx *store.ReadTx) {
		var have []registry.DomainName
		for _, d := range house.NamesWithoutHolder(tx, 10) {
			have = append(have, d.Name)
		}
		isWarned := strings.Contains(fmt.Sprint(invoice.ReadStatus(tx).Warnings), "no holder to ask for payment: nobody.example")
		if !slices.Equal(have, want) || isWarned != (len(want) > 0) {
			s.T.Errorf("on %v staff are told of %v (in the billing status: %t), want %v", s.Now, have, isWarned, want)
		}
	})
}

func TestNameWithoutHolderWaitsForStaff(t *testing.T) {
	for _, autoRenew := range []bool{false, true} {
		s := newShop(t)
		s.changePolicy(func(p *registry.TLDPolicy) { p.AutoRenew = autoRenew })
		s.Do("house", "domain_create", withoutHolder)
		s.goTo("2026-11-10") // 61 days before its expiry
		s.wantWithoutHolder()
		s.goTo("2026-11-11")
		s.wantWithoutHolder("nobody.example")
		s.goTo("2027-01-10", "2027-01-30", "2027-06-01", "2028-02-01")
		s.wantName("nobody", "2027")
		s.wantWithoutHolder("nobody.example")

		logtest.Check(t, s.staff("domain_server_set", `"name": "nobody.example", "registrant": "jane"`))
		s.wantWithoutHolder()
		s.pays(2420, s.requestFor("nobody"))
		s.wantName("nobody", "2029")
	}
}

func TestNameWithoutHolderIsNoLongerListed(t *testing.T) {
	for name, c := range map[string]struct {
		act  func(shop)
		want string
	}{
		"renewed": {func(s shop) {
			s.Do("house", "domain_renew", `"name": "nobody.example", "current_expiry_date": "2027-01-10", "fee": {"amount_minor": 9999}`)
		}, "2028"},
		"deleted": {func(s shop) { s.Do("house", "domain_delete", `"name": "nobody.example"`) }, "free"},
		"sales end": {func(s shop) {
			s.changePolicy(func(p *registry.TLDPolicy) { p.DirectEnabled, p.AutoRenew, p.ExpiryGraceDays = false, true, 0 })
		}, "2028"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newShop(t)
			s.Do("house", "domain_create", withoutHolder)
			s.goTo("2027-01-10", "2027-02-10")
			c.act(s)
			s.wantWithoutHolder()
			s.goTo("2027-03-20", "2027-06-01")
			s.wantName("nobody", c.want)
		})
	}
}

func TestNameWithoutHolderOfLevel9IsFound(t *testing.T) {
	s := newShopAt(t, registry.LevelBankDay)
	s.Do("house", "domain_create", withoutHolder)
	s.goTo("2026-12-11")
	s.Do("operator", "feature_level_raise", `"level": %d`, registry.LevelNoHolderWaits)
	s.settle()
	s.wantWithoutHolder("nobody.example")
}

func TestImportSaysThatANameHasNoHolder(t *testing.T) {
	s := newShop(t)
	expiry := s.Now.AddDate(0, 3, 0).UnixMilli()
	for range 2 { // the report of a later run replaces that of the first
		command := s.Build("operator", "object_import",
			`"objects": [{"kind": 1, "key": "nobody.example", "sponsor": "house", "expires_at_ms": %d, "domain": {}}]`, expiry)
		command.Reason = "test"
		s.wantIn(fmt.Sprint(s.MustApply(command).GetErrors()), "no holder to ask")
	}
}
