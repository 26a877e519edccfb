package core

import (
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// mayOpenAccount reports whether an import may give the registrar another account. It may if an
// import created the registrar and staff have not activated it yet.
func (m *importer) mayOpenAccount(r *registry.Registrar) bool {
	return m.has(registry.LevelBilling) && r.AwaitsActivation && len(r.OtherAccounts)+1 < MaxAccounts
}

// openAccount gives a registrar an account in the currency of the imported TLDs, and returns the
// changed registrar. It returns nil if it opens no account. Each deposit names only the account for
// its own TLD, so a registry with TLDs in several currencies gets its accounts back one by one.
func (m *importer) openAccount(have *registry.Registrar, c *fsmpb.RegistrarCreate) *registry.Registrar {
	isNeeded := slices.ContainsFunc(c.GetTlds(), func(name string) bool {
		tld, found := m.tx.TLD(registry.DomainName(name))
		return found && tld.Policy.Currency == c.GetCurrency()
	})
	if !isNeeded || have.HasAccount(c.GetCurrency()) || !m.mayOpenAccount(have) {
		return nil
	}
	next := *have
	next.OtherAccounts = append(slices.Clone(have.OtherAccounts), registry.Account{Currency: c.GetCurrency()})
	if m.writer != nil {
		m.writer.tx.PutRegistrar(&next)
	}
	m.remark(RemarkCorrected+"it gets an account in %s", c.GetCurrency())
	return &next
}
