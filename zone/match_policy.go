package zone

import (
	"fmt"
	"net/netip"
	"slices"

	"cadastre/registry"
)

// otherRecord is a record of a zone file that only the policy of a TLD can publish.
type otherRecord struct {
	line int
	registry.OwnRecord
}

// MatchPolicy compares the records that are no delegations with what the policy of the TLD
// publishes. Those that it has are no longer skipped, names with its parking addresses move to
// Parked, and records of the apex that it lacks are reported.
func (c *Contents) MatchPolicy(p *registry.TLDPolicy) {
	covered := make(map[Skipped]bool)
	for _, r := range c.others {
		switch has := slices.Contains(p.Records, r.OwnRecord); {
		case has:
			covered[Skipped{Line: r.line, Name: r.Name}] = true
		case r.Name == c.TLD:
			c.Skipped = append(c.Skipped, Skipped{Line: r.line, Name: r.Name, Reason: fmt.Sprintf("the policy lacks this %s record: add it to [[records]]", r.Type)})
		}
	}
	isParked := func(d *Delegation) func(DelegatedHost) bool {
		parking := slices.SortedFunc(slices.Values(p.Parking.Addresses), netip.Addr.Compare)
		return func(h DelegatedHost) bool {
			return (h.Name == d.Name || h.Name == registry.ParkedWWW(d.Name)) && slices.Equal(h.Addresses, parking)
		}
	}
	for _, d := range c.Undelegated {
		d.Hosts = slices.DeleteFunc(d.Hosts, isParked(d))
	}
	for _, d := range c.addressed {
		switch {
		case all(d.Hosts, func(h DelegatedHost) bool { return publishesAddresses(p, h) }):
		case all(d.Hosts, isParked(d)):
			c.Parked = append(c.Parked, &Delegation{Line: d.Line, Name: d.Name})
		default:
			continue
		}
		covered[Skipped{Line: d.Line, Name: d.Name}] = true
	}
	c.Skipped = slices.DeleteFunc(c.Skipped, func(s Skipped) bool { return covered[Skipped{Line: s.Line, Name: s.Name}] })
	slices.SortStableFunc(c.Skipped, func(a, b Skipped) int { return a.Line - b.Line })
	c.others, c.addressed = nil, nil
}

// publishesAddresses reports whether the policy has the host as a name server, or all its addresses.
func publishesAddresses(p *registry.TLDPolicy, h DelegatedHost) bool {
	return slices.ContainsFunc(p.ApexServers, func(s registry.ApexServer) bool { return s.Name == h.Name }) ||
		all(h.Addresses, func(addr netip.Addr) bool {
			return slices.ContainsFunc(p.Records, func(r registry.OwnRecord) bool {
				return r.Name == h.Name && r.Type != registry.RecordTXT && r.Data == addr.String()
			})
		})
}

func all[T any](list []T, holds func(T) bool) bool {
	return !slices.ContainsFunc(list, func(item T) bool { return !holds(item) })
}
