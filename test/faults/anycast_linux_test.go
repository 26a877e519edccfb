package faults

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"
)

const (
	anycastV4, anycastV6 = "198.51.100.53", "2001:db8:52::53"
	// upstream is the namespace of the sites' provider, in which the resolver asks too.
	upstream = "upstream"
	// routeTimeout bounds the time until BGP has followed a change.
	routeTimeout = time.Minute
)

const upstreamConfig = `router id 192.0.2.1;
log stderr all;
protocol device {}
protocol kernel { ipv4 { export all; }; }
protocol kernel { ipv6 { export all; }; }
`

const upstreamSessions = `protocol bgp ID_4 { local as 64511; neighbor V4 as 64496; connect delay time 1; error wait time 1, 1; ipv4 { import all; export none; }; }
protocol bgp ID_6 { local as 64511; neighbor V6 as 64496; connect delay time 1; error wait time 1, 1; ipv6 { import all; export none; }; }
`

// anycast is two sites with the BIRD configuration and the check of deploy/bird, and their upstream.
type anycast struct {
	*Cluster
	t *testing.T
}

// TestStoryAnycast follows the routes of two sites, and a resolver's queries, through drains and failures.
func TestStoryAnycast(t *testing.T) {
	if err := requireTools("bird", "birdc", "dig", "curl"); err != nil {
		t.Skipf("SKIPPED: %v", err)
	}
	t.Parallel()
	a := startAnycast(t)
	const both, fallback, none = "preferred fallback", "fallback", ""
	a.routes("both sites are healthy", both, both)

	a.node("drain", "n1")
	a.routes("n1 is drained", fallback, both)
	a.answeredBy("n2")
	if got := a.dig("@"+a.Address("n1"), "example", "SOA", "+expire"); !strings.Contains(got, "EXPIRE: 1209600") {
		t.Errorf("the drained node does not answer with the SOA's EXPIRE:\n%s", got)
	}
	if got := a.dig("@"+a.Address("n1"), "example", "AXFR", "+expire", "+comments"); !strings.Contains(got, "EXPIRE: 1209600") {
		t.Errorf("a transfer lacks the SOA's EXPIRE:\n%s", got)
	}
	must(t, eventually(t.Context(), settleTimeout, "status shows the drain", func(ctx context.Context) error {
		if out, _ := a.Run(ctx, "status", "--dev", a.cfg.Dir); !strings.Contains(out, "is drained") { // findings set its exit status
			return errors.New(out)
		}
		return nil
	}))

	must(t, a.Kill("n1"))
	a.routes("n1 is down", none, both)
	must(t, errors.Join(a.StartNode("n1"), a.WaitReady(t.Context(), "n1")))
	a.health("n1", "/dnsz", http.StatusServiceUnavailable, "drained")
	a.routes("n1 is still drained after its restart", fallback, both)

	a.node("drain", "n2")
	a.routes("/dnsz fails at all sites", fallback, fallback)
	a.answeredBy("n")

	a.node("undrain", "n1")
	a.routes("n1 is back", both, fallback)
	a.answeredBy("n1")
	a.health("n1", "/dnsz?zone=EXAMPLE.", http.StatusOK, `"ok":true`)
	a.health("n1", "/dnsz?zone=example&zone=test", http.StatusServiceUnavailable, "the zone test is not served")
	a.health("n1", "/dnsz?zone=", http.StatusBadRequest, "the name is empty")

	must(t, errors.Join(a.Signal("bird-n1", syscall.SIGTERM), a.AwaitEnd("bird-n1", stopTimeout)))
	a.routes("BIRD is down at n1", none, fallback)
	a.answeredBy("n2")
	must(t, a.StartNode("bird-n1"))
	a.routes("BIRD runs again", both, fallback)

	must(t, a.Signal("check-n1", syscall.SIGTERM))
	must(t, a.AwaitEnd("check-n1", stopTimeout))
	a.routes("the check of n1 has ended", fallback, fallback)

	must(t, tool("birdc", "-s", a.path("n1.ctl"), `disable "cadastre_fallback*"`))
	a.routes("the operator has taken n1 out", none, fallback)
	a.startCheck("n1", "wrong", "127.0.0.9")
	a.routes("the check has a wrong zone and address", fallback, fallback)
}

func startAnycast(t *testing.T) *anycast {
	a := &anycast{startCluster(t, Config{Layout: Layout{Voters: 1, Replicas: 1}, Signed: true}), t}
	must(t, a.net.add(upstream))
	if err := tool(a.net.within(upstream, "ip", "addr", "add", "2001:db8:1::1/64", "dev", "eth0", "nodad")...); err != nil {
		t.Skipf("SKIPPED: no IPv6: %v", err)
	}
	shipped, err := os.ReadFile("../../deploy/bird/bird.conf")
	must(t, err)
	config := upstreamConfig
	for i, node := range a.Info().Nodes {
		id, own, ownV6 := node.ID, a.Address(node.ID), fmt.Sprintf("2001:db8:1::1%d", i)
		must(t, errors.Join(
			tool(a.net.within(id, "ip", "addr", "add", ownV6+"/64", "dev", "eth0", "nodad")...),
			tool(a.net.within(id, "ip", "addr", "add", anycastV4+"/32", "dev", "lo")...),
			tool(a.net.within(id, "ip", "addr", "add", anycastV6+"/128", "dev", "lo", "nodad")...)))
		settings, err := os.ReadFile(node.Config)
		must(t, err)
		text := strings.Replace(string(settings), `:53"]`, fmt.Sprintf(`:53", "%s:53", "[%s]:53"]`+"\nnsid = %q", anycastV4, anycastV6, id), 1)
		text += fmt.Sprintf("[[dns.transfer]]\nfrom = [\"%s/32\"]\n", a.Address(upstream))
		must(t, errors.Join(os.WriteFile(node.Config, []byte(text), 0o600), a.Kill(id), a.StartNode(id)))

		a.startBIRD(id, strings.NewReplacer("192.0.2.11;", own+";", "192.0.2.1;", a.Address(upstream)+";", "log syslog", "log stderr").Replace(string(shipped)))
		a.startCheck(id, "example", anycastV4+" "+anycastV6)
		config += strings.NewReplacer("ID", id, "V4", own, "V6", ownV6).Replace(upstreamSessions)
	}
	a.startBIRD(upstream, config)
	return a
}

func (a *anycast) startBIRD(id, config string) {
	must(a.t, os.WriteFile(a.path(id+".conf"), []byte(config), 0o600))
	a.AddProgram("bird-"+id, id, "bird", "-f", "-c", a.path(id+".conf"), "-s", a.path(id+".ctl"))
	must(a.t, a.StartNode("bird-"+id))
}

func (a *anycast) startCheck(id, zone, addresses string) {
	a.AddProgram("check-"+id, id, "env", "ZONE="+zone, "ADDRESSES="+addresses, "BIRD_SOCKET="+a.path(id+".ctl"),
		"HEALTH_URL=http://"+a.Address(id)+":9153/dnsz?zone="+zone, "INTERVAL=0.4", "FALL=2", "RISE=3", "../../deploy/bird/anycast-check")
	must(a.t, a.StartNode("check-"+id))
}

func (a *anycast) node(verb, id string) {
	a.t.Helper()
	_, err := a.Run(a.t.Context(), "node", verb, "--config", a.path(id, "node.toml"))
	must(a.t, err)
}

// routes waits until the upstream has exactly these routes of each site, for IPv4 and IPv6.
func (a *anycast) routes(what string, wanted ...string) {
	a.t.Helper()
	prefixes := map[string]string{
		"198.51.100.0/25": "preferred", "198.51.100.0/24": "fallback", "2001:db8:52::/48": "preferred", "2001:db8:52::/47": "fallback",
	}
	must(a.t, eventually(a.t.Context(), routeTimeout, what, func(ctx context.Context) error {
		for i, want := range wanted {
			for _, family := range []int{4, 6} {
				session := fmt.Sprintf("n%d_%d", i+1, family)
				out, err := output(ctx, []string{"birdc", "-s", a.path(upstream + ".ctl"), "show route protocol " + session})
				if err != nil {
					return err
				}
				found := 0
				for prefix, kind := range prefixes {
					if strings.Contains(out, prefix) && strings.Contains(want, kind) {
						found++
					}
				}
				if count := len(strings.Fields(want)); found != count || strings.Count(out, "["+session) != count {
					return fmt.Errorf("want %q from %s:\n%s", want, session, out)
				}
			}
		}
		return nil
	}))
}

func (a *anycast) dig(args ...string) string {
	out, err := output(a.t.Context(), a.net.within(upstream, append([]string{"dig", "-r", "+norecurse", "+time=1"}, args...)...))
	return fmt.Sprint(out, err)
}

// answeredBy waits until both anycast addresses are answered by a node whose id begins so.
func (a *anycast) answeredBy(id string) {
	a.t.Helper()
	must(a.t, eventually(a.t.Context(), routeTimeout, "answers from "+id, func(context.Context) error {
		for _, address := range []string{anycastV4, anycastV6} {
			if out := a.dig("@"+address, "example", "SOA", "+nsid"); !strings.Contains(out, `("`+id) || !strings.Contains(out, "NOERROR") {
				return errors.New(out)
			}
		}
		return nil
	}))
}

func (a *anycast) health(id, path string, wantStatus int, wantText string) {
	a.t.Helper()
	status, body, err := a.fetch(a.t.Context(), id, path)
	if err != nil || status != wantStatus || !strings.Contains(body, wantText) {
		a.t.Errorf("%s of %s: %d %s %v, want %d with %q", path, id, status, body, err, wantStatus, wantText)
	}
}
