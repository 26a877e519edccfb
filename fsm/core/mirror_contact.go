package core

import (
	"cmp"
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

func (m *mirror) takeContact(o *fsmpb.ImportedObject) (ImportOutcome, error) {
	roid, replaced, err := m.identifyContact(o)
	if err != nil {
		return 0, err
	}
	m.scrubAgain(roid)
	var have *registry.Contact
	if _, id, isHere := m.tx.ROID(roid); isHere {
		have, _ = m.tx.Contact(registry.ContactID(id))
	}
	if have == nil && m.hasErasure(roid) {
		m.remark("it has been erased here, and stays so")
		return ImportDeleted, nil
	}
	if have == nil && m.staysErased(roid) {
		return ImportDeleted, nil
	}
	id, err := registry.ParseContactID(o.GetKey())
	switch {
	case have != nil:
		id = have.ID
	case replaced != nil && replaced.ID == id:
	case err != nil || m.tx.HasContact(id):
		if id = OtherContactID(o); m.tx.HasContact(id) {
			return 0, Refuse(registry.CodeObjectExists, "id", string(id), "the contact id is taken")
		}
	}
	as, told := store.Mirrored{ROID: roid}, m.sourceContact(o, roid, id)
	if string(id) != o.GetKey() {
		as.OtherID = id
		m.lose(LossContactID, "its id is %s here: its own is taken, or not 3 to 16 printable ASCII characters", id)
	}
	if have != nil {
		return m.recordMirrored(o, as, m.updateContact(o, have, told)), nil
	}
	if replaced != nil && replaced.ID == id {
		m.removeReplaced(replaced)
	}
	if r := m.writer; r != nil {
		r.tx.AvoidROID(roid)
		r.PutContact(nil, told)
	}
	return m.recordMirrored(o, as, ImportCreated), nil
}

// identifyContact returns the ROID that the contact has or gets here. If the source has given the
// id to a new contact, replaced is the former contact, unless that contact must be kept.
func (m *mirror) identifyContact(o *fsmpb.ImportedObject) (_ registry.ROID, replaced *registry.Contact, _ error) {
	known, isKnown := m.mirrored(o)
	if isKnown && string(known.ROID) == o.GetRoid() {
		return known.ROID, nil, nil
	}
	roid, first, err := m.identify(o, repositorySuffixOf(m.tx))
	if err != nil {
		return "", nil, err
	}
	if !isKnown {
		if first != nil {
			return roid, nil, m.requireSamePerson(o, roid)
		}
		earlier, _, err := m.earlierContact(o)
		return cmp.Or(earlier, roid), nil, err
	}
	former, isHere := m.mirroredContact(o, known)
	// A file that gains ROIDs, or corrects dates, must not bring an erased contact back as a new one.
	if (m.hasErasure(known.ROID) && m.existedAt(o, known.ROID)) || (isHere && !isSuccessor(o, roid, &former.Provenance)) {
		return known.ROID, nil, nil
	}
	if isHere && m.isOnlyOurs(former) && m.mayUnlink(former) {
		replaced = former
	}
	return roid, replaced, nil
}

// mayUnlink reports whether one command can remove a contact from all domains that use it, and
// whether all of them are in this TLD.
func (m *mirror) mayUnlink(c *registry.Contact) bool {
	users := m.tx.ContactUsers(c.ID, maxRenameUsers+1)
	return len(users) <= maxRenameUsers && !m.tx.ContactIsOfOrg(c.ID) &&
		!slices.ContainsFunc(users, func(user registry.DomainName) bool { return user.Parent() != m.tld.Name })
}

// removeReplaced deletes a contact whose id the source has given to a new contact. Domains link to
// contacts by id, so their links are removed first. Domains that use the new contact in the source
// get it when their own rows are imported.
func (m *mirror) removeReplaced(c *registry.Contact) {
	r := m.writer
	for _, user := range m.tx.ContactUsers(c.ID, maxRenameUsers) {
		m.remark("it replaces another contact of this id, which %s loses", user)
		if r == nil {
			continue
		}
		d, _ := r.tx.Domain(user) // the index has it
		next := *d
		next.Contacts = slices.DeleteFunc(slices.Clone(d.Contacts), func(link registry.DomainContact) bool { return link.ID.Key() == c.ID.Key() })
		if d.Registrant.Key() == c.ID.Key() {
			next.Registrant = ""
			next.Verification = nil
		}
		r.setDelegation(d, &next)
		if !next.FirstDueAt().Equal(d.FirstDueAt()) {
			r.tx.ForgetParked(user)
		}
	}
	if r != nil {
		r.PutContact(c, nil)
	}
}

// hasErasure reports whether values of the contact have been erased, or ticks are about to do that.
func (m *mirror) hasErasure(roid registry.ROID) bool {
	return m.tx.IsErased(roid) || m.hasErasedVersion(roid) || m.tx.IsBeingErased(roid)
}

func (m *mirror) mirroredContact(o *fsmpb.ImportedObject, known store.Mirrored) (*registry.Contact, bool) {
	c, found := m.tx.Contact(cmp.Or(known.OtherID, registry.ContactID(o.GetKey())))
	return c, found && c.ROID == known.ROID
}

// isOnlyOurs reports whether a contact came with this TLD's imports, and no other TLD needs it.
func (m *mirror) isOnlyOurs(c *registry.Contact) bool {
	return m.cameByMirror(c.ROID) && len(m.tx.Followers(registry.KindContact, string(c.ID), c.ROID)) == 1 && !mayHaveLiveUser(m.tx, contactLink(c))
}

// cameByMirror reports whether an import created the object after one of the following TLDs began
// to follow.
func (m *mirror) cameByMirror(roid registry.ROID) bool {
	first := m.firstVersion(roid)
	for _, tld := range m.tx.TLDs() {
		if tld.IsFollowing() && first != nil && isImported(first) && !first.At.Before(tld.Following.Since) {
			return true
		}
	}
	return false
}

func (m *mirror) updateContact(o *fsmpb.ImportedObject, have, told *registry.Contact) ImportOutcome {
	untold := omittedFacts(o)
	if have.Transfer.IsPending() && have.Sponsor != told.Sponsor {
		untold &^= FactState
	}
	m.reportLostWishes(o, have, told)
	next, changed := mirrored(contactFacts(o), have, completedContact(o, have, told), untold)
	switch {
	case changed == 0:
		return ImportPresent
	case m.tx.IsErased(have.ROID) || (have.Email == registry.ErasedEmail && len(m.tx.UnmetErasures(have.ROID)) == 0):
		m.remark("it has been erased here, and stays so")
		return ImportPresent
	case m.hasErasure(have.ROID) && (!m.isUntouched(have.ROID) || !told.UpdatedAt.After(have.UpdatedAt)):
		return m.stays(changed,
			"former values of it have been erased, and the file may have those; give it a later updated_at, or have its registrar update it once the TLD is live")
	case mayHaveLiveUser(m.tx, contactLink(have)):
		return m.stays(changed, "names of a live TLD use it, or too many names to tell")
	case !m.cameByMirror(have.ROID) && !m.isUntouched(have.ROID):
		return m.stays(changed, "it was here before, and has been changed here")
	}
	if lacksChecks(o) {
		endChangedChecks(m.tx, have, next)
	}
	if m.writer != nil {
		m.writer.PutContact(have, next)
	}
	return ImportCorrected
}

func (m *mirror) removeContact(o *fsmpb.ImportedObject) ImportOutcome {
	known, isKnown := m.mirrored(o)
	switch c, isHere := m.mirroredContact(o, known); {
	case !isKnown:
		return ImportPresent
	case !isHere:
	case !m.isOnlyOurs(c):
		m.remark("the source no longer has it, and it stays for another TLD")
	case m.dryRun.GetIsInUse(), !m.isDryRun && m.tx.ContactIsLinked(c.ID):
		m.lose(LossOtherData, "the source no longer has it, and it stays because it is still in use")
		return ImportPresent
	case m.writer != nil:
		m.writer.PutContact(c, nil)
	}
	return m.forget(o)
}
