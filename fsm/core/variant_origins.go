package core

import (
	"slices"
	"strings"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/registry/policy"
	"cadastre/store"
)

// The origin of a variant is the ROID of the first name of its set. Variants that were registered
// below registry.LevelVariantSets get their origins when the feature level is raised. This is the
// first phase of the task store.TaskVariantKeys, before any key is rewritten, so it does not see
// variants that result from a later IDN table.

// originsPhase is the prefix of the task's cursor while origins are being assigned. The rest of the
// cursor is the last name that is done.
const originsPhase = "origins "

// continueVariantOrigins assigns origins to the next domains after the name after. Unless this was
// the last step, it stores where the next step begins.
func (r *Context) continueVariantOrigins(tld *registry.TLD, after string) (isDone bool) {
	var sets [][]*registry.Domain
	budget := r.Bound(rekeyStep)
	r.tx.EachDomainFrom(idn.Prefix, after, func(name registry.DomainName) bool {
		if d, found := r.tx.Domain(name); found && d.TLD == tld.Name {
			variants := policy.VariantsOf(r.tx, tld, name, d.IDN)
			sets = append(sets, append(variants, d))
			budget = budget - len(variants)
		}
		after = string(name)
		budget = budget - 1
		return budget > 0
	})
	for _, set := range sets {
		r.giveOrigins(tld, set)
	}
	if budget <= 0 {
		r.tx.PutTask(store.TaskVariantKeys, string(tld.Name), originsPhase+after)
	}
	return budget > 0
}

// giveOrigins does for a set what noteVariantOrigin would have done at each registration.
func (r *Context) giveOrigins(tld *registry.TLD, set []*registry.Domain) {
	if !slices.ContainsFunc(set, func(d *registry.Domain) bool { return d.Registrant == "" }) {
		return
	}
	slices.SortFunc(set, policy.OldestFirst)
	for i, d := range set {
		older := slices.IndexFunc(set[:i], func(other *registry.Domain) bool { return policy.MayShareHolder(r.tx, tld, d, other) })
		if older < 0 {
			continue
		}
		if first := r.tx.FirstVersionOf(d.ROID); first != nil && !strings.Contains(CauseVerb(&first.Cause), "import") {
			r.tx.PutVariantOrigin(d, r.tx.VariantOrigin(set[older]))
		}
	}
}

// linkVariants gives an imported domain the variant origin that the source registry states, and
// reports whether that is a change.
func (m *importer) linkVariants(o *fsmpb.ImportedObject, d *registry.Domain) bool {
	origin := registry.ROID(o.GetVariantOrigin())
	if origin == "" && m.mayBeRenumberedOrigin(o, d) {
		origin = registry.ROID(o.GetRoid())
	}
	if origin == "" || !m.has(registry.LevelVariantSets) || origin == m.tx.VariantOrigin(d) {
		return false
	}
	if m.writer != nil {
		// The origin may be gone, and no new domain must get its ROID and be mistaken for it.
		m.writer.tx.AvoidROID(origin)
		m.writer.tx.PutVariantOrigin(d, origin)
	}
	return true
}

// mayBeRenumberedOrigin reports whether an imported domain got a different ROID here, while its
// variants may still point to it by the ROID that it had in the source registry.
func (m *importer) mayBeRenumberedOrigin(o *fsmpb.ImportedObject, d *registry.Domain) bool {
	if string(d.ROID) == o.GetRoid() || !isDerivedROID(d.ROID) || !IsImportableROID(o.GetRoid()) {
		return false
	}
	tld, found := m.tx.TLD(d.TLD)
	return found && tld.Policy.IDNVariantsForRegistrar && m.tx.VariantOrigin(d) == d.ROID
}
