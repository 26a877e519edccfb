package disclose

import (
	"slices"

	"cadastre/registry"
	"cadastre/store"
)

// OmitsICANN reports whether an answer about the name leaves out ICANN's notices. If the name is ""
// or is under no TLD of this registry, the answer leaves them out only if every TLD does.
func OmitsICANN(tx *store.ReadTx, name registry.DomainName) bool {
	if tld, found := tx.TLDOf(name); found {
		return tld.Policy.RDDS.OmitsICANN()
	}
	return len(tx.TLDs()) > 0 && !slices.ContainsFunc(tx.TLDs(), func(tld *registry.TLD) bool { return !tld.Policy.RDDS.OmitsICANN() })
}

// OmitsICANNAbout is OmitsICANN for a name as it was typed. It parses the name only if some TLD
// omits the notices.
func OmitsICANNAbout(tx *store.ReadTx, typed string) bool {
	if !slices.ContainsFunc(tx.TLDs(), func(tld *registry.TLD) bool { return tld.Policy.RDDS.OmitsICANN() }) {
		return false
	}
	name, _ := registry.ParseTypedName(typed) // A text that is not a name belongs to no TLD.
	return OmitsICANN(tx, name)
}
