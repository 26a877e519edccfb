package policy

import (
	"cmp"
	"fmt"
	"slices"

	"cadastre/registry"
	"cadastre/registry/idn"
)

// maxVariantSet bounds the registered names of a set of variants, which one command changes together.
const maxVariantSet = 32

// SharesHolder reports whether two domains of the TLD have the same registrar and the same
// registrant. If one has no registrant, they must have been registered as variants of each other.
func SharesHolder(names Names, tld *registry.TLD, a, b *registry.Domain) bool {
	if a.Registrant != "" && b.Registrant != "" {
		return MayShareHolder(names, tld, a, b)
	}
	if names.FeatureLevel() < registry.LevelVariantsByOrigin && !MayShareHolder(names, tld, a, b) {
		return false
	}
	return a.Sponsor == b.Sponsor && names.VariantOrigin(a) == names.VariantOrigin(b)
}

// MayShareHolder reports whether neither the registrars nor the registrants of two domains show different holders.
func MayShareHolder(names Names, tld *registry.TLD, a, b *registry.Domain) bool {
	if a.Sponsor != b.Sponsor {
		return false
	}
	if a.Registrant.Key() == b.Registrant.Key() {
		return true
	}
	sponsor, found := names.Registrar(a.Sponsor)
	return found && IsThin(tld, sponsor) && (a.Registrant == "" || b.Registrant == "")
}

// VariantsOfSameHolder returns the variants that change their registrant and registrar together with the
// domain. Those of other holders, which an import or a new table can bring about, are left out.
func VariantsOfSameHolder(names Names, d *registry.Domain) []*registry.Domain {
	tld, found := names.TLD(d.TLD)
	if !found || names.FeatureLevel() < registry.LevelVariantSets {
		return nil
	}
	return slices.DeleteFunc(VariantsOf(names, tld, d.Name, d.IDN), func(other *registry.Domain) bool { return !SharesHolder(names, tld, d, other) })
}

// CheckVariantsKnown refuses a name that may have variants while they cannot be looked up, which is
// for a short time after the tables of its TLD have changed.
func CheckVariantsKnown(names Names, tld *registry.TLD, name registry.DomainName) error {
	if !OffersIDNs(tld) || !names.IsRekeying(tld.Name) {
		return nil
	}
	if set, err := IDNSet(tld); err == nil && !set.MayHaveVariants(VariantKeyOf(tld, name)) {
		return nil
	}
	return &registry.Error{Code: registry.CodeStatusProhibits, Field: "name", Value: string(name),
		Reason: "the IDN tables of this TLD have just changed, and the variants of its names are being worked out: try again in a minute"}
}

// checkAllocatable refuses a variant that the IDN tables block even for the holder of others, the
// registered variants. The name is judged as a variant of the oldest of them. It is also refused if
// all of them are being deleted, or if there are too many.
func checkAllocatable(level uint32, req *NameRequest, named registry.IDN, others []*registry.Domain) error {
	if level < registry.LevelVariantSets || req.IsImport {
		return nil
	}
	if !slices.ContainsFunc(others, func(d *registry.Domain) bool { return d.Phase == registry.PhaseNone }) {
		// A new variant would keep everybody else from the name, past its auction and its drop fee.
		return &registry.Error{Code: registry.CodeObjectExists, Field: "name", Value: string(req.Name),
			Reason: fmt.Sprintf("the name is a variant of %s, which is being deleted: restore that first, or wait for its purge", others[0].Name)}
	}
	if len(others) >= maxVariantSet {
		return refuseName(req.Name, fmt.Sprintf("at most %d variants of one name can be registered", maxVariantSet))
	}
	set, err := IDNSet(req.TLD)
	if err != nil {
		return fmt.Errorf("read the IDN tables of .%s: %w", req.TLD.Name, err)
	}
	oldest := slices.MinFunc(others, OldestFirst)
	if set.Allocates(idn.Display(oldest.Name.FirstLabel()), idn.Display(req.Name.FirstLabel()), oldest.IDN.Table, named.Table) {
		return nil
	}
	return &registry.Error{Code: registry.CodeObjectExists, Field: "name", Value: string(req.Name),
		Reason: fmt.Sprintf("the name is a variant of %s that the IDN table blocks for everybody", oldest.Name)}
}

// OldestFirst orders domains by their registration. ROIDs grow, and so tell apart names of the same instant.
func OldestFirst(a, b *registry.Domain) int {
	return cmp.Or(a.CreatedAt.Compare(b.CreatedAt), cmp.Compare(len(a.ROID), len(b.ROID)), cmp.Compare(a.ROID, b.ROID))
}
