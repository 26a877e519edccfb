package house_test

import (
	"errors"
	"testing"
	"time"

	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/logtest"
)

const renewal = `"name": "%s.example", "current_expiry_date": "2027-01-10", "period_years": 2`

// lenientShop has Jane's one.example and own.example of reg-a. Both have just expired, and are deleted on 30 January.
func lenientShop(t *testing.T) shop {
	s := newShop(t, "one")
	s.changePolicy(func(p *registry.TLDPolicy) {
		p.AutoRenew = false
		p.RenewalRestores = true
		p.RenewPriceMinor = 700
		p.RestorePriceMinor = 4000
	})
	s.Do("operator", "registrar_create",
		`"id": "reg-a", "roid": "RA", "currency": "EUR", "tlds": ["example"], "credit_limit_minor": 100000`)
	s.Do("reg-a", "domain_create", `"name": "own.example", "roid": "D"`)
	s.goTo("2026-12-11", "2027-01-10")
	return s
}

func TestRenewalRestoresAtItsOwnPrice(t *testing.T) {
	s := lenientShop(t)
	s.goTo("2027-02-05")
	s.wantName("own", "deleted")
	if charged := s.Do("reg-a", "domain_renew", renewal, "own").GetChargedMinor(); charged != 1400 {
		t.Errorf("two years cost %d, want 1400", charged)
	}
	s.goTo("2027-04-01") // no report is awaited
	s.wantName("own", "2029")
}

func TestRenewalByStaffRestores(t *testing.T) {
	s := lenientShop(t)
	s.goTo("2027-02-05")
	logtest.Check(t, s.staff("domain_server_renew", `"name": "own.example", "period_years": 1`))
	s.wantName("own", "2028")
}

func TestRenewalRestoresNothingElse(t *testing.T) {
	const own = `"name": "own.example"`
	status := func(actor, verb, status string) func(shop) {
		return func(s shop) { s.Do(actor, verb, own+`, "add_statuses": [%q]`, status) }
	}
	for name, prepare := range map[string]func(shop){
		"key is off":           func(s shop) { s.changePolicy(func(p *registry.TLDPolicy) { p.RenewalRestores = false }) },
		"deleted by registrar": func(s shop) { s.Do("reg-a", "domain_delete", own) },
		"deleted by staff":     func(s shop) { s.Do("staff", "domain_server_delete", own) },
		"redemption is over":   func(s shop) { s.changePolicy(func(p *registry.TLDPolicy) { p.RedemptionDays = 1 }) },
		"updates forbidden":    status("staff", "domain_server_update", "serverUpdateProhibited"),
		"renewals forbidden":   status("staff", "domain_server_update", "serverRenewProhibited"),
		"forbidden by client":  status("reg-a", "domain_update", "clientRenewProhibited"),
	} {
		t.Run(name, func(t *testing.T) {
			s := lenientShop(t)
			prepare(s)
			s.goTo("2027-02-02")
			if err := s.Send("reg-a", "domain_renew", renewal, "own"); !errors.Is(err, registry.CodeStatusProhibits) {
				t.Errorf("the renewal got %v", err)
			}
			s.wantName("own", "deleted")
		})
	}
}

func TestRenewalRestoresForACustomerWhoPaysLate(t *testing.T) {
	s := lenientShop(t)
	request := s.open()[0]
	s.goTo("2027-01-31", "2027-02-10")
	s.wantName("one", "deleted")
	s.wantRequest(s.open()[0], "unpaid due 12.10 left 0.00")
	s.pays(1210, request)
	s.wantName("one", "2028")
}

func TestRenewalRestoresWhatWasImportedAfterItsExpiry(t *testing.T) {
	s := lenientShop(t)
	imports := func(name, sponsor, registrant string, expiry time.Time) {
		s.Do("staff", "object_import", `"objects": [{"kind": 1, "key": "%s.example", "roid": "%[1]s-OLD", "sponsor": %q,
			"domain": {"registrant": %q}, "expires_at_ms": %d, "periods": [{"status": "redemptionPeriod", "ends_at_ms": %d}]}]`,
			name, sponsor, registrant, expiry.UnixMilli(), expiry.AddDate(0, 0, 30).UnixMilli())
	}
	var now time.Time
	s.View(func(tx *store.ReadTx) { now = tx.Now() })
	imports("lapsed", "reg-a", "", now)
	imports("early", "reg-a", "", now.Add(time.Hour))
	imports("hers", "house", "jane", now)
	s.goTo("2027-01-15")

	s.Do("reg-a", "domain_renew", renewal, "lapsed")
	s.wantName("lapsed", "2029")
	if err := s.Send("reg-a", "domain_renew", renewal, "early"); !errors.Is(err, registry.CodeStatusProhibits) {
		t.Errorf("a name that was deleted before its expiry got %v", err)
	}
	s.pays(1210, s.asks("hers"))
	s.wantName("hers", "2028")
}

func TestRenewalRestoresAfterAYearWithoutStatements(t *testing.T) {
	s := lenientShop(t)
	s.goTo("2027-01-31")
	s.waitUntil("2028-01-05")
	s.wantName("one", "deleted")
	s.wantRequest(s.asks("one"), "unpaid due 12.10 left 0.00")
	logtest.Check(t, s.staff("domain_server_renew", `"name": "one.example", "period_years": 2`))
	s.wantName("one", "2029")
}

func TestRenewalRestoresWhatExpiredWhileALockKeptItFromAnotherDeletion(t *testing.T) {
	const one = `"name": "one.example"`
	s := lenientShop(t)
	s.changePolicy(func(p *registry.TLDPolicy) { p.VerifyDeleteAfterDays = 15 })
	logtest.Check(t, s.staff("domain_lock", one))
	logtest.Check(t, s.staff("contact_verification_request", `"id": "jane", "fields": ["name"]`))
	s.goTo("2027-01-24", "2027-01-25", "2027-01-29")
	s.View(func(tx *store.ReadTx) {
		d, _ := tx.Domain("one.example")
		if d.Phase != registry.PhaseNone || !d.Verification.DeletionWaits {
			t.Fatalf("the deletion does not wait: %+v", d.Verification)
		}
	})
	s.goTo("2027-01-31")
	s.wantName("one", "deleted")
	logtest.Check(t, s.staff("domain_unlock", one))
	s.wantRequest(s.asks("one"), "unpaid due 12.10 left 0.00")
}
