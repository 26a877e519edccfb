package clustercmd

import (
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
	"cadastre/internal/pause"
	"cadastre/zone/probe"
)

const (
	// slowDisk is the mean time of a write to the Raft log from which on registrars notice the
	// delay.
	slowDisk = 50 * time.Millisecond
	// maxDoctorChecks bounds how many probes are under way at once.
	maxDoctorChecks = 32
	// serialPatience is how long a server with an old serial is given to move on, and serialPoll how often it is asked meanwhile.
	serialPatience = 10 * time.Second
	serialPoll     = time.Second
)

// NewDoctorCommand returns the command "doctor".
func NewDoctorCommand(a *cli.App) *cobra.Command {
	flags := &cli.ConnFlags{}
	var dnsFlags cli.DNSFlags
	cmd := &cobra.Command{
		Use:   "doctor",
		Short: "Check ports, name servers and the parent zone from outside",
		Long: `Reports what "cadastre status" finds, and then runs checks from this machine. It connects to the
ports of all nodes, queries each name server of each TLD over UDP and TCP, and compares its serial.
It finds the parent's own name servers through a resolver, and asks them for the delegation, the
glue and the DS records. It validates the answers of the servers that they lead to. Each finding
says how to fix it.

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

// doctorCheck is one check of doctor. It returns the problems that it finds.
type doctorCheck func(ctx context.Context) []health.Finding

// examine runs the checks concurrently. It returns their findings together with the known findings,
// without duplicates and sorted by urgency.
func examine(ctx context.Context, known []health.Finding, checks []doctorCheck) *diagnosis {
	results := make([][]health.Finding, len(checks))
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
	for _, f := range slices.Concat(results...) {
		at := slices.IndexFunc(out.ToDo, func(other health.Finding) bool { return other.About == f.About && other.Text == f.Text })
		if at < 0 {
			out.ToDo = append(out.ToDo, f)
		} else if out.ToDo[at].Urgency == health.Note {
			out.ToDo[at].Urgency = f.Urgency
		}
	}
	health.Sort(out.ToDo)
	out.Status = health.WorstStatus(out.ToDo)
	return out
}

func doctorChecks(g *health.Reading, tlds []*clusterpb.TLD, scope cli.DNSScope) (checks []doctorCheck) {
	for _, m := range g.Members.GetMembers() {
		checks = append(checks, checkPort(m.GetId(), "Raft", m.GetRaftAddress(), "raft.advertise"),
			checkPort(m.GetId(), "admin", m.GetGrpcAddress(), "grpc.advertise"))
		if epp := besides(m.GetGrpcAddress(), m.GetEppAddress()); epp != "" {
			checks = append(checks, checkPort(m.GetId(), "EPP", epp, "epp.listen"))
		}
		checks = append(checks, checkDisk(m), checkGossip(m))
	}
	for _, tld := range tlds {
		for _, server := range tld.GetPolicy().GetApexServers() {
			checks = append(checks, serverChecks(servedZoneOf(tld, g.Zones), server, scope)...)
		}
		if scope.Resolver != "" {
			checks = append(checks, newParentCheck(tld, g.Keys[tld.GetName()], scope).run)
		}
	}
	return checks
}

// besides returns the address at which to dial a node's listen address. If listen names no host, or
// an unspecified host such as 0.0.0.0, the host is taken from known, another address of the same
// node. It returns "" if listen is not a host and a port.
func besides(known, listen string) string {
	host, port, err := net.SplitHostPort(listen)
	if err != nil {
		return ""
	}
	if ip, err := netip.ParseAddr(host); host == "" || (err == nil && ip.IsUnspecified()) {
		host, _, _ = net.SplitHostPort(known) // the node has already been called at this address
	}
	return net.JoinHostPort(host, port)
}

// checkPort returns a check that opens a TCP connection to a port of a node. what names the port in
// the finding, and key is the configuration key that the finding points to.
func checkPort(node, what, address, key string) doctorCheck {
	return func(ctx context.Context) []health.Finding {
		conn, err := (&net.Dialer{Timeout: cli.ProbeTimeout}).DialContext(ctx, "tcp", address)
		if err != nil {
			return finding(health.Soon, node, fmt.Sprintf("its %s port does not answer at %s from here: %v", what, address, err),
				"look at "+key+" in its configuration, and at firewalls")
		}
		_ = conn.Close() // nothing was sent
		return nil
	}
}

func checkDisk(m *clusterpb.Member) doctorCheck {
	return func(context.Context) []health.Finding {
		took := time.Duration(m.GetAppendMicroseconds()) * time.Microsecond
		if took < slowDisk {
			return nil
		}
		return finding(health.Soon, m.GetId(),
			fmt.Sprintf("writing to its log takes %s on average, and registrars wait for that", took.Round(time.Millisecond)), "put its data directory on a faster disk")
	}
}

func checkGossip(m *clusterpb.Member) doctorCheck {
	return func(context.Context) []health.Finding {
		if m.GetGossip() != "" || !m.GetReachable() {
			return nil
		}
		return finding(health.Soon, m.GetId(), "the connected node receives no gossip from it",
			"look at gossip.listen and gossip.advertise, and let UDP and TCP through on that port")
	}
}

// servedZone is what a TLD's name servers should have.
type servedZone struct {
	name     string
	isSigned bool
	// serial is nil if it is unknown, or while the servers are those of the registry that the TLD follows.
	serial *uint32
}

func servedZoneOf(tld *clusterpb.TLD, zones []*clusterpb.ZoneStatus) servedZone {
	zone := servedZone{name: tld.GetName()}
	for _, z := range zones {
		if z.GetTld() == zone.name && z.GetPublications() > 0 && tld.GetFollowing() == nil {
			zone.serial = new(z.GetSerial())
			zone.isSigned = z.GetSignedAs() != ""
		}
	}
	return zone
}

// serverChecks returns checks that query each address of a TLD's name server over UDP and TCP. If
// the policy gives the server no address, the check looks the name up and queries the first address
// over UDP.
func serverChecks(zone servedZone, server *fsmpb.ApexServer, scope cli.DNSScope) (checks []doctorCheck) {
	tld := zone.name
	for _, raw := range server.GetAddresses() {
		ip, ok := netip.AddrFromSlice(raw)
		switch {
		case !ok:
		case probe.IsDocumentationAddress(ip):
			checks = append(checks, func(context.Context) []health.Finding {
				return finding(health.Soon, tld,
					fmt.Sprintf("its name server %s has the address %s, which is for documentation only", server.GetName(), ip),
					"give it its own address (cadastre tld apply)")
			})
		case scope.Allows(ip):
			for _, network := range []string{"udp", "tcp"} {
				checks = append(checks, checkServer(zone, server.GetName(), net.JoinHostPort(ip.String(), cli.DNSPort), network))
			}
		}
	}
	if len(server.GetAddresses()) > 0 || scope.Resolver == "" {
		return checks
	}
	return []doctorCheck{func(ctx context.Context) []health.Finding {
		addresses, err := scope.LookupHost(ctx, server.GetName())
		if err != nil {
			return finding(health.Now, tld, "the DNS gives no address for its name server "+server.GetName()+": "+err.Error(),
				"if the resolver is at fault, name another with --resolver; otherwise add an A or AAAA record in its own zone, "+
					"or give the TLD another name server (cadastre tld apply)")
		}
		ip, err := netip.ParseAddr(addresses[0])
		if err != nil || !scope.Allows(ip) {
			return nil
		}
		return checkServer(zone, server.GetName(), net.JoinHostPort(ip.String(), cli.DNSPort), "udp")(ctx)
	}}
}

func checkServer(zone servedZone, name, address, network string) doctorCheck {
	tld := zone.name
	return func(ctx context.Context) []health.Finding {
		answer, err := probe.Exchange(ctx, network, address, probe.NewQuery(tld, dns.TypeSOA), cli.ProbeTimeout)
		var problem string
		if err != nil {
			problem = err.Error()
		} else if why := probe.WhyNotServed(answer, tld, dns.TypeSOA); why != "" {
			problem = "it does not serve the zone (" + why + ")"
		} else if network == "udp" {
			return zone.checkSerial(ctx, name, address, answer)
		} else {
			return nil
		}
		return finding(health.Soon, tld,
			fmt.Sprintf("its name server %s does not answer over %s at %s: %s", name, strings.ToUpper(network), address, problem),
			"let UDP and TCP through on port 53; if it is a node, look at its dns.listen, and otherwise tell its operator")
	}
}

// checkSerial reports a server whose answer has an old serial that does not advance within
// serialPatience. A server that gives a signed answer for an unsigned zone is not checked: a signer
// between the nodes and that server has serials of its own.
func (z servedZone) checkSerial(ctx context.Context, name, address string, answer *dns.Msg) []health.Finding {
	held, isSigned := serialOf(answer, z.name)
	if z.serial == nil || (isSigned && !z.isSigned) || int32(held-*z.serial) >= 0 { // RFC 1982
		return nil
	}
	for range serialPatience / serialPoll {
		if pause.For(ctx, serialPoll) != nil {
			return nil
		}
		answer, err := probe.Exchange(ctx, "udp", address, probe.NewQuery(z.name, dns.TypeSOA), serialPoll)
		if err != nil {
			continue
		}
		if serial, _ := serialOf(answer, z.name); int32(serial-held) > 0 {
			return nil
		}
	}
	text := fmt.Sprintf("its name server %s stays at serial %d at %s, while the nodes have %d", name, held, address, *z.serial)
	return finding(health.Soon, z.name, text, "check that the nodes feed it: cadastre zone secondaries")
}

func serialOf(answer *dns.Msg, zone string) (serial uint32, isSigned bool) {
	records, signatures := probe.Records(answer, zone, dns.TypeSOA)
	for _, rr := range records {
		if soa, ok := rr.(*dns.SOA); ok {
			serial = soa.Serial
		}
	}
	return serial, len(signatures) > 0
}

func finding(urgency, subject, text, command string) []health.Finding {
	return []health.Finding{{Urgency: urgency, About: subject, Text: text, Command: command}}
}
