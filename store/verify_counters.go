package store

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"cadastre/registry"
)

// CounterMismatch is a stored number that differs from the number of the rows that it counts.
type CounterMismatch struct {
	// Counter says what is counted, such as "open cases".
	Counter        string
	Stored, Actual uint64
}

// counterCheck is one run of VerifyCounters.
type counterCheck struct {
	tx     *ReadTx
	next   func() bool
	report func(CounterMismatch)
}

func (c *counterCheck) compare(counter string, stored, actual uint64) {
	if stored != actual && c.next() { // a scan that was stopped has counted too few
		c.report(CounterMismatch{Counter: counter, Stored: stored, Actual: actual})
	}
}

func (c *counterCheck) countRows(prefix key) (rows uint64) {
	c.tx.scan(prefix, nil, func(_, _ []byte) bool {
		rows++
		return c.next()
	})
	return rows
}

// VerifyCounters recounts everything that the state keeps a count of, and calls report for each
// count that differs. It calls next for each row that it reads, and stops when next returns false.
//
// In memory, it keeps one number for each registrar in each TLD, one for each name with an open
// application and, only if the count of some registrant is wrong, one for each registrant.
func (tx *ReadTx) VerifyCounters(next func() bool, report func(CounterMismatch)) {
	c := &counterCheck{tx: tx, next: next, report: report}
	if tx.HasNameCounts() {
		c.names()
	}
	c.registrants()
	c.patterns()
	c.removedNames()
	c.zoneMoves()
	var openCases uint64
	tx.EachCaseFile(func(file *CaseFile) bool {
		if file.ClosedAt.IsZero() {
			openCases++
		}
		c.compare("names of the case "+file.ID, file.Names, c.countRows(tableCaseName.key().str(file.ID)))
		return next()
	})
	c.compare("open cases", tx.OpenCases(), openCases)
	c.pollQueues()
	c.compare("waiting notices", tx.CountNotices(OpenNotices), c.countRows(OpenNotices.key()))
	c.compare("failed notices", tx.CountNotices(FailedNotices), c.countRows(FailedNotices.key()))
	c.compare("sent and dropped notices", tx.CountNotices(DoneNotices), c.countRows(DoneNotices.key()))
	if tx.hasProposalQueues() {
		c.openProposals()
	}
}

// compareTables compares the stored counters in the tables with actual, which holds the recounted
// values by key. describe returns the description of the counter with a key.
func (c *counterCheck) compareTables(actual map[string]uint64, describe func(k string) string, tables ...table) {
	for _, t := range tables {
		c.tx.scan(t.key(), nil, func(rest, _ []byte) bool {
			actual[string(t.key().bytes(rest))] += 0 // so that a stored counter with nothing to count is compared too
			return c.next()
		})
	}
	for _, k := range slices.Sorted(maps.Keys(actual)) {
		c.compare(describe(k), c.tx.counted(key(k)), actual[k])
	}
}

func (c *counterCheck) openProposals() {
	actual := map[string]uint64{}
	c.tx.EachProposal(func(p *registry.Proposal) bool {
		if p.IsOpen() {
			actual[string(proposalCountKey(p))]++
		}
		return c.next()
	})
	c.compareTables(actual, func(k string) string { return "open proposals of " + string(skipBytes([]byte(k), 2)) }, tableProposalCount)
}

func (c *counterCheck) names() {
	actual := map[string]uint64{}
	c.tx.WalkDomains(func(d *registry.Domain) bool {
		actual[string(nameCountKey(d.TLD, d.Sponsor))]++
		return c.next()
	})
	c.tx.EachApplication(func(a *registry.Application) bool {
		d := &a.Domain
		if !a.Status.IsFinal() {
			actual[string(nameCountKey(d.TLD, d.Sponsor))]++
			actual[string(tableAppliedFor.key().str(string(d.TLD)).tail(cmp.Or(d.IDN.Key, d.Name.FirstLabel())))]++
			if d.IDN.Key != "" {
				actual[string(appliedIDNsKey(d.TLD))]++
			}
		}
		return c.next()
	})
	c.compareTables(actual, func(k string) string {
		tld, subject, _ := strings.Cut(k[1:], string(rune(separator)))
		if table(k[0]) == tableAppliedFor {
			return "open applications for " + cmp.Or(subject, "internationalised names") + " under ." + tld
		}
		return "names of " + subject + " under ." + tld
	}, tableNameCount, tableAppliedFor)
}

// pollQueues counts the messages that a registrar can reach: those from the head of its queue on,
// up to the first gap that no restore has made.
func (c *counterCheck) pollQueues() {
	for _, registrar := range c.tx.Registrars() {
		queue := c.tx.PollQueue(registrar.ID)
		all := uint64(0)
		reachable := uint64(0)
		next := queue.Head
		c.tx.scan(tablePollMessage.key().str(string(registrar.ID)), nil, func(rest, _ []byte) bool {
			all++
			if decodeUint("poll message", rest) == next {
				reachable, next = reachable+1, c.tx.PollSequenceAfter(registrar.ID, next)
			}
			return c.next()
		})
		if all == queue.Count {
			all = reachable
		}
		c.compare("messages for "+string(registrar.ID), queue.Count, all)
	}
}

// EachUnscheduledSettlement calls fn for each month of deletions in the add grace period whose
// settlement is not in the index of what is due.
func (tx *ReadTx) EachUnscheduledSettlement(next func() bool, fn func(account AddGraceAccount, month time.Time)) {
	var previous string
	tx.scan(tableAddGraceDel.key(), nil, func(rest, _ []byte) bool {
		const numberBytes = 8
		prefix := string(rest[:max(0, len(rest)-numberBytes)])
		if prefix == previous {
			return next()
		}
		previous = prefix
		registrar, tail := cutKey("add grace deletion", []byte(prefix))
		tld, text := cutKey("add grace deletion", []byte(tail))
		month, err := time.Parse(monthLayout, text)
		if err != nil {
			corrupt("add grace deletion", err)
		}
		account := AddGraceAccount{Registrar: registry.RegistrarID(registrar), TLD: registry.DomainName(tld)}
		if !tx.has(account.due(month.AddDate(0, 1, 0))) {
			fn(account, month)
		}
		return next()
	})
}
