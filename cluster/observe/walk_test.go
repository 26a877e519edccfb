package observe_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/miekg/dns"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/observe"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/logtest"
)

// internet is what one machine reaches. All else is silent.
type internet struct {
	servers map[string]observe.Answerer
	// hosts is what its resolver knows. If it is nil, the resolver is broken. An empty list is a name for which it fails.
	hosts map[string][]string
	// own is the address of the machine itself, if it is a name server.
	own     string
	queries atomic.Int32
}

func (i *internet) network() observe.Network {
	return observe.Network{
		Exchange: func(_ context.Context, server netip.Addr, query *dns.Msg) (*dns.Msg, error) {
			i.queries.Add(1)
			answer := i.servers[server.String()]
			packed, err := query.Pack()
			if err != nil || answer == nil {
				return nil, errors.New("timeout")
			}
			reply := new(dns.Msg)
			return reply, reply.Unpack(answer(packed))
		},
		IsLocal: func(address netip.Addr) bool { return address.String() == i.own },
		Lookup: func(_ context.Context, host string) ([]string, error) {
			i.queries.Add(1)
			if addresses, exists := i.hosts[host]; len(addresses) == 0 {
				return nil, &net.DNSError{IsNotFound: i.hosts != nil && !exists}
			}
			return slices.Clone(i.hosts[host]), nil
		},
	}
}

const (
	first    = "198.18.0.1"
	second   = "198.18.0.2"
	referral = "a.nic.example/" + first + " b.nic.example/" + second
	// twoServers are the members of a policy with those name servers.
	twoServers = `, "apex_servers": [{"name": "a.nic.example", "addresses": ["xhIAAQ=="]}, {"name": "b.nic.example", "addresses": ["xhIAAg=="]}]`

	fails       = "soon NameServersWrong"
	unreachable = "now ZoneUnreachable, " + fails
)

// trial is a signed TLD with two name servers, a leader and another voter.
type trial struct {
	*world
	above         *parent
	leader, voter internet
	isVoterAway   bool
	parents       *observe.Parents
}

// runTrial has the servers answer, and runs the steps on a fake clock.
func runTrial(t *testing.T, steps func(*trial), options ...logtest.Option) {
	w := newWorld(t, options...)
	w.putTLD("example", signing(registry.DenialNSEC3, watched)+twoServers)
	w.addRegistrar()
	r := &trial{world: w, above: &parent{ds: w.dsOf("example", registry.KeyActive), servers: referral}}
	r.serveAt(first, second)
	synctest.Test(t, func(*testing.T) {
		r.changeLeader()
		steps(r)
	})
}

// serveAt leaves the present zones at these addresses, and silence at all others.
func (r *trial) serveAt(addresses ...string) {
	r.leader.servers = map[string]observe.Answerer{}
	for _, address := range addresses {
		r.leader.servers[address] = r.serve()
	}
}

func (r *trial) changeLeader() {
	network := r.leader.network()
	network.AskOthers = func(ctx context.Context, request *clusterpb.AskNameServersRequest) [][]*clusterpb.NameServerAnswer {
		if r.isVoterAway {
			return [][]*clusterpb.NameServerAnswer{nil}
		}
		return [][]*clusterpb.NameServerAnswer{r.voter.network().Ask(ctx, request)}
	}
	record := func(_ context.Context, walked *fsmpb.ZoneWalked) {
		command := r.Build("system", "zone_walked", `"tld": %q`, walked.GetTld())
		command.Body = &fsmpb.Command_ZoneWalked{ZoneWalked: walked}
		r.MustApply(command)
	}
	r.parents = &observe.Parents{Store: r.Store, Ask: r.above.ask, Network: network, Record: record}
}

// after checks every ten seconds for a time, and compares the findings at its end. Before that, nothing may be urgent unless it is then.
func (r *trial) after(span time.Duration, want string) (text string) {
	r.T.Helper()
	for end := time.Now().Add(span); ; <-time.After(10 * time.Second) {
		report, err := r.parents.Check(r.T.Context())
		logtest.Check(r.T, err)
		got := summary(report.Findings)
		isOver := !time.Now().Before(end)
		if (isOver && got != want) || (strings.Contains(got, "now") && !strings.Contains(want, "now")) {
			r.T.Errorf("%s before the end, the findings are %v, want %q", time.Until(end), report.Findings, want)
			return ""
		}
		if isOver {
			return fmt.Sprint(report.Findings)
		}
	}
}

func (r *trial) wantLive(zone registry.DomainName, want bool) {
	r.T.Helper()
	r.View(func(tx *store.ReadTx) {
		if got := tx.ZoneGuard(zone).Walk.IsLive(); got != want {
			r.T.Errorf("%s is live: %t, want %t", zone, got, want)
		}
	})
}

func TestALiveZoneThatFailsEverywhereIsUrgentAfterThreeMinutes(t *testing.T) {
	runTrial(t, func(r *trial) {
		r.after(0, "")
		r.wantLive("example", true)
		r.serveAt(first)
		if text := r.after(time.Hour, fails); !strings.Contains(text, "b.nic.example at "+second+" (timeout)") {
			t.Errorf("the server is not named: %s", text)
		}
		r.serveAt()
		r.after(230*time.Second, fails) // the next walk is a minute away
		r.after(10*time.Second, unreachable)

		r.Pass(3 * time.Minute)
		r.changeLeader()
		if report, _ := r.parents.Recall(); summary(report.Findings) != "now ZoneUnreachable" {
			t.Errorf("a new leader begins with %v", report.Findings)
		}
		r.after(0, "now ZoneUnreachable")
		r.serveAt(first, second)
		r.after(0, "")
		r.changeLeader()
		if report, _ := r.parents.Recall(); len(report.Findings) > 0 {
			t.Errorf("after the repair, a new leader begins with %v", report.Findings)
		}
	})
}

func TestServersAreAskedEveryMinuteAndTheParentEveryTen(t *testing.T) {
	runTrial(t, func(r *trial) {
		r.after(20*time.Minute-10*time.Second, "")
		if queries := r.leader.queries.Load(); r.above.questions != 2 || queries != 20*2*2 || r.voter.queries.Load() > 0 {
			t.Errorf("the parent got %d questions, and the servers %d", r.above.questions, queries)
		}
	})
}

func TestBeforeAZoneIsLiveItsServersWakeNobody(t *testing.T) {
	runTrial(t, func(r *trial) {
		r.serveAt()
		r.after(time.Hour, "note NameServersWrong")
		r.wantLive("example", false)
		r.above.ds = []dns.RR{newKey(t).ToDS(dns.SHA256)}
		r.after(10*time.Minute, "now ParentDSWrong")
	})
}

func TestAnAddressFailsOnlyIfNoVoterGetsTheZone(t *testing.T) {
	runTrial(t, func(r *trial) {
		r.voter.servers = r.leader.servers
		r.serveAt()
		r.after(time.Hour, "")
		r.wantLive("example", true)
	})
}

func TestAVotersAnswerToItselfHidesNoFirewall(t *testing.T) {
	runTrial(t, func(r *trial) {
		r.leader.own = first
		r.voter.own = second
		r.serveAt(first)
		r.isVoterAway = true
		r.after(time.Minute, "note NameServersWrong")
		r.wantLive("example", false)

		r.isVoterAway = false
		r.serveAt(first, second)
		r.voter.servers = r.leader.servers
		r.after(time.Minute, "")
		r.serveAt(first)
		r.voter.servers = map[string]observe.Answerer{second: r.serve()}
		r.after(4*time.Minute, unreachable)

		r.voter.own = first // as with anycast
		r.voter.servers = r.leader.servers
		r.after(0, fails)
	})
}

func TestAnAddressThatHasNeverAnsweredIsANote(t *testing.T) {
	for _, c := range []struct {
		nodes []string
		// want is for the time when the other address has failed too.
		want string
	}{
		{nil, unreachable},
		{[]string{second}, fails}, // it may be behind NAT
		{[]string{first, second}, unreachable},
	} {
		runTrial(t, func(r *trial) {
			logtest.Check(t, r.Store.Update(func(tx *store.Tx) error {
				for i, address := range c.nodes {
					tx.PutNode(&registry.Node{ID: fmt.Sprint("m", i), DNSAddresses: []netip.Addr{netip.MustParseAddr(address)}})
				}
				tx.Keep()
				return nil
			}))
			r.serveAt(first)
			r.after(time.Hour, "note NameServersWrong")
			r.changeLeader()
			r.serveAt()
			r.after(time.Hour, c.want+", note NameServersWrong")
			if len(c.nodes) == 1 {
				r.above.servers = "b.nic.example/" + second
				r.after(time.Hour, "soon ParentServersWrong, soon NameServersWrong")
			}
		})
	}
}

func TestStaleGlueIsUrgentWithinFifteenMinutes(t *testing.T) {
	runTrial(t, func(r *trial) {
		r.after(0, "")
		r.above.servers = strings.ReplaceAll(referral, "198.18.0.", "198.18.9.")
		r.after(13*time.Minute, "soon ParentServersWrong, "+unreachable)
		r.above.servers = referral
		<-time.After(time.Minute)
		r.after(0, "")
	})
}

func TestANewLeaderEndsNoAlarmBeforeTheParentHasAnswered(t *testing.T) {
	runTrial(t, func(r *trial) {
		r.after(0, "")
		r.above.servers = strings.ReplaceAll(referral, "198.18.0.", "198.18.9.")
		r.after(13*time.Minute, "soon ParentServersWrong, "+unreachable)
		r.Pass(3 * time.Minute)
		for range 2 { // the second finds what the first has stored
			r.changeLeader()
			r.above.isSilent = true
			text := r.after(time.Minute, "now ZoneUnreachable, note ParentSilent")
			if !strings.Contains(text, "apex_servers now answer") || strings.Contains(text, "emergencies.md") {
				r.T.Errorf("the alarm does not say what it waits for: %s", text)
			}
		}
		report, _ := r.parents.Recall()
		if undecided := summary(report.Coming); undecided != " ParentDSWrong,  ParentServersWrong,  NameServersWrong" {
			r.T.Errorf("the operators would be told of the end of all but %q", undecided)
		}
		r.above.isSilent = false
		r.above.servers = referral
		<-time.After(30 * time.Second)
		r.after(0, "")
		if report, _ := r.parents.Recall(); len(report.Coming) > 0 {
			r.T.Errorf("after the parent's answer, %v are undecided", report.Coming)
		}
	})
}

func TestWithoutTheParentTheServersOfThePolicyAreWatched(t *testing.T) {
	runTrial(t, func(r *trial) {
		r.after(0, "")
		r.changeLeader()
		r.above.isSilent = true
		r.serveAt()
		r.after(4*time.Minute, unreachable+", note ParentSilent")
		r.serveAt(first, second)
		r.after(0, "note ParentSilent")
	})
}

func TestAFailedQueryForTheKeysIsNamed(t *testing.T) {
	runTrial(t, func(r *trial) {
		r.after(0, "")
		r.leader.servers[first] = altered(t, r.serve(), dns.TypeDNSKEY, func(reply *dns.Msg) {
			reply.Rcode = dns.RcodeRefused
			reply.Answer = nil
		})
		if text := r.after(2*time.Minute, fails); !strings.Contains(text, "(the query for DNSKEY fails: REFUSED)") {
			r.T.Errorf("the finding is %s", text)
		}
		r.above.ds = nil // resolvers then need no keys
		r.after(10*time.Minute, "")
	})
}

func TestAnOutdatedReferralIsNeverUrgent(t *testing.T) {
	runTrial(t, func(r *trial) {
		r.after(0, "")
		r.above.servers = "a.nic.example/198.18.9.1"
		r.serveAt("198.18.9.1")
		r.after(time.Hour, "soon ParentServersWrong")
	})
}

func TestAServerLagsAfterTenMinutesAtOneOldSerial(t *testing.T) {
	runTrial(t, func(r *trial) {
		for i := range 4 { // always behind, but moving on
			r.serveAt(first, second)
			r.register(fmt.Sprint("d", i), false)
			r.after(5*time.Minute, "")
		}
		r.leader.servers[first] = r.serve()
		r.after(4*time.Minute, "")
		if text := r.after(2*time.Minute, fails); !strings.Contains(text, "old serial: b.nic.example") {
			t.Errorf("the finding is %s", text)
		}
	})
}

// otherRegistry returns the zone example of another registry, and its DS record.
func otherRegistry(t *testing.T) (observe.Answerer, []dns.RR) {
	w := newWorld(t)
	w.putTLD("example", signing(registry.DenialNSEC3, "")+twoServers)
	return w.serve(), w.dsOf("example", registry.KeyActive)
}

func TestATLDMovesInAndIsHandedOver(t *testing.T) {
	other, otherDS := otherRegistry(t)
	runTrial(t, func(r *trial) {
		own := r.above.ds
		r.above.ds = otherDS
		r.leader.servers = map[string]observe.Answerer{first: other, second: other}
		const before = "note ParentDSWrong, note NameServersWrong"
		if text := r.after(time.Hour, before); strings.Contains(text, "key ds") {
			t.Errorf("this advice would break the TLD: %s", text)
		}
		r.leader.servers = nil
		r.after(2*time.Minute, before)
		r.wantLive("example", false)

		r.above.ds = slices.Concat(own, otherDS)
		r.serveAt(first, second)
		r.after(10*time.Minute, "")
		r.wantLive("example", true)

		r.leader.servers = map[string]observe.Answerer{first: other, second: other}
		if text := r.after(time.Hour, fails); !strings.Contains(text, "not from this registry") {
			t.Errorf("the finding is %s", text)
		}
		r.putTLD("example", signing(registry.DenialNSEC3, "")+twoServers)
		r.wantLive("example", false)
		sent := r.leader.queries.Load()
		r.after(time.Hour, "")
		if r.leader.queries.Load() != sent {
			t.Error("queries were sent without signing.parent_server")
		}
	})
}

func TestAFollowingTLDIsNeverLive(t *testing.T) {
	runTrial(t, func(r *trial) {
		r.after(0, "")
		r.Do("operator", "import_follow", `"tld": "example"`)
		r.after(time.Minute, "")
		r.wantLive("example", false)
		r.serveAt()
		r.after(time.Hour, "note NameServersWrong")
	})
}

func TestAnswersAreValidated(t *testing.T) {
	runTrial(t, func(r *trial) {
		r.after(0, "")
		r.leader.servers[first] = altered(t, r.serve(), dns.TypeSOA, spoilSignatures)
		r.leader.servers[second] = altered(t, r.serve(), dns.TypeDNSKEY, spoilSignatures)
		r.after(4*time.Minute, unreachable)
		r.above.ds = nil
		<-time.After(time.Minute)
		if report, _ := r.parents.Check(t.Context()); strings.Contains(summary(report.Findings), "now") {
			t.Errorf("without a DS record, resolvers validate nothing: %v", report.Findings)
		}
	})
}

func TestNamesWithoutGlueGoToTheResolver(t *testing.T) {
	runTrial(t, func(r *trial) {
		r.putTLD("example", signing(registry.DenialNSEC3, watched))
		r.above.servers = "" // as from a resolver
		r.serveAt(first)
		r.leader.hosts = map[string][]string{"ns.provider.test.": {first}}
		const noReferral = "note ParentUnwatched"
		r.after(0, noReferral)
		r.wantLive("example", true)
		r.leader.hosts = nil
		r.changeLeader()
		r.after(time.Hour, fails+", "+noReferral) // the server itself still answers
		r.leader.hosts = map[string][]string{"ns.provider.test.": {}}
		r.after(4*time.Minute, unreachable+", "+noReferral)
		r.leader.hosts = map[string][]string{}
		r.after(time.Minute, unreachable+", "+noReferral)
	})
}

func TestASecondLevelFollowsItsTLD(t *testing.T) {
	runTrial(t, func(r *trial) {
		r.putTLD("co.example", signing(registry.DenialNSEC3, "")+`, "apex_servers": [{"name": "a.nic.example"}]`)
		r.above.servers = "ns.former.test"
		r.serveAt(first, second)
		r.after(time.Minute, "note ParentServersWrong, note NameServersWrong")
		r.wantLive("co.example", false)
		r.above.servers = referral
		r.after(10*time.Minute, "")
		r.wantLive("co.example", true)

		r.leader.servers[first] = r.serveZones("example")
		if text := r.after(4*time.Minute, unreachable); !strings.Contains(text, `"co.example"`) {
			t.Errorf("the findings are %s", text)
		}
		r.putTLD("example", signing(registry.DenialNSEC3, "")+twoServers)
		r.wantLive("co.example", false)
		r.after(0, "")
	})
}

func TestBelowTheFeatureLevelTheLeaderRemembers(t *testing.T) {
	runTrial(t, func(r *trial) {
		r.after(0, "")
		r.wantLive("example", false)
		r.serveAt()
		r.after(4*time.Minute, unreachable)
		r.RaiseLevel("operator")
		r.after(0, unreachable)
		r.wantLive("example", true)
	}, logtest.Level(registry.LevelLiveZones-1))
}
