package mail

import (
	"fmt"
	"net/url"
	"strconv"
	"time"

	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

// maxProposalsOfQueue bounds the proposals of each queue that a round looks at, the oldest first.
const maxProposalsOfQueue = 200

// caseSearchInterval is the longest that an overdue case goes unnoticed.
const caseSearchInterval = time.Hour

// mailedStaff returns the members of staff who have an address.
func mailedStaff(tx *store.ReadTx) (staff []*registry.Person) {
	for _, settings := range tx.AllMailSettings() {
		if kind, name := settings.Recipient.Parts(); kind == registry.ToStaff && settings.Address != "" {
			if person, found := tx.Person("", name); found {
				staff = append(staff, person)
			}
		}
	}
	return staff
}

func awaits(tx *store.ReadTx, p *registry.Proposal, person *registry.Person) bool {
	isUndecided := (p.State == registry.ProposalWaits && !core.HasLapsed(tx, p)) || p.State == registry.ProposalUrgent
	return isUndecided && !core.IsSender(p, person.Name) && fsm.Rules().SeesProposal(tx, person.Name, person.TLDs, p) && fsm.Rules().MayDecide(tx, person.Name, p)
}

func findApprovals(_ *Sender, tx *store.ReadTx) (found []occasion) {
	staff := mailedStaff(tx)
	for _, queue := range []store.ProposalQueue{store.QueueOfStaff, store.QueueOfRegistrars, store.QueueOfUnsettled} {
		seen := 0
		tx.EachOpenProposal(queue, 0, func(p *registry.Proposal) bool {
			if p.FirstPart != 0 || fsm.Rules().IsDecidedElsewhere(tx, p) {
				return true
			}
			for _, person := range staff {
				number := fmt.Sprint(p.Number)
				if awaits(tx, p, person) {
					found = append(found, occasion{registry.StaffRecipient(person.Name), number, number})
				}
			}
			seen++
			return seen < maxProposalsOfQueue
		})
	}
	return found
}

// sideOfProposal tells the requests of registrars from the proposals of staff.
func sideOfProposal(tx *store.ReadTx, n *registry.Notice) string {
	number, _ := strconv.ParseUint(n.Subject, 10, 64) // no proposal has the number 0
	if p, found := tx.Proposal(number); found && p.Group == registry.ApproveRegistration {
		return registry.ToRegistrar
	}
	return registry.ToStaff
}

// describeApproval describes a proposal that waits for approval. It leaves out the reason and the
// object, which may be personal or secret.
func describeApproval(s *Sender, tx *store.ReadTx, n *registry.Notice) (Item, bool) {
	_, name := n.Recipient.Parts()
	number, _ := strconv.ParseUint(n.Subject, 10, 64) // no proposal has the number 0
	p, found := tx.Proposal(number)
	person, isKnown := tx.Person("", name)
	if !found || !isKnown || !awaits(tx, p, person) {
		return Item{}, false
	}
	return Item{
		Name: n.Subject, Text: p.Author, Lines: []string{p.Group.String()}, Date: p.At,
		IsOver: p.State == registry.ProposalUrgent, Link: s.page("approvals", n.Subject),
	}, true
}

func isOverdueFor(tx *store.ReadTx, c *store.CaseFile, person *registry.Person) bool {
	return c.ClosedAt.IsZero() && !c.ReviewAt.IsZero() && !c.ReviewAt.After(tx.Now()) &&
		person.Has(registry.SupportRole) && core.SeesCase(tx, person.Name, person.TLDs, c)
}

// findOverdueCases returns the cases whose review is overdue. It has to read the closed cases too,
// which are kept forever. So it searches only once in caseSearchInterval, and when a case that it
// has seen falls due.
func findOverdueCases(s *Sender, tx *store.ReadTx) (found []occasion) {
	staff := mailedStaff(tx)
	now := tx.Now()
	if len(staff) == 0 || !tx.HasOpenCases() || now.Before(s.nextCaseSearch) {
		return nil
	}
	s.nextCaseSearch = now.Add(caseSearchInterval)
	tx.EachCaseFile(func(c *store.CaseFile) bool {
		if c.ClosedAt.IsZero() && c.ReviewAt.After(now) && c.ReviewAt.Before(s.nextCaseSearch) {
			s.nextCaseSearch = c.ReviewAt
		}
		for _, person := range staff {
			if isOverdueFor(tx, c, person) {
				found = append(found, occasion{registry.StaffRecipient(person.Name), c.ID + "/" + c.ReviewAt.UTC().Format(time.DateOnly), c.ID})
			}
		}
		return true
	})
	return found
}

func describeCase(s *Sender, tx *store.ReadTx, n *registry.Notice) (Item, bool) {
	_, name := n.Recipient.Parts()
	c, found := tx.CaseFile(n.Subject)
	person, isKnown := tx.Person("", name)
	if !found || !isKnown || !isOverdueFor(tx, c, person) {
		return Item{}, false
	}
	return Item{Name: c.ID, Date: c.ReviewAt, Link: s.page("cases", c.ID)}, true
}

// page returns the URL of an object in the console, or "" if the console's URL is unknown.
func (s *Sender) page(list, id string) string {
	if s.Console == "" {
		return ""
	}
	return s.Console + list + "/" + url.PathEscape(id)
}
