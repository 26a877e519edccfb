package escrow

import (
	"reflect"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// What the registry keeps beside its objects is counted as of the watermark, like the objects, so that
// every node writes the same deposit of a midnight on whichever day it does so.

// countsBeside reports whether this is the content of a whole deposit, and not that of the day before
// with which a differential one compares it.
func (c *content) countsBeside() bool {
	return c.request.scope() == ScopeWhole && (c.request.At.IsZero() || c.request.At.Equal(c.watermark))
}

// hasHappened reports whether an instant is set and lies before the watermark.
func (c *content) hasHappened(at time.Time) bool {
	return !at.IsZero() && (c.request.At.IsZero() || at.Before(c.watermark))
}

// countVersions counts the versions of an object until the watermark for which counts reports true.
func (c *content) countVersions(roid registry.ROID, counts func(*store.Version) bool) (count uint64) {
	c.tx.History(roid, func(v *store.Version) bool {
		if !c.hasHappened(v.At) {
			return false
		}
		if counts(v) {
			count++
		}
		return true
	})
	return count
}

// countHistory counts the versions of a written object before the one that the deposit holds.
func (c *content) countHistory(roid registry.ROID) {
	if !c.countsBeside() {
		return
	}
	hasMore := false // most objects have only the first, which is costly to read
	if c.tx.HistoryBack(roid, func(*store.Version) bool { hasMore = true; return false }); hasMore {
		versions := c.countVersions(roid, func(*store.Version) bool { return true })
		c.notHeld.add("earlier versions in the history of these objects", max(versions, 1)-1)
	}
}

// countBeside counts what belongs to no object. Notes are those of the whole registry.
func (c *content) countBeside() {
	var last registry.TLDPolicy
	policies := c.countVersions(c.tld.ROID, func(v *store.Version) bool { // a list of labels makes a version too
		before := last
		last = v.TLD().Policy
		return !reflect.DeepEqual(before, last)
	})
	c.notHeld.add("versions of the policy, the present one included", max(policies, 1))
	c.notHeld.add("entries of the list of premium names", c.tx.CountPremiumNames(c.tld.Name, c.request.At))
	for _, k := range c.tx.ZoneKeys(c.tld.Name) {
		c.notHeld.count("keys of the zone", c.hasHappened(k.CreatedAt) && (k.State != registry.KeyRemoved || !c.hasHappened(k.StateAt)))
	}
	c.tx.EachAllocationToken(func(t *registry.AllocationToken) bool {
		isOver := t.IsSpent() && c.hasHappened(t.LastUsedAt) || c.hasHappened(t.RevokedAt) || !t.ValidUntil.IsZero() && !t.ValidUntil.After(c.watermark)
		c.notHeld.count("allocation tokens", c.hasHappened(t.CreatedAt) && !isOver && (t.TLD == c.tld.Name || t.Name != "" && t.Name.Parent() == c.tld.Name))
		return c.canContinue()
	})
	c.tx.EachReleasedName(c.tld.Name, func(n *registry.ReleasedName) bool {
		c.notHeld.count("auctions and drop fees of purged names", c.hasHappened(n.PurgedAt))
		return c.canContinue()
	})
	c.tx.EachNote(func(n *registry.Note) bool {
		c.notHeld.count("notes of staff", c.hasHappened(n.At))
		return c.canContinue()
	})
	c.countAccounts()
}

// countAccounts counts for the deposit's registrars, whose accounts are for all their TLDs.
func (c *content) countAccounts() {
	type account struct {
		owner    store.Account
		currency string
	}
	held, balances := map[store.Account]bool{}, map[account]int64{}
	for id, r := range c.registrars {
		if c.holdsRegistrar(r) {
			held[store.RegistrarAccount(id)] = true
			c.notHeld.count("registrars' credentials", r.PasswordHash != "" || len(r.CertificateSHA256) > 0)
		}
	}
	var rows uint64
	c.tx.LedgerAfter(0, func(row *store.LedgerRow) bool {
		pays, gets := held[row.From], held[row.To]
		if (pays || gets) && c.hasHappened(row.At) {
			if rows++; pays {
				balances[account{row.From, row.Currency}] -= row.AmountMinor
			}
			if gets {
				balances[account{row.To, row.Currency}] += row.AmountMinor
			}
		}
		return c.canContinue()
	})
	c.notHeld.add("rows of the ledger", rows)
	c.tx.InvoicesBack("", func(i *store.Invoice) bool {
		c.notHeld.count("invoices and credit notes", held[store.RegistrarAccount(i.Registrar)] && c.hasHappened(i.IssuedAt))
		return c.canContinue()
	})
	for _, balance := range balances {
		c.notHeld.count("registrars' balances", balance != 0)
	}
}
