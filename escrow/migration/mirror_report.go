package migration

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"cadastre/fsm/core"
	"cadastre/query/followed"
	"cadastre/registry"
	"cadastre/zone"
)

// FollowingSummary is the part of a Summary about a following TLD.
type FollowingSummary struct {
	TLD  registry.DomainName `json:"tld"`
	AsOf time.Time           `json:"as_of"`
	// PolicyDifferences counts what the policy here would have decided otherwise.
	PolicyDifferences int     `json:"policy_differences"`
	Deleted           Deleted `json:"deleted"`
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
	text := fmt.Sprintf("Deleted: domains %d, hosts %d, contacts %d, reserved names %d\n", f.Deleted.Domains, f.Deleted.Hosts, f.Deleted.Contacts, f.Deleted.Reserved) +
		fmt.Sprintf("Differences to the policy of %s, up to %s: %d\n", f.TLD, f.AsOf.Format(time.RFC3339), f.PolicyDifferences)
	if s.Zone == nil {
		text += "The zone was not compared: --compare-zone names the old registry's.\n"
	}
	return text
}

// comparesStoredZone reports whether the new zone is read from the registry after the import, rather
// than worked out from the files.
func (m *importer) comparesStoredZone() bool {
	return m.sendMirror != nil && !m.DryRun && m.summary.Zone != nil && m.summary.Zone.TLD == m.sendMirror.tld.Name
}

func (m *importer) readStoredZone() error {
	if !m.comparesStoredZone() {
		return nil
	}
	for _, list := range []followed.List{followed.Delegations, followed.Glue} {
		err := m.eachPage(followed.Request{List: list}, func(lines []string) {
			scanner := zone.NewScanner(strings.NewReader(strings.Join(lines, "\n")+"\n"), m.sendMirror.tld.Name)
			record, err := scanner.Next()
			for ; err == nil; record, err = scanner.Next() {
				m.noteZoneRecord(record, inNewZone)
			}
			if !errors.Is(err, io.EOF) {
				m.keep(fmt.Errorf("read the zone of this registry: %w", err))
			}
		})
		if err != nil {
			return err
		}
	}
	return nil
}
