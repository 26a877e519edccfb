// Package lookup reads what the lookup page tells the public about a name, registered or not.
//
// Start with lookup.go.
package lookup

import (
	"time"

	"cadastre/query/disclose"
	"cadastre/query/namestate"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// Answer is what the lookup page tells about a name. All of it is read from one view of the state.
type Answer struct {
	// TLD is nil if the name is under none of the registry's TLDs.
	TLD  *registry.TLD
	TLDs []*registry.TLD
	// Registrable is the name itself, or the one directly below the TLD in which it lies.
	Registrable registry.DomainName
	// Domain and States are those of Registrable, and nil if it is not registered.
	Domain *disclose.Domain
	States []namestate.State
	// IsAvailable and Obstacle are set only if TellsAvailability is, which means that the TLD
	// discloses whether names are available. Obstacle is the refusal of policy.CheckName.
	TellsAvailability, IsAvailable bool
	Obstacle                       error
	// RDDS is the policy of the name's TLD, or of the registry's only one.
	RDDS       registry.RDDSPolicy
	OmitsICANN bool
	Fresh      disclose.Freshness
}

// Read returns the Answer for a name, which may be empty. now is the time by this machine's clock.
func Read(state *store.Store, name registry.DomainName, now time.Time) (*Answer, error) {
	a := &Answer{Registrable: name}
	return a, state.View(func(tx *store.ReadTx) error {
		a.TLDs, a.OmitsICANN, a.Fresh = tx.TLDs(), disclose.OmitsICANN(tx, name), disclose.FreshnessOf(tx, now)
		if len(a.TLDs) == 1 {
			a.RDDS = a.TLDs[0].Policy.RDDS
		}
		tld, found := tx.TLDOf(name)
		if !found {
			return nil
		}
		a.TLD, a.RDDS, a.Registrable = tld, tld.Policy.RDDS, name.AncestorWithLabels(tld.Name.Labels()+1)
		if d, found := tx.Domain(a.Registrable); found {
			a.Domain, _ = disclose.DomainOf(tx, d.Name, disclose.Audience{}) // the domain was just found
			a.States = namestate.Of(tx, d)
		} else if a.IsAvailable, a.TellsAvailability = disclose.IsAvailable(tx, name); a.TellsAvailability && !a.IsAvailable {
			_, a.Obstacle = policy.CheckName(tx, &policy.NameRequest{TLD: tld, Name: name, OnlyAsks: true})
		}
		return nil
	})
}
