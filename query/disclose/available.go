package disclose

import (
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// IsAvailable says whether the public can have the name registered now, with no token, and whether the TLD tells it.
func IsAvailable(tx *store.ReadTx, name registry.DomainName) (available, offered bool) {
	tld, found := tx.TLDOf(name)
	if !found || !tld.Policy.RDDS.Availability {
		return false, false
	}
	if _, err := policy.OpenPhase(tld, tx.Now()); err != nil {
		return false, true
	}
	_, err := policy.CheckName(tx, &policy.NameRequest{TLD: tld, Name: name, OnlyAsks: true})
	return err == nil, true
}

// ClosedSearches returns a TLD whose policy keeps searches from the audience, "" for none. A search goes through the names of all
// TLDs, so that one of them decides. isGranted says that only a grant opens them, so that they are to be put on record.
func ClosedSearches(tx *store.ReadTx, to Audience) (closed registry.DomainName, isGranted bool) {
	if to.Registrar != "" {
		return "", false
	}
	for _, tld := range tx.TLDs() {
		switch {
		case !tld.Policy.RDDS.ClosedSearches:
		case to.Grant == nil || !to.Grant.Covers(tld.Name):
			return tld.Name, false
		default:
			isGranted = true
		}
	}
	return "", isGranted
}
