package dnslab_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/miekg/dns"

	"cadastre/test/dnslab"
)

// waitTimeout bounds each wait, on a busy machine.
const waitTimeout = 2 * time.Minute

// expect runs a command line and wants its exit status and pieces of its output.
func expect(t *testing.T, r *dnslab.Registry, code int, line []string, pieces ...string) {
	t.Helper()
	result := r.CLI(line...)
	out := strings.Join(strings.Fields(result.Stdout+result.Stderr), " ")
	if result.Code != code || slices.ContainsFunc(pieces, func(piece string) bool { return !strings.Contains(out, piece) }) {
		t.Fatalf("cadastre %q: exit status %d, want %d and %q:\n%s%s", line, result.Code, code, pieces, result.Stdout, result.Stderr)
	}
	t.Logf("cadastre %s\n%s%s", strings.Join(line, " "), result.Stdout, result.Stderr)
}

func words(line string, more ...string) []string { return append(strings.Fields(line), more...) }

// TestStoryBeforeAChange sends commands to n2, which has no prober and so must have n1 test them.
func TestStoryBeforeAChange(t *testing.T) {
	lab := dnslab.Enter(t, dnslab.Programs()...)
	if lab == nil {
		return
	}
	key, otherKey := lab.NewKey("shop.example", "ECDSAP256SHA256"), lab.NewKey("shop.example", "ECDSAP256SHA256")
	_, operator := startHosting(lab, func(h *hosting) {
		h.put(key.Sign(dnslab.NewZone("shop.example", 1, nsd, knot)), nsd, knot)
		h.put(dnslab.NewZone("mute.example", 1, slow, noTCP, dead), bind)
	})
	r := lab.StartRegistry([]string{"n1"}, "--nodes", "3")
	root := lab.StartResolver(operator, r.Delegation())
	epp := func(line string, more ...string) []string { return words("epp --node n2 "+line, more...) }
	for _, host := range []string{nsd, knot, bind, slow, noTCP, dead, "ns1.host.invalid"} {
		r.MustCLI(epp("create host " + host)...)
	}
	expect(t, r, 0, words("domain test shop.example --node n2 --ns nsd.hosting --ns knot.hosting/198.18.2.1 --ds", key.DS), "shop.example passes the test.", "Node n1 tested", "(198.18.1.1) answered")
	expect(t, r, 3, words("domain test shop.example --json --ns nsd.hosting,knot.hosting --ds", otherKey.DS), `"passed": false`, `"code": "ds_mismatch"`)
	expect(t, r, 1, words("domain test shop.example"), "there are no name servers to test")
	expect(t, r, 1, words("domain test shop.hosting --ns nsd.hosting"), "only names directly under a TLD of this registry")

	r.Automate("before = 'refuse'")
	expect(t, r, 1, epp("create domain typo.example --ns ns1.host.invalid"), "2306", "[no_address]", "NXDOMAIN")
	start := time.Now()
	expect(t, r, 1, epp("create domain mute.example --ns slow.hosting,notcp.hosting,dead.hosting"), "2306", "[no_answer] The name server dead.hosting", "[no_tcp] The name server notcp.hosting")
	t.Logf("the refusal for a slow server, one without TCP and a silent one took %s with the login", time.Since(start))
	expect(t, r, 1, epp("create domain shop.example --ns nsd.hosting,knot.hosting --ds", otherKey.DS), "2306", "[ds_mismatch]")
	expect(t, r, 0, epp("create domain shop.example --ns nsd.hosting,knot.hosting --ds", key.DS))
	r.Eventually(waitTimeout, "a validated answer", func() error {
		answer, err := dnslab.Ask(dnslab.Resolver, "www.shop.example", dns.TypeA)
		if err == nil && (!answer.AuthenticatedData || len(answer.Answer) == 0) {
			err = fmt.Errorf("%v\n%s", answer, root.Log())
		}
		return err
	})
	expect(t, r, 1, epp("update domain shop.example --add-ns bind.hosting"), "2306", "[not_authoritative]", "REFUSED")
	expect(t, r, 1, epp("update domain shop.example --rem-all-ds --add-ds", otherKey.DS), "2306", "[ds_mismatch]")

	r.Automate("before = 'warn'")
	expect(t, r, 0, epp("update domain shop.example --rem-all-ds --add-ds", otherKey.DS))
	expect(t, r, 0, epp("poll"), "Your command was accepted", "[ds_mismatch]")
	expect(t, r, 0, words("domain test shop.example --ds", ""), "without DS records")
	r.Automate("before = 'refuse'")
	expect(t, r, 0, epp("update domain shop.example --rem-all-ds"))

	r.KillNode("n1")
	expect(t, r, 0, epp("create domain typo.example --ns ns1.host.invalid"))
	expect(t, r, 1, words("domain test shop.example --node n2"), "no running node has a prober")
}

// health is the output of `cadastre zone health --json`.
type health struct {
	Probers []string
	Failing []struct {
		Name, Since string
		Nodes       []string
	}
}

// scan is a registry with three probers, in which lame domains are being found.
type scan struct {
	*dnslab.Registry
	t   *testing.T
	now time.Time
	// since has each record that was ever seen.
	since map[string]string
}

// look reads the list, and fails if a record that was seen before is gone or has begun anew.
func (s *scan) look() (h health) {
	s.t.Helper()
	s.Eventually(waitTimeout, "the list", func() error { return json.Unmarshal([]byte(s.CLI("zone", "health", "example", "--json").Stdout), &h) })
	kept := 0
	for _, f := range h.Failing {
		if since, wasSeen := s.since[f.Name]; wasSeen && since == f.Since {
			kept++
		}
	}
	if kept != len(s.since) {
		s.t.Fatalf("the records were %v and are now %+v", s.since, h.Failing)
	}
	for _, f := range h.Failing {
		s.since[f.Name] = f.Since
	}
	return h
}

func (s *scan) advance(days int) {
	s.now = s.now.AddDate(0, 0, days)
	s.MustCLI("clock", "advance", fmt.Sprint(days, "d"))
}

// finish waits until every node has done its part of the schedule.
func (s *scan) finish() {
	s.t.Helper()
	for _, node := range s.Info().Nodes {
		s.Eventually(waitTimeout, "the scan of "+node.ID, func() error {
			var through time.Time
			content, err := os.ReadFile(filepath.Join(node.Data, "prober-scan.json"))
			if err == nil && (json.Unmarshal(content, &through) != nil || !through.Equal(s.now)) {
				err = fmt.Errorf("it is at %s, the clock at %s", content, s.now)
			}
			return err
		})
	}
}

// killInMidScan kills the leader or another node as soon as there are further records, and starts it
// again when the others have gone on.
func (s *scan) killInMidScan(isLeader bool, total int) {
	s.t.Helper()
	var members struct {
		Members []struct {
			ID       string
			IsLeader bool `json:"is_leader"`
		}
	}
	if text := s.MustCLI("cluster", "members", "--json"); json.Unmarshal([]byte(text), &members) != nil {
		s.t.Fatal(text)
	}
	victim := ""
	for _, m := range members.Members {
		if m.IsLeader == isLeader {
			victim = m.ID
		}
	}
	before := len(s.since)
	s.advance(1)
	s.Eventually(waitTimeout, "a new record", func() error {
		if len(s.look().Failing) == before {
			return fmt.Errorf("there are still %d", before)
		}
		return nil
	})
	s.KillNode(victim)
	after := s.look()
	through, _ := os.ReadFile(filepath.Join(s.Node(victim).Data, "prober-scan.json"))
	s.t.Logf("killed %s (leader: %v) with %d of %d records committed", victim, isLeader, len(after.Failing), total)
	if strings.Contains(string(through), s.now.Format(time.RFC3339)) || len(after.Probers) != 2 {
		s.t.Fatalf("the kill did not come in mid-scan: %+v", after)
	}
	s.StartNode(victim)
	s.finish()
}

// TestStoryWeeklyTestsSurviveKills has three nodes find lame domains among healthy ones. While they
// commit the records, the leader is killed and then another prober.
func TestStoryWeeklyTestsSurviveKills(t *testing.T) {
	lab := dnslab.Enter(t, dnslab.Programs()...)
	if lab == nil {
		return
	}
	const half = 15
	var first, second, names []string
	for i := range half {
		first, second = append(first, fmt.Sprintf("first-%d.example", i)), append(second, fmt.Sprintf("second-%d.example", i))
	}
	names = slices.Concat(first, second)
	zones := func(names ...string) (all []dnslab.Zone) {
		for _, name := range append(names, "good.example") {
			all = append(all, dnslab.NewZone(name, 1, nsd, knot))
		}
		return all
	}
	h, operator := startHosting(lab, func(h *hosting) {
		h.zones[nsd], h.zones[knot], h.zones[bind] = append(h.zones[nsd], zones(names...)...), zones(), zones()
	})
	s := &scan{t: t, now: time.Date(2027, 3, 1, 12, 0, 0, 0, time.UTC), since: map[string]string{}}
	s.Registry = lab.StartRegistry([]string{"n1", "n2", "n3"}, "--nodes", "3", "--clock", s.now.Format(time.RFC3339))
	lab.StartResolver(operator)
	s.MustCLI("epp", "create", "host", nsd)
	s.MustCLI("epp", "create", "host", knot)
	s.MustCLI("epp", "create", "host", slow)
	s.MustCLI("epp", "create", "domain", "good.example", "--ns", nsd+","+knot)
	create := func(names []string) {
		for i, name := range names { // the slow ones keep every node at work when the first records come
			s.MustCLI("epp", "create", "domain", name, "--ns", nsd+","+[]string{knot, slow}[i%2])
		}
	}
	create(first)
	s.Automate("checks = true")
	s.advance(7)
	s.finish()
	create(second) // these fail from a week later on
	for range 2 {
		s.advance(1)
		s.finish()
	}
	if early := s.look(); len(early.Failing) > 0 {
		t.Fatalf("records after two days: %+v", early)
	}
	s.killInMidScan(true, half)
	s.advance(4)
	s.finish()
	s.look()
	s.killInMidScan(false, len(names))
	for day := 0; len(s.look().Failing) < len(names); day++ {
		if day == 14 {
			t.Fatalf("only these were found: %v", s.since)
		}
		s.advance(1)
		s.finish()
	}
	s.requireOneMessageEach(names)
	expect(t, s.Registry, 0, words("zone health example"), "first-0.example registrar-a 2027-03-08", "not_authoritative", "that keep failing: 30", "from n1, n2, n3")
	expect(t, s.Registry, 0, words("zone health example --registrar registrar-b"), "that keep failing: 0")
	if why := s.CLI("domain", "why", first[0]).Stdout; !strings.Contains(why, "has failed the registry's tests since 2027-03-08") || !strings.Contains(why, "[not_authoritative]") {
		t.Errorf("domain why says: %s", why)
	}
	if referral, err := dnslab.Ask(dnslab.TLDAddress+":53", first[0], dns.TypeNS); err != nil || !strings.Contains(referral.String(), knot) {
		t.Errorf("a failing delegation must stay in the zone: %v, %v", referral, err)
	}
	expect(t, s.Registry, 0, words("check"))

	h.servers[knot].Restart(zones(first[0])...)
	expect(t, s.Registry, 0, words("domain test", first[0]), "passes the test")
	s.Eventually(waitTimeout, "the end of the repaired name's record", func() error {
		if out := s.MustCLI("zone", "health", "example"); strings.Contains(out, first[0]) {
			return fmt.Errorf("%s", out)
		}
		return nil
	})
}

func (s *scan) requireOneMessageEach(names []string) {
	s.t.Helper()
	var told []string
	about := regexp.MustCompile(`The domain (\S+) has failed the test of its name servers`)
	for id := 1; ; id++ {
		match := about.FindStringSubmatch(s.MustCLI("epp", "poll"))
		if match == nil {
			break
		}
		told = append(told, match[1])
		s.MustCLI("epp", "poll", "ack", fmt.Sprint(id))
	}
	if !slices.Equal(slices.Sorted(slices.Values(told)), slices.Sorted(slices.Values(names))) {
		s.t.Errorf("the registrar was told of %q, want each of %q once", told, names)
	}
}
