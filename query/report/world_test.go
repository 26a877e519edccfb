package report_test

import (
	"encoding/csv"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protojson"

	"cadastre/fsm/core"
	"cadastre/query/report"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/logtest"
)

const (
	day = 24 * time.Hour
	// code is the authorisation information of every domain.
	code = `{"salt": "AAAAAAAAAAAAAAAAAAAAAA==", "hash": "AQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQE="}`
)

// world is a registry of the TLDs example and other, and of the registrars reg-1 to reg-3 with the
// numbers 1 to 3.
type world struct {
	*logtest.Registry
}

func newWorld(t *testing.T) *world {
	t.Helper()
	w := &world{logtest.New(t, logtest.Empty(), logtest.At(date("2026-01-10")))}
	for _, tld := range []string{"example", "other"} {
		policy := protojson.Format(core.PolicyToProto(&registry.TLDPolicy{
			ROIDSuffix: "EX", Currency: "EUR", CreatePriceMinor: 1001, RenewPriceMinor: 703, TransferPriceMinor: 907, RestorePriceMinor: 4000,
			MinPeriodYears: 1, MaxPeriodYears: 10, AutoRenew: true, AddGraceDays: 5, RenewGraceDays: 5, AutoRenewGraceDays: 45, TransferGraceDays: 5,
			RedemptionDays: 30, PendingDeleteDays: 5, TransferPendingDays: 5, RestoreReportDays: 7, MaxNameServers: 4, MaxContacts: 3,
			ApexServers: []registry.ApexServer{{Name: "a.nic.test"}}, SOAMName: "a.nic.test", SOARName: "h.nic.test",
			SOARefreshSeconds: 1, SOARetrySeconds: 1, SOAExpireSeconds: 1, SOAMinimumSeconds: 1, ApexTTLSeconds: 1, DelegationTTLSeconds: 3600,
		}))
		w.Do("staff", "tld_put", `"name": %q, "roid": %[1]q, "policy": %s`, tld, policy)
	}
	for i, name := range []string{`Smith, "Jones" & Söhne`, "=1+1", "Third"} {
		w.Do("staff", "registrar_create", `"id": "reg-%d", "iana_id": %[1]d, "roid": "R%[1]d", "name": %q, "email": "a@example.com", "currency": "EUR",
			"tlds": ["example", "other"], "opening_deposit_minor": 100000000, "password_hash": "$argon2id$secret"`, i+1, name)
	}
	return w
}

func date(text string) time.Time {
	at, _ := time.Parse(time.DateOnly, text)
	return at
}

// pass lets time pass, with a tick whenever something falls due. Registry time follows with the
// next command.
func (w *world) pass(until time.Time) {
	for {
		var due []store.Due
		if w.View(func(tx *store.ReadTx) { due = tx.DueUntil(until, 1) }); len(due) == 0 {
			w.Now = until
			return
		}
		if due[0].At.After(w.Now) {
			w.Now = due[0].At
		}
		w.Do("system", "tick", "")
	}
}

// act does something at random to a name. It may be refused.
func (w *world) act(random *rand.Rand, name string) error {
	var d *registry.Domain
	w.View(func(tx *store.ReadTx) { d, _ = tx.Domain(registry.DomainName(name)) })
	anybody, named := fmt.Sprint("reg-", 1+random.IntN(3)), fmt.Sprintf(`"name": %q`, name)
	years := []int{1, 1, 1 + random.IntN(10)}[random.IntN(3)]
	if d == nil {
		host := fmt.Sprintf("ns%d.provider.com", random.IntN(60))
		_ = w.Send(anybody, "host_create", `"name": %q, "roid": "H"`, host) // it may be there
		return w.Send(anybody, "domain_create", `%s, "roid": "D", "period_years": %d, "name_servers": [%q]`, named, years, host)
	}
	switch sponsor, dice := string(d.Sponsor), random.IntN(20); {
	case dice == 0:
		return w.Send("staff", "domain_server_delete", `%s, "now": %t`, named, random.IntN(2) == 0)
	case dice == 1:
		return w.Send("staff", "domain_server_transfer", `%s, "to": %q`, named, anybody)
	case d.Phase == registry.PhasePendingRestore:
		return w.Send(sponsor, "domain_restore_report", `%s, "pre_data": "a", "post_data": "b", "reason": "c", "statements": ["d", "e"], "deleted_at_ms": %d, "restored_at_ms": %[2]d`,
			named, w.Now.UnixMilli())
	case d.Phase != registry.PhaseNone:
		return w.Send(sponsor, "domain_restore_request", "%s", named)
	case d.Transfer.IsPending() && dice < 5:
		return w.Send(string(d.Transfer.Requester), "domain_transfer_cancel", "%s", named)
	case d.Transfer.IsPending():
		return w.Send(sponsor, []string{"domain_transfer_approve", "domain_transfer_reject"}[dice%2], "%s", named)
	case dice < 8:
		return w.Send(sponsor, "domain_delete", "%s", named)
	case dice < 12:
		return w.Send(sponsor, "domain_renew", `%s, "period_years": %d, "current_expiry_date": %q`, named, years, d.ExpiresAt.Format(time.DateOnly))
	default:
		w.Do(sponsor, "domain_update", `%s, "auth_info": %s`, named, code)
		return w.Send(anybody, "domain_transfer_request", `%s, "period_years": 1, "auth_proof": %s`, named, code)
	}
}

func (w *world) write(r report.Request) (string, error) {
	var out strings.Builder
	err := w.Store.View(func(tx *store.ReadTx) error { return report.Write(w.T.Context(), tx, &r, &out) })
	return out.String(), err
}

// rows reads a report as ICANN would.
func (w *world) rows(r report.Request) [][]string {
	w.T.Helper()
	text, err := w.write(r)
	if err != nil {
		w.T.Fatal(err)
	}
	rows, err := csv.NewReader(strings.NewReader(text)).ReadAll()
	if err != nil || strings.Count(text, "\r\n") != len(rows) {
		w.T.Fatalf("not as RFC 4180 has it: %v\n%q", err, text)
	}
	return rows
}
