package core

import (
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// A fact (see ImportFacts) is replaced as a whole, but a table may have only some of the fact's
// columns. So the source's values are first completed with the values that the object has here.

// ImportColumns is a set of values that are each a part of one of the ImportFacts. The numbers are
// in the log, from registry.LevelImportColumns on.
type ImportColumns uint32

// The columns.
const (
	ColumnCreator ImportColumns = 1 << iota
	ColumnUpdater
	ColumnUpdatedAt
	ColumnTransferredAt
	ColumnExpiresAt
	ColumnAdmin
	ColumnTech
	ColumnBilling
	// ColumnGlue stands for the addresses of those host attributes that come without any.
	ColumnGlue
	ColumnDS
	ColumnKey
	ColumnMaxSigLife
	ColumnTTLNS
	ColumnTTLDS
	ColumnTTLA
	ColumnTTLAAAA
	ColumnFormerName
	ColumnVoice
	ColumnVoiceExtension
	ColumnFax
	ColumnFaxExtension
	ColumnAdditionalEmail
	ColumnDisclosed
	ColumnNotDisclosed
	ColumnKind
	ColumnIdentity
	ColumnCheck
	ColumnUnconfirmedEmail
)

func lacksColumn(o *fsmpb.ImportedObject, column ImportColumns) bool {
	return ImportColumns(o.GetUntoldColumns())&column != 0
}

// lacksChecks reports whether the source says nothing about a contact's checks.
func lacksChecks(o *fsmpb.ImportedObject) bool {
	return omittedFacts(o)&FactChecks != 0 || lacksColumn(o, ColumnCheck)
}

// keepIfOmitted sets a value to the one that is here if the source lacks its column.
func keepIfOmitted[V any](o *fsmpb.ImportedObject, column ImportColumns, told *V, have V) {
	if lacksColumn(o, column) {
		*told = have
	}
}

func completeProvenance(o *fsmpb.ImportedObject, have, told *registry.Provenance) {
	if have.Creator != have.Sponsor { // otherwise the creator may be just the default, which follows the sponsor
		keepIfOmitted(o, ColumnCreator, &told.Creator, have.Creator)
	}
	keepIfOmitted(o, ColumnUpdater, &told.Updater, have.Updater)
	keepIfOmitted(o, ColumnUpdatedAt, &told.UpdatedAt, have.UpdatedAt)
	keepIfOmitted(o, ColumnTransferredAt, &told.TransferredAt, have.TransferredAt)
}

func completedTTLs(o *fsmpb.ImportedObject, have, told registry.TTLs) registry.TTLs {
	columns := map[registry.RecordType]ImportColumns{
		registry.RecordNS: ColumnTTLNS, registry.RecordDS: ColumnTTLDS, registry.RecordA: ColumnTTLA, registry.RecordAAAA: ColumnTTLAAAA,
	}
	for _, ttl := range have {
		if lacksColumn(o, columns[ttl.Type]) {
			told = told.With(ttl)
		}
	}
	return told
}

func completedHost(o *fsmpb.ImportedObject, have, told *registry.Host) *registry.Host {
	h := *told
	completeProvenance(o, &have.Provenance, &h.Provenance)
	keepIfOmitted(o, ColumnFormerName, &h.FormerName, have.FormerName)
	h.TTLs = completedTTLs(o, have.TTLs, h.TTLs)
	return &h
}

func completedDomain(o *fsmpb.ImportedObject, have, told *registry.Domain) *registry.Domain {
	d := *told
	completeProvenance(o, &have.Provenance, &d.Provenance)
	keepIfOmitted(o, ColumnExpiresAt, &d.ExpiresAt, have.ExpiresAt)
	keepIfOmitted(o, ColumnMaxSigLife, &d.MaxSigLifeSeconds, have.MaxSigLifeSeconds)
	if len(d.DS)+len(d.Keys) == 0 { // a domain has only one of the two
		keepIfOmitted(o, ColumnDS, &d.DS, have.DS)
		keepIfOmitted(o, ColumnKey, &d.Keys, have.Keys)
	}
	d.TTLs, d.Contacts = completedTTLs(o, have.TTLs, d.TTLs), completedRoles(o, have.Contacts, d.Contacts)
	d.HostAttributes = slices.Clone(d.HostAttributes)
	for i, server := range d.HostAttributes {
		at := slices.IndexFunc(have.HostAttributes, func(held registry.HostAttribute) bool { return held.Name == server.Name })
		if at >= 0 && len(server.Addresses) == 0 {
			keepIfOmitted(o, ColumnGlue, &d.HostAttributes[i], have.HostAttributes[at])
		}
	}
	return &d
}

func completedRoles(o *fsmpb.ImportedObject, have, told []registry.DomainContact) []registry.DomainContact {
	columns := map[registry.ContactRole]ImportColumns{registry.RoleAdmin: ColumnAdmin, registry.RoleTech: ColumnTech, registry.RoleBilling: ColumnBilling}
	isUntold := func(c registry.DomainContact) bool { return lacksColumn(o, columns[c.Role]) }
	if !slices.ContainsFunc(have, isUntold) {
		return told
	}
	all := slices.DeleteFunc(slices.Clone(have), func(c registry.DomainContact) bool { return !isUntold(c) && !slices.Contains(told, c) })
	for _, c := range told {
		if !slices.Contains(all, c) {
			all = append(all, c)
		}
	}
	return all
}

func completedContact(o *fsmpb.ImportedObject, have, told *registry.Contact) *registry.Contact {
	c := *told
	completeProvenance(o, &have.Provenance, &c.Provenance)
	completePhone(o, ColumnVoice, ColumnVoiceExtension, have.Voice, &c.Voice)
	completePhone(o, ColumnFax, ColumnFaxExtension, have.Fax, &c.Fax)
	keepIfOmitted(o, ColumnKind, &c.Kind, have.Kind)
	keepIfOmitted(o, ColumnIdentity, &c.Identity, have.Identity)
	keepIfOmitted(o, ColumnCheck, &c.Checks, have.Checks)
	// The additional address is dropped when the first address changes, because it could otherwise
	// keep getting the mail.
	if c.AdditionalEmail.Address == "" && c.Email == have.Email {
		keepIfOmitted(o, ColumnAdditionalEmail, &c.AdditionalEmail, have.AdditionalEmail)
	}
	// a placeholder address is marked only for as long as it is in use
	if !c.HasUnconfirmedEmail && have.Email != o.GetStandInEmail() {
		keepIfOmitted(o, ColumnUnconfirmedEmail, &c.HasUnconfirmedEmail, have.HasUnconfirmedEmail)
	}
	c.Disclose, _ = completedWishes(o, have.Disclose, c.Disclose)
	return &c
}

func completePhone(o *fsmpb.ImportedObject, number, extension ImportColumns, have registry.Phone, told *registry.Phone) {
	keepIfOmitted(o, number, &told.Number, have.Number)
	if told.Number != "" {
		keepIfOmitted(o, extension, &told.Extension, have.Extension)
	}
}

// completedWishes merges disclosure preferences, and keeps the stored list if the source has no
// column for it. A contact has only one list (RFC 5733 section 2.9). So if there would be two, it
// keeps the list of withheld fields, and isLoss reports that the other list is lost.
func completedWishes(o *fsmpb.ImportedObject, have, told *registry.Disclose) (_ *registry.Disclose, isLoss bool) {
	switch {
	case have == nil, have.Flag && !lacksColumn(o, ColumnDisclosed), !have.Flag && !lacksColumn(o, ColumnNotDisclosed):
		return told, false
	case told == nil:
		return have, false
	}
	rest := slices.DeleteFunc(slices.Clone(have.Fields), func(field string) bool { return slices.Contains(told.Fields, field) })
	if len(rest) == 0 || !told.Flag {
		return told, len(rest) > 0
	}
	return &registry.Disclose{Fields: rest}, true
}

func (m *importer) reportLostWishes(o *fsmpb.ImportedObject, have, told *registry.Contact) {
	if _, isLoss := completedWishes(o, have.Disclose, told.Disclose); isLoss {
		m.lose(LossDisclosure, "the table has only one of disclosed and not_disclosed, and the contact has the other list here: "+
			"it keeps what is withheld; give both columns to replace the list")
	}
}
