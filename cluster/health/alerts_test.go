package health

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	dto "github.com/prometheus/client_model/go"

	"cadastre/cluster/clusterpb"
)

// readSeverities returns the severity of each alert of the file that Prometheus loads.
func readSeverities(t *testing.T) map[string]string {
	t.Helper()
	text, err := os.ReadFile(rulesFile)
	if err != nil {
		t.Fatal(err)
	}
	severities := map[string]string{}
	for _, match := range regexp.MustCompile(`(?s)- alert: (\w+).*?severity: (\w+)`).FindAllStringSubmatch(string(text), -1) {
		severities[match[1]] = match[2]
	}
	return severities
}

func testNow() time.Time { return time.Date(2030, 3, 5, 12, 0, 0, 0, time.UTC) }

func in(d time.Duration) int64 { return testNow().Add(d).UnixMilli() }

// wellReading is a cluster without findings.
func wellReading() *Reading {
	r := &Reading{Members: &clusterpb.MembersResponse{LeaderId: "n1"}, Zones: []*clusterpb.ZoneStatus{{Tld: "example"}}}
	for _, id := range []string{"n1", "n2", "n3"} {
		r.Members.Members = append(r.Members.Members, &clusterpb.Member{
			Id: id, Votes: true, Reachable: true, AppliedIndex: 20000, Backup: &clusterpb.BackupState{}, SendsDeposits: true,
			Health: &clusterpb.NodeHealth{Leads: id == "n1", FeatureLevel: 6, MaxFeatureLevel: 6, TrustedAuthorities: 1,
				MailsFindings: true},
		})
	}
	return r
}

// trouble changes a well cluster.
type trouble func(r *Reading, n2 *clusterpb.Member)

// troubles has, for each alert that is not in metricRules, a cluster for which it fires.
func troubles() map[string]trouble {
	deposit := func(d *clusterpb.EscrowDeposit) trouble {
		return func(r *Reading, _ *clusterpb.Member) {
			r.Escrow = &clusterpb.EscrowStatusResponse{NowMs: in(0), Recipients: []*clusterpb.EscrowStanding{{Tld: "example", Deposits: []*clusterpb.EscrowDeposit{d}}}}
		}
	}
	all := map[string]trouble{
		"CadastreNodeDown":          func(_ *Reading, m *clusterpb.Member) { m.Reachable = false },
		"CadastreVoterMissing":      func(_ *Reading, m *clusterpb.Member) { m.Reachable = false },
		"CadastreNoLeader":          func(r *Reading, _ *clusterpb.Member) { r.Members.LeaderId = "" },
		"CadastreTwoLeaders":        func(_ *Reading, m *clusterpb.Member) { m.Health.Leads = true },
		"CadastreEvenVoters":        func(r *Reading, m *clusterpb.Member) { r.Members.Members = append(r.Members.Members, m) },
		"CadastreNodeLags":          func(_ *Reading, m *clusterpb.Member) { m.AppliedIndex = 9999 },
		"CadastreDiskLow":           func(_ *Reading, m *clusterpb.Member) { m.DiskLow, m.Problem = true, "12 MiB are free" },
		"CadastreAuthoritiesDiffer": func(_ *Reading, m *clusterpb.Member) { m.Health.TrustedAuthorities = 2 },
		"CadastreBackupMissing":     func(_ *Reading, m *clusterpb.Member) { m.Backup.LastAtMs = in(-27 * time.Hour) },
		"CadastreZoneHeld":          func(r *Reading, _ *clusterpb.Member) { r.Zones[0].HeldAtMs = in(0) },
		"CadastreZoneKeys": func(r *Reading, _ *clusterpb.Member) {
			r.Zones[0].KeyProblems = []*clusterpb.KeyProblem{{Id: "1", Text: "a key is gone"}}
		},
		"CadastreSecondaryBehind": func(r *Reading, _ *clusterpb.Member) {
			r.Secondaries = []*clusterpb.ZoneSecondary{{Zone: "example", Serial: 7, Held: 6, HeldAtMs: in(0), AcknowledgedAtMs: in(-15 * time.Minute)}}
		},
		"CadastreZoneShrinks": func(r *Reading, _ *clusterpb.Member) {
			r.Zones[0].Loss = &clusterpb.ZoneLoss{Lost: 10, Before: 100, Causes: []*clusterpb.ZoneLoss_Cause{{Cause: 1, Names: 10}}}
		},
		"CadastreTroubleAhead": func(_ *Reading, m *clusterpb.Member) {
			var w Watch
			w.SetRehearsed([]*clusterpb.NodeFinding{{About: "acme", Text: "it runs out of credit"}})
			m.Health.Findings = w.Findings()
		},
		"CadastreUpgradeUnfinished": func(r *Reading, _ *clusterpb.Member) {
			for _, m := range r.Members.GetMembers() {
				m.Health.FeatureLevel = 5
			}
		},
		"CadastreEscrowFailing":    deposit(&clusterpb.EscrowDeposit{Open: true, DueAtMs: in(20 * time.Hour), Failures: 1}),
		"CadastreEscrowDeadline":   deposit(&clusterpb.EscrowDeposit{Open: true, DueAtMs: in(7 * time.Hour)}),
		"CadastreEscrowLacksNames": deposit(&clusterpb.EscrowDeposit{Omitted: 1}),
		"CadastreEscrowNoSender": func(r *Reading, n2 *clusterpb.Member) {
			deposit(&clusterpb.EscrowDeposit{Open: true, DueAtMs: in(20 * time.Hour)})(r, n2)
			for _, m := range r.Members.GetMembers() {
				m.SendsDeposits = false
			}
		},
	}
	for kind, urgency := range map[string]string{
		"ZoneInvalid": Now, "ParentDSWrong": Now, "ParentServersWrong": Soon, "ParentSilent": Soon, "HostNotInCertificate": Soon, "HostNotInZone": Soon,
		"ZoneUnreachable": Now, "NameServersWrong": Soon,
	} {
		all["Cadastre"+kind] = func(_ *Reading, m *clusterpb.Member) {
			var w Watch
			w.SetObserved("check", []*clusterpb.NodeFinding{{Kind: kind, Urgency: urgency}})
			m.Health.Findings = w.Findings()
		}
	}
	all["CadastreOffsiteStale"] = func(_ *Reading, m *clusterpb.Member) {
		m.Offsite = &clusterpb.OffsiteState{StateAtMs: in(-31 * time.Minute), DrilledAtMs: in(0)}
	}
	all["CadastreOffsiteFails"] = func(_ *Reading, m *clusterpb.Member) {
		m.Offsite = &clusterpb.OffsiteState{SinceMs: in(0), Problem: "no space"}
	}
	all["CadastreBackupStale"] = func(_ *Reading, m *clusterpb.Member) { m.Backup.LastAtMs, m.Backup.StateAtMs = in(0), in(-2*time.Hour) }
	for name, reason := range map[string]string{"Damaged": "damaged", "FromFuture": "future", "OfOtherCluster": "foreign"} {
		all["CadastreBackup"+name] = func(_ *Reading, m *clusterpb.Member) {
			m.Backup.Unusable = []*clusterpb.UnusableBackups{{Reason: reason, Count: 1}}
		}
	}
	for stage, left := range map[string]time.Duration{"ExpiresInAMonth": 29 * day, "Expires": 13 * day, "ExpiresNow": 2 * day, "Expired": 0} {
		all["CadastreCertificate"+stage] = func(_ *Reading, m *clusterpb.Member) {
			m.Certificates = []*clusterpb.ServiceCertificate{{Service: "node", ExpiresAtMs: in(left)}}
		}
		all["CadastreClientCertificate"+stage] = func(_ *Reading, m *clusterpb.Member) {
			m.Health.Clients = []*clusterpb.ClientCertificate{{Kind: "registrar", Name: "acme", ExpiresAtMs: in(left)}}
		}
	}
	return all
}

// TestEveryAlertHasAFinding holds the alerts of Prometheus against the findings of status.
func TestEveryAlertHasAFinding(t *testing.T) {
	if found := wellReading().Findings(testNow()); len(found) > 0 {
		t.Fatalf("a well cluster has findings: %+v", found)
	}
	severities, known := readSeverities(t), troubles()
	for _, row := range metricRules {
		rule := &row
		known[rule.alert] = func(_ *Reading, m *clusterpb.Member) { m.Health.Findings = provoke(rule) }
	}
	for name, cause := range known {
		r := wellReading()
		cause(r, r.Members.GetMembers()[1])
		found := r.Findings(testNow())
		at := slices.IndexFunc(found, func(f Finding) bool { return f.Alert == name })
		switch severity, exists := severities[name]; {
		case !exists:
			t.Errorf("deploy/prometheus/cadastre.rules.yml has no alert %s", name)
		case at < 0:
			t.Errorf("%s has no finding among %+v", name, found)
		case urgencyRank(found[at].Urgency) > slices.Index([]string{"critical", "warning", "info"}, severity):
			t.Errorf("%s is %s, but its finding is only %s", name, severity, found[at].Severity())
		case strings.Contains(found[at].About+found[at].Text+found[at].Command, "{"):
			t.Errorf("%s names a label that is not in by: %+v", name, found[at])
		}
	}
	for name := range severities {
		if known[name] == nil {
			t.Errorf("%s has no finding: add a row to metricRules, or a finding and a line in troubles", name)
		}
	}
}

func family(name string, value float64, labels ...string) *dto.MetricFamily {
	m := &dto.Metric{Gauge: &dto.Gauge{Value: &value}}
	for i := 0; i < len(labels); i += 2 {
		m.Label = append(m.Label, &dto.LabelPair{Name: &labels[i], Value: &labels[i+1]})
	}
	return &dto.MetricFamily{Name: &name, Metric: []*dto.Metric{m}}
}

// provoke gives a watch values of the rule's first series that meet it, and returns the findings.
func provoke(r *metricRule) []*clusterpb.NodeFinding {
	var w Watch
	s := parseSelector(r.series[0])
	for step := range 20 {
		value := r.limit + map[string]float64{">": 1, "!=": 1, "<": -1}[r.op]
		switch r.measure {
		case increase, perSecond, changes:
			value = float64(step) * 1e6
		case age, registryAge:
			value = 1
		}
		f := family(s.name, value, s.label, s.values[0])
		count := uint64(step)
		f.Metric[0].Histogram = &dto.Histogram{SampleCount: &count, Bucket: []*dto.Bucket{{UpperBound: new(100 * r.limit), CumulativeCount: &count}}}
		now := testNow().Add(time.Duration(step) * max(r.hold/10, WatchInterval))
		w.Sample(now, now, []*dto.MetricFamily{f})
	}
	return w.Findings()
}

func TestWatchFollowsWindowsAndHolds(t *testing.T) {
	var w Watch
	for _, step := range []struct {
		minute            int
		panics, hsm, term float64
		want              string
	}{
		{0, 0, 0, 40, ""}, // the first term is no election
		{1, 2, 1, 41, "CadastreProgramFaults"},
		{2, 2, 0, 42, "CadastreProgramFaults"},
		{3, 2, 0, 43, "CadastreProgramFaults"},
		{10, 2, 0, 44, "CadastreElections CadastreProgramFaults"},
		{11, 2, 0, 44, "CadastreElections"},
		{12, 2, 0, 44, "CadastreElections CadastreTokenOutOfReach"},
		{16, 2, 1, 44, ""},
	} {
		now := testNow().Add(time.Duration(step.minute) * time.Minute)
		w.Sample(now, now, []*dto.MetricFamily{
			family("cadastre_panics_total", step.panics, "service", "epp"), family("cadastre_pkcs11_up", step.hsm), family("cadastre_raft_term", step.term),
			family("cadastre_rdap_failures_total", float64(step.minute), "status", "404"), family("cadastre_zone_publish_blocked_since_seconds", 0, "tld", "example"),
			family("cadastre_applied_index", 5e6), family("cadastre_state_hash_compared_index", 5e6-10),
		})
		var got []string
		for _, f := range w.Findings() {
			got = append(got, f.GetAlert())
		}
		if strings.Join(got, " ") != step.want {
			t.Errorf("minute %d: %v, want %q", step.minute, got, step.want)
		}
	}
}

func TestNodesAreSummedUp(t *testing.T) {
	r := wellReading()
	for i, m := range r.Members.GetMembers() {
		m.Health.Findings = []*clusterpb.NodeFinding{{Alert: "Shared", Urgency: Note, About: "cluster"}, {Alert: "Own", Urgency: Note}}
		m.Health.Clients = []*clusterpb.ClientCertificate{
			{Kind: "operator", Name: "ann", ExpiresAtMs: in(20 * day)},
			{Kind: "operator", Name: "bob", ExpiresAtMs: in(day)},
			{Kind: "registrar", Name: "renewed", ExpiresAtMs: in(time.Duration(i) * 100 * day)},
		}
	}
	var got []string
	for _, f := range WithCaller(r.Findings(testNow()), "ann", testNow().Add(20*day), testNow()) {
		got = append(got, f.About)
	}
	if want := []string{"bob", "ann", "cluster", "n1", "n2", "n3"}; !slices.Equal(got, want) {
		t.Errorf("findings about %v, want %v", got, want)
	}
}
