package registry

import (
	"slices"
	"time"
)

// StaffNeed is a kind of change by a registrar that waits for review by the registry's staff, where
// the TLD's policy says so. The values are stored.
type StaffNeed uint8

// The changes.
const (
	NeedCreate     StaffNeed = 1
	NeedTransfer   StaffNeed = 2
	NeedRegistrant StaffNeed = 3
	NeedDelegation StaffNeed = 4
)

// StaffNeeds lists all kinds of changes that can need review.
func StaffNeeds() []StaffNeed {
	return []StaffNeed{NeedCreate, NeedTransfer, NeedRegistrant, NeedDelegation}
}

// String returns the change as policies name it.
func (n StaffNeed) String() string {
	names := []string{"", "create", "transfer", "registrant", "delegation"}
	if int(n) < len(names) {
		return names[n]
	}
	return "unknown"
}

// ParseStaffNeed is the inverse of String.
func ParseStaffNeed(text string) (StaffNeed, error) {
	for _, n := range StaffNeeds() {
		if n.String() == text {
			return n, nil
		}
	}
	return 0, &Error{Code: CodeParameterSyntax, Field: "needed_for", Value: text, Reason: "staff can be asked for create, transfer, registrant and delegation"}
}

// StaffApproval lists the registrars' actions under a TLD that require the registry's approval.
// With the zero value, none does. Its struct tags have the same meaning as those of TLDPolicy.
type StaffApproval struct {
	NeededFor      []StaffNeed `toml:"needed_for" range:"create, transfer, registrant, delegation" label:"Commands to review" doc:"These changes wait for review: new registrations (create), transfers (transfer), changes of registrant (registrant), and changes of the delegation (delegation)."`
	People         uint32      `toml:"people" zero:"1" label:"Approvals needed" doc:"This many different staff users must approve a request."`
	Days           uint32      `toml:"days" max:"365" zero:"14" range:"1 to 365" label:"Reject undecided requests after" doc:"A request that nobody has decided is rejected after this many days."`
	VerifiedPasses bool        `toml:"verified_passes" label:"Verified registrants skip review" doc:"If true, a request needs no review if its registrant was verified with \"cadastre contact verify\"."`
	// IsGiven is set if the policy has the setting, even if it is empty.
	IsGiven bool `toml:"-"`
}

// IsZero reports whether the policy leaves these settings out.
func (a *StaffApproval) IsZero() bool {
	return !a.IsGiven && len(a.NeededFor) == 0 && a.People == 0 && a.Days == 0 && !a.VerifiedPasses
}

// Needs reports whether staff is asked for the change.
func (a *StaffApproval) Needs(n StaffNeed) bool { return slices.Contains(a.NeededFor, n) }

// PendingAction is a change of a domain that waits for staff. A value is never changed once it
// belongs to a domain.
type PendingAction struct {
	Need     StaffNeed
	Proposal uint64
	EndsAt   time.Time
	// Action is the registrar's command.
	Action Action
	// Years and ReservedRow are set for a create. They are the period, and the ledger row that
	// reserved the price.
	Years       uint32
	ReservedRow uint64
	// DropFeeMinor is the part of the reserved price that is a drop fee.
	DropFeeMinor int64
	// OpensReserved is set for a create whose allocation token opens reserved labels.
	OpensReserved bool
	// Update is the registrar's command, if the change is an update.
	Update []byte
	// Links is a digest of the registrant and the name servers that the command names, as they were
	// when the command was sent.
	Links []byte
	// IsDue is set for a transfer that the losing registrar has approved, or not answered in time.
	IsDue bool
	// ApprovedBy lists the people who have approved so far.
	ApprovedBy []string
}

// Verification is a check of who a contact is.
type Verification struct {
	Until time.Time
	// EvidenceSHA256 is the hash of the file that proves it.
	EvidenceSHA256 []byte
}
