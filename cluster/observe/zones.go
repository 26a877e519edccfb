package observe

import (
	"fmt"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/health"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone/dnssec"
)

const (
	// ZonesInterval is how often a node validates its zones.
	ZonesInterval = time.Minute
	// failuresToReport gives a node that has just started, or a new leader, a minute to renew signatures.
	failuresToReport = 2
	// maxSearchedPublications bounds the search for the newest signed delegation.
	maxSearchedPublications = 256
	// maxSearchedOwners bounds the search for any other one.
	maxSearchedOwners = 200
)

// Answerer returns the reply of the node's name server to a query. Both are in wire format.
type Answerer func(query []byte) []byte

// Zones validates the signed zones that a node serves. The zero value is ready.
type Zones struct {
	seen map[registry.DomainName]zoneSeen
}

// zoneSeen is what is known of a zone from the checks before.
type zoneSeen struct {
	// failures counts those in a row.
	failures int
	// delegation is the newest signed one as of the publication with that number.
	delegation  registry.DomainName
	publication uint64
}

// Check validates each signed zone once. The answers must come from a state that is not newer than tx.
func (z *Zones) Check(tx *store.ReadTx, answer Answerer, machineNow time.Time) []*clusterpb.NodeFinding {
	before := z.seen
	z.seen = map[registry.DomainName]zoneSeen{}
	var failures []string
	for _, tld := range tx.TLDs() {
		shown, err := dnssec.ReadShown(tx, tld.Name, "")
		if (err == nil && len(shown.Tags) == 0) || tx.IsBeingRemoved(tld.Name) {
			continue
		}
		seen := before[tld.Name]
		r := &resolver{zone: tld.Name, answer: answer, now: worldTime(tx, machineNow)}
		err = r.validate(func(serial uint32) registry.DomainName {
			seen.findDelegation(tx, tld.Name, serial)
			return seen.delegation
		})
		seen.failures++
		if err == nil {
			seen.failures = 0
		}
		if seen.failures >= failuresToReport {
			failures = append(failures, fmt.Sprintf("validating resolvers reject what it serves of %s: %v", tld.Name, err))
		}
		z.seen[tld.Name] = seen
	}
	if len(failures) == 0 {
		return nil
	}
	text := failures[0]
	if len(failures) > 1 {
		text += fmt.Sprintf("; %d of its zones fail", len(failures))
	}
	return []*clusterpb.NodeFinding{{
		Kind: KindZoneInvalid, Urgency: health.Now, Text: text,
		Command: `see docs/operators/emergencies.md, "Resolvers reject a zone"`,
	}}
}

// findDelegation looks for the newest signed delegation up to a serial. If the latest publications have
// none, it keeps the one that it has, or else takes one of the oldest.
func (s *zoneSeen) findDelegation(tx *store.ReadTx, zone registry.DomainName, serial uint32) {
	served, _ := tx.PublicationOf(zone, serial) // 0 if the journal has it no more
	searched := max(s.publication, served-min(served, maxSearchedPublications))
	s.publication = served
	isSigned := func(owner registry.DomainName) bool {
		records, _ := tx.Published(zone, owner)
		return store.IsSecure(records)
	}
	var candidates []registry.DomainName
	for number := served; number > searched && len(candidates) == 0; number-- {
		tx.EachPublication(zone, number-1, func(p store.Publication) bool {
			for _, o := range p.Owners {
				if store.IsSecure(o.RRs) && !store.SameContent(o.Before, o.RRs) {
					candidates = append(candidates, o.Owner)
				}
			}
			return false
		})
	}
	if s.delegation != "" {
		candidates = append(candidates, s.delegation)
	}
	oldest, _ := tx.ResignDue(zone, tx.Now().AddDate(1, 0, 0), maxSearchedOwners)
	s.delegation = ""
	for _, owner := range append(candidates, oldest...) {
		if isSigned(owner) {
			s.delegation = owner
			return
		}
	}
}
