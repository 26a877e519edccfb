package report_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protojson"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/query/meter"
	"cadastre/query/report"
	"cadastre/registry"
	"cadastre/store"
)

// requireLast compares a column of the last line of a report on example.
func (w *world) requireLast(kind report.Kind, day, column string, want int) {
	w.T.Helper()
	rows := w.rows(report.Request{Kind: kind, TLD: "example", Month: report.MonthOf(date(day))})
	if got := rows[len(rows)-1][slices.Index(rows[0], column)]; got != fmt.Sprint(want) {
		w.T.Errorf("%s in the month of %s is %s, want %d", column, day, got, want)
	}
}

func TestOctets(t *testing.T) {
	w := newWorld(t)
	w.pass(date("2026-01-27")) // the grace period ends with the first instant of February
	w.Do("reg-1", "domain_create", `"name": "a.example", "roid": "D", "period_years": 2`)
	w.pass(date("2026-02-01"))
	w.Do("reg-1", "domain_renew", `"name": "a.example", "period_years": 1, "current_expiry_date": "2028-01-27"`)
	w.requireLast(report.Transactions, "2026-01-01", "net-adds-2-yr", 0)
	february, zeros := report.MonthOf(w.Now), strings.Repeat(",0", 33)+"\r\n"
	text, _ := w.write(report.Request{Kind: report.Transactions, TLD: "example", Month: february})
	want := "attempted-adds\r\n" + `"Smith, ""Jones"" & Söhne",1,1,0,0,1` + zeros + `"=1+1",2,0,0,0,0` + zeros + `"Third",3,0,0,0,0` + zeros + "Totals,,1,0,0,1" + zeros
	if !strings.HasSuffix(text, want) {
		t.Errorf("got\n%s\nwant at its end\n%s", text, want)
	}
	w.pass(date("2026-03-02"))
	w.Do("system", "tick", "")
	text, _ = w.write(report.Request{Kind: report.AccountStatement, Registrar: "reg-1", Month: february})
	want = "number,at,kind,object,years,amount,balance,currency,undoes,reference,reason,invoice\r\n,2026-02-01T00:00:00.000Z,opening balance,,,,999979.98,EUR,,,,\r\n" +
		"5,2026-02-01T00:00:00.000Z,renew,a.example,1,-7.03,999972.95,EUR,,,,\r\n,2026-03-01T00:00:00.000Z,closing balance,,,,999972.95,EUR,,,,\r\n"
	if text != want {
		t.Errorf("got\n%s\nwant\n%s", text, want)
	}
}

func TestWhatWasDueCountsInItsMonth(t *testing.T) {
	w := newWorld(t)
	w.Do("reg-1", "domain_create", `"name": "a.example", "roid": "D", "period_years": 1`)
	w.pass(date("2026-01-20"))
	w.Do("reg-1", "domain_delete", `"name": "a.example"`)
	w.Now = date("2026-03-02") // the cluster was down when the name was to be purged, on 24 February
	w.pass(w.Now)
	w.requireLast(report.Transactions, "2026-02-01", "deleted-domains-nograce", 1)
	w.requireLast(report.Transactions, "2026-02-01", "total-domains", 0)
	w.requireLast(report.Transactions, "2026-03-01", "deleted-domains-nograce", 0)
}

func TestAttributesCountOnceForEachRegistrar(t *testing.T) {
	w := newWorld(t)
	var policy registry.TLDPolicy
	w.View(func(tx *store.ReadTx) { policy = tx.TLDs()[0].Policy })
	policy.HostAttributes, policy.SacrificialDomain = true, ""
	w.Do("staff", "tld_put", `"name": "third", "roid": "T3", "policy": %s`, protojson.Format(core.PolicyToProto(&policy)))
	for i, id := range []string{"reg-1", "reg-1", "reg-2"} {
		w.Do("staff", "registrar_update", `"id": %q, "add_tlds": ["third"]`, id)
		w.Do(id, "domain_create", `"name": "d%d.third", "roid": "D", "host_attributes": [{"name": "ns.provider.com"}, {"name": "ns%[1]d.provider.com"}]`, i)
	}
	rows := w.rows(report.Request{Kind: report.Transactions, TLD: "third", Month: report.MonthOf(w.Now)})
	if len(rows) != 4 || rows[1][3] != "3" || rows[2][3] != "2" {
		t.Errorf("want two registrars, with three and two name servers: %q", rows)
	}
}

func TestRefusals(t *testing.T) {
	w := newWorld(t)
	now := report.MonthOf(w.Now)
	for r, want := range map[report.Request]registry.Code{
		{Kind: report.Activity, TLD: "absent", Month: now}:                              registry.CodeObjectDoesNotExist,
		{Kind: report.Activity, TLD: "example", Month: now + 1}:                         registry.CodeParameterRange,
		{Kind: report.Activity, TLD: "example", Month: now - 1}:                         registry.CodeParameterRange,
		{Kind: report.Transactions, TLD: "example", Registrar: "reg-1", Month: now}:     registry.CodeParameterPolicy,
		{Kind: report.AccountStatement, TLD: "example", Registrar: "reg-1", Month: now}: registry.CodeParameterPolicy,
		{Kind: report.AccountStatement, Registrar: "nobody", Month: now}:                registry.CodeObjectDoesNotExist,
	} {
		if text, err := w.write(r); !errors.Is(err, want) || text != "" {
			t.Errorf("%+v: %q, %v; want %v", r, text, err, want)
		}
	}
}

// withNode has the node n1 begin a cluster with a manual clock.
func (w *world) withNode() *world {
	w.Do("system", "cluster_init", `"cluster_id": "cluster-one", "clock_mode": 2, "clock_start_ms": %d, "feature_level": %d,
		"first_node": {"id": "n1", "role": 1, "raft_address": "127.0.0.1:1"}`, w.Now.UnixMilli(), registry.MaxFeatureLevel)
	return w
}

func (w *world) carry(batch *fsmpb.ActivityBatch) {
	w.T.Helper()
	w.Do("system", "tick", `"activity": %s`, protojson.Format(batch))
}

func TestCountsArriveOnce(t *testing.T) {
	w := newWorld(t).withNode()
	cfg := meter.Config{NodeID: "n1", Dir: t.TempDir(), Viewer: w.Store, Drain: func(func(string, registry.Activity, uint64)) {}, Logger: slog.New(slog.DiscardHandler)}
	m := meter.Open(cfg)
	offer := func() (batch *fsmpb.ActivityBatch) {
		w.View(func(tx *store.ReadTx) { batch, _, _ = m.Batch(tx.LastActivityBatch("n1")) })
		return batch
	}
	m.Count(registry.ActivityDomainCreate, "reg-1", "A.Example.")
	m.Count(registry.ActivityDomainCreate, "reg-1", "a.notexample")
	first := offer()
	m = meter.Open(cfg) // killed before the tick
	w.carry(offer())
	m = meter.Open(cfg) // killed after it
	m.Count(registry.ActivityDomainCreate, "reg-2", "-ä.example")
	stopped, stop := context.WithCancel(t.Context())
	stop()
	if err := m.Run(stopped); err != nil {
		t.Fatal(err)
	}
	m = meter.Open(cfg) // stopped in order
	w.carry(offer())
	w.carry(first) // from a former leader
	if batch := offer(); batch != nil || !m.IsEmpty() {
		t.Errorf("left over: %v", batch)
	}
	if err := os.WriteFile(filepath.Join(cfg.Dir, "activity"), []byte("damaged"), 0o600); err != nil {
		t.Fatal(err)
	}
	m = meter.Open(cfg)
	m.Count(registry.ActivityDomainCreate, "reg-2", "c.example")
	w.carry(offer())
	w.requireLast(report.Activity, "2026-01-01", "srs-dom-create", 3)
	w.requireLast(report.Transactions, "2026-01-01", "attempted-adds", 3)
}

func TestCountsOfNothingAreLeftOut(t *testing.T) {
	w := newWorld(t).withNode()
	now, create := w.Now.UnixMilli(), uint32(registry.ActivityDomainCreate)
	w.carry(&fsmpb.ActivityBatch{NodeId: "stranger", Number: 1, Counts: []*fsmpb.ActivityCount{{MonthMs: now, Activity: create, Count: 1}}})
	w.carry(&fsmpb.ActivityBatch{NodeId: "n1", Number: 1, Counts: []*fsmpb.ActivityCount{
		{MonthMs: now, Activity: 200, Count: 1}, {MonthMs: now, Activity: 256 + create, Count: 1}, {MonthMs: now, Activity: create, Registrar: "nobody", Count: 1},
		{MonthMs: w.Now.AddDate(10000, 0, 0).UnixMilli(), Activity: create, Count: 1}, {MonthMs: now, Activity: create, Count: 10},
	}})
	w.requireLast(report.Activity, "2026-01-01", "srs-dom-create", 10)
}
