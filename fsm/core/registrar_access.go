package core

import (
	"net/netip"
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

const (
	// maxRegistrarSources is room for the networks of a few data centres and offices.
	maxRegistrarSources = 64
	// maxRegistrarRate is more commands a second than a node can answer.
	maxRegistrarRate = 1_000_000
)

// ParseSource reads a network in CIDR notation, or an address, which is a network of one.
// The form returned is the only one of that network.
func ParseSource(text string) (netip.Prefix, error) {
	if addr, err := netip.ParseAddr(text); err == nil && addr.Zone() == "" {
		addr = addr.Unmap()
		return netip.PrefixFrom(addr, addr.BitLen()), nil
	}
	prefix, err := netip.ParsePrefix(text)
	if err != nil || prefix.Addr().Is4In6() {
		return netip.Prefix{}, Refuse(registry.CodeParameterSyntax, "source", text, "a source is an address or a network in CIDR notation, such as 192.0.2.0/24 or 2001:db8::/48")
	}
	return prefix.Masked(), nil
}

// registrarAccess checks what says from where, for what and how often a registrar may use
// the registry.
func (k *Checker) registrarAccess(addSources, removeSources, thinTLDs []string, queryRate, transformRate uint32) {
	k.Count("source", len(addSources), maxRegistrarSources)
	k.Count("source", len(removeSources), maxRegistrarSources)
	for _, text := range slices.Concat(addSources, removeSources) {
		if _, err := ParseSource(text); err != nil && k.Err == nil {
			k.Err = err
		}
	}
	for _, tld := range thinTLDs {
		k.Name("thin_tld", tld)
	}
	for _, rate := range []uint32{queryRate, transformRate} {
		if rate > maxRegistrarRate {
			k.fail(registry.CodeParameterRange, "rate", "", "a rate is at most %d commands a second", maxRegistrarRate)
		}
	}
}

// sourcesAfter returns the networks that a registrar has after an update.
func (r *Context) sourcesAfter(old *registry.Registrar, c *fsmpb.RegistrarUpdate) ([]netip.Prefix, error) {
	sources := changeSources(old.Sources, c.GetAddSources(), c.GetRemoveSources())
	switch {
	case c.GetFromAnywhere() && len(c.GetAddSources()) > 0:
		return nil, Refuse(registry.CodeParameterPolicy, "source", c.GetAddSources()[0], "give either networks or anywhere")
	case c.GetFromAnywhere():
		return nil, nil
	case len(sources) > maxRegistrarSources:
		return nil, Refuse(registry.CodeParameterPolicy, "source", "", "a registrar has at most %d source networks", maxRegistrarSources)
	case RemovesLastSource(old, c) && r.Has(registry.LevelRightsOnPurpose):
		return nil, Refuse(registry.CodeParameterPolicy, "source", c.GetRemoveSources()[0],
			"without its last network, %s could log in from any address: add another network, ask for --anywhere, or disable the registrar", old.ID)
	}
	return sources, nil
}

// RemovesLastSource reports whether the networks that an update removes are the last of a registrar.
func RemovesLastSource(old *registry.Registrar, c *fsmpb.RegistrarUpdate) bool {
	return len(old.Sources) > 0 && len(changeSources(old.Sources, c.GetAddSources(), c.GetRemoveSources())) == 0
}

// changeSources takes networks out and puts networks in; the result is sorted.
func changeSources(have []netip.Prefix, add, remove []string) []netip.Prefix {
	next := slices.Clone(have)
	for _, text := range remove {
		if prefix, err := ParseSource(text); err == nil {
			next = slices.DeleteFunc(next, func(p netip.Prefix) bool { return p == prefix })
		}
	}
	for _, text := range add {
		if prefix, err := ParseSource(text); err == nil && !slices.Contains(next, prefix) {
			next = append(next, prefix)
		}
	}
	slices.SortFunc(next, func(a, b netip.Prefix) int {
		if order := a.Addr().Compare(b.Addr()); order != 0 {
			return order
		}
		return a.Bits() - b.Bits()
	})
	return next
}
