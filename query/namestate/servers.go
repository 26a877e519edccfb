package namestate

import (
	"slices"

	"cadastre/registry"
	"cadastre/store"
)

// FindSignedOwner returns the signed name that a host lies under and serves, or nil. Other users of the host are not
// the business of its registrar.
func FindSignedOwner(tx *store.ReadTx, host *registry.Host) *registry.Domain {
	d, found := tx.Domain(host.Superordinate)
	if !found || !d.IsSigned() || !slices.Contains(d.NameServers, host.Name) {
		return nil
	}
	return d
}
