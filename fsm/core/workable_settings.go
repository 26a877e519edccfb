package core

import (
	"slices"

	"cadastre/registry"
)

// requireCurrencyOf refuses to accredit a registrar for a TLD in which none of its accounts could pay.
func (r *Context) requireCurrencyOf(registrar *registry.Registrar, tlds, had []registry.DomainName) error {
	if !r.Has(registry.LevelWorkableSettings) {
		return nil
	}
	for _, name := range tlds {
		if tld, found := r.tx.TLD(name); found && !registrar.HasAccount(tld.Policy.Currency) && !slices.Contains(had, name) {
			return Refuse(registry.CodeParameterPolicy, "tld", string(name),
				"prices under this TLD are in %s, and the registrar's account is in %s; open an account with: cadastre registrar set %[3]s --add-currency %[1]s --add-tld %[4]s",
				tld.Policy.Currency, registrar.Currency, registrar.ID, name)
		}
	}
	return nil
}

// requireServersBesideApex refuses a name server that has the name of its own TLD: the zone has no
// addresses there, so no resolver could reach it. old is nil for a new TLD.
func (r *Context) requireServersBesideApex(old, tld *registry.TLD) error {
	isApex := func(s registry.ApexServer) bool { return s.Name == tld.Name }
	if !r.Has(registry.LevelWorkableSettings) || !slices.ContainsFunc(tld.Policy.ApexServers, isApex) ||
		(old != nil && slices.ContainsFunc(old.Policy.ApexServers, isApex)) {
		return nil
	}
	return Refuse(registry.CodeParameterPolicy, "apex_servers", string(tld.Name),
		"a name server cannot have the name of the TLD itself; give it a name below it, such as a.nic.%s", tld.Name)
}
