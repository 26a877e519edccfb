package core

import (
	"slices"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// requireUsersUnfrozen refuses a registrar's change of a host, contact or organisation that a name in a
// frozen TLD uses, even one that has no effect on that name.
func (r *Context) requireUsersUnfrozen(c change) error {
	if r.party != byRegistrar || !r.Has(registry.LevelWholeFreeze) {
		return nil
	}
	link, exists := usedObject(c)
	if !exists {
		return nil
	}
	return r.requireUnfrozen(&reach{links: []registry.ObjectLink{link}})
}

// usedObject returns the object of a change, if it existed before and is of a kind that names use.
func usedObject(c change) (link registry.ObjectLink, exists bool) {
	switch c := c.(type) {
	case *hostChange:
		if c.old != nil {
			return registry.ObjectLink{Kind: registry.KindHost, ID: string(c.old.Name)}, true
		}
	case *contactChange:
		if c.old != nil {
			return contactLink(c.old), true
		}
	case *orgChange:
		if c.old != nil {
			return registry.ObjectLink{Kind: registry.KindOrg, ID: c.old.ID.Key()}, true
		}
	}
	return link, false
}

// frozenTimesOfContact returns the freezes that kept registrars from changing the contact after
// since. If more domains use the contact than one command examines, every freeze counts.
func (r *Context) frozenTimesOfContact(c *registry.Contact, since time.Time) []store.Freeze {
	all := r.tx.FrozenTimesOf(func(registry.DomainName) bool { return true }, since, r.now)
	if len(all) == 0 || !r.Has(registry.LevelWholeFreeze) {
		return r.FrozenTimes("", since)
	}
	users, isComplete := r.usersOf([]registry.ObjectLink{contactLink(c)})
	if !isComplete {
		return all
	}
	var tlds []registry.DomainName
	for _, name := range users {
		if !slices.Contains(tlds, name.Parent()) {
			tlds = append(tlds, name.Parent())
		}
	}
	return r.tx.FrozenTimesOf(func(tld registry.DomainName) bool { return slices.Contains(tlds, tld) }, since, r.now)
}
