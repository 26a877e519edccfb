package health

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/cluster/clusterpb"
)

const (
	// maxToldSecondaries bounds the zones on secondaries of which a node tells the others, so that the
	// answers of all members fit one message.
	maxToldSecondaries = 200
	// maxSecondaryDelay is how long a secondary may take for an update.
	maxSecondaryDelay = time.Minute
	// farBehind is the difference of serials beyond which a secondary is late at once. It counts
	// publications, or seconds where serials are times.
	farBehind = 1000
)

// IsLate reports whether a secondary cannot be reached, has let an update wait for a minute, or is far
// behind. Being a little behind is not enough: on a busy registry every secondary lacks some publications.
func IsLate(s *clusterpb.ZoneSecondary, now time.Time) bool {
	if s.GetError() != "" || time.Duration(s.GetStuckSeconds())*time.Second >= maxSecondaryDelay {
		return true
	}
	behind := int32(s.GetSerial() - s.GetHeld())
	if s.GetHeldAtMs() == 0 || behind <= 0 {
		return false
	}
	toldAt := time.UnixMilli(s.GetAcknowledgedAtMs())
	wasToldLongAgo := s.GetAcknowledgedAtMs() != 0 && now.Sub(toldAt) > maxSecondaryDelay
	return behind > farBehind || wasToldLongAgo
}

// isAhead reports whether a secondary holds a later serial than the given serial.
func isAhead(s *clusterpb.ZoneSecondary, serial uint32) bool {
	return s.GetHeldAtMs() != 0 && s.GetAcknowledgedAtMs() != 0 && int32(s.GetHeld()-serial) > 0
}

// sortWorstFirst puts the late secondaries first, and then the secondaries that are ahead.
func sortWorstFirst(all []*clusterpb.ZoneSecondary, now time.Time) {
	rank := func(s *clusterpb.ZoneSecondary) int {
		switch {
		case IsLate(s, now):
			return 0
		case isAhead(s, s.GetSerial()):
			return 1
		default:
			return 2
		}
	}
	slices.SortStableFunc(all, func(a, b *clusterpb.ZoneSecondary) int { return cmp.Compare(rank(a), rank(b)) })
}

// SecondariesToTell returns the secondaries that a node reports to the other nodes, the worst first.
func SecondariesToTell(own []*clusterpb.ZoneSecondary, now time.Time) []*clusterpb.ZoneSecondary {
	sortWorstFirst(own, now)
	return own[:min(len(own), maxToldSecondaries)]
}

// SecondariesOf returns the secondaries of all members. A secondary that several nodes feed is listed once
// for each zone, with the worst report about it.
func SecondariesOf(members *clusterpb.MembersResponse, now time.Time) (all []*clusterpb.ZoneSecondary) {
	for _, m := range members.GetMembers() {
		for _, told := range m.GetHealth().GetSecondaries() {
			s := proto.CloneOf(told)
			s.FedBy = m.GetId()
			all = append(all, s)
		}
	}
	sortWorstFirst(all, now)
	type secondary struct{ zone, name, address string }
	isListed := map[secondary]bool{}
	return slices.DeleteFunc(all, func(s *clusterpb.ZoneSecondary) bool {
		which := secondary{zone: s.GetZone(), name: s.GetName(), address: s.GetAddress()}
		wasListed := isListed[which]
		isListed[which] = true
		return wasListed
	})
}

// secondaryFindings reports the secondaries of a zone that are ahead or late.
func (r *Reading) secondaryFindings(z *clusterpb.ZoneStatus, now time.Time, list *findingList) {
	const alert = "CadastreSecondaryBehind"
	for _, s := range r.Secondaries {
		if s.GetZone() != z.GetTld() {
			continue
		}
		// A node that lags sees every secondary as ahead. So the cluster must have a leader, and the secondary
		// must be ahead of both the node that judges and the node that feeds it.
		isReallyAhead := r.HasLeader() && isAhead(s, z.GetSerial()) && isAhead(s, s.GetSerial())
		switch {
		case isReallyAhead && slices.Contains(r.Following, z.GetTld()):
			list.add(draft{
				topic: TopicOther, kind: kindSecondaryAhead, detail: []string{s.GetName()},
				urgency: Note, about: z.GetTld(),
				text:    fmt.Sprintf("the secondary %s has serial %d, which is ahead of %d here", s.GetName(), s.GetHeld(), z.GetSerial()),
				command: "this is expected until step 4 of docs/migration/runbook.md",
			})
		case isReallyAhead:
			list.add(draft{
				topic: TopicOther, kind: kindSecondaryAhead, detail: []string{s.GetName()}, alert: alert,
				urgency: Now, about: z.GetTld(),
				text: fmt.Sprintf("the secondary %s has serial %d, which is ahead of %d here, so it takes no updates",
					s.GetName(), s.GetHeld(), z.GetSerial()),
				command: fmt.Sprintf("set first_serial = %d in the TLD's policy, and apply it", s.GetHeld()),
			})
		case IsLate(s, now):
			text := "the secondary " + s.GetName() + " does not have the present zone"
			if s.GetError() != "" {
				text = "the secondary " + s.GetName() + " may not have the present zone: " + s.GetError()
			}
			command := "cadastre zone secondaries"
			for _, m := range r.Members.GetMembers() {
				if m.GetId() == s.GetFedBy() {
					command += " --addr " + m.GetGrpcAddress()
				}
			}
			list.add(draft{
				topic: TopicOther, kind: kindSecondaryBehind, detail: []string{s.GetName()}, alert: alert,
				urgency: Soon, about: z.GetTld(),
				text:    text,
				command: command,
			})
		}
	}
}

// maxNamedZones bounds the zones that one finding names.
const maxNamedZones = 20

// unwatchedFinding notes the zones whose parent nobody checks.
func (r *Reading) unwatchedFinding(list *findingList) {
	if len(r.Unwatched) == 0 {
		return
	}
	zones := strings.Join(r.Unwatched[:min(len(r.Unwatched), maxNamedZones)], ", ")
	if len(r.Unwatched) > maxNamedZones {
		zones += fmt.Sprintf(" and %d more", len(r.Unwatched)-maxNamedZones)
	}
	list.add(draft{
		topic: TopicOther, kind: "ParentUnwatched",
		urgency: Note, about: "cluster",
		text:    "nobody checks what the parent zone says of " + zones,
		command: `see docs/operators/dnssec.md, "Watch the parent"`,
	})
}

// RetiredServer is a name server of a TLD with the address of a node that was removed.
type RetiredServer struct {
	TLD, Name string
	Address   netip.Addr
}

// nameServerFindings reports name servers that still have the address of a removed node.
func (r *Reading) nameServerFindings(list *findingList) {
	var inUse []string
	for _, m := range r.Members.GetMembers() {
		inUse = append(inUse, m.GetRaftAddress(), m.GetGrpcAddress(), m.GetDnsAddress())
	}
	for _, s := range r.Secondaries {
		inUse = append(inUse, s.GetAddress())
	}
	type nameServer struct{ tld, name string }
	isReported := map[nameServer]bool{}
	for _, server := range r.Retired {
		isTakenOver := slices.ContainsFunc(inUse, func(text string) bool {
			address, err := netip.ParseAddrPort(text)
			return err == nil && address.Addr() == server.Address
		})
		which := nameServer{tld: server.TLD, name: server.Name}
		if isTakenOver || isReported[which] {
			continue
		}
		isReported[which] = true
		list.add(draft{
			topic: TopicOther, kind: "RetiredNameServer", detail: []string{server.Name},
			urgency: Soon, about: server.TLD,
			text: fmt.Sprintf("its name server %s has the address %s, whose node was removed", server.Name, server.Address),
			command: fmt.Sprintf("save the policy with cadastre tld show %s, replace all addresses of that server in apex_servers, "+
				"run cadastre tld apply -f FILE, and change the parent zone and registry.toml too", server.TLD),
		})
	}
}
