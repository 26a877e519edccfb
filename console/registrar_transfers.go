package console

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/registry/policy"
	"cadastre/store"
)

// maxDueScan is the number of domains after which a scan by due date stops. Each domain has to be
// looked up, which takes longer than reading a row in other scans.
const maxDueScan = 50_000

// dueCursor is a position among the domains of all registrars, ordered by due date. So as not to
// reveal other registrars' names, it holds only a name that the viewer was shown, and the number of
// domains passed since that name.
type dueCursor struct {
	atMs   int64
	passed int64
	sum    money.Amount
	name   registry.DomainName
}

func (p *dueCursor) String() string {
	return fmt.Sprintf("%d,%d,%d,%q", p.atMs, p.passed, p.sum.Minor(), p.name)
}

// format moves the cursor to the row that shows name, and returns the cursor as text.
func (p *dueCursor) format(name registry.DomainName) string {
	p.name = name
	p.passed = 0
	return p.String()
}

// eachDue calls fn for the domains of all registrars that have something due no later than until,
// beginning at the cursor after. It stops when fn returns false.
func (req *request) eachDue(after string, until time.Time, fn func(*store.ReadTx, *registry.Domain, *dueCursor) bool) error {
	p := &dueCursor{}
	sumMinor := int64(0)
	if _, err := fmt.Sscanf(cmp.Or(after, p.String()), "%d,%d,%d,%q", &p.atMs, &p.passed, &sumMinor, &p.name); err != nil {
		return invalid("after", "The address names no place in this list")
	}
	p.sum = money.Of(sumMinor)
	skip := p.passed
	read := 0
	return req.view(func(tx *store.ReadTx) (stop error) {
		tx.EachDueDomain(time.UnixMilli(p.atMs), p.name, func(at time.Time, name registry.DomainName) bool {
			if at.UnixMilli() != p.atMs {
				p.atMs = at.UnixMilli()
				p.name = ""
				p.passed = 0
				skip = 0
			}
			if skip > 0 {
				skip--
				return true
			}
			p.passed++
			if d, found := tx.Domain(name); at.After(until) || (found && !fn(tx, d, p)) {
				return false
			}
			if read++; read == maxDueScan {
				stop = &scanStop{p.String(), "Read as far as " + req.zone.day(at) + "."}
			}
			return stop == nil
		})
		return stop
	})
}

func waitingTransfers(req *request, _ *store.ReadTx) int {
	return len(req.server.ledger.TransfersRequestedFrom(req.Registrar))
}

func registrarTransfers(req *request, r *registry.Registrar) (*list, error) {
	path := accountPath(r, "transfers")
	isOfContacts := req.value("of") == "contacts"
	l := &list{
		Head: accountHead(r, "Transfers", "A transfer that is not answered in time is approved by the registry.",
			link{Text: "Ask for a name", URL: "/do/domain/transfer", Main: true}),
		Tabs: []link{{Text: "Names", URL: path, Main: !isOfContacts}, {Text: "Contacts", URL: path + "?of=contacts", Main: isOfContacts}},
		Columns: []column{
			{Name: "name", Label: "Name"}, {Name: "from", Label: "From"}, {Name: "to", Label: "To"}, {Name: "requested_at", Label: "Asked"},
			{Name: "answer_by", Label: "Answer by"}, {Label: "Agree"}, {Label: "Stop"},
		},
		Filters: []field{nameFilter(), {Name: "of", Kind: fieldHidden}}, Empty: "No transfer waits.",
	}
	l.Head.Actions = req.orderLinks(r, l.Head.Actions...)
	isParty := func(t *registry.Transfer) bool { return t.IsPending() && (t.Losing == r.ID || t.Requester == r.ID) }
	days := uint32(0)
	read := 0
	if !isOfContacts {
		l.Bulk = req.orderLinks(r, link{Text: "Approve", URL: "/do/domain/approve"}, link{Text: "Reject", URL: "/do/domain/reject"})
		l.Each = func(after string, yield func(row) bool) error {
			return req.eachDue(after, policy.AddDays(req.now, days+1), func(tx *store.ReadTx, d *registry.Domain, at *dueCursor) bool {
				return !isParty(d.Transfer) || !req.matchesPrefix(string(d.Name)) ||
					yield(row{Cursor: at.format(d.Name), Key: string(d.Name), Cells: req.transferCells(tx, "domain", string(d.Name), d.Transfer)})
			})
		}
	}
	return l, req.view(func(tx *store.ReadTx) error {
		for _, tld := range tx.TLDs() {
			days = max(days, policy.TransferPendingDays(tld))
		}
		if !isOfContacts {
			return nil
		}
		tx.EachDueContact(func(id registry.ContactID) bool {
			if c, found := tx.Contact(id); found && isParty(c.Transfer) {
				l.Rows = append(l.Rows, row{Cells: req.transferCells(tx, "contact", string(c.ID), c.Transfer)})
			}
			if read++; read == maxDueScan {
				l.Head.Subtitle += " Only the most urgent ones are shown."
			}
			return read < maxDueScan
		})
		return nil
	})
}

func (req *request) transferCells(tx *store.ReadTx, kind, name string, t *registry.Transfer) []cell {
	answer := func(text string) cell {
		return cell{Text: text, URL: withQuery(pathTo("do", kind, strings.ToLower(text)), "name", name, "preview", "1")}
	}
	object := cell{Text: name, Class: "m", URL: pathTo(kind+"s", name)}
	agree := cell{}
	stop := cell{}
	switch orderer := req.orderer(); {
	case !req.ordersFor(orderer):
	case orderer == t.Losing:
		agree = answer("Approve")
		stop = answer("Reject")
	case orderer == t.Requester:
		object.URL, stop = "", answer("Cancel")
	}
	party := func(id registry.RegistrarID) cell { return cell{Text: sponsorName(tx, id), Value: string(id)} }
	return []cell{
		object, party(t.Losing), party(t.Requester), req.zone.minuteCell(t.RequestedAt),
		{Text: req.zone.minute(t.ActAt), Value: formatISO(t.ActAt), Class: "st wait"}, agree, stop,
	}
}
