package clustercmd

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/miekg/dns"
	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/health"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/zone/probe"
)

const (
	// slowDisk is a mean time of writing to the log at which registrars notice.
	slowDisk = 50 * time.Millisecond
	// maxDoctorChecks bounds how many probes are under way at once.
	maxDoctorChecks = 32
)

// NewDoctorCommand returns the command "doctor".
func NewDoctorCommand(a *cli.App) *cobra.Command {
	flags := &cli.ConnFlags{}
	var dnsFlags cli.DNSFlags
	cmd := &cobra.Command{
		Use:   "doctor",
		Short: "Check ports, name servers and the parent zone from outside",
		Long: `Reports what "cadastre status" finds, and then runs checks from this machine. It connects to the
ports of all nodes, queries each name server of each TLD over UDP and TCP, and asks a resolver for
the delegation and DS records at the parent. Each finding says how to fix it.

With --dev it asks no resolver and no name server outside this machine, unless you give --resolver
or --outside.

The exit status is the same as for "cadastre status".`,
		Example: "  cadastre doctor --context prod\n  cadastre doctor --dev /tmp/cadastre",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			scope, err := dnsFlags.Scope(flags)
			if err != nil {
				return err
			}
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				found, findings, err := readOverview(ctx, client)
				if err != nil {
					return err
				}
				tlds, err := client.ListTLDs(ctx, &clusterpb.ListTLDsRequest{})
				if err != nil {
					return cli.UserError(err)
				}
				checks := doctorChecks(found, tlds.GetTlds(), scope)
				out := examine(ctx, findings, checks)
				out.LocalOnly = scope.LocalOnly
				if err := a.PrintResult(out, out.text()); err != nil {
					return err
				}
				return (&overview{Status: out.Status}).exitStatus()
			})
		},
	}
	flags.AddFlags(cmd)
	dnsFlags.AddFlags(cmd)
	return cmd
}

// diagnosis is the output of "cadastre doctor --json".
type diagnosis struct {
	Status string           `json:"status"`
	Checks int              `json:"checks"`
	ToDo   []health.Finding `json:"to_do"`
	// LocalOnly is set if name servers outside this machine were left out.
	LocalOnly bool `json:"local_only,omitempty"`
}

func (d *diagnosis) text() string {
	text := fmt.Sprintf("Ran %d checks from this machine.\n", d.Checks)
	if d.LocalOnly {
		text += "Name servers outside this machine were not asked; --outside asks them.\n"
	}
	if d.Status == "ok" {
		text += "All is well.\n"
	}
	return text + findingsText(d.ToDo)
}

// doctorCheck is one check of doctor; it returns nil if it finds no problem.
type doctorCheck func(ctx context.Context) *health.Finding

// examine does all checkups beside each other and puts their findings behind those that are known,
// by urgency.
func examine(ctx context.Context, known []health.Finding, checks []doctorCheck) *diagnosis {
	results := make([]*health.Finding, len(checks))
	semaphore := make(chan struct{}, maxDoctorChecks)
	var trying sync.WaitGroup
	for i, check := range checks {
		trying.Go(func() {
			semaphore <- struct{}{}
			defer func() { <-semaphore }()
			results[i] = check(ctx)
		})
	}
	trying.Wait()
	out := &diagnosis{Checks: len(checks), ToDo: slices.Clone(known)}
	for _, f := range results {
		if f != nil {
			out.ToDo = append(out.ToDo, *f)
		}
	}
	health.Sort(out.ToDo)
	out.Status = health.WorstStatus(out.ToDo)
	return out
}

func doctorChecks(g *health.Reading, tlds []*clusterpb.TLD, scope cli.DNSScope) (checks []doctorCheck) {
	for _, m := range g.Members.GetMembers() {
		checks = append(checks, checkPort(m.GetId(), "Raft", m.GetRaftAddress(), "raft.advertise"), checkPort(m.GetId(), "admin", m.GetGrpcAddress(), "grpc.advertise"))
		if epp := besides(m.GetGrpcAddress(), m.GetEppAddress()); epp != "" {
			checks = append(checks, checkPort(m.GetId(), "EPP", epp, "epp.listen"))
		}
		checks = append(checks, checkDisk(m), checkGossip(m))
	}
	for _, tld := range tlds {
		for _, server := range tld.GetPolicy().GetApexServers() {
			checks = append(checks, serverChecks(tld.GetName(), server, scope)...)
		}
		if scope.Resolver != "" {
			checks = append(checks, checkDelegation(tld, scope), checkParentDS(tld, g.Keys[tld.GetName()], scope))
		}
	}
	return checks
}

// besides returns an address that a node listens at, with the host at which it is known if it names
// none.
func besides(known, listen string) string {
	host, port, err := net.SplitHostPort(listen)
	if err != nil {
		return ""
	}
	if ip, err := netip.ParseAddr(host); host == "" || err == nil && ip.IsUnspecified() {
		host, _, _ = net.SplitHostPort(known) // it has been called at it
	}
	return net.JoinHostPort(host, port)
}

func checkPort(node, what, address, key string) doctorCheck {
	return func(ctx context.Context) *health.Finding {
		conn, err := (&net.Dialer{Timeout: cli.ProbeTimeout}).DialContext(ctx, "tcp", address)
		if err != nil {
			return finding(health.Soon, node, fmt.Sprintf("its %s port does not answer at %s from here: %v", what, address, err), "look at "+key+" in its configuration, and at firewalls")
		}
		_ = conn.Close() // nothing was sent
		return nil
	}
}

func checkDisk(m *clusterpb.Member) doctorCheck {
	return func(context.Context) *health.Finding {
		took := time.Duration(m.GetAppendMicroseconds()) * time.Microsecond
		if took < slowDisk {
			return nil
		}
		return finding(health.Soon, m.GetId(), fmt.Sprintf("writing to its log takes %s on average, and registrars wait for that", took.Round(time.Millisecond)), "put its data directory on a faster disk")
	}
}

func checkGossip(m *clusterpb.Member) doctorCheck {
	return func(context.Context) *health.Finding {
		if m.GetGossip() != "" || !m.GetReachable() {
			return nil
		}
		return finding(health.Soon, m.GetId(), "the connected node receives no gossip from it", "look at gossip.listen and gossip.advertise, and let UDP and TCP through on that port")
	}
}

// serverChecks asks each address of a TLD's name server over both transports.
func serverChecks(tld string, server *fsmpb.ApexServer, scope cli.DNSScope) (checks []doctorCheck) {
	for _, raw := range server.GetAddresses() {
		ip, ok := netip.AddrFromSlice(raw)
		switch {
		case !ok:
		case cli.IsDocumentationAddress(ip):
			checks = append(checks, func(context.Context) *health.Finding {
				return finding(health.Soon, tld, fmt.Sprintf("its name server %s has the address %s, which is for documentation only", server.GetName(), ip), "give it its own address (cadastre tld apply)")
			})
		case scope.Allows(ip):
			for _, network := range []string{"udp", "tcp"} {
				checks = append(checks, checkServer(tld, server.GetName(), net.JoinHostPort(ip.String(), cli.DNSPort), network))
			}
		}
	}
	if len(server.GetAddresses()) > 0 || scope.Resolver == "" {
		return checks
	}
	return []doctorCheck{func(ctx context.Context) *health.Finding {
		for _, rrtype := range []uint16{dns.TypeA, dns.TypeAAAA} {
			if answer, err := scope.Ask(ctx, server.GetName(), rrtype); err == nil && len(answer.Answer) > 0 {
				return nil
			}
		}
		return finding(health.Now, tld, "its name server "+server.GetName()+" has no address", "add an A or AAAA record in its own zone, or give the TLD another name server (cadastre tld apply)")
	}}
}

func checkServer(tld, name, address, network string) doctorCheck {
	return func(ctx context.Context) *health.Finding {
		answer, err := probe.Exchange(ctx, network, address, probe.NewQuery(tld, dns.TypeSOA), cli.ProbeTimeout)
		var problem string
		if err != nil {
			problem = err.Error()
		} else if why := probe.WhyNotServed(answer, tld, dns.TypeSOA); why != "" {
			problem = "it does not serve the zone (" + why + ")"
		} else {
			return nil
		}
		return finding(health.Soon, tld, fmt.Sprintf("its name server %s does not answer over %s at %s: %s", name, strings.ToUpper(network), address, problem), "look at dns.listen of the node there, and let UDP and TCP through on port 53")
	}
}

// checkDelegation compares the name servers at the parent with those of the policy.
func checkDelegation(tld *clusterpb.TLD, scope cli.DNSScope) doctorCheck {
	return func(ctx context.Context) *health.Finding {
		answer, err := scope.Ask(ctx, tld.GetName(), dns.TypeNS)
		if err != nil {
			return finding(health.Note, tld.GetName(), fmt.Sprintf("the resolver %s does not return its name servers: %v", scope.Resolver, err), "choose another resolver with --resolver")
		}
		var have, want []string
		for _, rr := range answer.Answer {
			if ns, ok := rr.(*dns.NS); ok {
				have = append(have, strings.ToLower(strings.TrimSuffix(ns.Ns, ".")))
			}
		}
		for _, server := range tld.GetPolicy().GetApexServers() {
			want = append(want, server.GetName())
		}
		slices.Sort(have)
		slices.Sort(want)
		if slices.Equal(have, want) {
			return nil
		}
		return finding(health.Soon, tld.GetName(), fmt.Sprintf("the resolver returns the name servers %s, but the policy lists %s", cmp.Or(strings.Join(have, ", "), "none"), strings.Join(want, ", ")), "ask the parent to delegate to the servers in the policy, or correct apex_servers (cadastre tld apply)")
	}
}

// checkParentDS sees that the parent points to a key that signs the DNSKEY set.
func checkParentDS(tld *clusterpb.TLD, keys []*clusterpb.ZoneKey, scope cli.DNSScope) doctorCheck {
	return func(ctx context.Context) *health.Finding {
		answer, err := scope.Ask(ctx, tld.GetName(), dns.TypeDS)
		if err != nil {
			return nil // checkDelegation says it
		}
		var tags []string
		for _, rr := range answer.Answer {
			ds, ok := rr.(*dns.DS)
			if !ok {
				continue
			}
			tags = append(tags, fmt.Sprint(ds.KeyTag))
			for _, k := range keys {
				state := registry.KeyState(k.GetState())
				isSigning := state == registry.KeyActive || len(k.GetHeldBy()) > 0 && (&registry.ZoneKey{State: state}).InDNSKEYSet() // each such key signs the DNSKEY set
				if isSigning && strings.Contains(strings.ToUpper(strings.ReplaceAll(k.GetDs(), " ", "")), strings.ToUpper(ds.Digest)) {
					return nil
				}
			}
		}
		switch {
		case len(tags) == 0 && len(keys) == 0:
			return nil
		case len(tags) == 0:
			return finding(health.Soon, tld.GetName(), "the zone is signed, but the parent has no DS record: nobody validates it", "cadastre key ds "+tld.GetName())
		default:
			return finding(health.Now, tld.GetName(), "the parent's DS records ("+strings.Join(tags, ", ")+") point to no key in use: validating resolvers answer SERVFAIL", "cadastre key ds "+tld.GetName())
		}
	}
}

func finding(urgency, subject, text, command string) *health.Finding {
	return &health.Finding{Urgency: urgency, About: subject, Text: text, Command: command}
}
