package console

import (
	"fmt"
	"time"

	"cadastre/cluster/calls"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/query/holds"
	"cadastre/registry"
	"cadastre/store"
)

func periodRoutes() []route {
	viewers := access{Staff: registry.ViewerRole, Registrar: []registry.PersonRole{registry.TechnicalRole}}
	return []route{
		{Path: "/restore", Access: access{Staff: registry.ViewerRole}, List: listHolds},
		{Path: "/periods", Access: viewers, List: listHeldNames},
		{Path: "/periods/resume", Access: calls.AccessToSend(&fsmpb.PeriodsResume{}), Change: resumePeriods},
		{Path: heldRegistrarsPath, Access: access{Staff: registry.ViewerRole}, List: listHeldRegistrars},
		{Path: heldRegistrarsPath + "/admit", Access: calls.AccessToSend(&fsmpb.LostTimeRelease{}), Change: admitRegistrar},
		{Path: lostSalesPath, Access: viewers, List: listLostSales},
		{Path: lostSalesPath + "/release", Access: calls.AccessToSend(&fsmpb.LostTimeRelease{}), Change: releaseLostSales},
	}
}

func (req *request) readLostTime(registrar registry.RegistrarID) (lost *holds.LostTime, err error) {
	err = req.view(func(tx *store.ReadTx) error {
		lost = holds.ReadLostTime(tx, registrar)
		return nil
	})
	return lost, err
}

func countHolds(_ *request, tx *store.ReadTx) int { return len(holds.InForce(tx)) }

// restoreNotice returns the notice on a registrar's page that periods stand still after a restore
// or a fault. The notice is empty if periods are running.
func (req *request) restoreNotice(tx *store.ReadTx) (notice link) {
	hold, isHeld := tx.PeriodHold()
	if !isHeld {
		return notice
	}
	notice.Text = fmt.Sprintf("The registry was restored to its state of %s. Repeat lost changes by %s; until then, periods stand still.",
		req.zone.minute(hold.From), req.zone.minute(hold.Until))
	if hold.SkippedEntry != 0 {
		notice.Text = "After a fault, periods stand still until the registry's operators resume them."
	}
	if req.may("/periods") {
		notice.URL = "/periods"
	}
	return notice
}

func listHolds(req *request) (*list, error) {
	l := &list{
		Head:  head{Title: "After a restore", Subtitle: "A restore or a recovery holds these back until they are resumed."},
		Empty: "Nothing is held back.",
		Columns: []column{
			{Name: "name", Label: "Held"}, {Name: "effect", Label: "Effect"},
			{Name: "advice", Label: "First"}, {Name: "command", Label: "Then"},
		},
	}
	pages := map[string]string{
		holds.Tokens: "/api-tokens/resume", holds.Outbox: "/outbox/resume", holds.Periods: "/periods", holds.Billing: "/billing",
		holds.Registrars: heldRegistrarsPath, holds.Sales: lostSalesPath,
	}
	return l, req.view(func(tx *store.ReadTx) error {
		for _, h := range holds.InForce(tx) {
			name := cell{Text: keyText(h.Name), Value: h.Name}
			if req.may(pages[h.Name]) {
				name.URL = pages[h.Name]
			}
			l.Rows = append(l.Rows, row{Cells: []cell{
				name, {Text: h.Effect, Class: "brk"}, {Text: h.Advice, Class: "brk"}, {Text: h.Command, IsMessage: true},
			}})
		}
		return nil
	})
}

func listHeldNames(req *request) (*list, error) {
	l := &list{
		Head: head{Title: "Periods after a restore"}, Empty: "No name is affected.",
		Columns: []column{
			{Name: "name", Label: "Name"}, {Name: "registrar", Label: "Registrar"},
			{Name: "action", Label: "Held action"}, {Name: "due_at", Label: "Due"},
		},
	}
	return l, req.view(func(tx *store.ReadTx) error {
		periods := holds.ReadPeriods(tx, req.Registrar)
		l.Head.Subtitle, l.Head.IsMessage = periods.Summary(), true
		if periods.Held {
			l.Head.Actions = []link{{Text: "End or extend the hold", URL: "/periods/resume"}}
		}
		if tx.HasLostSales() {
			l.Head.Actions = append(l.Head.Actions, link{Text: "Lost sales", URL: lostSalesPath})
		}
		for _, n := range periods.Names {
			due, _ := time.Parse(time.RFC3339, n.DueAt) // cannot fail, since ReadPeriods formatted the time
			l.Rows = append(l.Rows, row{Cells: []cell{
				{Text: n.Name, URL: pathTo("domains", n.Name)}, {Text: n.Registrar}, {Text: keyText(n.Action), Value: n.Action}, req.zone.minuteCell(due),
			}})
		}
		return nil
	})
}

func resumePeriods(req *request) (*change, error) {
	return &change{
		Head: head{Title: "End or extend the hold of periods", Crumbs: []link{{Text: "Periods", URL: "/periods"}}}, Back: "/periods",
		Fields: []field{{
			Name: "in_hours", Label: "Hours from now", Kind: fieldNumber, Unit: "hour", Most: core.MaxHoldHours, Hint: "0 ends the hold at once.", Value: "0",
			Required: true,
		}},
		Plan: func() (*plan, error) {
			hours := req.number("in_hours")
			p := &plan{
				Button: "Set the end", Done: "The hold has its new end.",
				Rows:     []difference{{Subject: "Periods run again", After: "In " + counted(int(hours), "hour", "hours")}},
				Lines:    []string{req.reasoned("periods", "resume", "--in-hours", fmt.Sprint(hours))},
				Commands: []*fsmpb.Command{{Body: &fsmpb.Command_PeriodsResume{PeriodsResume: &fsmpb.PeriodsResume{InHours: uint32(hours)}}}},
			}
			if hours == 0 {
				p.Button = "Resume periods"
				p.Done = "Periods run again."
				p.Rows[0].After = "Now"
				p.Warnings = []string{"This cannot be undone. Registrars that have not repeated their lost changes may then lose names."}
			}
			return p, nil
		},
	}, nil
}
