package core

import (
	"cmp"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// This file gives the code that displays proposals access to the rules by which they are decided.

// LapsesAt returns the time, by the leader's clock, from which a waiting staff proposal can no
// longer be decided.
func LapsesAt(tx *store.ReadTx, p *registry.Proposal) time.Time {
	return p.At.AddDate(0, 0, int(cmp.Or(tx.ApprovalRules().LapseDays, defaultLapseDays)))
}

// HasLapsed reports whether the time of an open proposal of staff is over.
func HasLapsed(tx *store.ReadTx, p *registry.Proposal) bool {
	return p.IsOpen() && !p.IsUnsettled() && p.Group != registry.ApproveRegistration && !tx.LeaderNow().Before(LapsesAt(tx, p))
}

// CallTimeout is how long a node has to make an approved call. If it has not reported the outcome
// by then, the call can be approved again.
const CallTimeout = 10 * time.Minute

// IsExecuting reports whether a node may still be making an approved call.
func IsExecuting(tx *store.ReadTx, p *registry.Proposal) bool {
	return p.State == registry.ProposalRunning && tx.LeaderNow().Before(p.DecidedAt.Add(CallTimeout))
}

// IsOutdated reports whether a staff proposal that has not been carried out can no longer be
// approved, because its object or another object that it names has changed.
func (rules *Rules) IsOutdated(tx *store.ReadTx, p *registry.Proposal) bool {
	switch {
	case !p.IsOpen() || p.IsUnsettled() || p.Group == registry.ApproveRegistration || IsExecuting(tx, p):
		return false
	case p.Method != "":
		return versionOfCall(tx, p) != p.Seen
	default:
		return !rules.isKeptVersion(tx, p) || RequireUnchanged(tx, p.Bindings) != nil || rules.hasOutdatedPart(tx, p)
	}
}

// IsAuthor reports whether the operator made the proposal. A registrar may have the same name.
func IsAuthor(p *registry.Proposal, operator string) bool {
	return p.Author == operator && p.Group != registry.ApproveRegistration
}

// IsSender reports whether the operator made the proposal, or created the API token with which it
// was made. Such an operator cannot approve it.
func IsSender(p *registry.Proposal, operator string) bool {
	return p.Group != registry.ApproveRegistration && (p.Author == operator || (p.TokenCreator != "" && p.TokenCreator == operator))
}

// SeesProposal reports whether a member of staff may see a proposal. Staff whose roles are limited
// to some TLDs see their own proposals. They also see proposals that stay within these TLDs and
// cite no secret case that is hidden from them.
func (rules *Rules) SeesProposal(tx *store.ReadTx, operator string, tlds []registry.DomainName, p *registry.Proposal) bool {
	if len(tlds) == 0 || IsAuthor(p, operator) {
		return true
	}
	if p.Method != "" {
		return false
	}
	command := rules.Proposed(p)
	_, secretCase := casesOfCause(tx, command)
	return staysWithin(tx, operator, tlds, command) && SeesSecret(tx, operator, tlds, secretCase)
}

// MayDecide reports whether the roles of an operator allow a decision on the proposal.
func (rules *Rules) MayDecide(tx *store.ReadTx, operator string, p *registry.Proposal) bool {
	return rules.requireRoleToDecide(tx, operator, p) == nil
}

// DecisionError returns why an approved proposal has not taken effect, or nil if it has or still
// may. The decision itself is recorded either way.
func DecisionError(result *fsmpb.Result) error {
	state := registry.ProposalState(result.GetProposalState())
	if state != registry.ProposalVoid && state != registry.ProposalFailed {
		return nil
	}
	e := &registry.Error{Code: registry.Code(result.GetProposalCode())}
	if e.Code.IsSuccess() {
		e.Code = registry.CodeConflict
	}
	why := e.Code.String()
	if list := result.GetErrors(); len(list) > 0 {
		e.Field, e.Value, why = list[0].GetField(), list[0].GetValue(), list[0].GetReason()
	}
	e.Reason = "nothing was done, the proposal failed: " + why
	if state == registry.ProposalVoid {
		e.Reason = "nothing was done, the proposal is void: " + why
	}
	return e
}

// RolesToDecide returns the roles that it takes to decide on a proposal.
func (rules *Rules) RolesToDecide(p *registry.Proposal) []registry.PersonRole {
	if p.Method != "" || p.Group == registry.ApproveRegistration {
		return []registry.PersonRole{p.Group.Role()}
	}
	command := rules.Proposed(p)
	return rolesFor(command, command.row.From)
}

// Concerns reports whether a proposal was made for some version of the object.
func Concerns(p *registry.Proposal, roid registry.ROID) bool {
	base, _, _ := strings.Cut(p.Seen, " ")
	return base == string(roid)
}

// Proposed is ProposedCommand with its row.
func (rules *Rules) Proposed(p *registry.Proposal) Command { return rules.Lookup(ProposedCommand(p)) }

// ProposedCommand returns the command that waits, or waited, in a proposal.
func ProposedCommand(p *registry.Proposal) *fsmpb.Command {
	command := &fsmpb.Command{}
	if err := proto.Unmarshal(p.Command, command); err != nil {
		panic(&store.Fault{Op: "read a proposal", Err: err})
	}
	return command
}
