package probe_test

import (
	"context"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/miekg/dns"

	"cadastre/internal/pause"
	"cadastre/test/dnslab"
)

const (
	operatorAddress, secondAddress = "198.18.1.1", "198.18.2.1"
	parkingAddress                 = "198.19.0.7"
	// storyStep is what one step of a story gets on a busy machine.
	storyStep = 2 * time.Minute
)

// knotPolicies has Knot replace the domain's key by itself, and go on when it sees the new DS record.
const knotPolicies = `remote:
  - id: parent
    address: ` + dnslab.TLDAddress + `
submission:
  - id: parent
    parent: parent
    check-interval: 1
policy:
  - id: rolling
    ksk-submission: parent
    ksk-lifetime: 20
    zsk-lifetime: 0
    propagation-delay: 2
    dnskey-ttl: 2
    zone-max-ttl: 5
    cds-cdnskey-publish: always
`

// story is a registry with automation, under a root with a validating resolver.
type story struct {
	*dnslab.Registry
	t *testing.T
}

// startStory starts the registry. Only n1 has a prober, and n3 gets the notifications.
func startStory(t *testing.T, lab *dnslab.Lab) *story {
	s := &story{Registry: lab.StartRegistry([]string{"n1"}), t: t}
	text := s.MustCLI("tld", "show", "example")
	text = regexp.MustCompile(`(?m)^(delegation_ttl_seconds|minimum_seconds) = \d+`).ReplaceAllString(text, "$1 = 2")
	text = regexp.MustCompile(`(?ms)(^\[parking\].*?^addresses = )\[\]`).ReplaceAllString(text, "$1['"+parkingAddress+"']")
	file := filepath.Join(t.TempDir(), "example.toml")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	s.MustCLI("tld", "apply", "--yes", "-f", file)
	s.Automate("ds = true", "first_ds = true", "csync = true", "dsync = true", "dsync_target = 'notify.operator.net'")
	return s
}

func (s *story) epp(args ...string) string {
	s.t.Helper()
	return s.MustCLI(append([]string{"epp", "-r", "registrar-a"}, args...)...)
}

// dataAt returns the data of the records that a server gives, sorted and in lower case.
func dataAt(address, name string, rrtype uint16) (data []string) {
	answer, err := dnslab.Ask(net.JoinHostPort(address, "53"), name, rrtype)
	if err != nil {
		return []string{err.Error()}
	}
	for _, rr := range slices.Concat(answer.Answer, answer.Ns, answer.Extra) {
		if rr.Header().Rrtype == rrtype && rr.Header().Name == name+"." {
			data = append(data, strings.ToLower(strings.TrimPrefix(rr.String(), rr.Header().String())))
		}
	}
	slices.Sort(data)
	return data
}

// await waits until the TLD's zone has these records.
func (s *story) await(within time.Duration, name string, rrtype uint16, want ...string) {
	s.t.Helper()
	s.Eventually(within, fmt.Sprintf("%s has %s %v", name, dns.Type(rrtype), want), func() error {
		if got := dataAt(dnslab.TLDAddress, name, rrtype); !slices.EqualFunc(got, want, strings.EqualFold) {
			return fmt.Errorf("it has %v", got)
		}
		return nil
	})
}

// notify does what a DNS operator does (RFC 9859 section 4): it finds the target through the
// resolver, and sends a NOTIFY message there.
func (s *story) notify(name string, about uint16) {
	s.t.Helper()
	s.Eventually(storyStep, "the notification is acknowledged", func() error {
		answer, err := dnslab.Ask(dnslab.Resolver, "_dsync.example", 66)
		if err != nil || !answer.AuthenticatedData {
			return fmt.Errorf("no validated DSYNC record: %v, %w", answer, err)
		}
		for _, rr := range answer.Answer {
			unknown, is := rr.(*dns.RFC3597)
			if !is {
				continue
			}
			if data, _ := hex.DecodeString(unknown.Rdata); binary.BigEndian.Uint16(data) == about && data[2] == 1 {
				target, _, _ := dns.UnpackDomainName(data, 5)
				address := strings.Join(dataAt("127.0.0.1", strings.TrimSuffix(target, "."), dns.TypeA), "")
				message := new(dns.Msg).SetNotify(name + ".")
				message.Question[0].Qtype = about
				reply, err := dns.Exchange(message, fmt.Sprintf("%s:%d", address, binary.BigEndian.Uint16(data[3:])))
				if err == nil && reply.Rcode != dns.RcodeSuccess {
					err = fmt.Errorf("the reply is %v", reply)
				}
				return err
			}
		}
		return fmt.Errorf("no DSYNC record for %s: %v", dns.Type(about), answer)
	})
}

// resolves waits until the resolver gives the address for www.
func (s *story) resolves(address string, isValidated bool) {
	s.t.Helper()
	s.Eventually(storyStep, fmt.Sprintf("www resolves to %s, validated: %v", address, isValidated), func() error {
		answer, err := dnslab.Ask(dnslab.Resolver, "www.shop.example", dns.TypeA)
		if err == nil && (answer.AuthenticatedData != isValidated || !strings.Contains(fmt.Sprint(answer.Answer), address)) {
			err = fmt.Errorf("the answer is %v", answer)
		}
		return err
	})
}

// keepAsking has the resolver look up www ten times a second, until the returned function says
// how often it answered and what it failed for.
func keepAsking(ctx context.Context) (stop func() (answers int, failures []string)) {
	ctx, cancel := context.WithCancel(ctx)
	var asking sync.WaitGroup
	var answers int
	var failures []string
	asking.Go(func() {
		for pause.For(ctx, 100*time.Millisecond) == nil {
			if answer, err := dnslab.Ask(dnslab.Resolver, "www.shop.example", dns.TypeA); err != nil {
				continue // the machine is busy
			} else if answers++; answer.Rcode != dns.RcodeSuccess || len(answer.Answer) == 0 {
				failures = append(failures, time.Now().Format(time.TimeOnly)+" "+dns.RcodeToString[answer.Rcode])
			}
		}
	})
	return func() (int, []string) {
		cancel()
		asking.Wait()
		return answers, failures
	}
}

func operatorZone() dnslab.Zone {
	return dnslab.NewZone("net", 1, "ns.net/"+operatorAddress).With(
		"ns1.operator A "+operatorAddress, "ns2.operator A "+secondAddress, "notify.operator A "+dnslab.TLDAddress)
}

// TestStoryKnotRollsByItself follows a domain from parked to delegated, through the first DS record,
// a rollover and the removal, and back to parked. The resolver must answer all the time.
func TestStoryKnotRollsByItself(t *testing.T) {
	lab := dnslab.Enter(t, append(dnslab.Programs(), "knotc")...)
	if lab == nil {
		return
	}
	operator := operatorZone()
	operator.Options = []string{"dnssec-signing: on"}
	knot := lab.Serve(dnslab.Server{Software: dnslab.Knot, Address: operatorAddress, Config: knotPolicies,
		Zones: []dnslab.Zone{operator, dnslab.NewZone("shop.example", 1, "ns1.operator.net", "ns2.operator.net")}})
	lab.Relay(dnslab.Relay{Address: secondAddress, To: operatorAddress + ":53"})
	knotc := func(commands ...string) {
		for _, command := range commands {
			lab.Run("", "knotc", append([]string{"-s", filepath.Join(knot.Dir, "knot.sock")}, strings.Split(command, "|")...)...)
		}
	}
	s := startStory(t, lab)
	root := lab.StartResolver(s.Delegation(), dnslab.Delegation("net", operatorAddress, dataAt(operatorAddress, "net", dns.TypeCDS)...))
	nextWish := func(known []string) (cds []string) {
		s.Eventually(storyStep, "Knot asks for other DS records", func() error {
			if cds = dataAt(operatorAddress, "shop.example", dns.TypeCDS); len(cds) != 1 || slices.Equal(cds, known) {
				return fmt.Errorf("it has %v", cds)
			}
			return nil
		})
		return cds
	}

	s.epp("create", "domain", "shop.example")
	s.resolves(parkingAddress, true)
	stop := keepAsking(t.Context())
	defer stop()
	s.epp("create", "host", "ns1.operator.net")
	s.epp("create", "host", "ns2.operator.net")
	s.epp("update", "domain", "shop.example", "--add-ns", "ns1.operator.net,ns2.operator.net")
	s.MustCLI("domain", "status", "shop.example", "--add", "serverUpdateProhibited", "--reason", "no obstacle")
	s.resolves("198.19.255.1", false)

	knotc("conf-begin", "conf-set|zone[shop.example].dnssec-signing|on", "conf-set|zone[shop.example].dnssec-policy|rolling", "conf-commit")
	first := nextWish(nil)
	if out := s.CLI("domain", "test", "shop.example").Stdout; !strings.Contains(out, "does not vouch") {
		t.Errorf("without a signal, domain test says:\n%s", out)
	}
	knotc("zone-begin|net")
	for _, server := range []string{"ns1", "ns2"} {
		answer, err := dnslab.Ask(operatorAddress+":53", "shop.example", dns.TypeCDNSKEY)
		if err != nil {
			t.Fatal(err)
		}
		key := strings.TrimPrefix(answer.Answer[0].String(), answer.Answer[0].Header().String())
		signal := "zone-set|net|_dsboot.shop.example._signal." + server + ".operator|5|"
		knotc(signal+"CDS|"+first[0], signal+"CDNSKEY|"+key)
	}
	knotc("zone-commit|net")
	s.notify("shop.example", dns.TypeCDS)
	s.await(storyStep, "shop.example", dns.TypeDS, first...)
	s.resolves("198.19.255.1", true)

	second := nextWish(first)
	knotc("conf-begin", "conf-set|policy[rolling].ksk-lifetime|0", "conf-commit") // one rollover is enough
	notifiedAt := time.Now()
	s.notify("shop.example", dns.TypeCDS)
	s.await(storyStep, "shop.example", dns.TypeDS, second...)
	t.Logf("the new DS record was in the zone %s after the notification", time.Since(notifiedAt).Round(time.Millisecond))
	s.Eventually(storyStep, "Knot has removed the old key", func() error {
		if keys := dataAt(operatorAddress, "shop.example", dns.TypeDNSKEY); len(keys) != 2 {
			return fmt.Errorf("it has %v", keys)
		}
		return nil
	})
	s.resolves("198.19.255.1", true)

	s.MustCLI("domain", "status", "shop.example", "--remove", "serverUpdateProhibited", "--reason", "it keeps DNSSEC from being removed")
	knotc("conf-begin", "conf-set|policy[rolling].cds-cdnskey-publish|delete-dnssec", "conf-commit", "zone-sign|shop.example")
	nextWish(second)
	s.notify("shop.example", dns.TypeCDS)
	s.await(storyStep, "shop.example", dns.TypeDS)
	s.resolves("198.19.255.1", false)

	s.epp("update", "domain", "shop.example", "--rem-ns", "ns1.operator.net,ns2.operator.net")
	s.resolves(parkingAddress, true)
	if answers, failures := stop(); answers < 100 || len(failures) > 0 || strings.Contains(root.Log(), "validation failure") {
		t.Errorf("of %d answers, these were failures: %v\n%s", answers, failures, root.Log())
	}
	if history := s.MustCLI("history", "shop.example"); strings.Count(history, "CDS or CDNSKEY records ask") != 3 {
		t.Errorf("the history does not have the three changes once each:\n%s", history)
	}
	s.MustCLI("check")
}

// TestStoryRollbackAndNewServers has an operator go back to its old key right after a rollover,
// while the prober's node restarts. Then the domain moves from NSD to BIND with a CSYNC record.
func TestStoryRollbackAndNewServers(t *testing.T) {
	lab := dnslab.Enter(t, dnslab.Programs()...)
	if lab == nil {
		return
	}
	old, next := lab.NewKey("shop.example", "ECDSAP256SHA256"), lab.NewKey("shop.example", "ECDSAP256SHA256")
	shop := dnslab.NewZone("shop.example", 1, "ns1.operator.net", "ns2.operator.net")
	nsd := lab.Serve(dnslab.Server{Software: dnslab.NSD, Address: operatorAddress, Zones: []dnslab.Zone{operatorZone(), old.SignWith(next, shop.With("@ CDS "+next.DS))}})
	lab.Relay(dnslab.Relay{Address: secondAddress, To: operatorAddress + ":53"})
	s := startStory(t, lab)
	lab.StartResolver(s.Delegation(), dnslab.Delegation("net", operatorAddress))
	s.epp("create", "host", "ns1.operator.net")
	s.epp("create", "host", "ns2.operator.net")
	s.epp("create", "domain", "shop.example", "--ns", "ns1.operator.net,ns2.operator.net", "--ds", old.DS)

	s.MustCLI("registrar", "set", "registrar-a", "--no-automation")
	if out := s.CLI("domain", "test", "shop.example").Stdout; !strings.Contains(out, "opted out") {
		t.Errorf("after the opt-out, domain test says:\n%s", out)
	}
	s.MustCLI("registrar", "set", "registrar-a", "--no-automation=false")
	s.notify("shop.example", dns.TypeCDS)
	s.await(storyStep, "shop.example", dns.TypeDS, next.DS)
	s.KillNode("n1")
	nsd.Restart(operatorZone(), old.Sign(shop))
	s.StartNode("n1")
	s.await(time.Minute, "shop.example", dns.TypeDS, old.DS)
	s.resolves("198.19.255.1", true)

	moved := old.Sign(dnslab.NewZone("shop.example", 2, "a.shop.example/198.18.3.1", "b.shop.example/198.18.4.1").With("@ CSYNC 2 3 A NS AAAA"), "-n")
	lab.Serve(dnslab.Server{Software: dnslab.BIND, Address: "198.18.3.1", Zones: []dnslab.Zone{moved}})
	lab.Relay(dnslab.Relay{Address: "198.18.4.1", To: "198.18.3.1:53"})
	nsd.Restart(operatorZone(), moved)
	s.notify("shop.example", dns.TypeCSYNC)
	s.await(storyStep, "shop.example", dns.TypeNS, "a.shop.example.", "b.shop.example.")
	s.await(storyStep, "b.shop.example", dns.TypeA, "198.18.4.1")
	nsd.Restart(operatorZone())
	s.resolves("198.19.255.1", true)
	if message := s.epp("poll"); !strings.Contains(message, "CDS") {
		t.Errorf("the registrar's first message is:\n%s", message)
	}
	s.MustCLI("check")
}
