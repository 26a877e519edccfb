package visible

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

// DomainForStaff returns a domain, if the viewer is of the staff and has roles for its TLD.
func (v *View) DomainForStaff(name registry.DomainName) (*registry.Domain, bool) {
	d, found := v.tx.Domain(name)
	if !found || !v.isStaff() || (!v.seesAllTLDs() && !slices.Contains(v.person.TLDs, d.TLD)) {
		return nil, false
	}
	return d, true
}

// ReasonedChange is a change that came with a reason. It does not have the reason's words.
type ReasonedChange struct {
	SvTRID, Verb, By string
	Kind             registry.ObjectKind
	At               time.Time
}

// ReasonedChanges returns the changes with a reason that the viewer may read, among the latest limit
// changes of each object that had the name.
func (v *View) ReasonedChanges(name string, limit int) (changes []ReasonedChange) {
	for _, o := range v.Objects(name) {
		read := 0
		v.tx.VersionsBack(o.ROID, math.MaxUint64, 0, func(version *store.Version) bool {
			if version.Reason != "" && version.Reason != registry.ErasedText && v.seesReason(&version.Cause) {
				changes = append(changes, ReasonedChange{
					SvTRID: fmt.Sprintf("%d-%d-%d", version.Term, version.Index, version.InEntry),
					Verb:   core.CauseVerb(&version.Cause), By: cmp.Or(version.Person, version.Actor), Kind: version.Kind, At: version.At,
				})
			}
			read++
			return read < limit
		})
	}
	return changes
}
