package store

import (
	"cadastre/registry"
)

// CatchFault runs fn, which reads from a transaction, and returns the *Fault with which a read
// panics, if any. Unlike a fault that ends a view, a fault that is caught here does not end the
// node.
func CatchFault(fn func()) error {
	return catchFault(func() error { fn(); return nil })
}

// MatchesStateHash reports whether the rows of a view give the stored state hash. It calls next for each row,
// and stops when that returns false.
func (tx *ReadTx) MatchesStateHash(next func() bool) bool {
	var h StateHash
	// One scan for all tables: on a small state, beginning a scan costs more than the rows do.
	tx.eachStoredRowIn(tableMeta.key(), (lastTable + 1).key(), func(k, value []byte) bool {
		h.add(string(k), value)
		return next()
	})
	return h == tx.storedHash()
}

// AwaitingPublication returns a function that reports whether an owner name awaits publication in
// the state of this view. Dirty, in contrast, may be newer than the view.
func (tx *ReadTx) AwaitingPublication() func(tld, owner registry.DomainName) bool {
	names, _ := loadDirty(tx)
	return func(tld, owner registry.DomainName) bool {
		_, found := names.get(tableDirty.key().str(string(tld)).tail(string(owner)))
		if !found {
			_, found = tx.backlogged(tld, owner)
		}
		return found
	}
}

// LedgerLength returns the number of the last row that was posted.
func (tx *ReadTx) LedgerLength() uint64 {
	return tx.lastNumber("ledger")
}

// EachUnindexedAccount calls fn for each account whose statement would not show exactly its rows of
// the ledger. It calls next for each row that it reads, and stops when that returns false.
func (tx *ReadTx) EachUnindexedAccount(next func() bool, fn func(Account)) {
	sums := map[Account]uint64{}
	var order []Account
	add := func(account Account, n uint64) {
		if _, known := sums[account]; !known {
			order = append(order, account)
		}
		sums[account] += n
	}
	tx.scan(tablePostings.key(), nil, func(rest, value []byte) bool {
		last := decodeUint("postings of an entry", rest)
		seen := map[Account]bool{}
		newPostings(last, value).after(0, "", func(row *LedgerRow) bool {
			for _, account := range [...]Account{row.From, row.To} {
				if isIndexed(account) && !seen[account] {
					seen[account] = true
					add(account, last*last)
				}
			}
			return true
		})
		return next()
	})
	tx.scan(tablePostingsByAcc.key(), nil, func(rest, _ []byte) bool {
		account, number := cutKey("index of postings", rest)
		last := decodeUint("index of postings", []byte(number))
		add(Account(account), -(last * last))
		return next()
	})
	for _, account := range order {
		if sums[account] != 0 && next() {
			fn(account)
		}
	}
}

// EachCaseLink calls fn for each pair of a name and a case that counts for the name, until fn
// returns false.
func (tx *ReadTx) EachCaseLink(fn func(name registry.DomainName, id string) bool) {
	tx.scan(tableNameCase.key(), nil, func(rest, _ []byte) bool {
		name, id := cutKey("case of a name", rest)
		return fn(registry.DomainName(name), id)
	})
}

// HasCaseLink reports whether the case counts for the name.
func (tx *ReadTx) HasCaseLink(name registry.DomainName, id string) bool {
	return tx.has(tableNameCase.key().str(string(name)).tail(id))
}

// HasRelock reports whether the registry lock of the name is set to come back when it should.
func (tx *ReadTx) HasRelock(d *registry.Domain) bool {
	_, found := tx.Task(TaskRelock, relockSubject(d.UnlockedUntil, d.Name))
	return found
}

// IsStillReserved reports whether something pending still holds the money that the ledger row set
// aside: a registration that waits for staff, a transfer, or an application.
func (tx *ReadTx) IsStillReserved(row *LedgerRow) (held bool) {
	name := registry.DomainName(row.Object)
	if d, found := tx.Domain(name); found {
		if (d.Pending != nil && d.Pending.ReservedRow == row.Number) || (d.Transfer.IsPending() && d.Transfer.ReservedRow == row.Number) {
			return true
		}
	}
	tx.EachApplicationFor(name, func(a *registry.Application) bool {
		held = a.ReservedRow == row.Number
		return !held
	})
	return held
}

// HostMayLag reports whether a host may have another sponsor than its parent domain because ticks
// are still moving one of the two.
func (tx *ReadTx) HostMayLag(host *registry.Host, parent *registry.Domain) bool {
	_, isFollowing := tx.Task(TaskHostsFollow, string(parent.Name))
	_, hostMoves := tx.RegistrarMove(host.Sponsor)
	_, parentMoves := tx.RegistrarMove(parent.Sponsor)
	return isFollowing || hostMoves || parentMoves
}
