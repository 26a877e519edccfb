package clustercmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/miekg/dns"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/health"
	"cadastre/cluster/observe"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/zone/probe"
)

// maxParentServers bounds the name servers of a parent that are asked. The root has 13.
const maxParentServers = 16

// parentCheck compares a zone with what each name server of its parent says of it.
type parentCheck struct {
	child observe.Child
	scope cli.DNSScope
	// port is cli.DNSPort, except in tests.
	port string
}

func newParentCheck(tld *clusterpb.TLD, keys []*clusterpb.ZoneKey, scope cli.DNSScope) *parentCheck {
	child := observe.Child{
		Name: registry.DomainName(tld.GetName()), Servers: core.PolicyFromProto(tld.GetPolicy()).ApexServers,
		IsFollowing: tld.GetFollowing() != nil,
	}
	for _, k := range keys {
		state := registry.KeyState(k.GetState())
		signsKeySet := state == registry.KeyActive || (len(k.GetHeldBy()) > 0 && (&registry.ZoneKey{State: state}).InDNSKEYSet())
		record, _ := dns.NewRR(k.GetDnskey()) // a node has written it
		if key, ok := record.(*dns.DNSKEY); ok && signsKeySet && k.GetDs() != "" {
			child.Keys = append(child.Keys, key)
		}
	}
	return &parentCheck{child: child, scope: scope, port: cli.DNSPort}
}

func (c *parentCheck) run(ctx context.Context) (findings []health.Finding) {
	zone := string(c.child.Name)
	delegations, err := c.askServers(ctx)
	if err != nil {
		findings = finding(health.Note, zone, fmt.Sprintf("its name servers and glue were not compared with the parent's: %v", err),
			"choose another resolver with --resolver, or let this machine reach port 53 over TCP")
		if answer, err := c.scope.Ask(ctx, zone, dns.TypeDS); err == nil {
			ds, _ := probe.Records(answer, zone, dns.TypeDS)
			delegations = []*observe.Delegation{{DS: ds}}
		}
	}
	walks := map[string][]observe.Visit{} // the parent's servers nearly always say the same
	for _, d := range delegations {
		visits, isWalked := walks[d.String()]
		if !isWalked {
			visits = c.network().Walk(ctx, &c.child, d, nil, time.Now())
			walks[d.String()] = visits
		}
		reach := observe.Reach{IsServed: slices.ContainsFunc(visits, observe.Visit.HasZone), Works: slices.ContainsFunc(visits, observe.Visit.Works)}
		findings = append(findings, c.rejected(visits)...)
		for _, f := range c.child.Compare(d, reach) {
			urgency := f.GetUrgency()
			if urgency == health.Note && !c.child.IsFollowing { // whoever runs doctor expects the delegation to work
				urgency = health.Soon
			}
			findings = append(findings, finding(urgency, zone, f.GetText(), f.GetCommand())...)
		}
		if len(d.DS) == 0 && len(c.child.Keys) > 0 && !c.child.IsFollowing {
			text := "the zone is signed, but the parent has no DS record: nobody validates it"
			findings = append(findings, finding(health.Soon, zone, text, "cadastre key ds "+zone)...)
		}
	}
	return findings
}

// network keeps the walk within the scope.
func (c *parentCheck) network() observe.Network {
	exchange := func(ctx context.Context, server netip.Addr, query *dns.Msg) (*dns.Msg, error) {
		if !c.scope.Allows(server) {
			return nil, errors.New("its address may not be asked")
		}
		answer, _, err := cli.ExchangeDNS(ctx, query, net.JoinHostPort(server.String(), c.port))
		return answer, err
	}
	return observe.Network{Exchange: exchange, Lookup: c.scope.LookupHost}
}

// rejected reports the servers whose zone does not validate. Those that give none are reported by
// serverChecks, or as differences to the policy.
func (c *parentCheck) rejected(visits []observe.Visit) (findings []health.Finding) {
	for _, visit := range visits {
		if visit.HasZone() && !visit.Works() {
			text := fmt.Sprintf("validating resolvers reject its name server %s: %s", visit, visit.Problem)
			findings = append(findings, finding(health.Soon, string(c.child.Name), text, "compare the parent's DS records, and what feeds that server")...)
		}
	}
	return findings
}

// askServers returns the answers of the parent's servers, or why there is none.
func (c *parentCheck) askServers(ctx context.Context) ([]*observe.Delegation, error) {
	servers, err := c.findServers(ctx)
	if err != nil {
		return nil, fmt.Errorf("the resolver %s does not name the parent's servers: %w", c.scope.Resolver, err)
	}
	delegations := make([]*observe.Delegation, len(servers))
	errs := make([]error, len(servers))
	var asking sync.WaitGroup
	for i, server := range servers {
		asking.Go(func() { delegations[i], errs[i] = c.askServer(ctx, server) })
	}
	asking.Wait()
	delegations = slices.DeleteFunc(delegations, func(d *observe.Delegation) bool { return d == nil })
	if len(delegations) == 0 {
		return nil, fmt.Errorf("no server of the parent answers (%s: %w)", servers[0], errs[0])
	}
	return delegations, nil
}

// findServers returns the names of the servers of the nearest zone above.
func (c *parentCheck) findServers(ctx context.Context) (servers []string, err error) {
	answer, err := c.scope.Ask(ctx, string(c.child.Name.Parent()), dns.TypeSOA)
	if err != nil {
		return nil, err
	}
	records := slices.Concat(answer.Answer, answer.Ns)
	at := slices.IndexFunc(records, func(rr dns.RR) bool { return rr.Header().Rrtype == dns.TypeSOA })
	if at < 0 {
		return nil, errors.New("its answer has no SOA record")
	}
	answer, err = c.scope.Ask(ctx, records[at].Header().Name, dns.TypeNS)
	if err != nil {
		return nil, err
	}
	for _, rr := range answer.Answer {
		if ns, ok := rr.(*dns.NS); ok {
			servers = append(servers, ns.Ns)
		}
	}
	if len(servers) == 0 {
		return nil, errors.New("its answer has no NS record")
	}
	slices.Sort(servers)
	return servers[:min(len(servers), maxParentServers)], nil
}

// askServer tries the first two addresses of a server, since this machine may lack IPv4 or IPv6.
func (c *parentCheck) askServer(ctx context.Context, server string) (*observe.Delegation, error) {
	addresses, failure := c.scope.LookupHost(ctx, server)
	addresses = slices.DeleteFunc(addresses, func(text string) bool {
		address, err := netip.ParseAddr(text)
		return err != nil || !c.scope.Allows(address)
	})
	for _, address := range addresses[:min(len(addresses), 2)] {
		delegation, err := observe.AskParent(ctx, net.JoinHostPort(address, c.port), c.child.Name)
		if err == nil {
			return delegation, nil
		}
		failure = err
	}
	return nil, cmp.Or(failure, errors.New("its address may not be asked; see --outside"))
}
