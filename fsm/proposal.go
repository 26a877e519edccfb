package fsm

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// What whoever shows a proposal needs to know of the rules by which it is decided.

// LapsesAt returns from when on, by the leaders' time, a proposal of staff that waits cannot be decided any more.
func LapsesAt(tx *store.ReadTx, p *registry.Proposal) time.Time {
	return p.At.AddDate(0, 0, int(cmp.Or(tx.ApprovalRules().LapseDays, defaultLapseDays)))
}

// HasLapsed reports whether the time of an open proposal of staff is over.
func HasLapsed(tx *store.ReadTx, p *registry.Proposal) bool {
	return p.IsOpen() && !p.IsUnsettled() && p.Group != registry.ApproveRegistration && !tx.LeaderNow().Before(LapsesAt(tx, p))
}

// CallTimeout is how long a node has for an approved call. If it has not told the outcome by then,
// the call can be approved again.
const CallTimeout = 10 * time.Minute

// IsBeingMade reports whether a node may still be making an approved call.
func IsBeingMade(tx *store.ReadTx, p *registry.Proposal) bool {
	return p.State == registry.ProposalRunning && tx.LeaderNow().Before(p.DecidedAt.Add(CallTimeout))
}

// IsOutdated says whether the object of a proposal that waits has changed since, so that it cannot be approved.
func IsOutdated(tx *store.ReadTx, p *registry.Proposal) bool {
	return p.State == registry.ProposalWaits && p.Method == "" && p.Group != registry.ApproveRegistration && versionOf(tx, proposedCommand(p)) != p.Seen
}

// RolesToDecide returns the roles that it takes to decide on a proposal.
func RolesToDecide(p *registry.Proposal) []registry.PersonRole {
	if p.Method != "" || p.Group == registry.ApproveRegistration {
		return []registry.PersonRole{p.Group.Role()}
	}
	command := proposedCommand(p)
	return rolesFor(command, rowOf(command).from)
}

// IsAbout says whether a proposal was made for some version of the object.
func IsAbout(p *registry.Proposal, roid registry.ROID) bool {
	seen, _, _ := strings.Cut(p.Seen, " ")
	return seen == string(roid)
}

// versionOf names the version of the object that a command is about, "" where it is about none.
func versionOf(tx *store.ReadTx, command *fsmpb.Command) string {
	roid := roidOfSubject(tx, command)
	if roid == "" {
		return ""
	}
	version := string(roid)
	tx.HistoryBack(roid, func(v *store.Version) bool {
		version = fmt.Sprintf("%s %d.%d", roid, v.Index, v.InEntry)
		return false
	})
	return version
}

func roidOfSubject(tx *store.ReadTx, command *fsmpb.Command) registry.ROID {
	name := subjectOf(command)
	switch command.GetBody().(type) {
	case *fsmpb.Command_DomainServerUpdate, *fsmpb.Command_DomainServerTransfer, *fsmpb.Command_DomainServerDelete, *fsmpb.Command_DomainServerSet:
		if d, found := tx.Domain(registry.DomainName(name)); found {
			return d.ROID
		}
	case *fsmpb.Command_HostServerUpdate:
		if h, found := tx.Host(registry.DomainName(name)); found {
			return h.ROID
		}
	case *fsmpb.Command_ContactServerUpdate:
		if c, found := tx.Contact(registry.ContactID(name)); found {
			return c.ROID
		}
	case *fsmpb.Command_OrgServerUpdate:
		if o, found := tx.Org(registry.OrgID(name)); found {
			return o.ROID
		}
	case *fsmpb.Command_RegistrarUpdate, *fsmpb.Command_RegistrarMove:
		if g, found := tx.Registrar(registry.RegistrarID(name)); found {
			return g.ROID
		}
	case *fsmpb.Command_CaseAct: // or it would reach names that were added while it waited
		return store.CaseROID(name)
	case *fsmpb.Command_TldPut, *fsmpb.Command_TldRemove:
		if t, found := tx.TLD(registry.DomainName(name)); found {
			return t.ROID
		}
	}
	return ""
}
