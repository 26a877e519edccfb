package fsm_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// TestWhatWasThereBeforeLevel5 raises the level of a registry that has premium names whose label
// has come to another class, one that was imported, and an application that is not decided. Ticks
// fix and count them.
func TestWhatWasThereBeforeLevel5(t *testing.T) {
	w := newWorldAt(t, 4)
	for _, line := range []string{
		`operator tld_put @tld_launch.json`,
		`operator registrar_create {"id": "reg-a", "roid": "RA", "currency": "EUR", "tlds": ["example"], "opening_deposit_minor": 20000000}`,
		`reg-a contact_create @contact.json`,
		`operator premium_load {"tld": "example", "names": [{"label": "gold", "class": "tier-2", "create_price_minor": 9000, "renew_price_minor": 9000, "restore_price_minor": 8000}, {"label": "hotel", "class": "tier-2", "create_price_minor": 9000}]}`,
		`reg-a host_create {"name": "ns1.elsewhere.test"}`,
		`reg-a host_create {"name": "ns2.elsewhere.test"}`,
		`at 2000-02-02T00:00:00Z`,
		`reg-a launch_application_create {"application_roid": "A1", "domain": {"name": "wish.example", "roid": "DA1", "registrant": "c-one", "name_servers": ["ns1.elsewhere.test", "ns2.elsewhere.test"], "launch_phase": {"type": "landrush"}}}`,
		`at 2000-04-02T00:00:00Z`,
		`reg-a domain_create {"name": "gold.example", "registrant": "c-one", "fee": {"amount_minor": 9000}}`,
		`operator! domain_import {"registrar": "reg-a", "name": "hotel.example", "registrant": "c-one", "roid": "I1"}`,
		`operator premium_load {"tld": "example", "names": [{"label": "gold", "class": "tier-1", "create_price_minor": 500000, "renew_price_minor": 500000, "restore_price_minor": 8000}]}`,
		`operator feature_level_raise {"level": 5}`,
		`operator registrar_update {"id": "reg-a", "remove_tlds": ["example"]}`,
	} {
		w.run(line)
	}
	usd := `operator tld_put @tld.json {"currency": "USD"}`
	if got := w.run(usd); !strings.Contains(got, "still being counted") {
		t.Errorf("a change of currency before the names are counted: %s", got)
	}
	w.tickAll()
	if got := w.run(usd); !strings.Contains(got, "reg-a has 3 names and applications") {
		t.Errorf("a change of currency after: %s", got)
	}
	w.run(`operator registrar_update {"id": "reg-a", "add_tlds": ["example"]}`)
	if got := w.run(`reg-a domain_create {"name": "wish.example", "registrant": "c-one"}`); !strings.Contains(got, "has not decided yet") {
		t.Errorf("a name that was applied for: %s", got)
	}
	w.run("at 2001-04-02T00:00:00Z")
	w.tickAll()
	ledger := w.ledger()
	for _, want := range []string{"auto-renewal registrar:reg-a->registry:revenue 90.00 gold.example", "auto-renewal registrar:reg-a->registry:revenue 10.00 hotel.example"} {
		if !strings.Contains(ledger, want) {
			t.Errorf("the ledger lacks %q:\n%s", want, ledger)
		}
	}
	w.run(`reg-a host_delete {"name": "ns2.elsewhere.test"}`)
	w.run(`reg-a host_create {"name": "ns2.elsewhere.test"}`)
	if got := w.run(`operator! launch_application_decide {"application_id": "A1-EX", "status": 5}`); !strings.Contains(got, `gone; the applicant must change the application (ns "ns2.elsewhere.test")`) {
		t.Errorf("an allocation with a host that was made anew: %s", got)
	}
}

// TestPolicyIsReplacedAsItWasSeen: a policy that was compared with another one than that in force
// is refused.
func TestPolicyIsReplacedAsItWasSeen(t *testing.T) {
	w := newWorld(t)
	document, err := os.ReadFile("testdata/tld.json")
	if err != nil {
		t.Fatal(err)
	}
	put := func(revision string) string {
		return w.run("operator tld_put " + strings.Replace(strings.ReplaceAll(string(document), "\n", ""), `"roid": "T1"`, `"roid": "T1"`+revision, 1))
	}
	for _, step := range []struct{ revision, want string }{
		{``, "ok"}, {`, "expected_revision": "1"`, "ok"}, {`, "expected_revision": "1"`, "was changed meanwhile"}, {`, "expected_revision": "2"`, "ok"}, {``, "ok"},
	} {
		if got := put(step.revision); !strings.Contains(got, step.want) {
			t.Errorf("with %q: %s, want %q", step.revision, got, step.want)
		}
	}
}

// TestEndedGrantsMakeRoom: a full list of grants takes another one as long as some have ended.
func TestEndedGrantsMakeRoom(t *testing.T) {
	w := newWorld(t)
	const full = 10_000
	fill := func(ends time.Time) {
		w.index++
		if err := w.store.Update(func(tx *store.Tx) error {
			tx.BeginEntry(w.index, 1)
			tx.BeginCommand(0)
			for i := range full {
				g := &registry.DisclosureGrant{ID: fmt.Sprint("old-", i), CertificateSHA256: fmt.Appendf(nil, "%032d", i), CreatedAt: w.now, ExpiresAt: ends}
				tx.PutDisclosureGrant(g)
			}
			tx.Keep()
			tx.EndEntry()
			return nil
		}); err != nil {
			t.Fatal(err)
		}
	}
	grant := func(id string) string {
		return w.run(fmt.Sprintf(`operator disclosure_grant {"id": %q, "requester": "court", "openid": {"issuer": "https://idp.example", "subject": %q}, "purpose": "case", "expires_at_ms": "%d"}`,
			id, id, w.now.Add(time.Hour).UnixMilli()))
	}
	fill(w.now.Add(time.Hour))
	if got := grant("next"); !strings.Contains(got, "which is the most") {
		t.Errorf("beside as many as there may be in force: %s", got)
	}
	fill(w.now.Add(-time.Hour))
	if got := grant("next"); got != "ok" {
		t.Errorf("beside as many that have ended: %s", got)
	}
	w.view(func(tx *store.ReadTx) {
		if _, found := tx.DisclosureGrant("next"); !found || tx.CountDisclosureGrants() > full {
			t.Errorf("%d grants are kept, the new one %t", tx.CountDisclosureGrants(), found)
		}
	})
}
