package registry

import (
	"slices"
	"time"
)

// ApprovalGroup is a group of operators' commands for which the approval of a second person can be
// required. The values are stored.
type ApprovalGroup uint8

// The groups.
const (
	ApproveUnlock ApprovalGroup = 1 // removing server statuses
	ApproveHold   ApprovalGroup = 2 // taking a name out of the zone
	ApproveNames  ApprovalGroup = 3 // transfer, deletion and changes of domains, moves of registrars
	ApproveTLD    ApprovalGroup = 4 // policies
	ApproveLists  ApprovalGroup = 5 // lists of labels with at least ApprovalRules.ListRows rows
	ApproveMoney  ApprovalGroup = 6 // deposits and credit of at least ApprovalRules.MoneyMinor
	ApprovePeople ApprovalGroup = 7 // people, and these rules
	ApproveKeys   ApprovalGroup = 8 // keys of zones
	ApproveNodes  ApprovalGroup = 9 // nodes, authorities, revocations
	// ApproveRegistration is the group of the registrars' requests. It is not set in ApprovalRules,
	// but follows from the policy of the TLD.
	ApproveRegistration ApprovalGroup = 10
)

// ApprovalGroups lists the groups that ApprovalRules can name, in the order of their numbers.
func ApprovalGroups() []ApprovalGroup {
	return []ApprovalGroup{ApproveUnlock, ApproveHold, ApproveNames, ApproveTLD, ApproveLists, ApproveMoney, ApprovePeople, ApproveKeys, ApproveNodes}
}

// String returns the group as rules name it.
func (g ApprovalGroup) String() string {
	names := []string{"", "unlock", "hold", "names", "tld", "lists", "money", "people", "keys", "nodes", "registration"}
	if int(g) < len(names) {
		return names[g]
	}
	return "unknown"
}

// ParseApprovalGroup is the inverse of String.
func ParseApprovalGroup(text string) (ApprovalGroup, error) {
	for _, g := range ApprovalGroups() {
		if g.String() == text {
			return g, nil
		}
	}
	return 0, &Error{
		Code: CodeParameterSyntax, Field: "second_person", Value: text,
		Reason: "a second person is asked for unlock, hold, names, tld, lists, money, people, keys or nodes",
	}
}

// Role returns the role that the commands of the group belong to.
func (g ApprovalGroup) Role() PersonRole {
	switch g {
	case ApproveUnlock, ApproveHold, ApproveNames, ApproveRegistration:
		return SupportRole
	case ApproveTLD, ApproveLists:
		return PolicyRole
	case ApproveMoney:
		return FinanceRole
	default:
		return KeeperRole
	}
}

// ApprovalRules lists the changes that require a second person. The zero value asks nobody.
type ApprovalRules struct {
	Groups []ApprovalGroup
	// ListRows is the number of rows from which ApproveLists applies, and MoneyMinor the amount
	// from which ApproveMoney applies.
	ListRows   uint32
	MoneyMinor int64
	// LapseDays is how long a proposal waits.
	LapseDays uint32
}

// Asks reports whether a second person is asked for commands of the group.
func (r *ApprovalRules) Asks(g ApprovalGroup) bool { return slices.Contains(r.Groups, g) }

// ProposalState is the state of a proposal. The values are stored.
type ProposalState uint8

// The states.
const (
	ProposalWaits    ProposalState = 1
	ProposalApproved ProposalState = 2
	ProposalRefused  ProposalState = 3
	// ProposalUrgent means that the change was made at once, and that a second person has yet to
	// confirm it.
	ProposalUrgent ProposalState = 4
	// ProposalLapsed means that nobody decided in time.
	ProposalLapsed ProposalState = 5
	// ProposalVoid means that its object was changed or removed, or that its author lost the right
	// to make the change.
	ProposalVoid ProposalState = 6
	// ProposalFailed means that it was approved or urgent, and could not be done. An approved call
	// can be tried again.
	ProposalFailed ProposalState = 7
	// ProposalRunning means that a call was approved and a node is making it.
	ProposalRunning ProposalState = 8
	// ProposalDisputed means that it was done at once, was refused afterwards, and is not undone
	// yet.
	ProposalDisputed ProposalState = 9
)

// String returns the state as the command line shows it.
func (s ProposalState) String() string {
	names := []string{"", "waits", "approved", "refused", "urgent", "lapsed", "void", "failed", "running", "disputed"}
	if int(s) < len(names) {
		return names[s]
	}
	return "unknown"
}

// Proposal is a requested change that requires a second person.
type Proposal struct {
	Number uint64
	Group  ApprovalGroup
	State  ProposalState
	Author string
	// TokenCreator is who created the API token with which the proposal was made, if that was not
	// the proposal's author.
	TokenCreator string
	Reason       string
	At           time.Time
	// Day is the day in the registry's calendar on which staff sent the command, from LevelDayOfProposal on.
	Day time.Time
	// Command is a marshalled command or, with Method, the request of a call.
	Command []byte
	Method  string
	// Seen is the version of the object that the author saw, "" where there is none.
	Seen string
	// Bindings are the other objects that the command names. They are dropped when the proposal ends.
	Bindings []Binding
	// NodeID and TLD say what a call is about, if it is about either.
	NodeID string
	TLD    DomainName
	// DecidedBy and DecidedAt say who last changed the proposal's state, and when. DecidedBy is
	// empty if the state changed through the passing of time.
	DecidedBy string
	DecidedAt time.Time
	// Code is the reason why it failed or is void.
	Code Code
	// FirstPart is the proposal that stands for the list of which this one is a later part, and
	// otherwise 0. PartsLeft is the number of parts of a list that follow this one.
	FirstPart uint64
	PartsLeft uint32
}

// IsOpen reports whether somebody still has to do something about the proposal.
func (p *Proposal) IsOpen() bool {
	canBeRetried := p.State == ProposalFailed && p.Method != "" && !p.FailedAtOnce()
	return p.State == ProposalWaits || p.State == ProposalRunning || p.IsUnsettled() || canBeRetried
}

// FailedAtOnce reports whether the proposal is an urgent call that failed, so that nobody has
// approved it.
func (p *Proposal) FailedAtOnce() bool {
	return p.State == ProposalFailed && p.Method != "" && p.DecidedBy == p.Author
}

// IsUnsettled reports whether the change was made at once, and is neither confirmed nor undone.
func (p *Proposal) IsUnsettled() bool {
	return p.State == ProposalUrgent || p.State == ProposalDisputed
}
