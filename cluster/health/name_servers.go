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
	// farBehind is in publications, or in seconds where serials are times.
	farBehind = 1000
)

// IsLate reports whether a secondary cannot be reached, has taken no update for a minute although
// there is one, or is far behind. On a busy registry every secondary is some publications behind.
func IsLate(s *clusterpb.ZoneSecondary, now time.Time) bool {
	if s.GetError() != "" || time.Duration(s.GetStuckSeconds())*time.Second >= maxSecondaryDelay {
		return true
	}
	behind := int32(s.GetSerial() - s.GetHeld())
	if s.GetHeldAtMs() == 0 || behind <= 0 {
		return false
	}
	toldAt := time.UnixMilli(s.GetAcknowledgedAtMs())
	return behind > farBehind || s.GetAcknowledgedAtMs() != 0 && now.Sub(toldAt) > maxSecondaryDelay
}

func isAhead(s *clusterpb.ZoneSecondary, serial uint32) bool {
	return s.GetHeldAtMs() != 0 && s.GetAcknowledgedAtMs() != 0 && int32(s.GetHeld()-serial) > 0
}

func sortWorstFirst(all []*clusterpb.ZoneSecondary, now time.Time) {
	rank := func(s *clusterpb.ZoneSecondary) int {
		return slices.Index([]bool{IsLate(s, now), isAhead(s, s.GetSerial()), true}, true)
	}
	slices.SortStableFunc(all, func(a, b *clusterpb.ZoneSecondary) int { return cmp.Compare(rank(a), rank(b)) })
}

// SecondariesToTell chooses those of a node's secondaries that go into its health.
func SecondariesToTell(own []*clusterpb.ZoneSecondary, now time.Time) []*clusterpb.ZoneSecondary {
	sortWorstFirst(own, now)
	return own[:min(len(own), maxToldSecondaries)]
}

// SecondariesOf returns the secondaries of all members. One that several feed is there once for each
// zone, with the worst that is said of it.
func SecondariesOf(members *clusterpb.MembersResponse, now time.Time) (all []*clusterpb.ZoneSecondary) {
	for _, m := range members.GetMembers() {
		for _, told := range m.GetHealth().GetSecondaries() {
			s := proto.CloneOf(told)
			s.FedBy = m.GetId()
			all = append(all, s)
		}
	}
	sortWorstFirst(all, now)
	isListed := map[[3]string]bool{}
	return slices.DeleteFunc(all, func(s *clusterpb.ZoneSecondary) bool {
		which := [3]string{s.GetZone(), s.GetName(), s.GetAddress()}
		wasListed := isListed[which]
		isListed[which] = true
		return wasListed
	})
}

func (r *Reading) secondaryFindings(z *clusterpb.ZoneStatus, now time.Time, on findingAdder) {
	const alert = "CadastreSecondaryBehind"
	for _, s := range r.Secondaries {
		switch {
		case s.GetZone() != z.GetTld():
		case r.HasLeader() && isAhead(s, z.GetSerial()) && isAhead(s, s.GetSerial()): // else a node may lag
			text := fmt.Sprintf("the secondary %s has serial %d, which is ahead of %d here, so it takes no updates",
				s.GetName(), s.GetHeld(), z.GetSerial())
			advice := fmt.Sprintf("set first_serial = %d in the TLD's policy, and apply it", s.GetHeld())
			on(TopicOther, kindSecondaryAhead, alert, s.GetName())(Now, z.GetTld(), text, advice)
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
			on(TopicOther, kindSecondaryBehind, alert, s.GetName())(Soon, z.GetTld(), text, command)
		}
	}
}

// maxNamedZones bounds the zones that one finding names.
const maxNamedZones = 20

func (r *Reading) unwatchedFinding(on findingAdder) {
	if len(r.Unwatched) == 0 {
		return
	}
	zones := strings.Join(r.Unwatched[:min(len(r.Unwatched), maxNamedZones)], ", ")
	if len(r.Unwatched) > maxNamedZones {
		zones += fmt.Sprintf(" and %d more", len(r.Unwatched)-maxNamedZones)
	}
	add := on(TopicOther, "ParentUnwatched", "")
	add(Note, "cluster", "nobody checks what the parent zone says of "+zones, `see docs/operators/dnssec.md, "Watch the parent"`)
}

// RetiredServer is a name server of a TLD with the address of a node that was removed.
type RetiredServer struct {
	TLD, Name string
	Address   netip.Addr
}

func (r *Reading) nameServerFindings(on findingAdder) {
	var inUse []string
	for _, m := range r.Members.GetMembers() {
		inUse = append(inUse, m.GetRaftAddress(), m.GetGrpcAddress(), m.GetDnsAddress())
		if h := m.GetHealth(); h != nil && !h.GetTellsSecondaries() && m.GetId() != r.Members.GetAnsweredBy() {
			add := on(TopicOther, "SecondariesUnknown", "")
			add(Note, m.GetId(), "runs an earlier release, which does not tell other nodes of its secondaries",
				"cadastre zone secondaries --addr "+m.GetGrpcAddress())
		}
	}
	for _, s := range r.Secondaries {
		inUse = append(inUse, s.GetAddress())
	}
	isReported := map[[2]string]bool{}
	for _, server := range r.Retired {
		isTakenOver := slices.ContainsFunc(inUse, func(text string) bool {
			address, err := netip.ParseAddrPort(text)
			return err == nil && address.Addr() == server.Address
		})
		which := [2]string{server.TLD, server.Name}
		if isTakenOver || isReported[which] {
			continue
		}
		isReported[which] = true
		text := fmt.Sprintf("its name server %s has the address %s, whose node was removed", server.Name, server.Address)
		advice := fmt.Sprintf("save the policy with cadastre tld show %s, replace all addresses of that server in apex_servers, "+
			"run cadastre tld apply -f FILE, and change the parent zone and registry.toml too", server.TLD)
		on(TopicOther, "RetiredNameServer", "", server.Name)(Soon, server.TLD, text, advice)
	}
}
