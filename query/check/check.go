// Package check tests one state of the registry against what the manual promises of every state:
// references lead somewhere, indexes and counters agree with the objects, the books balance, and
// the published zones say what the objects do. It only reads. `cadastre check` runs it on a node
// or a backup, and the simulation after its commands.
//
// Memory does not grow with the number of objects. It grows with the number of accounts, and with
// what is pending: open applications, changes that wait for staff, names that await publication.
//
// Large tables are read in the order of their keys and joined (store.ReadTx.InOrder), or compared by sums
// of hashes. A check must not look up a random row for each name.
//
// Start with check.go.
package check

import (
	"context"
	"slices"

	"cadastre/registry"
	"cadastre/store"
)

// Part is a group of checks.
type Part string

// The parts, in the order in which they run.
const (
	PartObjects  Part = "objects"  // references, statuses, pending changes, cases, reserved money
	PartIndexes  Part = "indexes"  // every index against its objects
	PartCounters Part = "counters" // stored counts against the rows
	PartLedger   Part = "ledger"   // balances against the whole ledger
	PartZones    Part = "zones"    // what is published against the objects
	PartHash     Part = "hash"     // the state hash against all rows, history included
)

// Parts lists the parts in the order in which they run.
func Parts() []Part {
	return []Part{PartObjects, PartIndexes, PartCounters, PartLedger, PartZones, PartHash}
}

// progressRows is the number of rows between two reports of progress, at which the context is also
// checked.
const progressRows = 4096

// Options say what to check. The zero value checks everything.
type Options struct {
	// Skip leaves parts out. PartLedger and PartHash take longer as the registry's past grows; the
	// other parts depend only on its present size.
	Skip []Part
	// Progress, if set, is called when a part begins and then every few thousand rows, with the
	// number of rows that were read in all.
	Progress func(part Part, rows uint64)
}

// checker holds the state of one Run.
type checker struct {
	ctx     context.Context
	tx      *store.ReadTx
	options Options
	report  func(Problem)
	level   uint32
	part    Part
	rows    uint64
	err     error
}

// Run checks the state that a view shows and calls report for each problem. It returns an error
// only if ctx ends first. A row that cannot be read is a problem, and ends its part.
func Run(ctx context.Context, tx *store.ReadTx, options Options, report func(Problem)) error {
	c := &checker{ctx: ctx, tx: tx, options: options, report: report, level: tx.FeatureLevel()}
	run := map[Part]func(){
		PartObjects: c.objects, PartIndexes: c.indexes, PartCounters: c.counters,
		PartLedger: c.ledger, PartZones: c.zones,
	}
	if !slices.Contains(options.Skip, PartHash) {
		finish, stop := c.startHash()
		defer stop()
		run[PartHash] = finish
	}
	for _, c.part = range Parts() {
		if slices.Contains(options.Skip, c.part) {
			continue
		}
		c.progress()
		if c.err != nil {
			break
		}
		tx.InOrder(func(view *store.ReadTx) {
			c.tx = view
			c.stoppedBy(store.CatchFault(run[c.part]))
		})
	}
	return c.err
}

// stoppedBy reports the fault that ended a part, if there is one.
func (c *checker) stoppedBy(fault error) {
	if fault != nil {
		c.problem(UnreadableRow, string(c.part), "the check of this part stopped: %v", fault)
	}
}

// next counts a row and reports whether to go on.
func (c *checker) next() bool {
	if c.rows++; c.rows%progressRows == 0 && c.err == nil {
		c.progress()
	}
	return c.err == nil
}

func (c *checker) progress() {
	if c.options.Progress != nil {
		c.options.Progress(c.part, c.rows)
	}
	c.err = c.ctx.Err()
}

func (c *checker) hasTask(kind store.TaskKind, subject registry.DomainName) bool {
	_, found := c.tx.Task(kind, string(subject))
	return found
}
