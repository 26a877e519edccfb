package house

import (
	"slices"

	"cadastre/fsm/core"
	"cadastre/registry"
)

// acceptedTerms returns the record of an acceptance made now, or nil if the name's TLD has no terms. It refuses
// any version but the present version, since the terms may have changed while the form was open.
func acceptedTerms(ctx *core.Context, name registry.DomainName, version string) (*registry.AcceptedTerms, error) {
	tld, found := ctx.Tx().TLDOf(name)
	if !found || tld.Policy.PortalTermsVersion == "" {
		return nil, nil
	}
	if version != tld.Policy.PortalTermsVersion {
		return nil, core.Refuse(registry.CodeParameterPolicy, "terms", "",
			"the holder must accept version %s of the terms", tld.Policy.PortalTermsVersion)
	}
	return &registry.AcceptedTerms{TLD: tld.Name, Version: version, At: ctx.Now()}, nil
}

// recordTerms stores in a contact when it first accepted this version of the terms. The acceptance of an earlier
// version stays only in the contact's history.
func recordTerms(ctx *core.Context, id registry.ContactID, terms *registry.AcceptedTerms) {
	if terms == nil {
		return
	}
	old, found := ctx.Tx().Contact(id)
	isSameVersion := func(t registry.AcceptedTerms) bool { return t.TLD == terms.TLD && t.Version == terms.Version }
	if !found || slices.ContainsFunc(old.AcceptedTerms, isSameVersion) {
		return
	}
	defer ctx.As(core.ByRegistry)()
	next := *old
	isSameTLD := func(t registry.AcceptedTerms) bool { return t.TLD == terms.TLD }
	next.AcceptedTerms = slices.DeleteFunc(slices.Clone(old.AcceptedTerms), isSameTLD)
	next.AcceptedTerms = append(next.AcceptedTerms, *terms)
	ctx.PutContact(old, &next)
}
