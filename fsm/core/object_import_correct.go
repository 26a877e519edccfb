package core

import (
	"cmp"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// From registry.LevelImportCorrection on, an object that only imports have touched takes the values
// of a corrected file. It keeps its ROID, and the values that the file does not mention.

func omittedFacts(o *fsmpb.ImportedObject) ImportFacts {
	untold := ImportFacts(o.GetUntold())
	if o.GetCreatedAtMs() == 0 {
		untold |= FactCreation
	}
	if untold&FactState == 0 { // FactState includes the hold
		untold |= FactHold
	}
	return untold
}

// partlyTaken returns the facts that a domain keeps unchanged because some of the file's values for
// them could not be imported. The remaining values must not replace a live delegation that works. A
// name in a following TLD takes the remaining values all the same.
func (m *importer) partlyTaken(o *fsmpb.ImportedObject, have, told *registry.Domain) (kept ImportFacts) {
	if !m.has(registry.LevelWholeCorrections) || (m.mirror != nil && m.has(registry.LevelOneImport)) {
		return 0
	}
	servers := told.NameServerNames()
	lacksServer := func(name string) bool { return !slices.Contains(servers, registry.DomainName(name)) }
	if have.HasNameServers() && slices.ContainsFunc(o.GetDomain().GetNameServers(), lacksServer) {
		kept |= FactNameServers
	}
	lacksSigner := func(ds *fsmpb.DelegationSigner) bool { return !hasSigner(told.DS, ds) }
	if len(have.DS)+len(have.Keys) > 0 && slices.ContainsFunc(o.GetDomain().GetDs(), lacksSigner) {
		kept |= FactSecurity
	}
	const text = "it keeps what it has here, because the file's values cannot all be taken: %s"
	switch {
	case kept == 0:
	case !m.has(registry.LevelOneImport):
		m.remark(text, kept)
	case m.isUntouched(have.ROID):
		if _, differing := corrected(m.domainFacts(), have, told, ^kept); differing != 0 {
			m.lose(LossOtherData, text, differing)
		}
	}
	return kept
}

// isImportedObject reports whether the object came by an import.
func (m *importer) isImportedObject(roid registry.ROID) bool {
	first := m.firstVersion(roid)
	return first != nil && m.wrote(first)
}

// wasImportedAs reports whether an import once wrote the object as the source has it now, so that
// any difference has arisen since.
func wasImportedAs[T any](m *importer, roid registry.ROID, isAsTold func(*T) bool, read func(*store.Version) *T) (was bool) {
	m.tx.History(roid, func(v *store.Version) bool {
		was = m.wrote(v) && isAsTold(read(v))
		return !was && m.wrote(v)
	})
	return was
}

// stays reports as a loss that an object is protected against a correction, and returns its
// outcome.
func (m *importer) stays(changed ImportFacts, why string) ImportOutcome {
	m.lose(LossOtherData, "it is here already with other data (%s), which stays: %s", changed, why)
	return ImportPresent
}

// versionComparison returns the facts in which a version of an object differs from the source.
type versionComparison func(*store.Version) ImportFacts

// untakenFacts returns those of the facts in which the source differs from every version of the
// object, so that no change made here explains the difference. Only checks compute this, since
// their findings are the ones that count.
func (m *importer) untakenFacts(roid registry.ROID, facts ImportFacts, differing versionComparison) ImportFacts {
	if m.writer != nil {
		return 0
	}
	m.tx.History(roid, func(v *store.Version) bool {
		if !v.Deleted {
			facts &= differing(v)
		}
		if v.IsErased { // an erased version no longer shows its values
			facts &= FactTerm | FactRegistrant
		}
		return facts != 0
	})
	return facts
}

// endsTransfer reports whether the domain has a pending transfer here, and the source has a
// different sponsor for it.
func (m *importer) endsTransfer(o *fsmpb.ImportedObject, have *registry.Domain) bool {
	if omittedFacts(o)&FactSponsor != 0 && m.has(registry.LevelSourceLimits) {
		return false
	}
	return have.Transfer.IsPending() && string(have.Sponsor) != o.GetSponsor()
}

// changedHere returns the outcome for an object that something other than an import has changed.
// Values of the source that the object never had are reported as a loss.
func (m *importer) changedHere(roid registry.ROID, changed ImportFacts, differing versionComparison) ImportOutcome {
	wasAsTold := false
	m.tx.History(roid, func(v *store.Version) bool {
		wasAsTold = m.wrote(v) && differing(v) == 0
		return !wasAsTold && m.wrote(v)
	})
	if !m.has(registry.LevelOneImport) {
		return m.changedHereAtLevel7(changed, wasAsTold)
	}
	if !m.isImportedObject(roid) {
		return m.stays(changed, "it was made here, and not by an import")
	}
	if untaken := m.untakenFacts(roid, changed, differing); untaken != 0 {
		return m.stays(untaken, "it has been changed here since it was imported, so it does not get these values "+
			"from the files; have its registrar or staff set them")
	}
	text := "it has been changed here since it was imported, and differs from the files in: %s"
	if !wasAsTold && m.writer != nil { // the text in stored results must not change
		text += "; the files have values that it never had, and those are not taken either"
	}
	m.remark(text, changed).Field = RemarkChangedHere
	return ImportPresent
}

func (m *importer) wasCorrected(changed ImportFacts) ImportOutcome {
	m.remark(RemarkCorrected+"%s", changed)
	return ImportCorrected
}

// reportKeptROID reports that the source has another ROID for an object, since a correction changes none.
func (m *importer) reportKeptROID(o *fsmpb.ImportedObject, have, told registry.ROID) {
	if o.GetRoid() != "" && have != told {
		m.lose(LossROID, "it keeps the ROID %s of the first import", have)
	}
}

// correctDomain compares an existing domain with the source, and corrects it unless it is
// protected.
func (m *importer) correctDomain(tld *registry.TLD, o *fsmpb.ImportedObject, have, told *registry.Domain) (ImportOutcome, error) {
	m.reportKeptROID(o, have.ROID, told.ROID)
	m.keepDeadline(have, told)
	if m.has(registry.LevelOneImport) {
		keepEstimates(o, have, told)
	}
	facts := m.domainFacts()
	untold := omittedFacts(o) | m.partlyTaken(o, have, told)
	if told.PriceClass != "" {
		untold &^= FactPrices
	}
	if m.endsTransfer(o, have) {
		untold &^= FactState
	}
	next, changed := corrected(facts, have, completedDomain(o, have, told), untold)
	if changed == 0 {
		m.reportUnpriced(tld, o, have)
		m.reportMissingHolder(tld, have)
		if !have.ExpiryGraceEndsAt.IsZero() && !have.ExpiryGraceEndsAt.Equal(told.ExpiryGraceEndsAt) && told.PausedAt.IsZero() && m.isUntouched(have.ROID) {
			// repeat the first run's finding, since this report replaces that run's
			m.reportExpired(tld, have, have.ExpiryGraceEndsAt)
		}
		if o.GetVariantOrigin() != "" && m.isUntouched(have.ROID) && checkImportMayChange(m.tx, have) == nil && m.linkVariants(o, have) {
			return m.wasCorrected(FactIDN), nil
		}
		return ImportPresent, nil
	}
	differing := func(v *store.Version) ImportFacts {
		d := v.Domain()
		_, changed := corrected(facts, d, completedDomain(o, d, told), untold)
		return changed
	}
	switch protection := checkImportMayChange(m.tx, have); {
	case !m.isUntouched(have.ROID):
		return m.changedHere(have.ROID, changed, differing), nil
	case changed&FactRegistrant != 0 && m.wasChangedHere(have.Registrant):
		return m.stays(changed, "its registrant has been changed here since it was imported"), nil
	case have.Pending != nil || IsUngranted(next):
		return m.stays(changed, "a request for it waits for staff, here or in the file"), nil
	case protection != nil:
		return m.stays(changed, errorRule(protection)), nil
	}
	if err := cmp.Or(m.requireCurrency(tld, next.Sponsor), checkGlueMayChange(m.tx, have, next), checkOnePersonMayCorrect(m.tx, tld, have, next)); err != nil {
		return m.stays(changed, errorRule(err)), nil
	}
	if next.Phase != registry.PhaseNone {
		next.ExpiryGraceEndsAt = time.Time{}
	}
	m.reportUnpriced(tld, o, next)
	m.beginOverdue(tld, next)
	m.planned.domain = next
	m.linkVariants(o, have)
	if m.writer != nil {
		return m.wasCorrected(changed), m.writer.putImportedDomain(tld, have, next)
	}
	return m.wasCorrected(changed), nil
}

// wasChangedHere reports whether a contact came by an import, and something else has changed it since.
func (m *importer) wasChangedHere(id registry.ContactID) bool {
	c, found := m.tx.Contact(id)
	return found && m.has(registry.LevelOneImport) && m.isImportedObject(c.ROID) && !m.isUntouched(c.ROID)
}

// checkGlueMayChange refuses other addresses for name servers that are attributes of the domain, if
// protected names use them.
func checkGlueMayChange(tx *store.ReadTx, have, next *registry.Domain) error {
	for _, link := range (&domainChange{old: have, next: next}).reach(nil, effectDelegation).links {
		if err := checkUsersMayChange(tx, link); err != nil {
			return err
		}
	}
	return nil
}

// checkOnePersonMayCorrect refuses a correction whose effects need a second person, such as lifting a
// server status or taking the name out of the zone.
func checkOnePersonMayCorrect(tx *store.ReadTx, tld *registry.TLD, have, next *registry.Domain) error {
	unmoved := *next
	unmoved.Sponsor = have.Sponsor // the effect of a transfer would hide the others
	effects := domainEffects(have, &unmoved) | parkingEffects(tx, have, next)
	rules := tx.ApprovalRules()
	// the new registrant's checks can start or end a hold
	if registrant, found := tx.Contact(next.Registrant); found && have.Registrant.Key() != next.Registrant.Key() {
		wasHeld := have.Verification.Holds()
		isHeld := policy.DeadlineOf(tld, next.Verification, registrant.Checks, tx.Now()).Holds()
		effects |= When(wasHeld && !isHeld, EffectUnlock) | When(isHeld && !wasHeld, effectHold)
	}
	if slices.ContainsFunc(groupsOfEffects(effects), rules.Asks) && !isBeingImported(tx, have) {
		return Refuse(registry.CodeStatusProhibits, "name", string(have.Name), "the correction needs a second person's approval")
	}
	return nil
}

// checkUsersMayChange refuses an import's change of a host or contact that a protected name uses.
func checkUsersMayChange(tx *store.ReadTx, link registry.ObjectLink) (err error) {
	if name, found := tx.LockedUser(link); found {
		return Refuse(registry.CodeStatusProhibits, "name", link.ID, "%s uses the %s and is locked", name, link.Kind)
	}
	if rules := tx.ApprovalRules(); !rules.Asks(registry.ApproveNames) {
		return nil
	}
	users := 0
	tx.EachUser(link, func(name registry.DomainName) bool {
		d, found := tx.Domain(name)
		if users++; users > maxAffectedRead || (found && !isBeingImported(tx, d)) {
			err = Refuse(registry.CodeStatusProhibits, "name", link.ID, "%s uses the %s, and a change of that name takes a second person", name, link.Kind)
		}
		return err == nil
	})
	return err
}

// correctContact compares an existing contact with the source, and corrects it unless it is
// protected.
func (m *importer) correctContact(o *fsmpb.ImportedObject, have, told *registry.Contact) ImportOutcome {
	m.reportLostWishes(o, have, told)
	facts := contactFacts(o)
	untold := omittedFacts(o)
	if have.Transfer.IsPending() && have.Sponsor != told.Sponsor {
		untold &^= FactState
	}
	next, changed := corrected(facts, have, completedContact(o, have, told), untold)
	differing := func(v *store.Version) ImportFacts {
		c := v.Contact()
		_, changed := corrected(facts, c, completedContact(o, c, told), untold)
		return changed
	}
	switch {
	case changed == 0:
		return ImportPresent
	case !m.isUntouched(have.ROID):
		return m.changedHere(have.ROID, changed, differing)
	case m.hasErasedVersion(have.ROID):
		return m.stays(changed, "former values of it have been erased, and the file may have those")
	}
	if err := checkUsersMayChange(m.tx, contactLink(have)); err != nil {
		return m.stays(changed, errorRule(err))
	}
	if lacksChecks(o) {
		endChangedChecks(m.tx, have, next)
	}
	m.reportDueTransfer(next.Transfer)
	if m.writer != nil {
		m.writer.PutContact(have, next)
	}
	return m.wasCorrected(changed)
}

// isCorrectionOf reports whether the host in the file is a correction of the host that is here. A
// host without addresses and with another ROID is not, because it may be another registry's
// external host for the same server.
func (m *importer) isCorrectionOf(have, told *registry.Host) bool {
	return m.has(registry.LevelImportCorrection) && (have.ROID == told.ROID || (len(have.Addresses) > 0 && len(told.Addresses) > 0)) &&
		have.Superordinate == told.Superordinate && (len(have.Addresses) > 0 || len(told.Addresses) == 0) && m.isUntouched(have.ROID)
}

// correctHost compares an existing host with the source, and corrects it unless it is protected. It
// never removes all addresses, because the registry of another TLD has the same host without any.
func (m *importer) correctHost(o *fsmpb.ImportedObject, have, told *registry.Host) ImportOutcome {
	// A host that was first imported without addresses was another registry's external host for the
	// server. sharedHost has reported that already.
	if m.has(registry.LevelOneImport) && have.ROID != told.ROID && len(m.firstVersion(have.ROID).Host().Addresses) > 0 {
		m.reportKeptROID(o, have.ROID, told.ROID)
	}
	untold := omittedFacts(o)
	if len(told.Addresses) == 0 {
		untold |= FactAddresses | FactTTLs
	}
	above, isBelow := m.tx.Domain(have.Superordinate)
	if isBelow { // the host follows its domain, which comes later
		untold |= FactSponsor
	}
	next, changed := corrected(hostFacts(), have, completedHost(o, have, told), untold)
	if changed == 0 {
		return ImportPresent
	}
	err := checkUsersMayChange(m.tx, registry.ObjectLink{Kind: registry.KindHost, ID: string(have.Name)})
	if isBelow {
		err = cmp.Or(checkImportMayChange(m.tx, above), err)
		if above.Sponsor != told.Sponsor && !m.isUntouched(above.ROID) {
			return m.stays(changed, string(above.Name)+" is registered here for another registrar")
		}
	}
	if err != nil {
		return m.stays(changed, errorRule(err))
	}
	m.putHost(have, next)
	return m.wasCorrected(changed)
}

// correctRegistrar updates a registrar from the file, if an import created the registrar and nobody
// has changed it. It never clears a value, because for most registrars the files have only the id
// that their objects name.
func (m *importer) correctRegistrar(have *registry.Registrar, c *fsmpb.RegistrarCreate) ImportOutcome {
	next := *have
	next.Name = cmp.Or(c.GetName(), have.Name)
	next.Email = cmp.Or(c.GetEmail(), have.Email)
	next.URL = cmp.Or(c.GetUrl(), have.URL)
	next.IANAID = cmp.Or(c.GetIanaId(), have.IANAID)
	changePublic(&next.Public, c.GetPublic())
	isSame := next.Name == have.Name && next.Email == have.Email && next.URL == have.URL && next.IANAID == have.IANAID &&
		proto.Equal(PublicToProto(&next.Public), PublicToProto(&have.Public))
	if isSame || !m.has(registry.LevelImportCorrection) || !m.isUntouched(have.ROID) {
		return ImportPresent
	}
	if m.writer != nil {
		m.writer.tx.PutRegistrar(&next)
	}
	m.remark(RemarkCorrected + "name, number or addresses")
	return ImportCorrected
}
