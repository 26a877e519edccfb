package console

import (
	"cmp"
	"slices"

	"cadastre/epp/eppxml"
	"cadastre/epp/orders"
	"cadastre/fsm/fsmpb"
)

// createHosts creates the host objects that the order's name servers lack. The commands need no
// request ids, because a second attempt finds that the hosts exist.
func (o *ordering) createHosts() error {
	for _, name := range o.newHosts {
		if _, err := o.exchange(nil, &eppxml.HostCreate{Name: name}); err != nil {
			return err
		}
	}
	return nil
}

// isWaiting reports whether the answer says that the command waits for the registry to agree.
// Deletions and transfers do not count, since they are pending by nature.
func (o *ordering) isWaiting(answer *eppxml.ParsedResponse) bool {
	return answer.Code() == eppPending && o.verb != "delete" && o.verb != "transfer"
}

// sendItem sends the command of an item, and then its report if it has one. The report needs no
// request id, because a name takes only one.
func (o *ordering) sendItem(in *fsmpb.RequestID, i *orderItem) (*eppxml.ParsedResponse, error) {
	answer, err := o.exchange(in, i.body, i.extensions...)
	if err != nil || i.report == nil || o.isWaiting(answer) {
		return answer, err
	}
	body, extension := orders.Restore(i.name, i.report)
	if answer, err = o.exchange(nil, body, extension); err != nil {
		return answer, conflicting("The name is restored, but its report has failed. Send the report from the name's page, or it is deleted again. " + o.explain(err))
	}
	return answer, nil
}

func (o *ordering) sendOne(i *orderItem) (*outcome, error) {
	if err := o.createHosts(); err != nil {
		return nil, err
	}
	answer, err := o.sendItem(o.requestID(1), i)
	if err != nil {
		return nil, err
	}
	done := &outcome{Message: o.done + " " + displayOrderName(i.name) + ".", Secret: i.secret, Next: cmp.Or(o.next, pathTo(o.kind.String()+"s", i.name))}
	if o.isWaiting(answer) {
		done.Message = "Not done yet: the registry has to agree. A message will say what became of " + i.name + "."
	}
	return done, nil
}

func (o *ordering) sendMany(items []*orderItem) (*outcome, error) {
	if !slices.ContainsFunc(items, func(i *orderItem) bool { return o.isTicked(i.name) }) {
		return nil, invalid("", "No name is ticked")
	}
	if err := o.createHosts(); err != nil {
		return nil, err
	}
	results := &table{Label: "Results", Columns: []column{{Label: "Name"}, {Label: "Result"}}}
	sent := 0
	done := 0
	hasStopped := false
	for place, i := range items {
		result := cell{Text: "Left out. " + i.problem, Class: "soft", IsMessage: true}
		switch {
		case i.problem != "" || !o.isTicked(i.name):
		case hasStopped:
			result = cell{Text: "Not sent: the registry takes no commands now.", Class: "st warn"}
		default:
			in := o.requestID(uint64(place) + 2)
			if sent++; sent == 1 { // a form that is sent twice is recognised by request id 1
				in = o.requestID(1)
			}
			switch answer, err := o.sendItem(in, i); {
			case err != nil:
				result = cell{Text: o.explain(err), Class: "st stop", IsMessage: true}
				hasStopped = answer == nil || answer.Code() >= eppClosing
			case o.isWaiting(answer):
				result = cell{Text: "Waits for the registry.", Class: "st wait"}
			default:
				result = cell{Text: "Done.", Class: "st"}
				done = done + 1
			}
		}
		results.Rows = append(results.Rows, row{Cells: []cell{{Text: displayOrderName(i.name), Class: "m"}, result}})
	}
	return &outcome{Message: o.done + " " + formatCount(done) + " of " + counted(len(items), "name", "names"), Results: results, Next: o.next}, nil
}
