package observe

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/health"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// serverInterval is how often a zone's name servers are asked. A server's fault is reported if the next walk meets it too.
	serverInterval = time.Minute
	// maxFailure is how long the walks may fail at every server of a live zone before that is urgent.
	maxFailure = 3 * time.Minute
	// maxLag is how long a server may stay at one old serial.
	maxLag = 10 * time.Minute
	// maxNamedServers bounds the addresses that one finding names.
	maxNamedServers = 4
)

// fault is what can be wrong at one address. It is the last part of a finding's key.
type fault string

const (
	faultFails   fault = "fails"
	faultLags    fault = "lags"
	faultForeign fault = "foreign"
	// faultUnheard is for an address of apex_servers that has never given the zone. The voters may be unable to reach it.
	faultUnheard fault = "unheard"
)

// trouble is a fault that the walks have met at an address without a break.
type trouble struct {
	at    Visit
	fault fault
	// serial is the old one of a server that lags.
	serial uint32
	since  time.Time
}

// servers is what the walks have shown of a zone's name servers.
type servers struct {
	isLive   bool
	answered []store.ServerAddress
	// failingSince is since when the walks fail at every server of a live zone, or zero.
	failingSince time.Time
	// walkedAt is when the latest walk began.
	walkedAt time.Time
	// works is set if a server of that walk gave a zone that resolvers accept.
	works    bool
	troubles []trouble
}

// note takes in a walk, and reports whether it has ended at this registry's own data.
func (s *servers) note(c *Child, data *ownData, visits []Visit, began time.Time) (reachesOwn bool) {
	s.walkedAt = began
	s.works = slices.ContainsFunc(visits, Visit.Works)
	s.remember(c, visits)
	before := s.troubles
	s.troubles = nil
	for _, visit := range visits {
		next := trouble{at: visit, since: began}
		from := foreign
		if visit.Works() {
			from = data.originOf(visit.records)
			next.serial = soaOf(c.Name, visit.records).Serial
			reachesOwn = reachesOwn || from == own
		}
		switch {
		case !visit.Works() && c.lists(visit.ServerAddress) && !s.hasAnswered(visit.ServerAddress):
			next.fault = faultUnheard
		case !visit.Works():
			next.fault = faultFails
		case from == foreign:
			next.fault = faultForeign
		case isBefore(next.serial, data.soa.Serial):
			next.fault = faultLags
		default:
			continue
		}
		s.troubles = append(s.troubles, next.continuing(before))
	}
	return reachesOwn
}

// continuing gives a trouble the start of the same trouble in the walk before. A server that has moved on to a later serial starts anew.
func (t trouble) continuing(before []trouble) trouble {
	for _, old := range before {
		hasMovedOn := t.fault == faultLags && isBefore(old.serial, t.serial)
		if old.at.ServerAddress == t.at.ServerAddress && old.fault == t.fault && !hasMovedOn {
			t.since = old.since
			t.serial = old.serial
		}
	}
	return t
}

// remember adds the addresses that gave the zone. It forgets one that is no longer asked, once its name has left the policy or answers elsewhere.
func (s *servers) remember(c *Child, visits []Visit) {
	var answered []store.ServerAddress
	for _, visit := range visits {
		if _, err := registry.ParseDomainName(string(visit.Name)); err == nil && visit.HasZone() {
			answered = append(answered, visit.ServerAddress)
		}
	}
	for _, old := range s.answered {
		hasOthers := slices.ContainsFunc(visits, func(v Visit) bool { return v.Name == old.Name && v.HasZone() })
		isAsked := slices.ContainsFunc(visits, func(v Visit) bool { return v.ServerAddress == old })
		isNamed := slices.ContainsFunc(c.Servers, func(server registry.ApexServer) bool { return server.Name == old.Name })
		if isAsked || (isNamed && !hasOthers) {
			answered = append(answered, old)
		}
	}
	slices.SortFunc(answered, func(a, b store.ServerAddress) int {
		return strings.Compare(string(a.Name)+" "+a.Address, string(b.Name)+" "+b.Address)
	})
	answered = slices.Compact(answered)
	s.answered = answered[:min(len(answered), store.MaxWalkedAddresses)]
}

// hasAnswered reports whether an address has ever given the zone. Without an address, any of the name counts.
func (s *servers) hasAnswered(at store.ServerAddress) bool {
	return slices.ContainsFunc(s.answered, func(known store.ServerAddress) bool {
		return known.Name == at.Name && (at.Address == "" || known.Address == at.Address)
	})
}

// lists reports whether apex_servers has an address, or has its name and leaves the addresses to others.
func (c *Child) lists(at store.ServerAddress) bool {
	address, _ := netip.ParseAddr(at.Address) // an empty one is in no list
	return slices.ContainsFunc(c.Servers, func(server registry.ApexServer) bool {
		return server.Name == at.Name && (len(server.Addresses) == 0 || slices.Contains(server.Addresses, address))
	})
}

// mayBeBehindNAT reports whether resolvers are led to nodes, and the voters have never reached any of those name servers.
// Resolvers may then still get the zone there.
func (s *servers) mayBeBehindNAT(tx *store.ReadTx) bool {
	nodes := slices.DeleteFunc(slices.Clone(s.troubles), func(t trouble) bool { return !isOfNode(tx, t.at.Address) })
	wasReached := func(t trouble) bool { return s.hasAnswered(store.ServerAddress{Name: t.at.Name}) }
	return len(nodes) > 0 && !slices.ContainsFunc(nodes, wasReached)
}

// findings returns what is wrong with the name servers, and what will be if it lasts.
func (s *servers) findings(zone registry.DomainName) (findings, coming []*clusterpb.NodeFinding) {
	if !s.isLive {
		return s.noteBeforeLive(zone), nil
	}
	if !s.failingSince.IsZero() && s.walkedAt.Sub(s.failingSince) >= maxFailure {
		findings = append(findings, &clusterpb.NodeFinding{
			Kind: KindZoneUnreachable, Urgency: health.Now, About: string(zone),
			Text:    "resolvers get the zone from none of its name servers" + describe(s.troubles),
			Command: `see docs/operators/emergencies.md, "Resolvers reject a zone"`,
		})
	}
	unheard := health.Note
	isOther := func(t trouble) bool { return t.fault != faultUnheard }
	if !s.works && !slices.ContainsFunc(s.troubles, isOther) { // nothing else shows whether the zone resolves
		unheard = health.Soon
	}
	for _, rule := range []struct {
		fault                  fault
		after                  time.Duration
		urgency, text, command string
	}{
		{faultFails, serverInterval, health.Soon, "these name servers fail", "check those servers, their firewalls and the parent's glue; then: cadastre doctor"},
		{faultLags, maxLag, health.Soon, "these name servers stay at an old serial", "check what feeds those servers, beginning with: cadastre zone secondaries"},
		{faultForeign, serverInterval, health.Soon, "resolvers are led to a zone that is not from this registry",
			"have the parent or those servers corrected; if you hand the TLD over, see docs/migration/leave.md"},
		{faultUnheard, 0, unheard, "no voter has ever got the zone from these name servers",
			"run cadastre doctor in another network; if only the voters cannot reach any name server, remove signing.parent_server and set it again"},
	} {
		met := slices.DeleteFunc(slices.Clone(s.troubles), func(t trouble) bool { return t.fault != rule.fault })
		lasting := slices.DeleteFunc(slices.Clone(met), func(t trouble) bool { return s.walkedAt.Sub(t.since) < rule.after })
		finding := &clusterpb.NodeFinding{
			Kind: KindNameServers, Urgency: rule.urgency, About: string(zone), Detail: []string{string(rule.fault)},
			Text: rule.text + describe(lasting), Command: rule.command,
		}
		if len(lasting) > 0 {
			findings = append(findings, finding)
		} else if len(met) > 0 {
			coming = append(coming, finding)
		}
	}
	return findings, coming
}

func (s *servers) noteBeforeLive(zone registry.DomainName) []*clusterpb.NodeFinding {
	if len(s.troubles) == 0 {
		return nil
	}
	return []*clusterpb.NodeFinding{{
		Kind: KindNameServers, Urgency: health.Note, About: string(zone),
		Text:    "its name servers are not watched until they are seen with the zone of this registry" + describe(s.troubles),
		Command: "this is expected before a move, and where the voters cannot reach those addresses; otherwise: cadastre doctor",
	}}
}

// describe returns the end of a sentence that names the first troubles.
func describe(troubles []trouble) string {
	var parts []string
	for _, t := range troubles[:min(len(troubles), maxNamedServers)] {
		switch t.fault {
		case faultLags:
			parts = append(parts, fmt.Sprintf("%s (serial %d)", t.at, t.serial))
		case faultForeign:
			parts = append(parts, fmt.Sprintf("%s (another zone)", t.at))
		default:
			parts = append(parts, fmt.Sprintf("%s (%s)", t.at, t.at.Problem))
		}
	}
	if more := len(troubles) - len(parts); more > 0 {
		parts = append(parts, fmt.Sprintf("and %d more", more))
	}
	if len(parts) == 0 {
		return ""
	}
	return ": " + strings.Join(parts, ", ")
}
