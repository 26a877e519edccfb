package check

import (
	"fmt"

	"cadastre/registry"
)

// Kind says what sort of problem was found. Scripts may rely on the values.
type Kind string

// The kinds.
const (
	MissingReference    Kind = "missing-reference"
	OrphanedHost        Kind = "orphaned-host"
	ForeignHost         Kind = "foreign-host"
	WrongStatus         Kind = "wrong-status"
	StalePendingChange  Kind = "stale-pending-change"
	MissingProposal     Kind = "missing-proposal"
	StaleProposal       Kind = "stale-proposal"
	StaleExpiry         Kind = "stale-expiry"
	InvalidDS           Kind = "invalid-ds"
	WrongCase           Kind = "wrong-case"
	WrongDeadline       Kind = "wrong-deadline"
	StrandedReservation Kind = "stranded-reservation"
	WrongLedger         Kind = "wrong-ledger"
	WrongIndex          Kind = "wrong-index"
	WrongCounter        Kind = "wrong-counter"
	WrongCursor         Kind = "wrong-cursor"
	WrongZone           Kind = "wrong-zone"
	WrongStateHash      Kind = "wrong-state-hash"
	UnerasedData        Kind = "unerased-data"
	UnreadableRow       Kind = "unreadable-row"
)

// Problem is one inconsistency that a check has found. It has no personal data: a contact is named
// by its ROID.
type Problem struct {
	Kind Kind `json:"kind"`
	// Object is what the problem is about, such as "domain brand.example".
	Object string `json:"object"`
	// Message says what is wrong, and Fix what to do about it.
	Message string `json:"message"`
	Fix     string `json:"fix"`
	// IsRepairable reports whether the repair that follows a raise of the feature level is still to
	// come, or under way, and deals with this problem.
	IsRepairable bool `json:"repairable"`
}

// String returns the problem on one line, without the fix.
func (p Problem) String() string { return fmt.Sprintf("%s: %s (%s)", p.Object, p.Message, p.Kind) }

// These are general texts for Problem.Fix.
const (
	fixDamage = "Run cadastre check on another node. If that one is sound, replace this node. " +
		"If all nodes agree, keep a backup and report the problem as a bug"
	fixByRaise = "Raising the feature level repairs this: cadastre cluster raise-level"
	fixByWait  = "The repair that began when the feature level was raised is still running: check again later"
)

// fix says what an operator can do about a problem that no repair will deal with.
func (k Kind) fix() string {
	switch k {
	case OrphanedHost, ForeignHost:
		return "Take the host out of the domains that use it (cadastre domain set --ns), then ask its registrar to delete it"
	case StalePendingChange, StaleProposal:
		return "Refuse the proposal: cadastre approval refuse"
	case MissingProposal:
		return "Nobody can approve the change. It is refused when its time is up; then ask the registrar to send it again"
	case StaleExpiry:
		return "Ask the registrar to renew the name before the grace period ends, or it is deleted"
	case InvalidDS:
		return "Replace the DS records: cadastre case act ID redirect for a case, cadastre domain set for a domain"
	case WrongZone:
		return "Change and restore a TTL in the TLD's policy (cadastre tld apply), which publishes the zone again. " +
			"A name that is missing from the zone is published with its next update"
	default:
		return fixDamage
	}
}

// problem reports something that no repair deals with.
func (c *checker) problem(kind Kind, object, format string, args ...any) {
	c.found(Problem{Kind: kind, Object: object, Message: fmt.Sprintf(format, args...), Fix: kind.fix()})
}

// repairable reports something that earlier feature levels could leave behind, and that the repair
// after a raise of the level deals with.
func (c *checker) repairable(kind Kind, object, format string, args ...any) {
	p := Problem{Kind: kind, Object: object, Message: fmt.Sprintf(format, args...), Fix: kind.fix()}
	switch {
	case c.level < registry.LevelRepair:
		p.IsRepairable = true
		p.Fix = fixByRaise
	case c.tx.IsRepairing():
		p.IsRepairable = true
		p.Fix = fixByWait
	}
	c.found(p)
}

func (c *checker) found(p Problem) {
	if c.err == nil { // a walk that was stopped has seen only a part
		c.report(p)
	}
}

func domainObject(name registry.DomainName) string { return "domain " + string(name) }
