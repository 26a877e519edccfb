package check

import (
	"fmt"

	"cadastre/registry"
)

// trademarks checks the counts of the clearinghouse's lists and reports, and that marks have their
// applications.
func (o *objectCheck) trademarks() {
	for _, list := range registry.TrademarkLists() {
		entries := uint64(0)
		o.tx.EachTrademarkEntry(list, "", func(registry.TrademarkEntry) bool { entries++; return o.next() })
		if counted := o.tx.TrademarkList(list).Entries; counted != entries && o.next() {
			o.problem(WrongCounter, "the "+list.Title(), "it has %d entries, but %d are counted", entries, counted)
		}
	}
	for _, s := range o.tx.AllLordnSeries() {
		for stage := registry.LordnWaiting; stage <= registry.LordnRejected; stage++ {
			lines := uint64(0)
			o.tx.EachLordnLine(s, stage, func(*registry.LordnLine) bool { lines++; return o.next() })
			if counted := *s.Count(stage); counted != lines && o.next() {
				o.problem(WrongCounter, fmt.Sprintf("the %s reports of .%s", s.Kind, s.TLD), "%d lines are in stage %d, but %d are counted", lines, stage, counted)
			}
		}
	}
	o.tx.EachApplicationWithMark(func(id string) bool {
		if _, found := o.tx.Application(id); !found {
			o.problem(MissingReference, "application "+id, "its mark is kept, but it does not exist")
		}
		return o.next()
	})
}
