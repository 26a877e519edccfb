package health

import (
	"errors"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	dto "github.com/prometheus/client_model/go"

	"cadastre/cluster/clusterpb"
	"cadastre/registry"
)

// overviewWith returns the judged overview of a well cluster with a trouble.
func overviewWith(cause trouble) *clusterpb.OverviewResponse {
	r := wellReading()
	cause(r, r.Members.GetMembers()[1])
	r.Secondaries = SecondariesOf(r.Members, testNow())
	overview := &clusterpb.OverviewResponse{Members: r.Members}
	r.Judge(overview, testNow())
	return overview
}

func requireKeys(t *testing.T, name string, cause trouble, want ...string) {
	t.Helper()
	var got []string
	for _, f := range FindingsOf(overviewWith(cause)) {
		got = append(got, f.Key)
	}
	if !slices.Equal(got, want) {
		t.Errorf("%s: the keys are %q, want %q", name, got, want)
	}
}

func TestOnlyThePreviousReleaseMayRunBesideThisOne(t *testing.T) {
	runs := func(level uint32) trouble {
		return func(_ *Reading, m *clusterpb.Member) {
			m.Version = "some release"
			m.Health.MaxFeatureLevel = level
		}
	}
	requireKeys(t, "the previous release", runs(registry.PreviousReleaseLevel))
	requireKeys(t, "an older release", runs(registry.PreviousReleaseLevel-1), "ReleaseTooOld/n2")
	requireKeys(t, "a release that tells no health", func(_ *Reading, m *clusterpb.Member) {
		m.Version = "(devel)"
		m.Health = nil
	}, "ReleaseTooOld/n2")
}

func certificate(service string, life, left time.Duration) trouble {
	return func(_ *Reading, m *clusterpb.Member) {
		m.Certificates = []*clusterpb.ServiceCertificate{
			{Service: service, ValidFromMs: in(left - life), ExpiresAtMs: in(left)},
		}
	}
}

func TestKeysOfCertificates(t *testing.T) {
	requireKeys(t, "it ends soon", certificate("epp", 397*day, 29*day), "Certificate/n2/epp")
	requireKeys(t, "it has ended", certificate("epp", 397*day, -day), "Certificate/n2/epp")
	requireKeys(t, "its tool is about to renew it", certificate("rdap", 45*day, 15*day))
	requireKeys(t, "its tool has not renewed it", certificate("rdap", 45*day, 11*day), "Certificate/n2/rdap")
	requireKeys(t, "one of six days", certificate("rdap", 6*day, 2*day))
	requireKeys(t, "no tool renews a node's", certificate("node", 10*day, 10*day), "Certificate/n2/node")
}

func TestKeysTellFindingsApart(t *testing.T) {
	requireKeys(t, "labels", func(_ *Reading, m *clusterpb.Member) {
		var w Watch
		w.Sample(testNow(), testNow(), []*dto.MetricFamily{
			family("cadastre_panics_total", 3, "service", "epp"), family("cadastre_tld_following", 1, "tld", "example"),
		})
		m.Health.Findings = w.Findings()
	}, "ProgramFaults/n2/epp", "TLDFollows/example")
	requireKeys(t, "no detail", func(r *Reading, _ *clusterpb.Member) {
		r.Zones[0].LeftOut = []string{"one record", "another"}
	}, "RecordLeftOut/example", "RecordLeftOut/example/2")
	requireKeys(t, "unread", func(r *Reading, _ *clusterpb.Member) {
		r.Members.LeaderId = ""
		r.Unread = map[string]error{"keys": errors.New("damaged")}
	}, "NoLeader/cluster", "Unread/cluster/keys")
}

func TestSecondariesOfAllNodes(t *testing.T) {
	// fed has n1 see a secondary at the present serial, and n2 as given.
	fed := func(serial, held, stuckSeconds uint32) trouble {
		return func(r *Reading, n2 *clusterpb.Member) {
			view := func(serial, held, stuckSeconds uint32) []*clusterpb.ZoneSecondary {
				return []*clusterpb.ZoneSecondary{{
					Name: "far", Zone: "example", Serial: serial, Held: held, StuckSeconds: stuckSeconds,
					HeldAtMs: in(0), AcknowledgedAtMs: in(-time.Second),
				}}
			}
			r.Zones[0].Serial = 7
			r.Members.Members[0].Health.Secondaries = view(7, 7, 0)
			n2.Health.Secondaries = view(serial, held, stuckSeconds)
		}
	}
	requireKeys(t, "a little behind", fed(7, 5, 59))
	requireKeys(t, "stuck in a busy zone", fed(7, 5, 60), "SecondaryBehind/example/far")
	requireKeys(t, "its node lags", fed(5, 7, 0))
	requireKeys(t, "the judging node lags", fed(9, 9, 0))
	requireKeys(t, "ahead", fed(7, 9, 0), "SecondaryAhead/example/far")
	requireKeys(t, "the last of too many", func(_ *Reading, m *clusterpb.Member) {
		own := slices.Repeat([]*clusterpb.ZoneSecondary{{Name: "well", Zone: "example"}}, maxToldSecondaries)
		own = append(own, &clusterpb.ZoneSecondary{Name: "dead", Zone: "example", Error: "no answer"})
		m.Health.Secondaries = SecondariesToTell(own, testNow())
	}, "SecondaryBehind/example/dead")
}

func TestRetiredAddressMayBeTakenOver(t *testing.T) {
	retired := func(member, secondary string) trouble {
		return func(r *Reading, m *clusterpb.Member) {
			r.Retired = []RetiredServer{{TLD: "example", Name: "c.nic.example", Address: netip.MustParseAddr("192.0.2.3")}}
			m.RaftAddress = member
			m.Health.Secondaries = []*clusterpb.ZoneSecondary{{Address: secondary}}
		}
	}
	requireKeys(t, "by nobody", retired("192.0.2.30:7946", "192.0.2.9:53"), "RetiredNameServer/example/c.nic.example")
	requireKeys(t, "by a node", retired("192.0.2.3:7946", "192.0.2.9:53"))
	requireKeys(t, "by a secondary", retired("192.0.2.2:7946", "192.0.2.3:53"))
}

func TestWhoIsAlarmed(t *testing.T) {
	for key, c := range map[string]struct {
		cause        trouble
		status       string
		needsOutside bool
	}{
		"NoLeader/cluster": {cause: troubles()["CadastreNoLeader"], status: "urgent", needsOutside: true},
		"NodeLags/n2":      {cause: troubles()["CadastreNodeLags"], status: "attention"},
		"AlarmUndelivered/n2": {status: "attention", needsOutside: true, cause: func(_ *Reading, m *clusterpb.Member) {
			m.Health.UndeliveredAlarm = "the relay answers 550"
		}},
		"HeartbeatFails/n2": {status: "ok", cause: func(_ *Reading, m *clusterpb.Member) {
			m.Health.HeartbeatProblem = "it answers with status 404"
		}},
		"NoAlarms/cluster": {status: "ok", cause: func(r *Reading, _ *clusterpb.Member) {
			for _, m := range r.Members.GetMembers() {
				m.Health.MailsFindings = false
			}
		}},
	} {
		requireKeys(t, key, c.cause, key)
		overview := overviewWith(c.cause)
		if status := WorstStatus(FindingsOf(overview)); status != c.status || NeedsOutsideAlarm(overview) != c.needsOutside {
			t.Errorf("%s: the status is %s, and the outside alarm %v", key, status, NeedsOutsideAlarm(overview))
		}
	}
}

func TestWhatIsOutOfSightHasNotEnded(t *testing.T) {
	keys := []string{"MailBroken/n2", "ClientCertificate/acme/registrar", "SecondaryBehind/example/far", "NodeLags/n3"}
	for name, c := range map[string]struct {
		cause trouble
		want  []string
	}{
		"all is in sight": {cause: func(_ *Reading, m *clusterpb.Member) {
			m.Health.Clients = []*clusterpb.ClientCertificate{{Kind: "registrar", Name: "acme", ExpiresAtMs: in(99 * day)}}
		}},
		"a restart": {want: keys[:2], cause: func(_ *Reading, m *clusterpb.Member) {
			var w Watch
			w.Sample(testNow(), testNow(), []*dto.MetricFamily{family("cadastre_mail_broken", 1)})
			m.Health.ComingFindings = w.Coming()
		}},
		"a silent node": {want: keys[:3], cause: troubles()["CadastreNodeDown"]},
		"no leader":     {want: keys, cause: troubles()["CadastreNoLeader"]},
	} {
		for _, key := range keys {
			got := MayStillHold(overviewWith(c.cause), key, strings.Split(key, "/")[1])
			if got != slices.Contains(c.want, key) {
				t.Errorf("%s: %s may still hold: %v", name, key, got)
			}
		}
	}
}

func TestOnlyNodeWithMailIsSilent(t *testing.T) {
	requireKeys(t, "a replica", func(r *Reading, _ *clusterpb.Member) {
		for _, m := range r.Members.GetMembers() {
			m.Health.MailsFindings = false
		}
		r.Members.Members = append(r.Members.Members, &clusterpb.Member{Id: "n4"})
	}, "NodeDown/n4", "AlarmUndelivered/cluster")
}

func TestNodeWithoutLeaderAdvisesNoRemoval(t *testing.T) {
	found := FindingsOf(overviewWith(func(r *Reading, m *clusterpb.Member) {
		r.Members.LeaderId = ""
		m.Reachable = false
	}))
	if last := found[len(found)-1]; last.Key != "NodeDown/n2" || strings.Contains(last.Command, "remove") {
		t.Errorf("the last finding is %+v", last)
	}
}
