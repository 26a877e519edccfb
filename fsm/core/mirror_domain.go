package core

import (
	"cmp"
	"slices"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

func (m *mirror) takeDomain(o *fsmpb.ImportedObject) (ImportOutcome, error) {
	have, found := m.tx.Domain(registry.DomainName(o.GetKey()))
	switch {
	case isOnlyName(o) && !found:
		return ImportPresent, nil
	case o.GetIsRemoved() && m.isOfFullerSource(o):
		return m.undelegate(have)
	case o.GetIsRemoved():
		m.comparePolicy(o, have, nil)
		m.removeDomain(have)
		return ImportRemoved, nil
	case o.GetIsUnchanged():
		m.comparePolicy(o, have, have)
		m.reportOverdue(have)
		return ImportPresent, nil
	}
	told, _, err := m.sourceDomain(m.tld, o, have)
	if err != nil {
		return 0, err
	}
	if err := m.requireCurrency(m.tld, told.Sponsor); err != nil {
		return 0, err
	}
	switch {
	case !found:
		if err := m.requireFree(m.tld, told); err != nil {
			return 0, err
		}
	case isSuccessor(o, told.ROID, &have.Provenance):
		m.comparePolicy(o, have, nil)
		m.removeDomain(have)
	case m.isOfFullerSource(o) && isEquallyUndelegated(have, told):
		return ImportPresent, nil
	default:
		return m.updateDomain(o, have, told)
	}
	m.planned.domain = told
	m.comparePolicy(o, nil, told)
	m.reportOverdue(told)
	m.linkVariants(o, told)
	m.reportUnpriced(m.tld, o, told)
	if m.writer == nil {
		return ImportCreated, nil
	}
	return ImportCreated, m.writer.putImportedDomain(m.tld, nil, told)
}

func (m *mirror) updateDomain(o *fsmpb.ImportedObject, have, told *registry.Domain) (ImportOutcome, error) {
	m.keepDeadline(have, told)
	keepEstimates(o, have, told)
	untold := omittedFacts(o) | m.partlyTaken(o, have, told)
	if told.PriceClass != "" {
		untold &^= FactPrices
	}
	if m.endsTransfer(o, have) {
		untold &^= FactState
	}
	next, changed := mirrored(m.domainFacts(), have, completedDomain(o, have, told), untold)
	m.planned.domain = next
	m.comparePolicy(o, have, next)
	m.reportOverdue(next)
	m.reportUnpriced(m.tld, o, next)
	if isRelinked := m.linkVariants(o, have); changed == 0 && !isRelinked {
		return ImportPresent, nil
	}
	if m.isReadBack {
		return m.wasCorrected(changed), nil
	}
	if m.writer == nil || changed == 0 {
		return ImportCorrected, nil
	}
	if next.Phase != registry.PhaseNone {
		next.ExpiryGraceEndsAt = time.Time{}
	}
	if next.Registrant == "" {
		next.Verification = nil
	}
	if changed&(FactState|FactSponsor) != 0 {
		next.Pending = nil // putImportedDomain makes a new request for whatever is pending now
	}
	if err := m.writer.putImportedDomain(m.tld, have, next); err != nil {
		return 0, err
	}
	if !next.FirstDueAt().Equal(have.FirstDueAt()) {
		m.writer.tx.ForgetParked(next.Name)
	}
	return ImportCorrected, nil
}

// reportOverdue reports what would happen, if the TLD went live, to a name that the source has kept
// past its due dates.
func (m *mirror) reportOverdue(d *registry.Domain) {
	if at := d.FirstDueAt(); at.IsZero() || !at.Before(m.asOf) {
		return
	}
	trial := *d
	earlier := len(m.result.GetErrors())
	m.beginOverdue(m.tld, &trial)
	for _, finding := range m.result.GetErrors()[earlier:] {
		finding.Reason += ", if the TLD goes live now"
	}
}

// keepEstimates keeps the end of a period as it was estimated when the period was first imported. A
// new estimate would move with each import.
func keepEstimates(o *fsmpb.ImportedObject, have, told *registry.Domain) {
	for _, p := range o.GetPeriods() {
		kind, phase := importedPeriod(p)
		isKind := func(g registry.Grace) bool { return g.Kind == kind }
		switch from, to := slices.IndexFunc(have.Graces, isKind), slices.IndexFunc(told.Graces, isKind); {
		case !p.GetIsEstimated():
		case from >= 0 && to >= 0 && have.ExpiresAt.Equal(told.ExpiresAt):
			told.Graces[to].EndsAt = have.Graces[from].EndsAt
		case phase != registry.PhaseNone && phase == have.Phase && phase == told.Phase:
			told.PhaseEndsAt = have.PhaseEndsAt
		}
	}
}

// removeDomain deletes a domain but not the hosts below it, which the source deletes separately.
// Until then the hosts wait for a domain of that name.
func (m *mirror) removeDomain(d *registry.Domain) {
	r := m.writer
	if r == nil {
		return
	}
	r.putDomain(d, nil)
	r.tx.ForgetParked(d.Name)
	for _, host := range r.tx.SubordinateHosts(d.Name, purgeSubordinateLimit) {
		r.tx.PutTask(store.TaskHostsWait, string(d.Name), "")
		r.MarkDirty(d.TLD, host)
	}
}

// contactOf returns the local id of a contact of the source, or "" if the contact is not here. An
// id that differs in letter case may belong to an unrelated contact, so it matches only if the
// domain already links to that contact.
func (m *mirror) contactOf(domain registry.DomainName, id string) registry.ContactID {
	known, found := m.tx.Mirrored(m.tld.Name, registry.KindContact, id)
	contact, isHere := m.tx.Contact(cmp.Or(known.OtherID, registry.ContactID(id)))
	if isHere && !found && m.usesContact(domain, contact.ID) {
		known, found = m.tx.Mirrored(m.tld.Name, registry.KindContact, string(contact.ID))
	}
	switch {
	case isHere && contact.ROID == known.ROID:
		return contact.ID
	case m.isDryRun && !found && !slices.Contains(m.dryRun.GetMissingContacts(), id):
		return registry.ContactID(id)
	}
	m.lose(LossContacts, "without its contact %s, which is not here", id)
	return ""
}

func (m *mirror) usesContact(name registry.DomainName, id registry.ContactID) bool {
	d, found := m.tx.Domain(name)
	return found && (d.Registrant == id || slices.ContainsFunc(d.Contacts, func(c registry.DomainContact) bool { return c.ID == id }))
}
