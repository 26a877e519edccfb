package model

import (
	"net/netip"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// Policy is the part of a TLD's policy that the model knows.
type Policy struct {
	TLD                                         string
	CreatePriceMinor, RenewPriceMinor           int64
	TransferPriceMinor, RestorePriceMinor       int64
	Premium                                     map[string]Prices // by label
	MinYears, MaxYears                          uint32
	AutoRenew                                   bool
	AddGraceDays, RenewGraceDays, AutoGraceDays uint32
	TransferGraceDays, TransferPendingDays      uint32
	RedemptionDays, PendingDeleteDays           uint32
	RestoreReportDays                           uint32
	OwnCodeOnly                                 bool
	RenewalRestores                             bool
	ExpiryGraceDays                             uint32        // of an expired name that is not renewed by itself
	PurgeTime                                   time.Duration // after midnight; 0: at any time
	MaxDS                                       int
	MinNameServers, MaxNameServers, MaxContacts int
	RegistrantRequired                          bool
	DataModel                                   string // "thick", "thin" or "per-registrar"
	HostAttributes                              bool
	Phases                                      []Phase
	Alike                                       [][]string // labels that look alike, where internationalised names are offered
	AlikeForRegistrar                           bool       // the registrar of one can have the others
	Sacrificial                                 string     // where hosts live on; "": they do not
	Reserved                                    []string
}

// Registrar is an account that may register under the TLD unless Accredited is false.
type Registrar struct {
	BalanceMinor, CreditMinor int64
	LowBalanceMinor           int64
	Accredited                bool
	Thin                      bool      // under a TLD that leaves it to registrars
	Suspended                 bool      // it may only acknowledge messages and answer transfer requests
	BackAt                    time.Time // when it last became able to renew again
	Queue                     []Message
	Acknowledged              uint64 // how many messages are out of the queue
	// Month is the month of the following: registrations, deletions in the add grace period,
	// and for how many of them money was given back.
	Month                  string
	Adds, Deletes, Refunds int
	Deletions              []Deletion // of the month, in the add grace period
}

// Deletion is one in the add grace period: with its refunds, or the charges that stayed.
type Deletion struct {
	Refunded bool
	Rows     []*Row
}

// Contact is a contact with what the rules look at.
type Contact struct {
	ID, Sponsor, ROID string
	Statuses          []string
	Secret            Secret
	Transfer          *Transfer
	Orgs              Links
}

// Host is a host object.
type Host struct {
	Name, Sponsor, ROID string
	Addresses           []netip.Addr
	Statuses            []string
	TTLs                TTLs
	Orgs                Links
	// Former is the name of a host that lives on after the domain above it; WasLocked says that it
	// could not be changed before either.
	Former    string
	WasLocked bool
}

// Grace is a running grace period with what a deletion would give back.
type Grace struct {
	Kind   string
	EndsAt time.Time
	Charge *Row
	// Before and After are when the registration ended without and with what was charged.
	Before, After time.Time
}

// Domain is a registration.
type Domain struct {
	Name, Sponsor, Registrant, ROID string
	ExpiresAt                       time.Time
	NameServers, Contacts           []string // contacts as role:id
	Attributes                      []Attribute
	TTLs                            TTLs
	Orgs                            Links
	DS                              []string
	Statuses                        []string
	Secret                          Secret
	Transfer                        *Transfer
	Premium                         bool   // registered at the prices of a premium name
	Agreed                          Prices // these
	Graces                          []Grace
	Phase                           string // "", "redemption", "pendingRestore" or "pendingDelete"
	PhaseEndsAt                     time.Time
	ExpiryGraceEndsAt               time.Time     // of an expired name that can still be renewed
	ExpiryWaits                     bool          // for the end of a transfer
	HasWaited                       bool          // a deadline has passed while its sponsor could not renew it
	WeekGivenFor                    time.Time     // the term in which a transfer has failed after the last day
	WeekEndsAt                      time.Time     // a week after its last transfer ended
	RedemptionLeft                  time.Duration // when the restore was requested
	RestoreRenews                   bool          // it had expired by then
	RestoredExpiredAt               time.Time     // the grace period of its automatic renewal begins then
	RestoreRenewMinor               int64         // what a renewal cost then
	DeletedByExpiry                 bool
	DeletedByCommand                bool
}

// Model is a registry of one TLD.
type Model struct {
	Policy     Policy
	Now        time.Time
	Registrars map[string]*Registrar
	Contacts   map[string]*Contact // by lower-case id
	Hosts      map[string]*Host
	Domains    map[string]*Domain
	Ledger     []*Row
	Orgs       map[string]*Org // by lower-case id
	// Applications by identifier, allocation tokens by SHA-256.
	Applications map[string]*Application
	Tokens       map[string]*Token
	forgot       map[string]string // the day on which something was last forgotten, of applications and tokens
	// The lists beside the policy: prices of premium labels, and reserved labels.
	PremiumList  map[string]Prices
	ReservedList map[string]bool
	guesses      map[[2]string]guesses
	returning    map[string]*Domain // hosts that the next tick gives their former name, below that domain
}

// New returns an empty registry.
func New(p Policy, now time.Time) *Model {
	return &Model{Policy: p, Now: now, Registrars: map[string]*Registrar{}, Contacts: map[string]*Contact{}, Hosts: map[string]*Host{}, Domains: map[string]*Domain{},
		Orgs: map[string]*Org{}, Applications: map[string]*Application{}, Tokens: map[string]*Token{}, forgot: map[string]string{}, returning: map[string]*Domain{}, PremiumList: map[string]Prices{}, ReservedList: map[string]bool{}, guesses: map[[2]string]guesses{}}
}

// Apply does a command and returns how it ends.
func (m *Model) Apply(command *fsmpb.Command) registry.Code {
	tell := m.lowBalances()
	code := m.apply(command)
	if code.IsSuccess() {
		tell()
	}
	return code
}

func (m *Model) apply(command *fsmpb.Command) registry.Code {
	actor := command.GetActor().GetId()
	switch {
	case command.GetActor().GetKind() == fsmpb.ActorKind_ACTOR_KIND_OPERATOR:
		return m.operate(command)
	case command.GetKeyrelayCreate() != nil && len(command.GetKeyrelayCreate().GetKeys()) == 0: // what is malformed is so whoever sends it
		return registry.CodeParameterPolicy
	case m.Registrars[actor] == nil, m.Registrars[actor].Suspended && !isOpenToSuspended(command):
		return registry.CodeAuthorization
	}
	switch body := command.GetBody().(type) {
	case *fsmpb.Command_ContactCreate:
		return m.contactCreate(actor, body.ContactCreate)
	case *fsmpb.Command_ContactUpdate:
		return m.contactUpdate(actor, body.ContactUpdate)
	case *fsmpb.Command_ContactDelete:
		return m.contactDelete(actor, body.ContactDelete)
	case *fsmpb.Command_HostCreate:
		return m.hostCreate(actor, body.HostCreate)
	case *fsmpb.Command_HostUpdate:
		return m.hostUpdate(actor, body.HostUpdate)
	case *fsmpb.Command_HostDelete:
		return m.hostDelete(actor, body.HostDelete)
	case *fsmpb.Command_DomainCreate:
		return m.domainCreate(actor, body.DomainCreate)
	case *fsmpb.Command_DomainUpdate:
		return m.domainUpdate(actor, body.DomainUpdate)
	case *fsmpb.Command_DomainDelete:
		return m.domainDelete(actor, body.DomainDelete)
	case *fsmpb.Command_DomainRenew:
		return m.domainRenew(actor, body.DomainRenew)
	case *fsmpb.Command_DomainRestoreRequest:
		return m.restoreRequest(actor, body.DomainRestoreRequest)
	case *fsmpb.Command_DomainRestoreReport:
		return m.restoreReport(actor, body.DomainRestoreReport)
	case *fsmpb.Command_OrgCreate:
		return m.orgCreate(actor, body.OrgCreate)
	case *fsmpb.Command_OrgUpdate:
		return m.orgUpdate(actor, body.OrgUpdate)
	case *fsmpb.Command_OrgDelete:
		return m.orgDelete(actor, body.OrgDelete)
	case *fsmpb.Command_LaunchApplicationCreate:
		return m.applicationCreate(actor, body.LaunchApplicationCreate)
	case *fsmpb.Command_LaunchApplicationUpdate:
		return m.applicationUpdate(actor, body.LaunchApplicationUpdate)
	case *fsmpb.Command_LaunchApplicationDelete:
		return m.applicationDelete(actor, body.LaunchApplicationDelete)
	default:
		return m.applyTransferOrPoll(actor, command)
	}
}

func (m *Model) applyTransferOrPoll(actor string, command *fsmpb.Command) registry.Code {
	switch body := command.GetBody().(type) {
	case *fsmpb.Command_DomainTransferRequest:
		return m.domainTransferRequest(actor, body.DomainTransferRequest)
	case *fsmpb.Command_DomainTransferApprove:
		return m.domainTransferAnswer(actor, body.DomainTransferApprove.GetName(), "approve")
	case *fsmpb.Command_DomainTransferReject:
		return m.domainTransferAnswer(actor, body.DomainTransferReject.GetName(), "reject")
	case *fsmpb.Command_DomainTransferCancel:
		return m.domainTransferAnswer(actor, body.DomainTransferCancel.GetName(), "cancel")
	case *fsmpb.Command_ContactTransferRequest:
		return m.contactTransferRequest(actor, body.ContactTransferRequest)
	case *fsmpb.Command_ContactTransferApprove:
		return m.contactTransferAnswer(actor, body.ContactTransferApprove.GetId(), "approve")
	case *fsmpb.Command_ContactTransferReject:
		return m.contactTransferAnswer(actor, body.ContactTransferReject.GetId(), "reject")
	case *fsmpb.Command_ContactTransferCancel:
		return m.contactTransferAnswer(actor, body.ContactTransferCancel.GetId(), "cancel")
	case *fsmpb.Command_AuthInfoFailure:
		return m.guess(actor, body.AuthInfoFailure)
	case *fsmpb.Command_KeyrelayCreate:
		return m.keyrelay(actor, body.KeyrelayCreate)
	case *fsmpb.Command_PollAck:
		return m.pollAck(actor, body.PollAck)
	default:
		return registry.CodeInternal
	}
}
