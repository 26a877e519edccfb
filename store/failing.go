package store

import (
	"net/netip"
	"time"

	"cadastre/registry"
)

// Delegations that keep failing.
const (
	tableFailing       table = 0x57 // registrar, domain → since when and how its delegation fails
	tableFailingNotice table = 0x58 // domain → when its registrar was last told that the delegation fails
)

func failingKey(sponsor registry.RegistrarID, name registry.DomainName) key {
	return tableFailing.key().str(string(sponsor)).tail(string(name))
}

// Failing returns the record of a domain whose delegation keeps failing.
func (tx *ReadTx) Failing(d *registry.Domain) (*registry.FailingDelegation, bool) {
	return getRow(tx, failingKey(d.Sponsor, d.Name), func(value []byte) *registry.FailingDelegation { return decodeFailing(d.Sponsor, d.Name, value) })
}

// EachFailing calls fn for the records of failing delegations, ordered by registrar and name, until
// fn returns false. If sponsor is not empty, only that registrar's records are visited. If
// afterName is not empty, the walk begins after the record of afterSponsor and afterName.
func (tx *ReadTx) EachFailing(sponsor, afterSponsor registry.RegistrarID, afterName registry.DomainName, fn func(*registry.FailingDelegation) bool) {
	prefix := tableFailing.key()
	start := key(nil)
	if sponsor != "" {
		prefix = prefix.str(string(sponsor))
		afterSponsor = sponsor
	}
	if afterName != "" {
		start = append(failingKey(afterSponsor, afterName), 0)
	}
	tx.scan(prefix, start, func(rest, value []byte) bool {
		if sponsor != "" {
			return fn(decodeFailing(sponsor, registry.DomainName(rest), value))
		}
		owner, name := cutKey("failing delegation", rest)
		return fn(decodeFailing(registry.RegistrarID(owner), registry.DomainName(name), value))
	})
}

// PutFailing writes the record of a failing delegation.
func (tx *Tx) PutFailing(f *registry.FailingDelegation) {
	tx.set(failingKey(f.Sponsor, f.Name), writeRow(f, failingFields))
}

// DeleteFailing removes the record of a domain, if there is one.
func (tx *Tx) DeleteFailing(d *registry.Domain) {
	if k := failingKey(d.Sponsor, d.Name); tx.has(k) {
		tx.del(k)
	}
}

func decodeFailing(sponsor registry.RegistrarID, name registry.DomainName, value []byte) *registry.FailingDelegation {
	f := &registry.FailingDelegation{Name: name, Sponsor: sponsor}
	readRow("failing delegation", value, f, failingFields)
	return f
}

func failingFields(f *fields, d *registry.FailingDelegation) {
	f.time(1, &d.Since)
	f.time(2, &d.TestedAt)
	texts(f, 3, &d.Nodes)
	messages(f, 4, &d.Findings, findingFields)
}

func findingFields(f *fields, finding *registry.Finding) {
	number(f, 1, &finding.Fault)
	text(f, 2, &finding.Server)
	address := finding.Address.AsSlice()
	f.bytes(3, &address)
	if read, isAddress := netip.AddrFromSlice(address); isAddress && read != finding.Address {
		finding.Address = read
	}
	text(f, 4, &finding.Got)
	text(f, 5, &finding.Want)
}

// FailingNoticeAt returns when the registrar was last told that the domain's delegation keeps
// failing. That is remembered apart from the record, so that a delegation which fails on and off
// causes no more messages than one that always fails.
func (tx *ReadTx) FailingNoticeAt(name registry.DomainName) (at time.Time, found bool) {
	return getValue(tx, tableFailingNotice.key().tail(string(name)), "notice of a failing delegation", failingNoticeFields)
}

// EachFailingNotice calls fn for the domains that FailingNoticeAt knows, until it returns false.
func (tx *ReadTx) EachFailingNotice(fn func(registry.DomainName) bool) {
	tx.eachName(tableFailingNotice, "", "", fn)
}

// PutFailingNotice notes when the registrar was told.
func (tx *Tx) PutFailingNotice(name registry.DomainName, at time.Time) {
	tx.set(tableFailingNotice.key().tail(string(name)), writeRow(&at, failingNoticeFields))
}

// DeleteFailingNotice forgets that the registrar was told.
func (tx *Tx) DeleteFailingNotice(name registry.DomainName) {
	if k := tableFailingNotice.key().tail(string(name)); tx.has(k) {
		tx.del(k)
	}
}

func failingNoticeFields(f *fields, at *time.Time) { f.time(1, at) }

func automationFields(f *fields, a *registry.Automation) {
	number(f, 1, &a.Before)
	f.flag(2, &a.Checks)
	f.flag(3, &a.DS)
	f.flag(4, &a.FirstDS)
	f.flag(5, &a.CSYNC)
	f.flag(6, &a.DSYNC)
	text(f, 7, &a.DSYNCTarget)
	number(f, 8, &a.DSYNCPort)
	f.flag(9, &a.OverrideLocks)
}
