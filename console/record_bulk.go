package console

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"cadastre/epp/orders"
	"cadastre/fsm/fsmpb"
	"cadastre/query/listing"
	"cadastre/registry"
	"cadastre/store"
)

// maxBulkNames is as many names as somebody can look through in a preview, and as one command adds
// to a case.
const maxBulkNames = 500

// bulkAction is something that staff do to many names at once. Without statuses to add it lifts all
// that staff have set.
type bulkAction struct {
	Path, Verb, Done, Description string
	Add                           registry.Statuses
}

var bulkActions = []bulkAction{
	{"/domains/lock", "Lock", "Locked", "Their registrars can no longer change, delete or transfer them.", registry.CaseLocks()},
	{"/domains/release", "Unlock", "Unlocked", "Lifts the locks and holds that staff set by hand. Those of a case, and a registry lock, stay.", nil},
	{"/domains/hold", "Hold", "Held", "Takes them out of the DNS. If very many leave at once, the zone is not published until somebody confirms that.",
		registry.Statuses{registry.StatusServerHold}},
}

// holdRule returns the UrgentUnder of a change that may take names out of the DNS.
func holdRule(holds bool) registry.ApprovalGroup {
	if holds {
		return registry.ApproveHold
	}
	return 0
}

func bulkRoutes() (all []route) {
	for _, action := range bulkActions {
		all = append(all, route{Path: action.Path, Access: access{Staff: registry.SupportRole, Scoped: true}, Change: action.form})
	}
	return all
}

// pastedNamesField holds at first what was ticked in a list.
func (req *request) pastedNamesField() field {
	return field{Name: "names", Label: "Names", Hint: "One on each line, or the CSV of a list.", Kind: fieldLines, Mono: true, Value: strings.Join(req.values("key"), "\n")}
}

func (req *request) pastedNames() (names []string, err error) {
	read, _, err := listing.ReadNames(strings.NewReader(req.value("names")), "The list", maxBulkNames) // these forms ask for names alone
	if err != nil {
		return nil, invalid("names", err.Error())
	}
	for _, d := range read {
		names = append(names, string(d.Name))
	}
	return names, nil
}

func (action bulkAction) form(req *request) (*change, error) {
	return &change{
		Head: head{Title: action.Verb + " names", Subtitle: action.Description, Crumbs: []link{{Text: "Domains", URL: "/domains"}}}, Back: "/domains",
		Fields: []field{req.pastedNamesField()}, Plan: func() (*plan, error) { return action.plan(req) },
	}, nil
}

func (action bulkAction) plan(req *request) (*plan, error) {
	names, err := req.pastedNames()
	if err != nil {
		return nil, err
	}
	p := &plan{UrgentUnder: holdRule(action.Add.Has(registry.StatusServerHold)), Dangerous: true, Notes: []string{"Their registrars get messages with your name and reason."}}
	commands := map[string]*fsmpb.Command{}
	p.Do = func() (*outcome, error) { return action.do(req, p.Rows, commands), nil }
	return p, req.view(func(tx *store.ReadTx) error {
		for _, name := range names {
			d, found := tx.Domain(registry.DomainName(name))
			if !found || !req.seesTLD(d.TLD) {
				p.Rows = append(p.Rows, difference{Subject: name, Problem: "There is no such name"})
				continue
			}
			add, remove := orders.Missing(asTexts(d.OwnStatuses()), asTexts(action.Add)), []string(nil)
			if action.Add == nil {
				remove = serverLocks(registry.KindDomain, d.OwnStatuses())
			}
			after := slices.Concat(orders.Missing(orders.Missing(asTexts(d.CaseStatuses), remove), asTexts(d.Statuses)), add)
			r := difference{Subject: name, Key: name, Before: locksText(d.Statuses), After: locksText(after)}
			if len(add)+len(remove) == 0 {
				r.Problem = "Nothing to do"
			} else {
				commands[name] = statusCommand(registry.KindDomain, name, add, remove)
				p.Button, p.Lines = action.Verb+" "+counted(len(commands), "name", "names"), append(p.Lines, req.statusLine(registry.KindDomain, name, add, remove))
			}
			p.Rows = append(p.Rows, r)
		}
		return nil
	})
}

// do goes on past names that are refused, but not past a cluster that does not answer.
func (action bulkAction) do(req *request, rows []difference, commands map[string]*fsmpb.Command) *outcome {
	results := &table{Label: "Results", Columns: []column{{Label: "Name"}, {Label: "Result"}}}
	done, waiting, isBroken := 0, 0, false
	for _, r := range rows {
		result := cell{Text: cmp.Or(r.Problem, "Left out"), Class: "soft"}
		if command := commands[r.Key]; command != nil && req.isTicked(r.Key) && !isBroken {
			_, err := req.execute(command)
			switch number, waits := proposalFromError(err); {
			case waits:
				waiting, result = waiting+1, cell{Text: "Waits for a second person", URL: pathTo("approvals", number), Class: "st wait"}
			case err != nil:
				isBroken, result = httpStatus(err) >= http.StatusInternalServerError, cell{Text: req.explain(err), Class: "st stop"}
			default:
				done, result = done+1, cell{Text: action.Done}
			}
		}
		results.Rows = append(results.Rows, row{Cells: []cell{objectCell(registry.KindDomain, r.Subject), result}})
	}
	message := fmt.Sprintf("%s %d of %s.", action.Done, done, counted(len(rows), "name", "names"))
	if waiting > 0 {
		message += " " + counted(waiting, "waits", "wait") + " for a second person."
	}
	return &outcome{Message: message, Results: results}
}
