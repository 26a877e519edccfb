package core

import (
	"cmp"
	"slices"

	"cadastre/registry"
	"cadastre/store"
)

// ErrMirror returns the refusal of a change in a following TLD, which is a copy of another
// registry's TLD and which only imports change.
func ErrMirror(tld registry.DomainName) error {
	return Refuse(registry.CodeStatusProhibits, "tld", string(tld), "the TLD is a copy that follows another registry: make the change there")
}

func hasMirrorTLD(tx *store.ReadTx) bool {
	return slices.ContainsFunc(tx.TLDs(), (*registry.TLD).IsFollowing)
}

// IsDecidedElsewhere reports whether a proposal is the copy of a request that waits in another registry.
func (rules *Rules) IsDecidedElsewhere(tx *store.ReadTx, p *registry.Proposal) bool {
	if p.Group != registry.ApproveRegistration || !hasMirrorTLD(tx) {
		return false
	}
	tld, _ := tldOf(tx, rules.Proposed(p))
	return tx.IsMirror(tld)
}

// requireLiveTLD refuses a registrar's command about a following TLD.
func (r *Context) requireLiveTLD(command Command, from Senders) error {
	if from&FromSuspended != 0 || !hasMirrorTLD(&r.tx.ReadTx) {
		return nil
	}
	if tld, _ := r.tldOfCommand(command); r.tx.IsMirror(tld) {
		return ErrMirror(tld)
	}
	return nil
}

// requireNotMirrored refuses a change of an object that belongs to a following TLD, because no
// differential deposit from the other registry would revert the change.
func (r *Context) requireNotMirrored(c change) error {
	if !hasMirrorTLD(&r.tx.ReadTx) {
		return nil
	}
	var tld registry.DomainName
	switch c := c.(type) {
	case *domainChange:
		// A registrar gets here with an existing name only by changing a host or contact of a live TLD.
		if r.party != byRegistrar || c.old == nil || c.next == nil {
			tld = cmp.Or(c.old, c.next).TLD
		}
	case *hostChange:
		for _, host := range []*registry.Host{c.old, c.next} {
			if host != nil && r.tx.IsMirror(host.Superordinate.Parent()) && (r.party != ByImport || c.old != nil) {
				return ErrMirror(host.Superordinate.Parent())
			}
		}
		if c.old == nil {
			tld = r.onlyMirrorTLD()
		} else if r.party != ByImport {
			tld = mirroringTLD(&r.tx.ReadTx, hostLink(c.old), string(c.old.Name), c.old.ROID)
		}
	case *contactChange:
		if c.old == nil {
			tld = r.onlyMirrorTLD()
		} else if r.party == byRegistrar { // staff must be able to erase it
			tld = ContactsMirroringTLD(&r.tx.ReadTx, c.old)
		}
	}
	if r.tx.IsMirror(tld) {
		return ErrMirror(tld)
	}
	return nil
}

// onlyMirrorTLD returns one of the acting registrar's TLDs if all of them are following TLDs, and
// otherwise "". A host or contact that such a registrar created would only occupy a name that an
// import from the other registry may need.
func (r *Context) onlyMirrorTLD() registry.DomainName {
	if r.party != byRegistrar {
		return ""
	}
	registrar, found := r.tx.Registrar(r.RegistrarID())
	if !found || len(registrar.TLDs) == 0 || slices.ContainsFunc(registrar.TLDs, func(tld registry.DomainName) bool { return !r.tx.IsMirror(tld) }) {
		return ""
	}
	return registrar.TLDs[0]
}

func hostLink(h *registry.Host) registry.ObjectLink {
	return registry.ObjectLink{Kind: registry.KindHost, ID: string(h.Name)}
}

// mirroringTLD returns a following TLD whose imports decide about a host or contact, "" if none does.
func mirroringTLD(tx *store.ReadTx, link registry.ObjectLink, name string, roid registry.ROID) registry.DomainName {
	if tlds := tx.Followers(link.Kind, name, roid); len(tlds) > 0 && !mayHaveLiveUser(tx, link) {
		return tlds[0]
	}
	return ""
}

func ContactsMirroringTLD(tx *store.ReadTx, c *registry.Contact) registry.DomainName {
	return mirroringTLD(tx, contactLink(c), string(c.ID), c.ROID)
}

// mayHaveLiveUser reports whether a name of a live TLD uses the host or contact, or too many names
// use it to tell.
func mayHaveLiveUser(tx *store.ReadTx, link registry.ObjectLink) (may bool) {
	if !slices.ContainsFunc(tx.TLDs(), func(tld *registry.TLD) bool { return !tld.IsFollowing() && tx.HasNames(tld.Name) }) {
		return false
	}
	users := 0
	tx.EachUser(link, func(name registry.DomainName) bool {
		users++
		may = users > MaxAffected || !tx.IsMirror(name.Parent())
		return !may
	})
	return may
}
