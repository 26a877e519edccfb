package check_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"cadastre/query/check"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

const contactJSON = `{"id": %q, "postal": [{"type": "int", "name": "Ada Private", "city": "Bern", "country_code": "CH"}], "email": "ada@example.net"}`

// newSoundWorld has one.example with a registrant and a host below it, plain.example with nothing,
// held.example in a case, and waits.bank, which waits for staff.
func newSoundWorld(t *testing.T) *world {
	w := newWorld(t, registry.MaxFeatureLevel)
	w.do("reg-a", "contact_create", contactJSON, "ada-private")
	w.do("reg-a", "domain_create", `{"name": "one.example", "registrant": "ada-private"}`)
	w.do("reg-a", "host_create", `{"name": "ns.one.example", "addresses": ["wAACBQ=="]}`)
	w.do("reg-a", "domain_update", `{"name": "one.example", "add_name_servers": ["ns.one.example"]}`)
	w.do("reg-a", "domain_create", `{"name": "plain.example"}`)
	w.do("reg-b", "domain_create", `{"name": "held.example"}`)
	w.do("clerk", "case_open", `{"id": "C-1", "type": "court", "names": ["held.example"]}`)
	w.do("clerk", "case_act", `{"id": "C-1", "hold": true}`)
	w.do("reg-a", "domain_create", `{"name": "waits.bank"}`)
	w.expect() // while names await publication
	w.settle()
	w.expect()
	return w
}

func changeDomain(name registry.DomainName, change func(*registry.Domain)) func(*store.Tx) {
	return func(tx *store.Tx) {
		old, _ := tx.Domain(name)
		next := *old
		change(&next)
		tx.PutDomain(old, &next)
	}
}

func changePlain(change func(*registry.Domain)) func(*store.Tx) {
	return changeDomain("plain.example", change)
}

// changeRowOnly changes plain.example without its indexes and counters.
func changeRowOnly(change func(*registry.Domain)) func(*store.Tx) {
	return func(tx *store.Tx) {
		d, _ := tx.Domain("plain.example")
		change(d)
		tx.PutDomain(d, d)
	}
}

func withStatus(status registry.Status) func(*store.Tx) {
	return changePlain(func(d *registry.Domain) { d.Statuses = d.Statuses.With(status) })
}

type damage struct {
	plant func(tx *store.Tx)
	want  []string
}

func found(plant func(tx *store.Tx), want ...string) damage { return damage{plant, want} }

func objectDamage() map[string]damage {
	const reference, status = "missing-reference: domain plain.example", "wrong-status: domain plain.example"
	return map[string]damage{
		"contact is gone": found(func(tx *store.Tx) {
			c, _ := tx.Contact("ada-private")
			tx.DeleteContact(c)
		}, "missing-reference: domain one.example"),
		"name server is gone": found(func(tx *store.Tx) {
			h, _ := tx.Host("ns.one.example")
			tx.DeleteHost(h)
		}, "missing-reference: domain one.example", "wrong-zone: ns.one.example in the zone .example"),
		"organisation is gone": found(changePlain(func(d *registry.Domain) { d.Orgs = []registry.OrgLink{{Role: "reseller", ID: "gone"}} }), reference),
		"sponsor is gone":      found(changePlain(func(d *registry.Domain) { d.Sponsor = "reg-z" }), reference),
		"application of nobody": found(func(tx *store.Tx) {
			tx.PutApplication(&registry.Application{ID: "A1", Domain: registry.Domain{Name: "new.gone", TLD: "gone"}})
		}, "missing-reference: application A1"),
		"token of nobody": found(func(tx *store.Tx) {
			tx.PutAllocationToken(&registry.AllocationToken{SHA256: []byte{1}, Name: "new.example", Registrar: "reg-z"})
		}, "missing-reference: an allocation token"),
		"parent is gone": found(func(tx *store.Tx) {
			tx.PutHost(nil, &registry.Host{Provenance: registry.Provenance{ROID: "H1-EX", Sponsor: "reg-a"}, Name: "ns.gone.example", Superordinate: "gone.example"})
		}, "orphaned-host: host ns.gone.example"),
		"parent of another registrar": found(changeDomain("one.example", func(d *registry.Domain) { d.Sponsor = "reg-b" }), "foreign-host: host ns.one.example"),
		"pendingTransfer alone":       found(withStatus(registry.StatusPendingTransfer), status),
		"pendingUpdate alone":         found(withStatus(registry.StatusPendingUpdate), status),
		"pendingDelete alone":         found(withStatus(registry.StatusPendingDelete), status),
		"short digest": found(changePlain(func(d *registry.Domain) {
			d.DS = []registry.DelegationSigner{{KeyTag: 1, Algorithm: 13, DigestType: 2, Digest: make([]byte, 31)}}
		}), "invalid-ds: domain plain.example"),
		"hold of a case is gone": found(changeDomain("held.example", func(d *registry.Domain) { d.Statuses = nil }), "wrong-case: domain held.example"),
		"name left its case":     found(func(tx *store.Tx) { tx.LeaveCase("C-1", "held.example") }, "wrong-case: case C-1", "wrong-case: domain held.example"),
		"redirect without a case": found(changePlain(func(d *registry.Domain) { d.Redirect = &registry.Redirect{At: d.CreatedAt} }),
			"wrong-case: domain plain.example"),
		"lock never returns": found(changePlain(func(d *registry.Domain) { d.HasRegistryLock, d.UnlockedUntil = true, d.ExpiresAt }),
			"wrong-index: domain plain.example"),
		"pending change is gone": found(changeDomain("waits.bank", func(d *registry.Domain) { d.Pending, d.Statuses = nil, nil }),
			"stale-proposal: proposal 1", "stranded-reservation: domain waits.bank"),
	}
}

func bookDamage() map[string]damage {
	post := func(row store.LedgerRow) func(*store.Tx) {
		row.Currency = "EUR"
		return func(tx *store.Tx) { tx.PostLedger(row) }
	}
	publish := func(owner registry.DomainName, records func(tx *store.Tx) []byte) func(*store.Tx) {
		return func(tx *store.Tx) {
			tx.Publish("example", 99, "", []store.OwnerRecords{{Owner: owner, RRs: records(tx)}})
		}
	}
	glue := func(tx *store.Tx) []byte {
		records, _ := tx.Published("example", "ns.one.example")
		return records
	}
	return map[string]damage{
		"due index":     found(changeRowOnly(func(d *registry.Domain) { d.ExpiresAt = d.ExpiresAt.Add(time.Hour) }), "wrong-index: domain plain.example"),
		"contact index": found(changeRowOnly(func(d *registry.Domain) { d.Registrant = "ada-private" }), "wrong-index: domain plain.example"),
		"sponsor's index and count": found(changeRowOnly(func(d *registry.Domain) { d.Sponsor = "reg-b" }), "wrong-index: domain plain.example",
			"wrong-counter: count of names of reg-a under .example", "wrong-counter: count of names of reg-b under .example"),
		"names of a case": found(func(tx *store.Tx) { tx.PutCaseName("C-1", store.CaseName{Name: "free.example"}) }, "wrong-counter: count of names of the case C-1"),
		"reserved money was taken": found(post(store.LedgerRow{Kind: store.LedgerRelease, From: store.AccountReserved, To: store.RegistrarAccount("reg-a"), Amount: money.Of(1)}),
			"wrong-ledger: account registry:reserved"),
		"delegation is not published": found(changePlain(func(d *registry.Domain) { d.NameServers = []registry.DomainName{"ns.one.example"} }),
			"wrong-zone: plain.example in the zone .example"),
		"glue is not published":  found(publish("ns.one.example", func(*store.Tx) []byte { return nil }), "wrong-zone: ns.one.example in the zone .example"),
		"stray records":          found(publish("free.example", glue), "wrong-zone: free.example in the zone .example"),
		"records of another":     found(publish("a.nic.example", glue), "wrong-zone: a.nic.example in the zone .example"),
		"records cannot be read": found(publish("free.example", func(*store.Tx) []byte { return []byte{1} }), "wrong-zone: free.example in the zone .example"),
		"count of delegations": found(func(tx *store.Tx) { tx.PutZoneGuard("example", &store.ZoneGuard{IsCounted: true, Delegations: 7}) },
			"wrong-counter: count of delegations in .example"),
		"month is never settled": found(func(tx *store.Tx) {
			account, at := store.AddGraceAccount{Registrar: "reg-a", TLD: "example"}, time.Date(2027, 1, 9, 0, 0, 0, 0, time.UTC)
			tx.PutAddGraceDeletion(account, at, &registry.AddGraceDeletion{Number: 1})
			tx.EndAddGraceMonth(account, time.Date(2027, 2, 1, 0, 0, 0, 0, time.UTC))
		}, "wrong-index: registrar reg-a"),
		"key cannot be read": found(func(tx *store.Tx) {
			tx.PutAddGraceDeletion(store.AddGraceAccount{Registrar: "reg-a", TLD: "exa\x00mple"}, tx.Now(), &registry.AddGraceDeletion{Number: 1})
		}, "unreadable-row: indexes"),
		"parked without a freeze": found(func(tx *store.Tx) {
			d, _ := tx.Domain("plain.example")
			tx.Park(store.Due{At: d.NextDueAt(), Domain: d.Name})
		}, "wrong-index: domain plain.example"),
		"rows written twice": found(func(tx *store.Tx) { // the hash counts index rows again that it takes for new
			d, _ := tx.Domain("plain.example")
			tx.PutDomain(nil, d)
		}, "wrong-state-hash: state", "wrong-counter: count of names of reg-a under .example"),
	}
}

func TestDamageIsFound(t *testing.T) {
	for _, all := range []map[string]damage{objectDamage(), bookDamage()} {
		for name, d := range all {
			t.Run(name, func(t *testing.T) {
				w := newSoundWorld(t)
				w.write(d.plant)
				w.expect(d.want...)
			})
		}
	}
}

func TestBalancesWithoutTheirAccountAreFound(t *testing.T) {
	w := newSoundWorld(t)
	w.do("operator", "billing_settings", `{"no_invoices": true, "bank_accounts": [{"currency": "EUR", "iban": "NL91ABNA0417164300"}]}`)
	err := w.Store.Update(func(tx *store.Tx) error {
		for _, currency := range []string{"EUR", "CHF"} { // the settings have no account in francs
			tx.PutBankBalances(store.BankBalances{Currency: currency, Day: time.Date(2026, 1, 5, 0, 0, 0, 0, time.UTC)})
		}
		tx.Keep()
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	w.expect("wrong-ledger: bank balances of 2026-01-05")
}

func TestLostPostingsAreFound(t *testing.T) {
	w := newSoundWorld(t)
	err := w.Store.Update(func(tx *store.Tx) error { // without the end of an entry only the balances are written
		tx.PostLedger(store.LedgerRow{Kind: store.LedgerDeposit, From: store.AccountBank, To: store.RegistrarAccount("reg-a"), Amount: money.Of(5), Currency: "EUR"})
		tx.Keep()
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	w.expect("wrong-ledger: ledger", "wrong-ledger: account registry:bank", "wrong-ledger: account registrar:reg-a")
}

func TestProblemsHaveNoPersonalData(t *testing.T) {
	w := newSoundWorld(t)
	w.write(func(tx *store.Tx) {
		c, _ := tx.Contact("ada-private")
		c.Postal[0].Name = "Ada Secret"
		tx.PutContact(c, c)
	})
	problems := w.problems()
	if text := strings.ToLower(fmt.Sprintf("%#v", problems)); len(problems) == 0 || strings.Contains(text, "ada-") || strings.Contains(text, "ada ") {
		t.Errorf("got %s", text)
	}
}

func TestWorkOfTicksIsNoProblem(t *testing.T) {
	w := newSoundWorld(t)
	var names []string
	for i := range 150 { // more than one step of each kind of work
		w.do("reg-a", "host_create", `{"name": "h%d.one.example", "addresses": ["wAACBQ=="]}`, i)
		w.do("reg-b", "domain_create", `{"name": "n%d.example", "name_servers": ["h%[1]d.one.example"]}`, i)
		names = append(names, fmt.Sprintf(`"n%d.example"`, i))
	}
	w.do("clerk", "case_open", `{"id": "C-2", "type": "abuse", "names": [%s]}`, strings.Join(names, ","))
	w.settle()
	for _, c := range [][2]string{
		{"domain_server_transfer", `{"name": "one.example", "to": "reg-b"}`},
		{"case_act", `{"id": "C-2", "lock": true}`},
		{"case_close", `{"id": "C-2"}`},
		{"tld_put", strings.Replace(fmt.Sprintf(policyJSON, "example", `"auto_renew": true, "no_sacrificial_domain": true`), `"delegation_ttl_seconds": 60`, `"delegation_ttl_seconds": 90`, 1)},
		{"domain_server_delete", `{"name": "one.example", "now": true}`},
	} {
		w.do("clerk", c[0], "%s", c[1])
		for range 3 {
			w.expect()
			w.do("system", "tick", "{}")
		}
		w.settle()
		w.expect()
	}
}

func TestCheckEndsWithItsContext(t *testing.T) {
	w := newSoundWorld(t)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var parts []check.Part
	options := check.Options{Skip: []check.Part{check.PartIndexes}, Progress: func(part check.Part, _ uint64) {
		if parts = append(parts, part); part == check.PartCounters {
			cancel()
		}
	}}
	w.View(func(tx *store.ReadTx) {
		err := check.Run(ctx, tx, options, func(p check.Problem) { t.Error(p) })
		if !errors.Is(err, context.Canceled) || fmt.Sprint(parts) != "[objects counters]" {
			t.Errorf("ended with %v after %v", err, parts)
		}
	})
}
