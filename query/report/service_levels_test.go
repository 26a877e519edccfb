package report_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/query/report"
	"cadastre/registry"
	"cadastre/store"
)

// withThreeNodes begins a cluster on the system's clock.
func (w *world) withThreeNodes() *world {
	w.Do("system", "cluster_init", `"cluster_id": "cluster-one", "clock_mode": 1, "feature_level": %d,
		"first_node": {"id": "n1", "role": 1, "raft_address": "127.0.0.1:1"}`, registry.MaxFeatureLevel)
	for n := 2; n <= 3; n++ {
		token := fmt.Sprintf(`"token_sha256": "%sA="`, strings.Repeat(fmt.Sprint(n), 42))
		w.Do("staff", "join_token_create", `%s, "role": 1, "lifetime_seconds": 60`, token)
		w.Do("system", "node_join", `%s, "node": {"id": "n%d", "raft_address": "127.0.0.1:%[2]d", "grpc_address": "127.0.0.2:%[2]d", "max_feature_level": %d}`, token, n, registry.MaxFeatureLevel)
	}
	return w
}

func TestServiceLevels(t *testing.T) {
	w := newWorld(t).withThreeNodes()
	w.pass(date("2026-03-05"))
	// up has a node offer the DNS and EPP from 20 January to 3 March, but for some minutes of 10 February.
	up := func(node string, downFrom, downTo int) {
		at := func(minute int) int64 { return date("2026-02-10").Add(time.Duration(minute) * time.Minute).UnixMilli() }
		batch := &fsmpb.ActivityBatch{NodeId: node, Number: 1}
		for _, service := range []registry.Service{registry.ServiceDNS, registry.ServiceEPP} {
			batch.Uptimes = append(batch.Uptimes,
				&fsmpb.Uptime{Service: uint32(service), FromMs: date("2026-01-20").UnixMilli(), ToMs: at(-5)},
				&fsmpb.Uptime{Service: uint32(service), FromMs: at(-5), ToMs: at(downFrom)},
				&fsmpb.Uptime{Service: uint32(service), FromMs: at(downTo), ToMs: date("2026-03-03").UnixMilli()})
		}
		w.carry(batch)
	}
	up("n1", 0, 500)
	up("n2", 100, 130)
	up("n3", 120, 140)
	took := func(tld string, timing registry.Timing, d time.Duration, count uint64) *fsmpb.ActivityCount {
		return &fsmpb.ActivityCount{MonthMs: date("2026-02-01").UnixMilli(), Tld: tld, Activity: uint32(timing.Activity(registry.TimingClass(d))), Count: count}
	}
	w.carry(&fsmpb.ActivityBatch{NodeId: "n1", Number: 2, Counts: []*fsmpb.ActivityCount{
		took("", registry.TimingEPPQuery, 5*time.Millisecond, 89), took("", registry.TimingEPPQuery, 2*time.Second, 1), took("", registry.TimingEPPQuery, 3*time.Second, 10),
		took("", registry.TimingEPPTransform, 20*time.Millisecond, 89), took("", registry.TimingEPPTransform, 5*time.Second, 11),
		took("example", registry.TimingZoneUpdate, 2*time.Hour, 1), took("other", registry.TimingZoneUpdate, time.Second, 100),
	}})
	var got []string
	for _, row := range w.rows(report.Request{Kind: report.ServiceLevels, TLD: "example", Month: report.MonthOf(date("2026-02-01"))}) {
		got = append(got, strings.Join(row[:9], "|"))
	}
	// February has 40 320 minutes. Two nodes are down from minute 100 to 140, all three from 120 to 130.
	for _, want := range []string{
		"DNS|downtime||0|40.00|min|99.900||no",
		"DNS|downtime of a name server|n1|432|500.00|min|98.759||no",
		"DNS|downtime of a name server|n2|432|30.00|min|99.925||yes",
		"DNS|UDP round trip, 95th percentile||500||ms|||unknown",
		"DNS|update time, 95th percentile||3600000|more than 3600000|ms|0.000|1|no",
		"EPP|downtime||864|10.00|min|99.975||yes",
		"EPP|query commands, 90th percentile||2000|at most 2000|ms|90.000|100|yes",
		"EPP|transform commands, 90th percentile||4000|at most 10000|ms|89.000|100|no",
		"EPP|session commands, 90th percentile||4000||ms||0|unknown",
		"WHOIS|downtime||864||min|||unknown",
	} {
		if !slices.Contains(got, want) {
			t.Errorf("want %s in:\n%s", want, strings.Join(got, "\n"))
		}
	}
	w.requireLast(report.Activity, "2026-02-01", "srs-dom-check", 0) // timings are no activity
	w.View(func(tx *store.ReadTx) {
		periods := 0
		tx.EachUptime(date("2026-02-01"), registry.ServiceDNS, func(string, time.Time, time.Time) { periods++ })
		if periods != 6 {
			t.Errorf("three nodes with one outage each have %d periods", periods)
		}
		// The record begins on 20 January, and ends on 3 March, two days before now.
		for month, want := range map[string]string{"2026-01-01": "0.00", "2026-03-01": "2878.50"} {
			if got := report.ServiceLevelsOf(tx, "example", report.MonthOf(date(month)))[0].Measured; got != want {
				t.Errorf("%s: the DNS was down for %s minutes, want %s", month, got, want)
			}
		}
	})
}

func TestAbuseFigures(t *testing.T) {
	w := newWorld(t)
	for name, registrar := range map[string]string{"a.example": "reg-1", "b.example": "reg-2", "c.example": "reg-2", "d.other": "reg-2"} {
		w.Do(registrar, "domain_create", `"name": %q, "roid": "D", "period_years": 1`, name)
	}
	add := func(name, category string) {
		w.Do("staff", "abuse_report_add", `"name": %q, "category": %q, "details": "seen"`, name, category)
		w.pass(w.Now.Add(time.Hour))
	}
	add("a.example", "spam") // in January
	w.pass(date("2026-02-01"))
	for _, name := range []string{"b.example", "b.example", "c.example", "d.other"} {
		add(name, "phishing")
	}
	add("a.example", "other")
	var open []string
	w.View(func(tx *store.ReadTx) {
		tx.EachAbuseReport(false, "", func(r *registry.AbuseReport) bool { open = append(open, r.ID); return true })
	})
	w.Do("staff", "abuse_report_decide", `"id": %q, "decision": "case"`, open[1])      // after five hours
	w.Do("staff", "abuse_report_decide", `"id": %q, "decision": "dismissed"`, open[2]) // after four
	w.pass(date("2026-03-01"))
	add("a.example", "spam")
	got, _ := w.write(report.Request{Kind: report.Abuse, TLD: "example", Month: report.MonthOf(date("2026-02-01"))})
	want := "registrar,reports,names,phishing,malware,botnet,pharming,spam,other,open,case,referred,dismissed,median-hours-to-decision\r\n" +
		"reg-2,3,2,3,0,0,0,0,0,1,1,0,1,4.5\r\nreg-1,1,1,0,0,0,0,0,1,1,0,0,0,\r\n"
	if got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}
