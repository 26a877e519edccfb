package console

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"cadastre/fsm/fsmpb"
	"cadastre/query/listing"
	"cadastre/registry"
	"cadastre/store"
)

// maxBulkNames is as many names as somebody can look through in a preview, and as one command adds
// to a case.
const maxBulkNames = 500

// bulkDeed is something that staff do to many names at once. Without statuses to add it lifts all
// that staff have set.
type bulkDeed struct {
	Path, Verb, Done, How string
	Add                   registry.Statuses
}

var bulkDeeds = []bulkDeed{
	{"/domains/lock", "Lock", "Locked", "Their registrars can no longer change, delete or transfer them.", registry.CaseLocks()},
	{"/domains/release", "Unlock", "Unlocked", "Lifts the locks and holds that staff set by hand. Those of a case, and a registry lock, stay.", nil},
	{"/domains/hold", "Hold", "Held", "Takes them out of the DNS. If very many leave at once, the zone is not published until somebody confirms that.",
		registry.Statuses{registry.StatusServerHold}},
}

func bulkRoutes() (all []route) {
	for _, deed := range bulkDeeds {
		all = append(all, route{Path: deed.Path, Who: access{Staff: registry.SupportRole, Scoped: true}, Change: deed.form})
	}
	return all
}

// pastedNamesField holds at first what was ticked in a list.
func (v *visit) pastedNamesField() field {
	return field{Name: "names", Label: "Names", Hint: "One on each line, or the CSV of a list.", Kind: fieldLines, Mono: true, Value: strings.Join(v.values("key"), "\n")}
}

func (v *visit) pastedNames() (names []string, err error) {
	read, err := listing.ReadNames(strings.NewReader(v.value("names")), "The list", maxBulkNames)
	if err != nil {
		return nil, invalid("names", err.Error())
	}
	for _, d := range read {
		names = append(names, string(d.Name))
	}
	return names, nil
}

func (deed bulkDeed) form(v *visit) (*change, error) {
	return &change{
		Head: head{Title: deed.Verb + " names", How: deed.How, Crumbs: []link{{Text: "Domains", URL: "/domains"}}}, Back: "/domains",
		Fields: []field{v.pastedNamesField()}, Plan: func() (*plan, error) { return deed.plan(v) },
	}, nil
}

func (deed bulkDeed) plan(v *visit) (*plan, error) {
	names, err := v.pastedNames()
	if err != nil {
		return nil, err
	}
	p := &plan{MayBeUrgent: deed.Add.Has(registry.StatusServerHold), Dangerous: true, Notes: []string{"Their registrars get messages with your name and reason."}}
	commands := map[string]*fsmpb.Command{}
	p.Do = func() (*outcome, error) { return deed.do(v, p.Rows, commands), nil }
	return p, v.view(func(tx *store.ReadTx) error {
		for _, name := range names {
			d, found := tx.Domain(registry.DomainName(name))
			if !found || !v.seesTLD(d.TLD) {
				p.Rows = append(p.Rows, difference{What: name, Problem: "There is no such name"})
				continue
			}
			add, remove := lacking(asTexts(d.OwnStatuses()), asTexts(deed.Add)), []string(nil)
			if deed.Add == nil {
				remove = serverLocks(registry.KindDomain, d.OwnStatuses())
			}
			after := slices.Concat(lacking(lacking(asTexts(d.CaseStatuses), remove), asTexts(d.Statuses)), add)
			r := difference{What: name, Key: name, Before: locksInWords(d.Statuses), After: locksInWords(after)}
			if len(add)+len(remove) == 0 {
				r.Problem = "Nothing to do"
			} else {
				commands[name] = statusCommand(registry.KindDomain, name, add, remove)
				p.Button, p.Lines = deed.Verb+" "+counted(len(commands), "name", "names"), append(p.Lines, v.statusLine(registry.KindDomain, name, add, remove))
			}
			p.Rows = append(p.Rows, r)
		}
		return nil
	})
}

// do goes on past names that are refused, but not past a cluster that does not answer.
func (deed bulkDeed) do(v *visit, rows []difference, commands map[string]*fsmpb.Command) *outcome {
	results := &table{Label: "Results", Columns: []column{{Label: "Name"}, {Label: "Result"}}}
	done, waiting, isBroken := 0, 0, false
	for _, r := range rows {
		result := cell{Text: cmp.Or(r.Problem, "Left out"), Class: "soft"}
		if command := commands[r.Key]; command != nil && v.isTicked(r.Key) && !isBroken {
			_, err := v.execute(command)
			switch number, waits := proposalOf(err); {
			case waits:
				waiting, result = waiting+1, cell{Text: "Waits for a second person", URL: pathTo("approvals", number), Class: "st wait"}
			case err != nil:
				isBroken, result = httpStatusOf(err) >= http.StatusInternalServerError, cell{Text: v.explain(err), Class: "st stop"}
			default:
				done, result = done+1, cell{Text: deed.Done}
			}
		}
		results.Rows = append(results.Rows, row{Cells: []cell{objectCell(registry.KindDomain, r.What), result}})
	}
	sentence := fmt.Sprintf("%s %d of %s.", deed.Done, done, counted(len(rows), "name", "names"))
	if waiting > 0 {
		sentence += " " + counted(waiting, "waits", "wait") + " for a second person."
	}
	return &outcome{Sentence: sentence, Results: results}
}
