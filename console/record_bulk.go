package console

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"cadastre/epp/orders"
	"cadastre/fsm/fsmpb"
	"cadastre/query/listing"
	"cadastre/registry"
	"cadastre/store"
)

// maxBulkNames is the number of names that a person can still look through in a preview. It is also
// the most that one command adds to a case.
const maxBulkNames = 500

// holdRule returns the value for plan.UrgentUnder. holds says whether the change takes names out of
// the DNS.
func holdRule(holds bool) registry.ApprovalGroup {
	if holds {
		return registry.ApproveHold
	}
	return 0
}

func bulkRoutes() (all []route) {
	for _, action := range bulkActions() {
		all = append(all, route{Path: action.Path, Access: access{Staff: registry.SupportRole, Scoped: true}, Change: action.form})
	}
	return all
}

// pastedNamesField returns the form field into which names are pasted. It starts out with the names
// that were ticked in a list.
func (req *request) pastedNamesField() field {
	return field{
		Name: "names", Label: "Names", Hint: "With line ends, commas or spaces between them, or the CSV of a list.", Kind: fieldNames, Mono: true,
		Value: strings.Join(req.values("key"), "\n"),
	}
}

func (req *request) pastedNames() ([]string, error) { return req.pastedNamesUpTo(maxBulkNames) }

func (req *request) pastedNamesUpTo(limit int) (names []string, err error) {
	switch names = req.linesOf("names"); {
	case len(names) == 0:
		return nil, invalid("names", "The list names no domain")
	case len(names) > limit:
		return nil, invalid("names", "The list has more than "+formatCount(limit)+" names. Divide it")
	}
	return names, nil
}

// filterOfDomains returns only those parameters of a URL query that filter the list of domains.
func filterOfDomains(query url.Values) url.Values {
	filter := url.Values{}
	for _, p := range append(listing.Parameters(registry.KindDomain), listing.Parameter{Name: "q"}) {
		if value := strings.TrimSpace(query.Get(p.Name)); value != "" {
			filter.Set(p.Name, value)
		}
	}
	return filter
}

// chosenNames returns the names that were pasted, or all that pass the filter of a list. It refuses
// more than limit.
func (req *request) chosenNames(limit int) (names []string, err error) {
	if req.value("filter") == "" {
		return req.pastedNamesUpTo(limit)
	}
	query, err := url.ParseQuery(req.value("filter"))
	if err != nil || len(query) == 0 || filterOfDomains(query).Encode() != query.Encode() {
		return nil, invalid("filter", "This is no filter of the list of domains. Choose the names there")
	}
	filter, part, err := recordKind{Kind: registry.KindDomain}.selection(req, query.Get)
	for hasMore := true; err == nil && hasMore && len(names) <= limit; hasMore = part.After != "" {
		err = req.view(func(tx *store.ReadTx) (err error) {
			part.After, err = filter.EachIn(req.ctx, tx, part, func(found *listing.Row) bool {
				names = append(names, found.Cells[0])
				return true
			})
			return err
		})
	}
	if err == nil && len(names) > limit {
		return nil, invalid("filter", "More than "+formatCount(limit)+" names pass this filter. Narrow it in the list of domains")
	}
	return names, err
}

func (action bulkAction) form(req *request) (*change, error) {
	switch isOrder, err := req.ticksOnlyHouseNames(); {
	case err != nil:
		return nil, err
	case isOrder && req.may(action.Order):
		return nil, req.redirect(addressWith(action.Order, url.Values{"name": req.values("key")}))
	}
	choice, chosen := req.choiceOfNames()
	fields, err := req.withRegistrarChoice(append([]field{choice}, action.Fields...), "to", "Choose")
	return &change{
		Head: head{
			Title: action.button("names"), Subtitle: strings.TrimSpace(action.Description + " " + chosen),
			Crumbs: []link{{Text: "Domains", URL: "/domains"}},
		},
		Tabs: action.otherActions(req), Back: "/domains", Fields: fields,
		Plan: func() (*plan, error) { return action.plan(req) },
	}, err
}

func (action bulkAction) plan(req *request) (*plan, error) {
	if action.EachName != nil {
		return action.EachName(action, req)
	}
	wanted, arguments, err := action.read(req)
	if err != nil || wanted == nil {
		return &plan{Notes: []string{"Nothing yet: fill in what is to change, or choose another action above."}}, err
	}
	var level uint32
	names, err := req.chosenNames(registry.MaxPlanItems)
	if err = cmp.Or(err, req.view(func(tx *store.ReadTx) error { level = tx.FeatureLevel(); return nil })); err != nil {
		return nil, err
	}
	if level < registry.LevelPlans && action.Action == nil {
		return action.planAtLevel6(req, names)
	}
	p, err := req.previewPlan(action.planWords, wanted, names)
	if err != nil {
		return nil, err
	}
	if about := req.namedCase(); about != nil {
		arguments = append(arguments, "--case-id", about.GetId())
	}
	if action.Add.Has(registry.StatusServerHold) && p.Button != "" {
		p.UrgentUnder, p.Warnings = registry.ApproveHold, append(p.Warnings, holdsWarning)
	}
	p.Lines = []string{req.reasoned(slices.Concat([]string{"domain"}, arguments, []string{"--names", "FILE"})...)}
	return p, nil
}

// planAtLevel6 sends a command for each name, since a cluster below registry.LevelPlans has no plans.
func (action bulkAction) planAtLevel6(req *request, names []string) (*plan, error) {
	if len(names) > maxBulkNames {
		return nil, invalid("names", fmt.Sprintf("More than %d names at once need feature level %d. Divide the list", maxBulkNames, registry.LevelPlans))
	}
	p := &plan{
		UrgentUnder: holdRule(action.Add.Has(registry.StatusServerHold)), Dangerous: true,
		Notes: []string{registrarsAreNotified},
	}
	commands := map[string]*fsmpb.Command{}
	action.sendsEach(req, p, commands)
	return p, req.view(func(tx *store.ReadTx) error {
		for _, name := range names {
			d, found := tx.Domain(registry.DomainName(name))
			if !found || !req.seesTLD(d.TLD) {
				p.Rows = append(p.Rows, difference{Subject: name, Problem: "There is no such name"})
				continue
			}
			add := orders.Missing(asTexts(d.OwnStatuses()), asTexts(action.Add))
			remove := slices.DeleteFunc(asTexts(action.Remove), func(status string) bool { return !d.OwnStatuses().Has(registry.Status(status)) })
			after := slices.Concat(orders.Missing(orders.Missing(asTexts(d.CaseStatuses), remove), asTexts(d.Statuses)), add)
			r := difference{Subject: name, Key: name, Before: locksText(d.Statuses), After: locksText(after)}
			if len(add)+len(remove) == 0 {
				r.Problem = "Nothing to do"
			} else {
				commands[name] = statusCommand(registry.KindDomain, name, add, remove)
				p.Button, p.Lines = action.button(counted(len(commands), "name", "names")), append(p.Lines, req.statusLine(registry.KindDomain, name, add, remove))
			}
			p.Rows = append(p.Rows, r)
		}
		return nil
	})
}

// sendsEach makes the plan try and execute a command of its own for each row, by the row's key.
func (action bulkAction) sendsEach(req *request, p *plan, commands map[string]*fsmpb.Command) {
	p.Try = func() error {
		return req.tryRows(p, commands, func(count int) { p.Button = action.button(counted(count, "name", "names")) })
	}
	p.Do = func() (*outcome, error) { return action.do(req, p.Rows, commands), nil }
}

// do executes the commands of the ticked rows one by one. It continues after a name that is
// refused, but sends no more commands once the cluster fails to answer.
func (action bulkAction) do(req *request, rows []difference, commands map[string]*fsmpb.Command) *outcome {
	results := &table{Label: "Results", Columns: []column{{Label: "Name"}, {Label: "Result"}}}
	done := 0
	waiting := 0
	isBroken := false
	for _, r := range rows {
		result := cell{Text: cmp.Or(r.Problem, "Left out"), Class: "soft", IsMessage: true}
		if command := commands[r.Key]; command != nil && req.isTicked(r.Key) && !isBroken {
			_, err := req.execute(command)
			switch number, waits := proposalFromError(err); {
			case waits:
				waiting = waiting + 1
				result = cell{Text: "Waits for a second person", URL: pathTo("approvals", number), Class: "st wait"}
			case err != nil:
				isBroken = httpStatus(err) >= http.StatusInternalServerError
				result = cell{Text: req.explain(err), Class: "st stop", IsMessage: true}
			default:
				done = done + 1
				result = cell{Text: "Done"}
			}
		}
		results.Rows = append(results.Rows, row{Cells: []cell{objectCell(registry.KindDomain, r.Subject), result}})
	}
	message := action.report(done, len(rows))
	if waiting > 0 {
		message += " " + counted(waiting, "waits", "wait") + " for a second person."
	}
	return &outcome{Message: message, Results: results}
}
