package store

import (
	"slices"
	"time"
)

const (
	// metaNumberFloor is the row of the NumberFloor.
	metaNumberFloor = "number-floor"
	// metaNumberGaps, followed by the name of a counter, lists the numbers that it has skipped.
	metaNumberGaps = "number-gaps/"
	counterLedger  = "ledger"
)

// NumberFloor says above which number the counters continued after the last restore or recovery,
// and when that was. It is zero if there was no restore or recovery.
type NumberFloor struct {
	Floor uint64
	At    time.Time
}

func numberFloorFields(f *fields, n *NumberFloor) {
	number(f, 1, &n.Floor)
	f.time(2, &n.At)
}

// numberGap is a jump of a counter: the numbers greater than from, up to and including to, were
// skipped.
type numberGap struct{ from, to uint64 }

func numberGapsFields(f *fields, gaps *[]numberGap) {
	messages(f, 1, gaps, func(f *fields, g *numberGap) {
		number(f, 1, &g.from)
		number(f, 2, &g.to)
	})
}

// NumberFloor returns what the last RaiseNumbers recorded.
func (tx *ReadTx) NumberFloor() NumberFloor {
	return valueOrZero(tx, tableMeta.key().tail(metaNumberFloor), "number floor", numberFloorFields)
}

// numberGaps returns the jumps of a counter, the oldest first. There is one for each restore.
func (tx *ReadTx) numberGaps(counter string) []numberGap {
	return valueOrZero(tx, tableMeta.key().tail(metaNumberGaps).tail(counter), "gaps of a counter", numberGapsFields)
}

// RaiseNumbers makes all numbers that are seen outside the registry continue above floor: the
// numbers of ledger rows, proposals, disclosures, erasures and messages. A new counter that people
// see belongs in this list. RaiseNumbers reports false, and changes nothing, if the current log
// entry has posted to the ledger, because the rows of an entry must have consecutive numbers.
func (tx *Tx) RaiseNumbers(floor uint64, now time.Time) bool {
	if len(tx.cache.packed.ledger)+len(tx.cache.packed.stagedLedger) > 0 {
		return false
	}
	for _, counter := range []string{counterLedger, counterProposals, counterDisclosures, counterErasures} {
		if last := tx.lastNumber(counter); last < floor {
			gaps := append(tx.numberGaps(counter), numberGap{last, floor})
			tx.set(tableMeta.key().tail(metaNumberGaps).tail(counter), writeRow(&gaps, numberGapsFields))
			tx.set(tableMeta.key().tail("counter/").tail(counter), uintRow(floor))
		}
	}
	raised := NumberFloor{Floor: max(floor, tx.NumberFloor().Floor), At: now}
	tx.set(tableMeta.key().tail(metaNumberFloor), writeRow(&raised, numberFloorFields))
	return true
}

// LedgerNumberAfter returns the ledger number that follows number, which is the number of a ledger
// row or 0. The result is number+1, unless a restore has skipped that number.
func (tx *ReadTx) LedgerNumberAfter(number uint64) uint64 {
	for _, gap := range tx.numberGaps(counterLedger) {
		if gap.from == number {
			number = gap.to
		}
	}
	return number + 1
}

// numberBefore goes back from number by the given count of places, not counting the numbers that
// the counter skipped. It returns the number that it reaches, or 0 if there is none.
func (tx *ReadTx) numberBefore(counter string, number, places uint64) uint64 {
	for _, gap := range slices.Backward(tx.numberGaps(counter)) {
		if number-gap.to > places {
			break
		}
		number, places = gap.from, places-(number-gap.to)
	}
	return number - min(number, places)
}
