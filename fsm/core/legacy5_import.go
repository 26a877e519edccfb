package core

import (
	"slices"

	"cadastre/registry"
	"cadastre/store"
)

// Below registry.LevelImportCorrection an import corrects nothing.

// domainAgainAtLevel5 imports a domain that already exists. If only imports have touched the
// domain, it adds the contacts and name servers that the earlier import lacked. Otherwise it
// changes nothing.
func (m *importer) domainAgainAtLevel5(first *store.Version, have, d *registry.Domain) ImportOutcome {
	isSame := func(other *registry.Domain) bool { return isPartOf(other, d) && isPartOf(d, other) }
	if isSame(have) || isSame(first.Domain()) {
		return ImportPresent
	}
	if !isPartOf(have, d) || have.IsLocked() || !m.isUntouched(d.ROID) {
		return m.present(false)
	}
	if m.writer != nil {
		next := *have
		next.Registrant = d.Registrant
		next.Contacts = d.Contacts
		next.NameServers = d.NameServers
		next.HostAttributes = d.HostAttributes
		m.writer.setDelegation(have, &next)
	}
	return ImportCreated
}

// isPartOf reports whether whole equals part, except that whole may have more contacts, name
// servers and glue.
func isPartOf(part, whole *registry.Domain) bool {
	lacksGlue := func(a registry.HostAttribute) bool {
		at := slices.IndexFunc(whole.HostAttributes, isHostAttribute(a.Name))
		return at < 0 || (len(a.Addresses) > 0 && !slices.Equal(a.Addresses, whole.HostAttributes[at].Addresses))
	}
	return part.Sponsor == whole.Sponsor && part.ExpiresAt.Equal(whole.ExpiresAt) && part.UpdatedAt.Equal(whole.UpdatedAt) && part.Phase == whole.Phase &&
		slices.Equal(part.Statuses, whole.Statuses) && sameSecurity(part, whole) && (part.Registrant == "" || part.Registrant == whole.Registrant) &&
		!slices.ContainsFunc(part.Contacts, func(link registry.DomainContact) bool { return !slices.Contains(whole.Contacts, link) }) &&
		containsAll(whole.NameServers, part.NameServers) && !slices.ContainsFunc(part.HostAttributes, lacksGlue)
}

func sameImportedContact(a, b *registry.Contact) bool {
	samePostal := func(p, q registry.PostalInfo) bool {
		return p.Name == q.Name && p.Organization == q.Organization && slices.Equal(p.Street, q.Street) && p.City == q.City &&
			p.StateProvince == q.StateProvince && p.PostalCode == q.PostalCode && p.CountryCode == q.CountryCode
	}
	return a.Sponsor == b.Sponsor && a.UpdatedAt.Equal(b.UpdatedAt) && slices.Equal(a.Statuses, b.Statuses) &&
		a.Email == b.Email && a.Voice == b.Voice && a.Fax == b.Fax && a.Kind == b.Kind && a.Identity == b.Identity &&
		slices.EqualFunc(a.Postal, b.Postal, samePostal)
}

// reportOverdueAtLevel5 is beginOverdue below registry.LevelImportedPeriods.
func (m *importer) reportOverdueAtLevel5(d *registry.Domain) {
	if due := d.NextDueAt(); !due.IsZero() && !due.After(m.now) {
		m.lose(LossExpired, "its term, transfer or deletion fell due at %s: at this feature level the registry acts on that at once, "+
			"and may charge for the name or purge it; run first: cadastre cluster raise-level", FormatTime(due))
	}
}

func (m *importer) contactAgainAtLevel5(have, first, imported *registry.Contact) ImportOutcome {
	return m.present(sameImportedContact(have, imported) || sameImportedContact(first, imported))
}
