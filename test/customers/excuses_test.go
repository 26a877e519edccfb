package customers

import (
	"fmt"
	"sync"
	"testing"
)

// excuse is a reason for which a customer who has paid what was asked does not have their name.
type excuse string

// The excuses. Each rests on a rule in docs/reference/direct-sales.md.
const (
	// Money that the amount had counted on was returned or taken back, and a request asks to replace it.
	askedToReplace excuse = "asked to replace money that went back"
	// The account's money went back to the bank before the renewal was bought.
	deletedAfterMoneyBack excuse = "deleted after money went back"
	// Money without its reference became credit, and credit goes to the oldest request.
	creditElsewhere excuse = "unquoted money went to another name"
	// Money that the amount had counted on went back, and the order ended before the rest came.
	orderEnded excuse = "order ended after money went back"
	// Only a stranger's money had lowered the amount. The name is not due, and the payment is credit for it.
	orderLapsed excuse = "early order lapsed without a stranger's money"
	// The credit that the amount had counted on is gone, so the restore asks for the rest.
	restoreLacksCredit excuse = "restore lacks the credit that it counted on"
)

// maxExcusedPercent is the share of a run's wishes that may need an excuse.
const maxExcusedPercent = 1

// excuse counts an excuse for one name of a wish, unless that name has one already.
func (s *story) excuse(why excuse, p *person, w *wish, i item) {
	if w.isExcused[i.Name] {
		return
	}
	w.isExcused[i.Name] = true
	s.excuses[why]++
	s.note("excuse: "+string(why), p, i.Name, w.request)
}

// tally adds up the stories of one run.
type tally struct {
	mu      sync.Mutex
	excuses map[excuse]int
	events  map[string]int
	// wishes counts each name of a wish once. payments are those of customers, and surpluses those whose surplus waited.
	wishes, payments, surpluses int
}

func newTally() *tally { return &tally{excuses: map[excuse]int{}, events: map[string]int{}} }

func (t *tally) add(s *story) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for why, count := range s.excuses {
		t.excuses[why] += count
	}
	for event, count := range s.counts {
		t.events[event] += count
	}
	t.wishes += s.counts["wishes"]
	t.payments += s.counts["payment"] + s.counts["card"]
	t.surpluses += s.counts["waits: "+surplusDoubt]
}

// verdict returns an error if too many wishes were excused.
func (t *tally) verdict() error {
	excused := 0
	for _, count := range t.excuses {
		excused += count
	}
	if excused*100 > t.wishes*maxExcusedPercent {
		return fmt.Errorf("%d of %d wishes needed an excuse, which is more than %d%%: %v", excused, t.wishes, maxExcusedPercent, t.excuses)
	}
	return nil
}

func TestTooManyExcusesFailARun(t *testing.T) {
	for wishes, passes := range map[int]bool{199: false, 200: true} {
		run := newTally()
		run.add(&story{excuses: map[excuse]int{orderEnded: 1}, counts: map[string]int{"wishes": 100}})
		run.add(&story{excuses: map[excuse]int{orderLapsed: 1}, counts: map[string]int{"wishes": wishes - 100}})
		if err := run.verdict(); (err == nil) != passes {
			t.Errorf("two excuses in %d wishes: %v", wishes, err)
		}
	}
}
