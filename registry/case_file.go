package registry

import (
	"slices"
	"time"
)

// These are the types of case files besides those of RFC 8590. To registrars they are custom cases.
const (
	CaseCourt = "court"
	CaseAbuse = "abuse"
	// CaseDispute is a country's own dispute procedure.
	CaseDispute = "dispute"
)

// CaseFile is a dispute, an order or a report, with the measures taken for it. The measures are
// applied on top of the names' own settings, and end when the case is closed.
type CaseFile struct {
	ID   string
	Type string // CaseUDRP, CaseURS, CaseDispute, CaseCourt or CaseAbuse
	// IsSecret is set if registrars get no messages about the case.
	IsSecret                     bool
	Reason                       string
	OpenedBy                     string
	OpenedAt, ReviewAt, ClosedAt time.Time
	// Locks is set if the case's names are locked, and Holds if they are taken out of the zone.
	Locks, Holds bool
	// Redirect has the name servers to which the case points its names. It is nil if they keep
	// their own.
	Redirect *Redirect
	// Renews is set if each name gets a further year.
	Renews bool
	// Names is the number of names.
	Names uint64
}

// Reference is the case as registrars are told of it.
func (c *CaseFile) Reference() Case {
	if c.Type == CaseUDRP || c.Type == CaseURS {
		return Case{Type: c.Type, ID: c.ID}
	}
	return Case{Type: CaseCustom, Name: c.Type, ID: c.ID}
}

// CaseLocks returns the statuses of a locked name: registrars can neither change, delete nor
// transfer it.
func CaseLocks() Statuses {
	return Statuses{StatusServerDeleteProhibited, StatusServerTransferProhibited, StatusServerUpdateProhibited}
}

// Redirect is a delegation that a case publishes in place of a domain's own. A Redirect is never
// changed once it belongs to a domain.
type Redirect struct {
	At          time.Time
	NameServers []DomainName
	DS          []DelegationSigner
}

// Shown returns the domain as the public and its registrar see it. If a case redirects the domain,
// the result has the name servers of the redirect and no hold status, since a hold would keep a
// notice from being seen.
func (d *Domain) Shown() *Domain {
	if d.Redirect == nil {
		return d
	}
	shown := *d
	shown.NameServers = d.Redirect.NameServers
	shown.HostAttributes = nil
	shown.DS = d.Redirect.DS
	shown.Keys = nil
	shown.Statuses = d.Statuses.Without(StatusClientHold).Without(StatusServerHold)
	shown.Redirect = nil
	return &shown
}

// IsLocked reports whether the name has a registry lock, even if the lock is lifted for a while.
func (d *Domain) IsLocked() bool { return d.HasRegistryLock }

// IsLockInForce reports whether a case locks the name, or a registry lock that is not lifted.
func (d *Domain) IsLockInForce() bool { return d.CaseStatuses.Has(StatusServerUpdateProhibited) }

// OwnStatuses returns the statuses that do not come from a case.
func (d *Domain) OwnStatuses() Statuses {
	own := d.Statuses
	for _, status := range d.CaseStatuses {
		if !slices.Contains(d.OwnUnderCase, status) {
			own = own.Without(status)
		}
	}
	return own
}

// SetStatuses gives the domain its own statuses and those of cases.
func (d *Domain) SetStatuses(own, ofCases Statuses) {
	d.Statuses = own
	d.CaseStatuses = ofCases
	d.OwnUnderCase = nil
	for _, status := range ofCases {
		if own.Has(status) {
			d.OwnUnderCase = d.OwnUnderCase.With(status)
		}
		d.Statuses = d.Statuses.With(status)
	}
}

// UnlockAsk is a request by one of a registrar's people to lift a registry lock for a while, which
// needs a second person. An UnlockAsk is never changed.
type UnlockAsk struct {
	Registrar RegistrarID
	Person    string
	Seconds   uint32
	At        time.Time
}
