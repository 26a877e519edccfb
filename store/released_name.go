package store

import (
	"bytes"
	"time"

	"cadastre/registry"
)

// The tables of names that are on their way to become free, from registry.LevelDrops on.
const (
	tableDeletedDomain   table = 0xdc // TLD, domain in any phase of its deletion
	tableReleasedName    table = 0xdd // TLD, name → registry.ReleasedName
	tableReleasedVariant table = 0xde // TLD, variant key, name that is in tableReleasedName
)

const (
	// TaskOldReleases is the daily walk over tableReleasedName.
	TaskOldReleases TaskKind = 220
	// taskOrderedPurge notes the ROID of a domain that is purged without waiting for its periods.
	taskOrderedPurge TaskKind = 221
	// taskHadAuction notes a TLD in which a name was ever held for an auction. In all other TLDs, a
	// create need not check whether its name is held.
	taskHadAuction TaskKind = 222
)

func deletedDomainKeys(d *registry.Domain) []key {
	if d.Phase == registry.PhaseNone {
		return nil
	}
	return []key{tableDeletedDomain.key().str(string(d.TLD)).tail(string(d.Name))}
}

// HasDeletedDomainIndex reports whether the index behind EachDeletedDomain is complete. It becomes
// complete soon after the level is raised.
func (tx *ReadTx) HasDeletedDomainIndex() bool { return tx.hasGateIndexes() }

// EachDeletedDomain calls fn for the names of the TLD that are deleted and not yet purged, until it
// returns false.
func (tx *ReadTx) EachDeletedDomain(tld registry.DomainName, fn func(registry.DomainName) bool) {
	tx.eachNameIn(tableDeletedDomain.key().str(string(tld)), "", fn)
}

// IsPurgeOrdered reports whether the domain is being purged without waiting for its periods.
func (tx *ReadTx) IsPurgeOrdered(d *registry.Domain) bool {
	_, found := tx.Task(taskOrderedPurge, string(d.ROID))
	return found
}

// OrderPurge makes IsPurgeOrdered true for the domain.
func (tx *Tx) OrderPurge(d *registry.Domain) { tx.PutTask(taskOrderedPurge, string(d.ROID), "") }

// ForgetPurgeOrder undoes OrderPurge.
func (tx *Tx) ForgetPurgeOrder(d *registry.Domain) { tx.EndTask(taskOrderedPurge, string(d.ROID)) }

// HadAuction reports whether a name of the TLD was ever held for an auction.
func (tx *ReadTx) HadAuction(tld registry.DomainName) bool {
	_, found := tx.Task(taskHadAuction, string(tld))
	return found
}

func releasedNameKey(name registry.DomainName) key {
	return tableReleasedName.key().str(string(name.Parent())).tail(string(name))
}

func releasedVariantKey(n *registry.ReleasedName) key {
	return tableReleasedVariant.key().str(string(n.Name.Parent())).str(n.VariantKey).tail(string(n.Name))
}

// ReleasedName returns the latest release of the name, if it is still on record.
func (tx *ReadTx) ReleasedName(name registry.DomainName) (*registry.ReleasedName, bool) {
	return getRow(tx, releasedNameKey(name), decodeReleasedName)
}

// EachReleasedName calls fn for the released names of the TLD that sort after the name after, until
// fn returns false.
func (tx *ReadTx) EachReleasedName(tld, after registry.DomainName, fn func(*registry.ReleasedName) bool) {
	start := append(tableReleasedName.key().str(string(tld)).tail(string(after)), 0)
	tx.scan(tableReleasedName.key().str(string(tld)), start, func(_, value []byte) bool { return fn(decodeReleasedName(value)) })
}

// EachReleasedVariant calls fn for the released names with the variant key, until it returns false.
func (tx *ReadTx) EachReleasedVariant(tld registry.DomainName, common string, fn func(registry.DomainName) bool) {
	tx.eachNameIn(tableReleasedVariant.key().str(string(tld)).str(common), "", fn)
}

// PutReleasedName writes the record, in place of any other of that name.
func (tx *Tx) PutReleasedName(n *registry.ReleasedName) {
	if old, found := tx.ReleasedName(n.Name); found {
		tx.DeleteReleasedName(old)
	}
	tx.set(releasedNameKey(n.Name), writeRow(n, releasedNameFields))
	tx.set(releasedVariantKey(n), nil)
	if n.FreeAt.After(n.PurgedAt) {
		tx.PutTask(taskHadAuction, string(n.Name.Parent()), "")
	}
}

// DeleteReleasedName forgets the record.
func (tx *Tx) DeleteReleasedName(n *registry.ReleasedName) {
	tx.del(releasedNameKey(n.Name))
	tx.del(releasedVariantKey(n))
}

// WalkReleasedNames is WalkApplications for released names.
func (tx *Tx) WalkReleasedNames(now time.Time, limit int, fn func(*registry.ReleasedName)) (more bool) {
	return tx.walk(TaskOldReleases, tableReleasedName, now, limit, func(_, value []byte) { fn(decodeReleasedName(value)) })
}

func decodeReleasedName(value []byte) *registry.ReleasedName {
	return readNew("released name", value, releasedNameFields)
}

func releasedNameFields(f *fields, n *registry.ReleasedName) {
	text(f, 1, &n.Name)
	text(f, 2, &n.VariantKey)
	f.time(3, &n.PurgedAt)
	f.time(4, &n.FreeAt)
	f.time(5, &n.AsOf)
	f.bytes(6, &n.WinnerSHA256)
	f.signed(70, &n.WaitedMs)
}

func policyDropFields(f *fields, p *registry.TLDPolicy) {
	f.flag(1100, &p.DropList)
	number(f, 1101, &p.AuctionDays)
	messages(f, 1102, &p.DropFees, func(f *fields, fee *registry.DropFee) {
		number(f, 1, &fee.Days)
		f.signed(2, &fee.AmountMinor)
	})
	f.flag(1103, &p.RefundDropFee)
}

// WithPresentEnd returns an allocation token with the end that applies to it now. If the token
// belongs to the winner of an auction and was meant to last for as long as the name is held, it
// ends when the hold ends, even if a freeze or a restore has postponed the hold. The result must
// not be written to the store. It is nil if t is nil.
func (tx *ReadTx) WithPresentEnd(t *registry.AllocationToken) *registry.AllocationToken {
	return tx.WithEndAsOf(t, tx.Now())
}

// WithEndAsOf is like WithPresentEnd, but counts the freezes only up to the instant at.
func (tx *ReadTx) WithEndAsOf(t *registry.AllocationToken, at time.Time) *registry.AllocationToken {
	if t == nil || t.Name == "" || tx.FeatureLevel() < registry.LevelRestoreHolds {
		return t
	}
	held, found := tx.ReleasedName(t.Name)
	if !found || !bytes.Equal(held.WinnerSHA256, t.SHA256) || t.ValidUntil.Before(held.FreeAt) {
		return t
	}
	moved := *t
	moved.ValidUntil = Postpone(t.ValidUntil, tx.FrozenTimes(t.Name.Parent(), held.AsOf, at))
	return &moved
}

// HasTokenExpired reports whether the time of a token is over.
func (tx *ReadTx) HasTokenExpired(t *registry.AllocationToken) bool {
	return !t.ValidUntil.IsZero() && !tx.ValidityTime().Before(tx.WithPresentEnd(t).ValidUntil)
}
