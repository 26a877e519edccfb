package console

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/dustin/go-humanize"

	"cadastre/escrow"
	"cadastre/fsm/fsmpb"
	"cadastre/query/typed"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// depositsListed is the number of a recipient's latest deposits in the list: one year's.
const depositsListed = 366

func escrowJobs(tz timeZone, tx *store.ReadTx, tld *registry.TLD) (all []job) {
	name := string(tld.Name)
	for _, s := range escrow.Statuses(tx, tld) {
		d := job{name: "Escrow", of: name, next: tz.near(s.Next, tx.Now()), result: cell{Text: "None was due yet", Class: "st wait"},
			file: cell{Text: "Deposits for " + s.Recipient.To, Value: s.Recipient.To, URL: pathTo("reports", name, "deposits"), Class: "brk"}}
		if s.Last != nil {
			d.result, d.size = depositResult(tz, tx, s.Last), humanize.Bytes(s.Last.Upload.Octets)
		}
		if len(s.Open) > 0 {
			d.result = depositResult(tz, tx, s.Open[0])
		}
		all = append(all, d)
	}
	if all == nil {
		return []job{{name: "Escrow", of: name, result: cell{Text: "The policy lists no recipient", Class: "soft"}}}
	}
	return all
}

func depositResult(tz timeZone, tx *store.ReadTx, d *registry.Deposit) cell {
	progress := escrow.Progress(tx, d)
	arrived := upperFirst(tz.near(d.ArrivedAt, tx.Now())) + ", delivered"
	c := cell{Value: progress, Class: "st", IsMessage: true, Text: map[string]string{
		"waiting": "Waits to be sent", "sending": "Being sent", "failed": "Not sent", "given-up": "Given up",
		"delivered": arrived, "reporting": arrived + "; ICANN is yet to be told", "reported": arrived + " and reported to ICANN",
	}[progress]}
	switch {
	case d.Stage == registry.DepositGivenUp:
		c.Class = "st warn"
	case d.IsOpen():
		c.Class, c.Text = "st wait", c.Text+", due "+tz.near(d.DueAt, tx.Now())
		if tx.Outbox().IsHeldByRestore() {
			c.Text += ": a restore holds it back until the outbox is resumed"
		} else if problem := escrow.Problem(d); problem != "" {
			c.Class = "st warn"
			c.Text = c.Text + ": " + problem
		}
		if tx.Now().After(d.DueAt) {
			c.Class = "st stop"
		}
	}
	return c
}

func listDeposits(req *request) (*list, error) {
	name := req.path("tld")
	l := &list{Head: head{
		Title: "Escrow deposits of " + name, Crumbs: reportCrumbs(),
		Subtitle: "Each holds the register as of the midnight at which its day begins, encrypted for its recipient.",
	},
		NewestFirst: true, Empty: "No deposit was due yet.", First: link{Text: "Add a recipient to the policy", URL: pathTo("tlds", name, "toml", "change")},
		Columns: []column{
			{"day", "Day", false}, {"type", "Type", false}, {"to", "To", false}, {"state", "Result", false}, {"bytes", "Size", true}, {"node", "Sent by", false}, {},
		}}
	if req.has(registry.KeeperRole) {
		l.Columns[len(l.Columns)-1].Label = "Again"
	}
	_, err := req.viewTLD(func(tx *store.ReadTx, tld *registry.TLD) error {
		for i := range tld.Policy.Escrow {
			end := len(l.Rows) + depositsListed
			tx.DepositsBack(tld.Policy.Escrow[i].Key(tld.Name, policy.Midnight(tx.Now())), func(d *registry.Deposit) bool {
				day := d.Day.Format(time.DateOnly)
				l.Rows = append(l.Rows,
					row{Key: day, Cells: []cell{{Text: d.Day.Format(dayLayout), Value: day, Class: "nw"},
						{Text: string(d.Type)}, {Text: d.To, Class: "m brk"}, depositResult(req.zone, tx, d),
						{Text: humanize.Bytes(d.Upload.Octets), Value: fmt.Sprint(d.Upload.Octets), Class: "nw"}, {Text: d.Node},
						{Text: "Resend", Class: "nw", URL: withQuery(pathTo("reports", name, "deposits", "send"), "date", day, "preview", "1")}}})
				return len(l.Rows) < end
			})
		}
		return nil
	})
	slices.SortStableFunc(l.Rows, func(a, b row) int { return cmp.Compare(b.Key, a.Key) })
	return l, err
}

func resendDeposit(req *request) (*change, error) {
	name := req.path("tld")
	h := head{Title: "Send a deposit of " + name, Crumbs: reportCrumbs(), Subtitle: "Deposits are sent automatically. Resend one if its recipient asks for it."}
	date := field{
		Name: "date", Label: "Day", Kind: fieldDay, Hint: "A deposit has the data of this day's beginning in UTC.",
		Value: req.now.UTC().Format(time.DateOnly), Required: true,
	}
	return &change{Head: h, Back: pathTo("reports", name, "deposits"), Fields: []field{date}, Plan: func() (*plan, error) {
		day, _ := typed.Day(req.value("date")) // readFields has refused what is no day
		p := &plan{Button: "Send the deposit of " + day.Format(dayLayout), Done: "The deposit is on its way.",
			Lines:    []string{commandLine("escrow", "send", name, "--date", req.value("date"))},
			Commands: []*fsmpb.Command{{Body: &fsmpb.Command_EscrowSend{EscrowSend: &fsmpb.EscrowSend{Tld: name, DayMs: day.UnixMilli()}}}}}
		_, err := req.viewTLD(func(tx *store.ReadTx, tld *registry.TLD) error {
			for _, recipient := range tld.Policy.Escrow {
				if d, found := tx.Deposit(recipient.Key(tld.Name, day)); found {
					p.Rows = append(p.Rows, difference{Subject: recipient.To, Before: depositResult(req.zone, tx, d).Text, After: "Resent"})
				} else if _, isDue := policy.DepositOn(&recipient, day); isDue {
					p.Rows = append(p.Rows, difference{Subject: recipient.To, After: "Sent"})
				}
			}
			if len(p.Rows) == 0 {
				return invalid("date", "The policy lists no recipient for that day")
			}
			return nil
		})
		return p, err
	}}, nil
}
