package observe

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/miekg/dns"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/health"
	"cadastre/registry"
	"cadastre/zone/probe"
)

// Child is one of the registry's zones, as its parent should know it.
type Child struct {
	Name    registry.DomainName
	Servers []registry.ApexServer
	// Keys are those that sign its DNSKEY set. An unsigned zone has none.
	Keys []*dns.DNSKEY
	// IsFollowing is set while another registry still runs the TLD.
	IsFollowing bool
	// WasDelegated is set if the parent was seen with the DS record of one of its keys.
	WasDelegated bool
}

// Delegation is what a parent says of a zone.
type Delegation struct {
	DS []dns.RR
	// Servers are the NS records with their glue. They count only if HasServers is set, which needs a referral.
	Servers    []registry.ApexServer
	HasServers bool
}

// String is the same for delegations that differ only in their order.
func (d *Delegation) String() string {
	parts := digestsOf(d.DS)
	for _, server := range d.Servers {
		parts = append(parts, string(server.Name)+" "+addressesText(server.Addresses))
	}
	slices.Sort(parts)
	return strings.Join(parts, ", ")
}

// Reach is what walks have shown of the servers to which a delegation leads.
type Reach struct {
	// IsLive is set if they have ever led to this registry's own data.
	IsLive bool
	// IsServed is set if one of them gives the zone, and Works if that zone also validates with the DS records.
	IsServed, Works bool
}

// AskParent asks a name server of a zone's parent, or a resolver.
func AskParent(ctx context.Context, server string, zone registry.DomainName) (*Delegation, error) {
	ds, servers, err := probe.AskDelegation(ctx, server, zone)
	if errors.Is(err, probe.ErrNotDelegated) {
		return &Delegation{HasServers: true}, nil
	}
	if err != nil {
		return nil, err
	}
	return &Delegation{DS: ds, Servers: servers, HasServers: len(servers) > 0}, nil
}

// moveAdvice is for findings that are expected while resolvers are meant to ask other servers.
const moveAdvice = "this is expected until the move; change the parent's records only as docs/migration/runbook.md says"

// Compare returns the findings about a delegation. While resolvers are meant to ask other servers, they are notes.
func (c *Child) Compare(d *Delegation, reach Reach) (findings []*clusterpb.NodeFinding) {
	add := func(kind, urgency, text, command string) {
		if c.IsFollowing {
			urgency = health.Note
			command = moveAdvice
		}
		findings = append(findings, &clusterpb.NodeFinding{
			Kind: kind, Urgency: urgency, About: string(c.Name), Text: text, Command: command,
		})
	}
	leadsElsewhere := d.HasServers && !slices.ContainsFunc(d.Servers, c.isServedBy)
	isDSOfOthers := leadsElsewhere && !reach.IsServed // silence does not show that it is wrong for their zone
	signers := signersOf(d.DS)
	if len(d.DS) > 0 && !isDSOfOthers && !probe.PointsToAny(signers, c.Keys) {
		text := "the parent's DS records (" + tagsOf(d.DS) + ") point to no key in use"
		switch {
		case len(signers) == 0:
			add(KindParentDS, health.Now, text+", and have an unknown algorithm or digest type, so resolvers treat the zone as unsigned",
				"have the parent correct those records")
		case reach.Works:
			add(KindParentDS, health.Note, text+" here, but validate the zone that its name servers have", moveAdvice)
		case leadsElsewhere:
			add(KindParentDS, health.Now, text+", so validating resolvers reject the zone of the servers that it lists",
				"have the parent, or the operator of those servers, correct that")
		default:
			add(KindParentDS, health.Now, text+", so validating resolvers reject these nodes' answers", c.dsAdvice())
		}
	}
	const serversAdvice = "have the parent change its records, or correct apex_servers in the TLD's policy"
	isMissed := reach.IsLive || (c.WasDelegated && !reach.IsServed)
	switch differences := c.serverDifferences(d.Servers); {
	case !d.HasServers || len(differences) == 0:
	case leadsElsewhere && !isMissed:
		add(KindParentServers, health.Note, "the parent lists none of its name servers", serversAdvice)
	case len(d.Servers) == 0:
		add(KindParentServers, health.Soon, "the parent no longer delegates it, so none of its names resolve", "contact the parent's operator")
	default:
		add(KindParentServers, health.Soon, "the parent "+strings.Join(differences, ", and "), serversAdvice)
	}
	return findings
}

func tagsOf(records []dns.RR) string {
	var tags []string
	for _, ds := range recordsOfType[*dns.DS](records) {
		tags = append(tags, strconv.Itoa(int(ds.KeyTag)))
	}
	slices.Sort(tags)
	return strings.Join(slices.Compact(tags), ", ")
}

func (c *Child) dsAdvice() string {
	if len(c.Keys) == 0 {
		return "these nodes do not sign the zone. If a signer of yours does, keep the records and leave signing.parent_server empty; " +
			"otherwise have the parent remove them"
	}
	return "give the parent the record of cadastre key ds " + string(c.Name)
}

// isServedBy reports whether a server that the parent lists leads to one of the zone's. Where both have
// addresses, those decide.
func (c *Child) isServedBy(listed registry.ApexServer) bool {
	return slices.ContainsFunc(c.Servers, func(own registry.ApexServer) bool {
		if len(own.Addresses) == 0 || len(listed.Addresses) == 0 {
			return own.Name == listed.Name
		}
		return slices.ContainsFunc(own.Addresses, func(a netip.Addr) bool { return slices.Contains(listed.Addresses, a) })
	})
}

// serverDifferences says what a parent has wrong. It needs glue only for servers within the zone.
func (c *Child) serverDifferences(listed []registry.ApexServer) (differences []string) {
	glue := map[registry.DomainName]string{}
	for _, server := range listed {
		glue[server.Name] = addressesText(server.Addresses)
	}
	for _, own := range c.Servers {
		addresses, isListed := glue[own.Name]
		delete(glue, own.Name)
		wanted := addressesText(own.Addresses)
		switch {
		case !isListed:
			differences = append(differences, fmt.Sprintf("lacks the name server %s", own.Name))
		case wanted == "" || addresses == wanted:
		case addresses != "":
			differences = append(differences, fmt.Sprintf("has %s for %s instead of %s", addresses, own.Name, wanted))
		case own.Name.IsBelow(c.Name):
			differences = append(differences, fmt.Sprintf("has no address for %s", own.Name))
		}
	}
	for name := range glue {
		differences = append(differences, fmt.Sprintf("lists the unknown name server %s", name))
	}
	slices.Sort(differences)
	return differences
}

func addressesText(addresses []netip.Addr) string {
	var texts []string
	for _, address := range addresses {
		texts = append(texts, address.String())
	}
	slices.Sort(texts)
	return strings.Join(slices.Compact(texts), " ")
}
