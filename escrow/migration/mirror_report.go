package migration

import (
	"fmt"
	"time"

	"cadastre/fsm/core"
	"cadastre/registry"
)

// FollowingSummary is the part of a Summary about a following TLD.
type FollowingSummary struct {
	TLD  registry.DomainName `json:"tld"`
	AsOf time.Time           `json:"as_of"`
	// PolicyDifferences counts the cases that this registry's policy would have decided differently
	// from the source.
	PolicyDifferences int     `json:"policy_differences"`
	Deleted           Deleted `json:"deleted"`
	// Undelegated counts the names that a zone file lacks, and that leave the zone but stay registered.
	Undelegated int `json:"-"`
}

// Deleted counts what the source no longer has.
type Deleted struct {
	Domains  int `json:"domains"`
	Hosts    int `json:"hosts"`
	Contacts int `json:"contacts"`
	Reserved int `json:"reserved"`
}

func (d *Deleted) add(kind registry.ObjectKind) {
	switch kind {
	case registry.KindDomain:
		d.Domains++
	case registry.KindHost:
		d.Hosts++
	case registry.KindContact:
		d.Contacts++
	default:
		d.Reserved++
	}
}

func (s *Summary) countPolicyDifferences() {
	s.Following.PolicyDifferences = s.Losses[string(core.LossPolicy)] + s.Accepted[string(core.LossPolicy)]
}

func (s *Summary) followingText() string {
	f := s.Following
	if f == nil {
		return ""
	}
	text := fmt.Sprintf("Deleted: domains %d, hosts %d, contacts %d, reserved names %d\n",
		f.Deleted.Domains, f.Deleted.Hosts, f.Deleted.Contacts, f.Deleted.Reserved) +
		fmt.Sprintf("Differences to the policy of %s, up to %s: %d\n", f.TLD, f.AsOf.Format(time.RFC3339), f.PolicyDifferences)
	if s.Zone == nil {
		text += "The zone was not compared: --compare-zone names the old registry's.\n"
	}
	return text
}
