package zones

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/epp/eppclient"
	"cadastre/internal/devcluster"
	"cadastre/test/devtest"
	"cadastre/test/zonecheck"
)

var (
	firstSeed = flag.Uint64("seed", 7, "the first seed; multiples of three have three nodes")
	seeds     = flag.Uint64("seeds", 1, "how many seeds to play")
	steps     = flag.Int("steps", 22, "how many steps each seed takes")
)

const (
	day = 24 * time.Hour
	// propagation and rootTTL are the manual's defaults for propagation_seconds and ds_ttl_seconds.
	propagation, rootTTL = time.Hour, day
	// timeout bounds each wait for the registry, on a busy machine.
	timeout = time.Minute
)

type story struct {
	*devtest.Cluster
	t            *testing.T
	program, dir string
	rand         *rand.Rand
	now          time.Time
	nodes        []devcluster.Node
	session      *eppclient.Client
	// zones has the parent first.
	zones []*zone
	// domains and hosts are what EPP has said last. A name stays when its object has gone.
	domains map[string]domain
	hosts   map[string][]string
	backups []backup
	looks   int
	// isSeen is set while nothing has happened since the last look.
	isSeen bool
	counts map[string]int
}

// TestStoryRunTwoZones takes -seed, -seeds and -steps. Keys are random, so their tags differ between runs.
func TestStoryRunTwoZones(t *testing.T) {
	if !zonecheck.HasVerifier(t) {
		t.Skip("SKIPPED: the zones cannot be verified")
	}
	program, err := devcluster.Build(context.Background(), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	for seed := *firstSeed; seed < *firstSeed+*seeds; seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			newStory(t, program, seed).play()
		})
	}
}

func newStory(t *testing.T, program string, seed uint64) *story {
	s := &story{
		t: t, program: program, dir: t.TempDir(), rand: rand.New(rand.NewPCG(seed, 0)), now: time.Date(2027, 1, 4, 0, 0, 0, 0, time.UTC),
		domains: map[string]domain{}, hosts: map[string][]string{}, counts: map[string]int{},
	}
	s.zones = []*zone{s.newZone("example"), s.newZone("co.example")}
	nodes := "1"
	if seed%3 == 0 {
		nodes = "3"
	}
	s.Cluster = devtest.Start(t, program, "--nodes", nodes, "--clock", stamp(s.now), "--tld-file", s.policyFile(s.zones[0].policy))
	s.nodes = s.Info().Nodes
	s.must("tld", "apply", "-f", s.policyFile(s.zones[1].policy), "--yes")
	s.must("registrar", "set", "registrar-a", "--add-tld", "co.example")
	s.login()
	for _, host := range []string{"ns1.hoster.test", "ns2.hoster.test"} {
		s.createHost(host, "")
	}
	for range 30 {
		s.createDomain()
	}
	return s
}

func (s *story) play() {
	s.advance(4 * day)
	s.followKeys()
	s.look()
	var choices []func()
	for _, step := range []struct {
		weight int
		take   func()
	}{
		{14, s.wait}, {12, s.changeNames}, {5, s.holdMany}, {3, s.returnMany}, {2, s.holdByStaff}, {2, s.release}, {7, s.changePolicy},
		{6, s.roll}, {6, s.followKeys}, {2, s.generate}, {1, s.retire}, {2, s.rollInEmergency}, {2, s.loseActiveKeys}, {1, s.loseNewKey},
		{1, s.freeze}, {1, s.restart}, {4, s.backUp}, {4, s.restore},
	} {
		choices = append(choices, slices.Repeat([]func(){step.take}, step.weight)...)
	}
	for step := range *steps {
		s.t.Log("step", step+1)
		pick(s, choices...)()
		s.look()
	}
	s.t.Logf("%d looks, %v", s.looks, s.counts)
}

func (s *story) wait() {
	s.advance(pick(s, 10*time.Minute, 55*time.Minute, time.Hour, 6*time.Hour, day, day, 2*day, 4*day, 9*day))
}

// advance stops just before and at each time that a key waits for, where a step that is early would show.
// It also stops often enough for signatures to be renewed.
func (s *story) advance(by time.Duration) {
	s.look()
	s.note("%s pass", by)
	for end := s.now.Add(by); s.now.Before(end); s.look() {
		next := slices.MinFunc([]time.Time{end, s.now.Add(3 * day)}, time.Time.Compare)
		for _, z := range s.zones {
			for _, k := range z.listed {
				for _, stop := range []time.Time{k.WaitsUntil.Add(-time.Second), k.WaitsUntil} {
					if stop.After(s.now) && stop.Before(next) {
						next = stop
					}
				}
			}
		}
		s.now, s.isSeen = next, false
	}
}

func (s *story) freeze() {
	z := pick(s, s.zones...)
	s.must("freeze", "on", "--tld", z.name, "--reason", "maintenance")
	s.advance(pick(s, time.Hour, day, 9*day))
	s.must("freeze", "off", "--tld", z.name, "--reason", "done")
}

func (s *story) restart() {
	if id := pick(s, s.nodes...).ID; s.oneIn(2) {
		s.note("%s is killed", id)
		s.KillNode(id)
		s.require(s.Running().StartNode(s.t.Context(), id))
	} else {
		s.note("all nodes restart")
		s.Stop()
		s.Run()
	}
	s.login()
}

// policy has the settings that change.
type policy struct {
	name, layout, denial string
	// ttls are those of the apex, of delegations, of negative answers and of the DNSKEY set, 0 for that of the apex.
	ttls         [4]int
	zskDays      int
	signatureFor [2]int // validity_days and refresh_days
	parks        bool
	servers      []string
}

const parkingAddress = "192.0.2.80"

// apexAddress returns the address of a zone's own name server, "" for one that lies elsewhere.
func apexAddress(server string) string {
	return map[string]string{"a.nic.example": "192.0.2.1", "b.nic.example": "192.0.2.2", "c.x.nic.example": "192.0.2.3"}[server]
}

func (s *story) policyFile(p policy) string {
	denial, optOut := strings.CutSuffix(p.denial, " opt-out")
	text := fmt.Sprintf(`name = %q
roid_suffix = "ZONES"
currency = "EUR"
create_price = "0"
renew_price = "0"
transfer_price = "0"
restore_price = "0"
min_period_years = 1
max_period_years = 10
auto_renew = true
redemption_days = 30
pending_delete_days = 5
min_name_servers = 1
max_name_servers = 13
allow_private_addresses = true
apex_ttl_seconds = %d
delegation_ttl_seconds = %d
soa = {mname = "a.nic.example", rname = "h.nic.example", refresh_seconds = 14400, retry_seconds = 3600, expire_seconds = 1209600, minimum_seconds = %d}
signing = {dnskey_ttl_seconds = %d, denial = %q, opt_out = %t, layout = %q, zsk_lifetime_days = %d, validity_days = %d, refresh_days = %d}
publication = {max_removed_delegations = %d, max_removed_percent = 1}
`, p.name, p.ttls[0], p.ttls[1], p.ttls[2], p.ttls[3], denial, optOut, p.layout, p.zskDays, p.signatureFor[0], p.signatureFor[1], maxMissing)
	if p.parks {
		text += fmt.Sprintf("parking = {addresses = [%q], ttl_seconds = 300}\n", parkingAddress)
	}
	for _, server := range p.servers {
		if text += fmt.Sprintf("[[apex_servers]]\nname = %q\n", server); apexAddress(server) != "" {
			text += fmt.Sprintf("addresses = [%q]\n", apexAddress(server))
		}
	}
	path := filepath.Join(s.dir, p.name+".toml")
	s.require(os.WriteFile(path, []byte(text), 0o600))
	return path
}

func (s *story) anyDenial() string { return pick(s, "nsec", "nsec3", "nsec3 opt-out") }

func (s *story) changePolicy() {
	z := pick(s, s.zones...)
	p := z.policy
	for range pick(s, 1, 2) {
		switch what := s.rand.IntN(10); what {
		case 0, 1, 2, 3:
			p.ttls[what] = pick(s, 300, 3600, 86400, []int{172800, 3600, 3600, 0}[what])
		case 4, 5:
			p.denial = s.anyDenial()
		case 6:
			if p.layout != "csk" {
				p.zskDays = pick(s, 0, 5, 30)
			}
		case 7:
			p.signatureFor = pick(s, [2]int{14, 7}, [2]int{30, 10}, [2]int{12, 6}, [2]int{21, 14})
		case 8:
			p.parks = !p.parks
		default:
			p.servers = some(s, pick(s, 1, 2, 3), []string{"a.nic.example", "b.nic.example", "c.x.nic.example", "ns.anycast.test"})
		}
	}
	if s.note("policy %+v", p); s.try("tld", "apply", "-f", s.policyFile(p), "--yes") {
		z.policy = p
		s.dropBackupsWithShorterTTLs()
	}
}

// note adds what happens to the history that a failure shows.
func (s *story) note(format string, args ...any) {
	s.t.Helper()
	s.isSeen = false
	s.t.Logf("%s %s", stamp(s.now), fmt.Sprintf(format, args...))
}

func (s *story) require(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *story) must(args ...string) {
	s.t.Helper()
	s.note("%s", strings.Join(args, " "))
	s.MustCLI(args...)
}

// try runs a command that the registry may refuse.
func (s *story) try(args ...string) bool {
	s.t.Helper()
	r := s.CLI(args...)
	s.note("%s", strings.Join(args, " "))
	switch r.Code {
	case 0:
		s.counts[args[0]+" "+args[1]]++
	case 1:
		s.note("refused: %s", strings.TrimSpace(r.Stderr))
	default:
		s.t.Fatalf("exit status %d: %s", r.Code, r.Stderr)
	}
	return r.Code == 0
}

func ask[T any](s *story, args ...string) (answer T) {
	s.t.Helper()
	s.require(json.Unmarshal([]byte(s.MustCLI(append(args, "--json")...)), &answer))
	return answer
}

func stamp(t time.Time) string { return t.Format(time.RFC3339) }

func (s *story) oneIn(n int) bool { return s.rand.IntN(n) == 0 }

func pick[T any](s *story, from ...T) T { return from[s.rand.IntN(len(from))] }

func some(s *story, count int, from []string) []string {
	s.rand.Shuffle(len(from), func(i, j int) { from[i], from[j] = from[j], from[i] })
	return from[:min(count, len(from))]
}

func names[T any](m map[string]T) []string { return slices.Sorted(maps.Keys(m)) }
