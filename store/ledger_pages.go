package store

import (
	"sort"
	"time"
)

// LedgerAfter calls fn for the ledger rows of all accounts whose number is greater than number, the
// oldest first, until fn returns false.
func (tx *ReadTx) LedgerAfter(number uint64, fn func(*LedgerRow) bool) {
	tx.scan(tablePostings.key(), tablePostings.key().uint(number+1), func(rest, value []byte) bool {
		return newPostings(decodeUint("postings of an entry", rest), value).after(number, "", fn)
	})
}

// LedgerBetween is like LedgerAfter, for the rows from begin until just before end. Registry time
// never goes back, so the rows are in the order of their times.
func (tx *ReadTx) LedgerBetween(begin, end time.Time, fn func(*LedgerRow) bool) {
	before := sort.Search(int(tx.LedgerLength()), func(number int) bool {
		isNextEarlier := false
		tx.LedgerAfter(uint64(number), func(next *LedgerRow) bool {
			isNextEarlier = next.At.Before(begin)
			return false
		})
		return !isNextEarlier
	})
	tx.LedgerAfter(uint64(before), func(row *LedgerRow) bool { return row.At.Before(end) && fn(row) })
}

// AccountRowsAfter is like LedgerAfter, but for one account, which must not be the revenue account.
func (tx *ReadTx) AccountRowsAfter(account Account, number uint64, fn func(*LedgerRow) bool) {
	tx.scan(tablePostingsByAcc.key().str(string(account)), postingsByAccountKey(account, number+1), func(rest, _ []byte) bool {
		return tx.indexedPostings(rest).after(number, account, fn)
	})
}

// AccountRowsBefore calls fn for the ledger rows of an account whose number is less than number,
// the newest first, until fn returns false. The account must not be the revenue account.
func (tx *ReadTx) AccountRowsBefore(account Account, number uint64, fn func(*LedgerRow) bool) {
	prefix := tablePostingsByAcc.key().str(string(account))
	var end key // just after the entry that may hold the row with that number, and some earlier rows too
	tx.scan(prefix, postingsByAccountKey(account, number), func(rest, _ []byte) bool {
		end = postingsByAccountKey(account, decodeUint("index of postings", rest)+1)
		return false
	})
	tx.scanBack(prefix, end, func(rest, _ []byte) bool {
		return tx.indexedPostings(rest).before(number, account, fn)
	})
}

// indexedPostings returns the postings that the end of a key of tablePostingsByAcc leads to.
func (tx *ReadTx) indexedPostings(indexed []byte) *postings {
	last := decodeUint("index of postings", indexed)
	p := tx.postingsWith(last)
	if p == nil || p.last != last {
		corrupt("index of postings", errRow)
	}
	return p
}
