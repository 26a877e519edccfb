package registry

import (
	"bytes"
	"net/netip"
	"slices"
	"time"
)

// ObjectKind says what a ROID stands for. The numbers are stored and append-only.
type ObjectKind uint8

// The kinds of objects.
const (
	KindDomain      ObjectKind = 1
	KindHost        ObjectKind = 2
	KindContact     ObjectKind = 3
	KindRegistrar   ObjectKind = 4
	KindTLD         ObjectKind = 5
	KindOrg         ObjectKind = 120
	KindMaintenance ObjectKind = 100
	KindApplication ObjectKind = 110 // for a name in the launch of a TLD
	KindCase        ObjectKind = 130
)

// String returns the kind's name.
func (k ObjectKind) String() string {
	switch k {
	case KindDomain:
		return "domain"
	case KindHost:
		return "host"
	case KindContact:
		return "contact"
	case KindRegistrar:
		return "registrar"
	case KindTLD:
		return "tld"
	case KindOrg:
		return "org"
	case KindMaintenance:
		return "maintenance"
	case KindApplication:
		return "application"
	case KindCase:
		return "case"
	default:
		return "object"
	}
}

// Provenance is what every EPP object knows of its own past. Times are UTC with
// millisecond precision; a zero time means never.
type Provenance struct {
	ROID      ROID
	Sponsor   RegistrarID
	Creator   RegistrarID
	CreatedAt time.Time
	Updater   RegistrarID
	UpdatedAt time.Time
	// TransferredAt is when the sponsor last changed.
	TransferredAt time.Time
}

// AuthInfo is authorisation information kept as a salted SHA-256 only; a zero value means
// that none is set and nobody can present it.
type AuthInfo struct {
	Salt []byte
	Hash []byte
	// ExpiresAt is from when on it counts as unset; zero: never.
	ExpiresAt time.Time
	// MadeBy is zero if the registrar's software made it, or if it is older than LevelCodeMakers.
	MadeBy CodeMaker
}

// CodeMaker is who made a transfer code. At most one field is set.
type CodeMaker struct {
	Agent
	// Person is one of the people of the object's registrar.
	Person string
}

// IsSet says whether there is anything to compare with at the given time.
func (a AuthInfo) IsSet(now time.Time) bool {
	return len(a.Hash) > 0 && (a.ExpiresAt.IsZero() || now.Before(a.ExpiresAt))
}

// ContactRole is the role of a contact for a domain (RFC 5731 section 2.2).
type ContactRole string

// The roles other than registrant.
const (
	RoleAdmin   ContactRole = "admin"
	RoleTech    ContactRole = "tech"
	RoleBilling ContactRole = "billing"
)

// DomainContact links a domain to a contact in a role.
type DomainContact struct {
	Role ContactRole
	ID   ContactID
}

// GraceKind is a grace period of RFC 3915 section 3.1. The numbers are stored.
type GraceKind uint8

// The grace periods.
const (
	GraceAdd       GraceKind = 1
	GraceRenew     GraceKind = 2
	GraceAutoRenew GraceKind = 3
	GraceTransfer  GraceKind = 4
)

// Grace is a running grace period: deleting the domain before EndsAt undoes the charge.
type Grace struct {
	Kind   GraceKind
	EndsAt time.Time
	// ChargeRow is the ledger row that a refund would undo, 0 if nothing was charged.
	ChargeRow uint64
	// DropFeeRow is a second row that a refund would undo: the drop fee of a create, if it is refundable.
	DropFeeRow uint64
	// RevertsTo is when the registration ended before, where the years of the charge do not say
	// it: of a transfer that the longest term cut short, or from 29 February on. Zero otherwise.
	RevertsTo time.Time
}

// DeletionPhase says where a deleted domain stands (RFC 3915 section 3.1). Stored.
type DeletionPhase uint8

// The phases.
const (
	PhaseNone           DeletionPhase = 0
	PhaseRedemption     DeletionPhase = 1
	PhasePendingRestore DeletionPhase = 2
	PhasePendingDelete  DeletionPhase = 3
)

// Domain is a registered name.
type Domain struct {
	Provenance
	Name        DomainName
	TLD         DomainName
	ExpiresAt   time.Time
	Registrant  ContactID
	Contacts    []DomainContact
	NameServers []DomainName // host objects, in the order in which they were given
	// HostAttributes are the name servers of a domain whose TLD has no host objects.
	HostAttributes []HostAttribute
	// ExpiryGraceEndsAt is, for an expired domain that can still be renewed, until when.
	ExpiryGraceEndsAt time.Time
	// ExpiryWaits says that the term, or the grace after it, ended while a transfer was pending
	// or a case locked the domain. The end of that decides what becomes of the domain.
	ExpiryWaits bool
	// WaitsForRegistrar is set while the time to renew, restore or report is over, and the name is kept because
	// its registrar cannot act. That deadline is then not due.
	WaitsForRegistrar bool
	// IsDeletedByStaff is set while a name that staff have deleted is not restored. Its redemption period does not
	// wait for its registrar.
	IsDeletedByStaff bool
	// WeekGivenFor is the expiry of the term in which a transfer has failed after the policy's last day, and
	// has left a week to renew. A sponsor gets that once in a term.
	WeekGivenFor time.Time
	// EndedUngranted marks a request for the name that has ended, while the hosts below it are being removed.
	// It is then pendingDelete, which cannot stand beside pendingCreate.
	EndedUngranted bool
	// PausedAt is since when a lock keeps the domain's periods from running; zero if none does.
	PausedAt time.Time
	// PeriodsAsOf is up to when the periods have been extended by the time of freezes. No later
	// period begins before it.
	PeriodsAsOf time.Time
	Statuses    Statuses // explicit ones only
	AuthInfo    AuthInfo
	Graces      []Grace
	Phase       DeletionPhase
	PhaseEndsAt time.Time
	// RestoreRequestedAt and RedemptionEndsAt are, while a restore is pending, when it was
	// requested and when the redemption period would have ended.
	RestoreRequestedAt time.Time
	RedemptionEndsAt   time.Time
	// RestoreAgreed is, while a restore is pending, what the name cost when it was requested.
	RestoreAgreed AgreedPrices
	// DS or Keys secure the delegation, by the interface that the TLD offers (RFC 5910
	// section 4); both empty: it is insecure.
	DS   []DelegationSigner
	Keys []PublicKey
	// MaxSigLifeSeconds is how long a signature over the DS records should last by the
	// registrar's wish, 0 if it has none (RFC 5910 section 3.3).
	MaxSigLifeSeconds uint32
	// AutomaticDSAt is when the DS records last followed the domain's zone, for ShortDSTime.
	AutomaticDSAt time.Time
	// AutomationSuspended is set while all DS records are removed because a person did that.
	AutomationSuspended bool
	// CDSSignedAt and CSYNCSignedAt date the records that were followed last. Older ones are ignored.
	CDSSignedAt, CSYNCSignedAt time.Time
	Transfer                   *Transfer // the latest one, nil if there never was one
	TTLs                       TTLs      // of NS and DS records
	// PriceClass is that of the premium name that was registered, "" for the usual prices.
	PriceClass string
	// Agreed is what a premium name costs for as long as it is registered.
	Agreed AgreedPrices
	Orgs   []OrgLink // sorted by role, one for each role at most
	IDN    IDN
	// LaunchPhase is the phase in which the name was registered, if the registrar named one;
	// ClaimsNotices are what was accepted for it.
	LaunchPhase   Phase
	ClaimsNotices []ClaimsNotice
	// Trademark is the mark or notice of the Trademark Clearinghouse on which the name was given, nil
	// for none.
	Trademark *TrademarkProof
	// CaseStatuses are those of Statuses that open cases lay over the domain, OwnUnderCase those of them that an operator has set as well.
	CaseStatuses, OwnUnderCase Statuses
	// HasRegistryLock says that the name is under registry lock, and UnlockedUntil until when that is lifted; zero: it is not.
	HasRegistryLock bool
	UnlockedUntil   time.Time
	// UnlockAsk is what the first of two people of the registrar asked for.
	UnlockAsk *UnlockAsk
	// Pending is what waits for the consent of the registry, nil for nothing.
	Pending *PendingAction
	// Redirect is the delegation that a case lays over that of the domain, nil for none.
	Redirect *Redirect
	// Verification is the deadline for a check of the registrant, nil for none.
	Verification *VerificationDeadline
}

// IsDelegated says whether the domain belongs in the zone: it has name servers, no hold
// and is not on its way out, or has been called back from there.
func (d *Domain) IsDelegated() bool {
	if d.Redirect != nil {
		return d.Shown().IsDelegated()
	}
	return d.HasNameServers() && d.mayResolve()
}

// mayResolve reports whether neither a status nor a deletion keeps the domain out of the zone.
func (d *Domain) mayResolve() bool {
	leaving := d.Statuses.Has(StatusPendingDelete)
	switch d.Phase {
	case PhaseNone:
	case PhasePendingRestore:
		leaving = false
	default:
		leaving = true
	}
	return !leaving && !d.Statuses.Has(StatusClientHold, StatusServerHold, StatusPendingCreate)
}

// HasNameServers says whether the domain has name servers of either kind.
func (d *Domain) HasNameServers() bool { return len(d.NameServers)+len(d.HostAttributes) > 0 }

// NameServerNames returns the names of the domain's name servers of either kind, which must
// not be changed.
func (d *Domain) NameServerNames() []DomainName {
	if len(d.HostAttributes) == 0 {
		return d.NameServers
	}
	names := slices.Clone(d.NameServers)
	for i := range d.HostAttributes {
		names = append(names, d.HostAttributes[i].Name)
	}
	return names
}

// AgreedPrices are prices, by the year and of a restore, to which a registrar agreed when it registered a premium name or
// requested a restore. At is zero where they were not kept.
type AgreedPrices struct {
	RenewMinor, RestoreMinor int64
	At                       time.Time
}

// HostAttribute is a name server that is an attribute of a domain (RFC 5731 section 1.1).
type HostAttribute struct {
	Name      DomainName
	Addresses []netip.Addr // glue, sorted; only of names in or below the domain
}

// Host is a name server.
type Host struct {
	Provenance
	Name      DomainName
	Addresses []netip.Addr // sorted; only in-zone hosts have any
	Statuses  Statuses
	// Superordinate is the registered domain that the host lies in or below, "" for a host
	// outside every TLD served here (RFC 5732 section 1.1).
	Superordinate DomainName
	TTLs          TTLs      // of A and AAAA records
	Orgs          []OrgLink // as those of a domain
	// FormerName is, of a host under a sacrificial domain, the name that it had while its
	// superordinate domain was registered. The registry locks such a host; WasLocked says
	// that it was locked before.
	FormerName DomainName
	WasLocked  bool
}

// PostalInfo is one form of a contact's postal address (RFC 5733 section 2.4).
type PostalInfo struct {
	Type          string // "int" (7-bit ASCII) or "loc"
	Name          string
	Organization  string
	Street        []string // up to three lines
	City          string
	StateProvince string
	PostalCode    string
	CountryCode   string // ISO 3166-1 alpha-2
}

// Phone is an E.164 number with its optional extension (RFC 5733 section 2.5).
type Phone struct {
	Number    string
	Extension string
}

// Disclose names fields that go against the registry's default disclosure policy
// (RFC 5733 section 2.9). Fields are such as "name.int", "org.loc", "voice", "email".
type Disclose struct {
	Flag   bool
	Fields []string
}

// AdditionalEmail is a second e-mail address of a contact, which may be internationalised
// (RFC 9873); the zero value is none.
type AdditionalEmail struct {
	Address string
	Primary bool // it goes before Email
}

// Contact is a person or organisation.
type Contact struct {
	Provenance
	ID       ContactID
	Postal   []PostalInfo // one or two, of different types
	Voice    Phone
	Fax      Phone
	Email    string
	Statuses Statuses
	AuthInfo AuthInfo
	Disclose *Disclose
	// AdditionalEmail is a second e-mail address.
	AdditionalEmail AdditionalEmail
	Kind            ContactKind
	Identity        IdentityNumber
	Transfer        *Transfer // the latest one, nil if there never was one
	Orgs            []OrgLink // as those of a domain
	// IsCopy says that the registry made it at a transfer and its registrar never changed it since: it goes with the last
	// name that uses it.
	IsCopy bool
	// HasUnconfirmedEmail is set for a contact of the house registrar whose e-mail address another
	// registrar set. Until that is confirmed or replaced, the contact can only look on the site.
	HasUnconfirmedEmail bool
	// AcceptedTerms has the version that it accepted last, for each TLD.
	AcceptedTerms []AcceptedTerms
	// Verified is a check of who it is.
	Verified Verification
	// Checks say how far each field is verified.
	Checks ContactChecks
	// WrongValues are former values that staff found wrong.
	WrongValues []WrongValue
}

// RegistrarState says what a registrar may do. Stored.
type RegistrarState uint8

// The states.
const (
	RegistrarActive RegistrarState = 1
	// RegistrarSuspended may log in, read, and poll and acknowledge messages, so that it goes
	// on knowing how its objects stand, and may change nothing but answer transfer requests.
	RegistrarSuspended RegistrarState = 2
	// RegistrarDisabled may not even log in; its objects stay.
	RegistrarDisabled RegistrarState = 3
	// RegistrarTesting is being onboarded. Its people use the console, and its software only its test registry.
	RegistrarTesting RegistrarState = 4
)

// String returns the state as the command line shows it.
func (s RegistrarState) String() string {
	switch s {
	case RegistrarSuspended:
		return "suspended"
	case RegistrarDisabled:
		return "disabled"
	case RegistrarTesting:
		return "testing"
	default:
		return "active"
	}
}

// Registrar is a customer of the registry. Its money lives in the ledger.
type Registrar struct {
	ID    RegistrarID
	ROID  ROID
	Name  string
	Email string
	URL   string
	// IANAID is the number in IANA's registrar list, 0 if there is none.
	IANAID uint32
	State  RegistrarState
	// AwaitsActivation says that it is disabled only because an import made it: the transfers that it had asked for go through.
	AwaitsActivation bool
	// LostAccessChanges lists what has changed about its access in a time that a restore has dropped. While there
	// are any, it is shut out.
	LostAccessChanges []AccessChange
	// PasswordHash is an argon2id hash in PHC string format.
	PasswordHash string
	// CertificateSHA256 holds the fingerprints of the client certificates it may use.
	CertificateSHA256 [][]byte
	// PinsCertificates says that it once had certificates of its own taken away: without others none admits it, where
	// else any of the authority in its name would.
	PinsCertificates bool
	// BarredCertificates are those that staff have taken away, the latest last. Only staff can pin them again.
	BarredCertificates [][]byte
	// OwnCertificates describes those of its certificates that the cluster's CA did not issue.
	OwnCertificates []PinnedCertificate
	// IssuedCertificates describes the others, if they were pinned at feature level 9 or later.
	IssuedCertificates []PinnedCertificate
	// House marks the registry's own registrar. Staff and registrants give its orders, its credit has
	// no limit, and it gets no invoices.
	House bool
	// PassedTests lists what has succeeded in its test registry while it was in the state testing.
	PassedTests []PassedTest
	// Sources are the networks from which it may log in; empty means from anywhere.
	Sources []netip.Prefix
	// QueryRate and TransformRate bound its commands a second on one node; 0 stands for what
	// the node allows every registrar.
	QueryRate     uint32
	TransformRate uint32
	// ChangeLimit is how many changes of delegations, registrants and authorisation information, and transfers away, it makes within an hour
	// before further ones wait for staff; 0: any number.
	ChangeLimit uint32
	// NoAutomation says that its names do not follow their CDS, CDNSKEY and CSYNC records.
	NoAutomation bool
	// TLDs lists where it may register; empty means nowhere.
	TLDs []DomainName
	// ThinTLDs lists where its registrations are thin, of the TLDs that leave it to the
	// registrar.
	ThinTLDs    []DomainName
	Currency    string
	CreditLimit int64 // minor units it may go below zero
	// LowBalanceMinor is the balance below which the registrar is told so, 0 for never.
	LowBalanceMinor int64
	// OtherAccounts are those in further currencies; the three fields above are the main account's.
	OtherAccounts []Account
	// Billing is nil if it has no billing details of its own.
	Billing *BillingDetails
	// Public is what RDAP and WHOIS show of it.
	Public    RegistrarPublic
	CreatedAt time.Time
	UpdatedAt time.Time
}

// HasCertificate says whether the registrar may use the certificate: any of the authority in its name if it never named one.
func (r *Registrar) HasCertificate(fingerprint []byte) bool {
	return len(r.CertificateSHA256) == 0 && !r.PinsCertificates ||
		slices.ContainsFunc(r.CertificateSHA256, func(own []byte) bool { return bytes.Equal(own, fingerprint) })
}

// Admits says whether the registrar may come from the address: from any if it has named no networks. Loopback is an
// address like the others.
func (r *Registrar) Admits(addr netip.Addr) bool {
	return len(r.Sources) == 0 || slices.ContainsFunc(r.Sources, func(network netip.Prefix) bool { return network.Contains(addr) })
}

// TLD is a top-level domain and the policy by which it is run.
type TLD struct {
	Name      DomainName
	ROID      ROID
	Policy    TLDPolicy
	CreatedAt time.Time
	UpdatedAt time.Time
	// HasPremiumList and HasReservedList say that the TLD has, or once had, such a list of its
	// own beside the names in Policy, so that nobody looks for one in vain.
	HasPremiumList  bool
	HasReservedList bool
	// ReservedPatterns repeats the patterns of the TLD's reserved list, in order, so that they are
	// compiled once for each version of the TLD.
	ReservedPatterns []ReservedLabel
	// CountsRegistrants is set from the first policy with MaxDomainsPerRegistrant on.
	CountsRegistrants bool
	// Revision grows with each change of the policy, from level 5 on.
	Revision uint64
	// Following is set while the TLD follows another registry, and FollowedUntil is when that ended.
	Following     *Following
	FollowedUntil time.Time
	// LoadedTables has the compiled form of the loaded IDN tables that Policy names, by tag. The store
	// adds it to the present version of a TLD; it is not part of the row.
	LoadedTables map[string]string `json:"-"`
	// Rules is what package policy has made of the lists and tables in Policy. A copy that gets
	// others of them is without it.
	Rules *WorkedOut
}

// ApexServer is a name server of the TLD itself, with the addresses that the zone
// publishes for it when it lies inside the zone.
type ApexServer struct {
	Name      DomainName
	Addresses []netip.Addr
}

// PremiumName is a label below a TLD with prices of its own, in minor units of the TLD's
// currency. Those for creation and renewal are for a year.
type PremiumName struct {
	Label             string
	Class             string // the price class that registrars are shown (RFC 8748 section 3.7)
	CreatePriceMinor  int64
	RenewPriceMinor   int64
	RestorePriceMinor int64
}

// PriceChange replaces all usual prices of a TLD, or those of one class of its premium names,
// from a time on. A transfer of a premium name costs what its renewal does.
type PriceChange struct {
	From               time.Time
	Class              string // of premium names; "" for the usual prices
	CreatePriceMinor   int64
	RenewPriceMinor    int64
	TransferPriceMinor int64
	RestorePriceMinor  int64
}

// AddGraceMonth counts what one registrar did under one TLD in a calendar month (UTC).
type AddGraceMonth struct {
	Adds    uint64 // registrations
	Deletes uint64 // within the add grace period
	Refunds uint64 // of those deletions
}

// AddGraceDeletion is a deletion in the add grace period beyond those of a month that are paid
// back in any case.
type AddGraceDeletion struct {
	// Number counts the deletions of the registrar under the TLD in the month, from 1.
	Number uint64
	// IsRefunded says that it was paid back; Rows are then the refunds, otherwise the charges that stayed.
	IsRefunded bool
	Rows       []uint64
}

// NodeRole says whether a node of the cluster votes. Stored.
type NodeRole uint8

// The roles.
const (
	RoleVoter   NodeRole = 1
	RoleReplica NodeRole = 2
)

// String returns the role as the command line and dev.json show it.
func (r NodeRole) String() string {
	if r == RoleVoter {
		return "voter"
	}
	return "replica"
}

// Node is a member of the cluster as the operator meant it to be. Who votes now is told
// by the Raft configuration alone.
type Node struct {
	ID          string
	Role        NodeRole
	RaftAddress string // host:port
	GRPCAddress string // host:port
	JoinedAt    time.Time
	// DNSAddresses are the other addresses at which resolvers reach the node.
	DNSAddresses []netip.Addr
}

// MaxNodeDNSAddresses bounds Node.DNSAddresses. It is enough for both families of dozens of TLDs.
const MaxNodeDNSAddresses = 128

// ClockMode says where registry time comes from. Stored.
type ClockMode uint8

// The modes.
const (
	ClockSystem ClockMode = 1 // the leader's clock
	ClockManual ClockMode = 2 // stands still until an operator moves it
)

// NextDueAt returns when time next changes the domain: the end of its deletion phase, the
// approval of a pending transfer, its expiry or the end of the grace after that. It is zero while
// a lock keeps all of that from happening.
func (d *Domain) NextDueAt() time.Time {
	isPaused := !d.PausedAt.IsZero() && (d.Phase != PhaseNone || d.ExpiryWaits || !d.ExpiryGraceEndsAt.IsZero())
	if isPaused || d.WaitsForRegistrar {
		switch {
		case d.Phase == PhaseNone && d.Pending != nil:
			return d.Pending.EndsAt
		case d.Phase == PhaseNone && d.Transfer.IsPending():
			return d.Transfer.ActAt
		default:
			return time.Time{}
		}
	}
	if d.Phase != PhaseNone {
		return d.PhaseEndsAt
	}
	end := d.ExpiresAt
	if !d.ExpiryGraceEndsAt.IsZero() {
		end = d.ExpiryGraceEndsAt
	}
	if d.Pending != nil && (d.Pending.IsDue || !d.Transfer.IsPending() || !d.Transfer.ActAt.Before(d.Pending.EndsAt)) && (d.ExpiryWaits || !d.Pending.EndsAt.After(end)) {
		return d.Pending.EndsAt
	}
	if d.Transfer.IsPending() && (d.ExpiryWaits || !d.Transfer.ActAt.After(end)) {
		return d.Transfer.ActAt
	}
	return end
}

// WasRegistered reports whether the name was ever more than a request that waits for staff.
func (d *Domain) WasRegistered() bool {
	return !d.Statuses.Has(StatusPendingCreate) && !d.EndedUngranted
}
