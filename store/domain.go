package store

import (
	"bytes"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"

	"cadastre/registry"
)

// Domain returns the registered domain of the name.
func (tx *ReadTx) Domain(name registry.DomainName) (*registry.Domain, bool) {
	value, ok := tx.get(tableDomain.key().tail(string(name)))
	if !ok {
		return nil, false
	}
	return decodeDomain(value), true
}

// HasDomain says whether the name is registered.
func (tx *ReadTx) HasDomain(name registry.DomainName) bool {
	return tx.has(tableDomain.key().tail(string(name)))
}

// PutDomain writes d with its indexes and history. old is the version that it replaces,
// nil for a new domain.
func (tx *Tx) PutDomain(old, d *registry.Domain) {
	row := encodeDomain(d)
	tx.set(tableDomain.key().tail(string(d.Name)), row)
	tx.countDomain(old, d)
	tx.countRegistrant(old, d)
	tx.moveSponsored(old, d)
	tx.moveOfRegistrar(requestedDomainKeys(old), requestedDomainKeys(d))
	tx.moveDomainIndexes(old, d)
	tx.noteDomainLeft(old, d)
	tx.moveGateIndexes(old, d)
	tx.moveAwaitedChecks(old, d)
	tx.moveSearchRows(domainSearchKeys(old), domainSearchKeys(d))
	tx.moveIdleUses(old, d)
	tx.addHistory(registry.KindDomain, d.ROID, string(d.Name), row)
}

// DeleteDomain removes d with its indexes; its history stays.
func (tx *Tx) DeleteDomain(d *registry.Domain) {
	tx.del(tableDomain.key().tail(string(d.Name)))
	tx.noteName(registry.KindDomain, string(d.Name), d.ROID)
	tx.countDomain(d, nil)
	tx.countRemoval(d)
	tx.countRegistrant(d, nil)
	tx.moveSponsored(d, nil)
	tx.moveOfRegistrar(requestedDomainKeys(d), nil)
	tx.noteEnded(registry.KindDomain, string(d.Name), d.ROID)
	tx.moveDomainIndexes(d, nil)
	tx.noteDomainLeft(d, nil)
	tx.moveGateIndexes(d, nil)
	tx.moveAwaitedChecks(d, nil)
	tx.moveSearchRows(domainSearchKeys(d), nil)
	tx.moveIdleUses(d, nil)
	tx.addHistory(registry.KindDomain, d.ROID, string(d.Name), nil)
}

// moveDomainIndexes writes only what differs: an index row has no content, so one that
// stays the same need not be touched and one that is new cannot have been there.
func (tx *Tx) moveDomainIndexes(old, d *registry.Domain) {
	before, after := domainIndexKeys(old), domainIndexKeys(d)
	contains := func(keys []key, k key) bool {
		return slices.ContainsFunc(keys, func(other key) bool { return bytes.Equal(other, k) })
	}
	for _, k := range before {
		if !contains(after, k) {
			tx.del(k)
			tx.recordLeftContact(k)
		}
	}
	for _, k := range after {
		if !contains(before, k) {
			tx.insert(k, nil)
		}
	}
}

// domainIndexKeys returns the index rows that a domain stands for.
func domainIndexKeys(d *registry.Domain) []key {
	if d == nil {
		return nil
	}
	keys := make([]key, 0, len(d.Contacts)+len(d.NameServers)+2) // with the registrant and the due time
	name := string(d.Name)
	if d.Registrant != "" {
		keys = append(keys, tableContactUse.key().str(d.Registrant.Key()).tail(name))
	}
	for _, c := range d.Contacts {
		keys = append(keys, tableContactUse.key().str(c.ID.Key()).tail(name))
	}
	for _, host := range d.NameServers {
		keys = append(keys, tableHostUse.key().str(string(host)).tail(name))
	}
	keys = append(keys, orgUseKeys(d.Orgs, registry.KindDomain, name)...)
	for i := range d.HostAttributes {
		// A name below the domain itself goes with it and needs no index.
		if at := d.HostAttributes[i].Name.AncestorWithLabels(d.Name.Labels()); at != d.Name && at.IsBelow(d.TLD) {
			keys = appendNewKey(keys, attributeUseKey(at).tail(name))
		}
	}
	if d.IDN.Key != "" {
		keys = append(keys, variantKey(d.TLD, d.IDN.Key).tail(name))
	}
	if at := d.FirstDueAt(); !at.IsZero() {
		keys = append(keys, dueKey(at, d.Name))
	}
	return appendCodeKey(keys, &d.AuthInfo, d.Sponsor, registry.KindDomain, name)
}

func encodeDomain(d *registry.Domain) []byte {
	return appendRow(make([]byte, 0, usualRowOctets), d, domainFields)
}

// These numbers are also read without domainFields.
const (
	fieldDomainTLD               = 13
	fieldDomainExpiresAt         = 14
	fieldDomainRegistrant        = 15
	fieldDomainContact           = 16
	fieldDomainNameServer        = 17
	fieldDomainGrace             = 18
	fieldDomainPhase             = 19
	fieldDomainTransfer          = 21
	fieldDomainHostAttribute     = 130
	fieldDomainExpiryGraceEndsAt = 131
	fieldDomainCaseStatus        = 140
	fieldDomainRedirect          = 142
	fieldDomainPausedAt          = 160
	fieldDomainDeadline          = 650

	// These are within a contact, a grace and a host attribute.
	fieldDomainContactID   = 2
	fieldGraceKind         = 1
	fieldGraceEndsAt       = 2
	fieldHostAttributeName = 1
)

func domainFields(f *fields, d *registry.Domain) {
	objectFields(f, &d.Provenance, &d.Statuses)
	authInfo(f, &d.AuthInfo)
	text(f, fieldObjectName, &d.Name)
	text(f, fieldDomainTLD, &d.TLD)
	f.time(fieldDomainExpiresAt, &d.ExpiresAt)
	text(f, fieldDomainRegistrant, &d.Registrant)
	messages(f, fieldDomainContact, &d.Contacts, func(f *fields, c *registry.DomainContact) {
		text(f, 1, &c.Role)
		text(f, fieldDomainContactID, &c.ID)
	})
	texts(f, fieldDomainNameServer, &d.NameServers)
	messages(f, fieldDomainGrace, &d.Graces, func(f *fields, g *registry.Grace) {
		number(f, fieldGraceKind, &g.Kind)
		f.time(fieldGraceEndsAt, &g.EndsAt)
		number(f, 3, &g.ChargeRow)
		f.time(210, &g.RevertsTo)
		number(f, 1100, &g.DropFeeRow)
	})
	number(f, fieldDomainPhase, &d.Phase)
	f.time(20, &d.PhaseEndsAt)
	optional(f, fieldDomainTransfer, &d.Transfer, transferFields)
	messages(f, 30, &d.DS, delegationSignerFields)
	messages(f, 31, &d.Keys, publicKeyFields)
	number(f, 32, &d.MaxSigLifeSeconds)
	f.time(33, &d.RedemptionEndsAt)
	f.time(34, &d.RestoreRequestedAt)
	messages(f, 45, &d.TTLs, ttlFields)
	text(f, 40, &d.PriceClass)
	messages(f, 120, &d.Orgs, orgLinkFields)
	messages(f, fieldDomainHostAttribute, &d.HostAttributes, func(f *fields, h *registry.HostAttribute) {
		text(f, fieldHostAttributeName, &h.Name)
		f.addresses(2, &h.Addresses)
	})
	f.time(fieldDomainExpiryGraceEndsAt, &d.ExpiryGraceEndsAt)
	f.flag(230, &d.ExpiryWaits)
	f.time(231, &d.WeekGivenFor)
	f.flag(232, &d.WaitsForRegistrar)
	f.flag(233, &d.IsDeletedByStaff)
	f.flag(1270, &d.EndedUngranted)
	text(f, 100, &d.IDN.Table)
	text(f, 101, &d.IDN.Key)
	phase(f, 110, &d.LaunchPhase)
	messages(f, 111, &d.ClaimsNotices, func(f *fields, n *registry.ClaimsNotice) {
		text(f, 1, &n.ID)
		text(f, 2, &n.ValidatorID)
		f.time(3, &n.NotAfter)
		f.time(4, &n.AcceptedAt)
	})
	optional(f, 1070, &d.Trademark, trademarkProofFields)
	texts(f, fieldDomainCaseStatus, &d.CaseStatuses)
	texts(f, 141, &d.OwnUnderCase)
	optional(f, fieldDomainRedirect, &d.Redirect, redirectFields)
	f.flag(143, &d.HasRegistryLock)
	f.time(144, &d.UnlockedUntil)
	optional(f, 146, &d.UnlockAsk, func(f *fields, a *registry.UnlockAsk) {
		text(f, 1, &a.Registrar)
		text(f, 2, &a.Person)
		number(f, 3, &a.Seconds)
		f.time(4, &a.At)
	})
	optional(f, 145, &d.Pending, pendingFields)
	agreedPrices(f, 150, &d.Agreed)
	agreedPrices(f, 151, &d.RestoreAgreed)
	f.time(fieldDomainPausedAt, &d.PausedAt)
	f.time(161, &d.PeriodsAsOf)
	optional(f, fieldDomainDeadline, &d.Verification, verificationDeadlineFields)
	f.time(590, &d.AutomaticDSAt)
	f.flag(591, &d.AutomationSuspended)
	f.time(592, &d.CDSSignedAt)
	f.time(593, &d.CSYNCSignedAt)
}

func pendingFields(f *fields, p *registry.PendingAction) {
	number(f, 1, &p.Need)
	number(f, 2, &p.Proposal)
	f.time(3, &p.EndsAt)
	actionFields(f, 4, &p.Action)
	number(f, 8, &p.Years)
	number(f, 9, &p.ReservedRow)
	f.bytes(10, &p.Update)
	f.flag(11, &p.IsDue)
	texts(f, 12, &p.ApprovedBy)
	f.bytes(13, &p.Links)
	f.signed(1100, &p.DropFeeMinor)
	f.flag(1101, &p.OpensReserved)
}

func decodeDomain(value []byte) *registry.Domain {
	d := &registry.Domain{}
	readTextRow("domain", value, d, domainFields)
	return d
}

func phase(f *fields, num protowire.Number, p *registry.Phase) {
	message(f, num, p, *p != registry.Phase{}, func(f *fields, p *registry.Phase) {
		text(f, 1, &p.Type)
		text(f, 2, &p.Name)
	})
}

func ttlFields(f *fields, t *registry.TTL) {
	text(f, 1, &t.Type)
	number(f, 2, &t.Seconds)
}

func transferFields(f *fields, t *registry.Transfer) {
	number(f, 1, &t.Status)
	text(f, 2, &t.Requester)
	f.time(3, &t.RequestedAt)
	text(f, 4, &t.Losing)
	f.time(5, &t.ActAt)
	number(f, 6, &t.PeriodYears)
	f.time(7, &t.ExpiresAt)
	number(f, 8, &t.ReservedRow)
	f.flag(9, &t.IsReviewed)
}

func agreedPrices(f *fields, num protowire.Number, p *registry.AgreedPrices) {
	message(f, num, p, !p.At.IsZero(), func(f *fields, p *registry.AgreedPrices) {
		f.signed(1, &p.RenewMinor)
		f.signed(2, &p.RestoreMinor)
		f.time(3, &p.At)
	})
}

func delegationSignerFields(f *fields, ds *registry.DelegationSigner) {
	number(f, 1, &ds.KeyTag)
	number(f, 2, &ds.Algorithm)
	number(f, 3, &ds.DigestType)
	f.bytes(4, &ds.Digest)
	optional(f, 5, &ds.Key, publicKeyFields)
}

func publicKeyFields(f *fields, key *registry.PublicKey) {
	number(f, 1, &key.Flags)
	number(f, 2, &key.Protocol)
	number(f, 3, &key.Algorithm)
	f.bytes(4, &key.Data)
}
