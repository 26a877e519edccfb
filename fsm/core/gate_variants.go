package core

import (
	"errors"

	"cadastre/registry"
	"cadastre/registry/policy"
)

// All names in a set of IDN variants have the same registrant. A new name must have the registrant
// of the others, and a new registrant of one name becomes the registrant of all. Imported names are
// accepted as they were granted elsewhere.

// requireOneRegistrant refuses a new name that is a variant of another holder's names. It also
// refuses a new name or registrant while the name's variants are not known (see
// policy.CheckVariantsKnown).
func (r *Context) requireOneRegistrant(old, next *registry.Domain) error {
	isNew := old == nil || (IsUngranted(old) && !IsUngranted(next) && next.Phase == registry.PhaseNone)
	if !r.Has(registry.LevelVariantSets) || r.party == ByImport || (!isNew && !changesRegistrantOnly(old, next)) {
		return nil
	}
	tld, err := r.RequireTLD(next.TLD)
	if err != nil {
		return err
	}
	if err := policy.CheckVariantsKnown(r.tx, tld, next.Name); err != nil || !isNew {
		return err
	}
	for _, other := range policy.VariantsOf(r.tx, tld, next.Name, next.IDN) {
		if !policy.MayShareHolder(r.tx, tld, next, other) {
			return Refuse(registry.CodeParameterPolicy, "registrant", string(next.Registrant),
				"the name is a variant of %s and must have the same registrant", other.Name)
		}
	}
	return nil
}

// noteVariantOrigin records that a name is registered as a variant of other names, or that it
// shared their registrant before its own was removed. Nothing else shows that names without a
// registrant have the same holder.
func (r *Context) noteVariantOrigin(old, next *registry.Domain) {
	switch {
	case !r.Has(registry.LevelVariantSets):
	case next == nil:
		r.tx.PutVariantOrigin(old, "")
	case old != nil && old.Registrant != "" && next.Registrant == "":
		for _, variant := range policy.VariantsOfSameHolder(r.tx, old) {
			r.tx.PutVariantOrigin(variant, r.tx.VariantOrigin(old))
		}
	case old == nil && r.party != ByImport:
		if tld, found := r.tx.TLD(next.TLD); found && tld.Policy.IDNVariantsForRegistrar {
			if others := policy.VariantsOf(r.tx, tld, next.Name, next.IDN); len(others) > 0 {
				r.tx.PutVariantOrigin(next, r.tx.VariantOrigin(others[0]))
			}
		}
	}
}

// requireLockNamed refuses a change by staff if the variant is locked and the domain that they
// named is not. Staff would otherwise override a lock that they have not seen.
func requireLockNamed(named, variant *registry.Domain) error {
	const lock = registry.StatusServerUpdateProhibited
	if named.Statuses.Has(lock) || !variant.Statuses.Has(lock) {
		return nil
	}
	return Refuse(registry.CodeStatusProhibits, "status", string(lock),
		"the variant %s is locked and would get the registrant too; to override its lock, set the registrant of that name", variant.Name)
}

// changesRegistrantOnly reports whether a domain gets another registrant and keeps its registrar.
func changesRegistrantOnly(old, next *registry.Domain) bool {
	return old != nil && next != nil && old.Sponsor == next.Sponsor && old.Registrant.Key() != next.Registrant.Key()
}

// shareRegistrant gives the variants of a domain the registrant that a registrar or staff has just
// given the domain. Each variant passes the gate, so its own locks and limits apply.
func (r *Context) shareRegistrant(old, next *registry.Domain) {
	if !changesRegistrantOnly(old, next) || r.isSharingRegistrant || (r.party != byRegistrar && r.party != byStaff) {
		return
	}
	r.isSharingRegistrant = true
	defer func() { r.isSharingRegistrant = false }()
	for _, variant := range policy.VariantsOfSameHolder(r.tx, old) {
		variant = r.endRequestsOfHolder(r.WithStoppedTime(variant))
		changed := *variant
		// the former holder's code would give access to all variants
		changed.Registrant, changed.AuthInfo = next.Registrant, registry.AuthInfo{}
		if sponsor, found := r.tx.Registrar(next.Sponsor); found && sponsor.House {
			changed.Contacts = next.Contacts // they have rights on the site
		}
		if r.party == byStaff {
			r.ServerUpdated(&changed.Provenance)
		} else {
			r.updated(&changed.Provenance)
		}
		r.putDomain(variant, &changed)
	}
}

// RequireVariantsUpdatable refuses a registrar's change of registrant that a status of a variant
// forbids. The statuses of a deleted variant do not count, because the registrar cannot lift them.
func (r *Context) RequireVariantsUpdatable(d *registry.Domain) error {
	for _, variant := range policy.VariantsOfSameHolder(r.tx, d) {
		if err := r.requireUpdatable(variant.Statuses, false, nil, nil); err != nil && variant.Phase == registry.PhaseNone {
			return refuseForVariant(variant, err)
		}
	}
	return nil
}

// refuseForVariant turns a refusal by a status into one that names the variant which has it.
func refuseForVariant(variant *registry.Domain, err error) error {
	if refused, is := errors.AsType[*registry.Error](err); is {
		return Refuse(refused.Code, "status", refused.Value, "the variant %s has to go along, and its status forbids that", variant.Name)
	}
	return err
}
