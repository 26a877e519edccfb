package escrow

import (
	"reflect"
	"slices"
	"time"

	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// This file counts the data that the registry keeps besides its objects, and that a deposit does
// not hold. These data are counted as of the watermark, like the objects, so that every node writes
// the same deposit for a given midnight, on whichever day it does so.

// countsBeside reports whether the data besides the objects are counted. That is done only for a
// deposit of the whole TLD.
func (c *content) countsBeside() bool { return c.request.scope() == ScopeWhole }

// hasHappened reports whether an instant is set and lies before the watermark. For a deposit of the
// present, any instant that is set counts.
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

// countHistory counts a written object if it has versions before the one that the deposit holds. It
// counts objects rather than versions, because counting the versions would take longer each year.
func (c *content) countHistory(p *registry.Provenance) {
	if c.countsBeside() {
		c.notHeld.count("histories of objects that were updated or transferred", !p.UpdatedAt.IsZero() || !p.TransferredAt.IsZero())
	}
}

// countBeside counts the data that belong to no object and that the deposit does not hold. Notes
// are counted for the whole registry, not only for the TLD.
func (c *content) countBeside() {
	var last registry.TLDPolicy
	// loading a list of labels also creates a version, with the same policy
	policies := c.countVersions(c.tld.ROID, func(v *store.Version) bool {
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
		t = c.tx.WithEndAsOf(t, c.watermark)
		isOver := (t.IsSpent() && c.hasHappened(t.LastUsedAt)) || c.hasHappened(t.RevokedAt) || (!t.ValidUntil.IsZero() && !t.ValidUntil.After(c.watermark))
		c.notHeld.count("allocation tokens", c.hasHappened(t.CreatedAt) && !isOver && (t.TLD == c.tld.Name || (t.Name != "" && t.Name.Parent() == c.tld.Name)))
		return c.canContinue()
	})
	c.tx.EachReleasedName(c.tld.Name, "", func(n *registry.ReleasedName) bool {
		c.notHeld.count("auctions and drop fees of purged names", c.hasHappened(n.PurgedAt))
		return c.canContinue()
	})
	c.tx.EachNote(func(n *registry.Note) bool {
		c.notHeld.count("notes of staff", c.hasHappened(n.At))
		return c.canContinue()
	})
	c.notHeld.count("freeze of the TLD", slices.ContainsFunc(c.tx.Freezes(), func(f store.Freeze) bool {
		return !f.IsAutomatic && (f.TLD == "" || f.TLD == c.tld.Name) && c.hasHappened(f.From) && !c.hasHappened(f.Until)
	}))
	for _, sale := range c.tx.LostSales() {
		c.notHeld.count("names that are kept after a restore", sale.Name.Parent() == c.tld.Name)
	}
	c.countAccounts()
}

// countAccounts counts the credentials, accounts, invoices and balances of the deposit's
// registrars. A registrar's accounts cover all its TLDs.
func (c *content) countAccounts() {
	held := map[store.Account]bool{}
	for id, r := range c.registrars {
		if c.hasRegistrar(r) {
			held[store.RegistrarAccount(id)] = true
			c.notHeld.count("registrars' credentials", r.PasswordHash != "" || len(r.CertificateSHA256) > 0)
			c.tx.AccountRowsAfter(store.RegistrarAccount(id), 0, func(first *store.LedgerRow) bool {
				c.notHeld.count("registrars' accounts in the ledger", c.hasHappened(first.At))
				return false
			})
		}
	}
	c.tx.InvoicesBack("", func(i *store.Invoice) bool {
		c.notHeld.count("invoices and credit notes", held[store.RegistrarAccount(i.Registrar)] && c.hasHappened(i.IssuedAt))
		return c.canContinue()
	})
	c.tx.EachBalance(func(account store.Account, currency string, amount money.Amount) {
		if held[account] {
			c.notHeld.count("registrars' balances", amount != c.changeSince(account, currency))
		}
	})
}

// changeSince returns by how much the balance of an account has grown since the watermark.
func (c *content) changeSince(account store.Account, currency string) (amount money.Amount) {
	c.tx.AccountRowsBefore(account, c.tx.LedgerLength()+1, func(row *store.LedgerRow) bool {
		switch {
		case c.hasHappened(row.At):
			return false
		case row.Currency != currency:
		case row.From == account:
			amount = amount.Minus(row.Amount)
		default:
			amount = amount.Plus(row.Amount)
		}
		return c.canContinue()
	})
	return amount
}
