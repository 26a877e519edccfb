package mail

import (
	"cmp"
	"context"
	"slices"
	"time"
)

// Mails with links and warnings are sent before other mail, and the parties that cause mail take
// turns. So no registrar, and no visitor of the site, can delay the mail of others by causing much
// mail.

const (
	// bulkOfSession is how many mails of a session are reserved for mail that is not urgent, so
	// that a flood of links does not stop that mail.
	bulkOfSession = 5
	// maxPlanTime is how long mail is sent before the sender looks at what has become due meanwhile.
	maxPlanTime = time.Minute
)

// lane identifies the mail of one kind that one party causes. Lanes take turns at sending, and each
// lane has its own daily bound for each address.
type lane struct{ kind, party string }

// roundRobin remembers in which order the lanes last sent a mail.
type roundRobin struct {
	last  map[lane]int
	mails int
}

// order separates the urgent groups from the others. In both lists, every lane's first mail comes
// before any lane's second, and the lane that has waited longest begins.
func (t *roundRobin) order(groups []*group) (urgent, bulk []*group) {
	counts := map[lane]int{}
	all := kinds()
	for _, g := range groups {
		g.turn = counts[g.lane]
		counts[g.lane]++
	}
	slices.SortStableFunc(groups, func(a, b *group) int {
		return cmp.Or(cmp.Compare(a.turn, b.turn), cmp.Compare(t.last[a.lane], t.last[b.lane]))
	})
	for _, g := range groups {
		if k := kindNamed(all, g.kind); k.isPrompt || k.isUrgent {
			urgent = append(urgent, g)
		} else {
			bulk = append(bulk, g)
		}
	}
	return urgent, bulk
}

// sendRoundRobin sends the groups, in one relay session after another. It stops early, and reports
// that some are left, once prompt mail has been queued after the time seen or maxPlanTime has
// passed.
func (s *Sender) sendRoundRobin(ctx context.Context, t templates, served *roundRobin, groups []*group, seen time.Time) (areLeft bool, err error) {
	end := s.now().Add(maxPlanTime)
	for urgent, bulk := served.order(groups); ; {
		first := min(len(urgent), maxMailsOfSession-min(len(bulk), bulkOfSession))
		others := min(len(bulk), maxMailsOfSession-first)
		some := slices.Concat(urgent[:first], bulk[:others])
		urgent = urgent[first:]
		bulk = bulk[others:]
		for _, g := range some {
			served.mails++
			served.last[g.lane] = served.mails
		}
		if err := s.sendAll(ctx, t, some, seen); err != nil || len(urgent)+len(bulk) == 0 {
			return s.promptMailAt().After(seen), err
		}
		if s.promptMailAt().After(seen) || s.now().After(end) {
			return true, nil
		}
	}
}
