package core

import (
	"slices"
	"strings"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// ImportFacts is a set of the parts of an object that a corrected file replaces, each as a whole.
// The numbers are in the log.
type ImportFacts uint32

// The facts.
const (
	FactSponsor ImportFacts = 1 << iota
	FactCreation
	FactUpdate
	// FactState covers values that depend on each other: statuses, periods, transfer and registry
	// lock.
	FactState
	FactTerm
	FactRegistrant
	FactContacts
	FactNameServers
	FactSecurity
	FactTTLs
	FactIDN
	FactPrices
	FactAddresses
	FactPostal
	FactVoice
	FactFax
	FactEmail
	FactDisclosure
	FactIdentity
	FactChecks
	// FactHold is clientHold alone, which a zone file provides without the rest of FactState.
	FactHold

	// AllFacts has every bit set, so it includes the facts that later versions add.
	AllFacts = ^ImportFacts(0)
)

// String lists the facts in words.
func (f ImportFacts) String() string {
	var words []string
	for i, word := range []string{
		"registrar", "creation", "last update", "statuses and periods", "expiry", "registrant", "contacts", "name servers", "DNSSEC data",
		"TTLs", "IDN table", "price class", "addresses", "postal address", "telephone", "fax", "e-mail", "disclosure", "identity", "checks", "hold",
	} {
		if f&(1<<i) != 0 {
			words = append(words, word)
		}
	}
	return strings.Join(words, ", ")
}

// fact says how one of the ImportFacts is compared (same) and copied (take) for objects of type T.
type fact[T any] struct {
	name ImportFacts
	same func(have, told *T) bool
	take func(next, told *T)
}

// valueFact is a fact that is one comparable field.
func valueFact[T any, V comparable](name ImportFacts, field func(*T) *V) fact[T] {
	return fact[T]{name, func(a, b *T) bool { return *field(a) == *field(b) }, func(a, b *T) { *field(a) = *field(b) }}
}

// listFact is a fact that is one list.
func listFact[T any, L ~[]V, V comparable](name ImportFacts, field func(*T) *L) fact[T] {
	return fact[T]{name, func(a, b *T) bool { return slices.Equal(*field(a), *field(b)) }, func(a, b *T) { *field(a) = *field(b) }}
}

// corrected returns a copy of have with the facts from told, except for the facts in untold.
// changed is the set of facts that differed.
func corrected[T any](facts []fact[T], have, told *T, untold ImportFacts) (_ *T, changed ImportFacts) {
	next := *have
	for _, f := range facts {
		if f.name&untold == 0 && !f.same(have, told) {
			f.take(&next, told)
			changed |= f.name
		}
	}
	return &next, changed
}

func provenanceFacts[T any](of func(*T) *registry.Provenance) []fact[T] {
	return []fact[T]{
		valueFact(FactSponsor, func(o *T) *registry.RegistrarID { return &of(o).Sponsor }),
		{
			FactCreation,
			func(a, b *T) bool { return of(a).Creator == of(b).Creator && of(a).CreatedAt.Equal(of(b).CreatedAt) },
			func(a, b *T) { of(a).Creator, of(a).CreatedAt = of(b).Creator, of(b).CreatedAt },
		},
		{
			FactUpdate,
			func(a, b *T) bool {
				return of(a).Updater == of(b).Updater && of(a).UpdatedAt.Equal(of(b).UpdatedAt) && of(a).TransferredAt.Equal(of(b).TransferredAt)
			},
			func(a, b *T) {
				of(a).Updater, of(a).UpdatedAt, of(a).TransferredAt = of(b).Updater, of(b).UpdatedAt, of(b).TransferredAt
			},
		},
	}
}

func sameImportedTransfer(a, b *registry.Transfer) bool {
	if a == nil || b == nil {
		return a == b
	}
	return a.Status == b.Status && a.Requester == b.Requester && a.Losing == b.Losing && a.RequestedAt.Equal(b.RequestedAt) &&
		(!a.IsPending() || (a.ActAt.Equal(b.ActAt) && a.ExpiresAt.Equal(b.ExpiresAt))) // an import may have ended it
}

// sameEnd reports whether a period ends when the source says, or has another end only because the
// import moved it.
func (m *importer) sameEnd(have, told time.Time, of *registry.Domain) bool {
	return have.Equal(told) || (m.mirror == nil && (told.IsZero() || m.isOverdue(told))) || !of.PausedAt.IsZero()
}

// sameTransfer reports whether a domain's transfer is as the source has it, or differs only by a
// later date that the import gave it.
func (m *importer) sameTransfer(have, told *registry.Transfer) bool {
	if m.mirror == nil && have.IsPending() && told.IsPending() && m.isOverdue(have.ActAt) && have.ActAt.After(told.ActAt) {
		moved := *told
		moved.ActAt = have.ActAt
		told = &moved
	}
	return sameImportedTransfer(have, told)
}

func (m *importer) sameState(a, b *registry.Domain) bool {
	sameGrace := func(x, y registry.Grace) bool { return x.Kind == y.Kind && m.sameEnd(x.EndsAt, y.EndsAt, b) }
	return slices.Equal(a.Statuses, b.Statuses) && a.HasRegistryLock == b.HasRegistryLock && m.sameTransfer(a.Transfer, b.Transfer) &&
		m.sameDeadline(a.Verification, b.Verification) && a.Phase == b.Phase &&
		m.sameEnd(a.PhaseEndsAt, b.PhaseEndsAt, b) && slices.EqualFunc(a.Graces, b.Graces, sameGrace)
}

func takeState(a, b *registry.Domain) {
	a.Statuses = b.Statuses
	a.CaseStatuses = b.CaseStatuses
	a.OwnUnderCase = b.OwnUnderCase
	a.HasRegistryLock = b.HasRegistryLock
	a.Transfer = b.Transfer
	a.Graces = b.Graces
	a.Phase = b.Phase
	a.PhaseEndsAt = b.PhaseEndsAt
	a.PausedAt = b.PausedAt
	a.ExpiryGraceEndsAt = b.ExpiryGraceEndsAt
	a.RestoreRequestedAt = b.RestoreRequestedAt
	a.RedemptionEndsAt = b.RedemptionEndsAt
	a.Verification = b.Verification
}

func (m *importer) sameHold(a, b *registry.Domain) bool {
	return !m.has(registry.LevelOneImport) || a.Statuses.Has(registry.StatusClientHold) == b.Statuses.Has(registry.StatusClientHold)
}

func takeHold(a, b *registry.Domain) {
	a.Statuses = a.Statuses.Without(registry.StatusClientHold)
	if b.Statuses.Has(registry.StatusClientHold) {
		a.Statuses = a.Statuses.With(registry.StatusClientHold)
	}
}

func (m *importer) domainFacts() []fact[registry.Domain] {
	type domain = registry.Domain
	return append(provenanceFacts(func(d *domain) *registry.Provenance { return &d.Provenance }),
		fact[domain]{FactState, m.sameState, takeState},
		fact[domain]{FactHold, m.sameHold, takeHold},
		fact[domain]{
			FactTerm,
			func(a, b *domain) bool {
				return a.ExpiresAt.Equal(b.ExpiresAt) && m.sameEnd(a.ExpiryGraceEndsAt, b.ExpiryGraceEndsAt, b)
			},
			func(a, b *domain) { a.ExpiresAt, a.ExpiryGraceEndsAt = b.ExpiresAt, b.ExpiryGraceEndsAt },
		},
		valueFact(FactRegistrant, func(d *domain) *registry.ContactID { return &d.Registrant }),
		listFact(FactContacts, func(d *domain) *[]registry.DomainContact { return &d.Contacts }),
		fact[domain]{FactNameServers, sameNameServers, func(a, b *domain) { a.NameServers, a.HostAttributes = b.NameServers, b.HostAttributes }},
		fact[domain]{
			FactSecurity,
			func(a, b *domain) bool { return sameSecurity(a, b) && a.MaxSigLifeSeconds == b.MaxSigLifeSeconds },
			func(a, b *domain) { a.DS, a.Keys, a.MaxSigLifeSeconds = b.DS, b.Keys, b.MaxSigLifeSeconds },
		},
		listFact(FactTTLs, func(d *domain) *registry.TTLs { return &d.TTLs }),
		valueFact(FactIDN, func(d *domain) *registry.IDN { return &d.IDN }),
		fact[domain]{
			FactPrices,
			func(a, b *domain) bool {
				return a.PriceClass == b.PriceClass && a.Agreed.RenewMinor == b.Agreed.RenewMinor && a.Agreed.RestoreMinor == b.Agreed.RestoreMinor
			},
			func(a, b *domain) { a.PriceClass, a.Agreed = b.PriceClass, b.Agreed },
		},
	)
}

func hostFacts() []fact[registry.Host] {
	type host = registry.Host
	return append(provenanceFacts(func(h *host) *registry.Provenance { return &h.Provenance }),
		listFact(FactState, func(h *host) *registry.Statuses { return &h.Statuses }),
		fact[host]{FactAddresses, func(a, b *host) bool { return slices.Equal(a.Addresses, b.Addresses) }, func(a, b *host) { a.Addresses = b.Addresses }},
		listFact(FactTTLs, func(h *host) *registry.TTLs { return &h.TTLs }),
	)
}

func contactFacts(o *fsmpb.ImportedObject) []fact[registry.Contact] {
	type contact = registry.Contact
	factOfMark := FactChecks
	if o.GetStandInEmail() != "" && lacksColumn(o, ColumnUnconfirmedEmail) {
		factOfMark = FactEmail
	}
	return append(provenanceFacts(func(c *contact) *registry.Provenance { return &c.Provenance }),
		fact[contact]{
			FactState,
			func(a, b *contact) bool {
				return slices.Equal(a.Statuses, b.Statuses) && sameImportedTransfer(a.Transfer, b.Transfer)
			},
			func(a, b *contact) { a.Statuses, a.Transfer = b.Statuses, b.Transfer },
		},
		fact[contact]{
			FactPostal,
			func(a, b *contact) bool { return hasSameData(&contact{Postal: a.Postal}, &contact{Postal: b.Postal}) },
			func(a, b *contact) { a.Postal = b.Postal },
		},
		valueFact(FactVoice, func(c *contact) *registry.Phone { return &c.Voice }),
		valueFact(FactFax, func(c *contact) *registry.Phone { return &c.Fax }),
		valueFact(FactEmail, func(c *contact) *string { return &c.Email }),
		valueFact(FactEmail, func(c *contact) *registry.AdditionalEmail { return &c.AdditionalEmail }),
		fact[contact]{FactDisclosure, func(a, b *contact) bool { return sameWishes(a.Disclose, b.Disclose) }, func(a, b *contact) { a.Disclose = b.Disclose }},
		valueFact(FactIdentity, func(c *contact) *registry.ContactKind { return &c.Kind }),
		valueFact(FactIdentity, func(c *contact) *registry.IdentityNumber { return &c.Identity }),
		listFact(FactChecks, func(c *contact) *registry.ContactChecks { return &c.Checks }),
		valueFact(factOfMark, func(c *contact) *bool { return &c.HasUnconfirmedEmail }),
	)
}
