package core

import (
	"slices"

	"cadastre/registry"
)

// requireHostName refuses a name that no name server can have. An import is exempt, because it
// takes over existing names.
func (r *Context) requireHostName(field string, name registry.DomainName) error {
	if !r.Has(registry.LevelHostNames) || r.party == ByImport {
		return nil
	}
	return registry.CheckHostName(field, name)
}

// requireHostNames checks only the name server names that a change adds, so that an object that
// already has an invalid name can still be changed.
func (r *Context) requireHostNames(c change) error {
	switch c := c.(type) {
	case *hostChange:
		if c.next != nil && (c.old == nil || c.old.Name != c.next.Name) {
			return r.requireHostName("name", c.next.Name)
		}
	case *domainChange:
		if c.next != nil {
			return r.requireNewServerNames(c.old, c.next)
		}
	}
	return nil
}

// requireNewServerNames is requireHostNames for a domain. old is nil for a new one.
func (r *Context) requireNewServerNames(old, next *registry.Domain) error {
	for _, name := range next.NameServers {
		if err := r.requireHostName("ns", name); err != nil && (old == nil || !slices.Contains(old.NameServers, name)) {
			return err
		}
	}
	for _, server := range next.HostAttributes {
		isSame := func(had registry.HostAttribute) bool { return had.Name == server.Name }
		if err := r.requireHostName("hostAttr", server.Name); err != nil && (old == nil || !slices.ContainsFunc(old.HostAttributes, isSame)) {
			return err
		}
	}
	return nil
}
