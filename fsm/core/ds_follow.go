package core

import (
	"bytes"
	"cmp"
	"slices"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// A domain's own zone can ask for other DS records or name servers, through CDS, CDNSKEY and CSYNC
// records. Nodes read and verify these records outside the state machine. This file and
// servers_follow.go decide whether the registry follows the request.

const (
	// dsChangesStep bounds the domains whose DS records get their usual TTL back in one tick.
	dsChangesStep = 100
	// maxAutomaticPerDay limits the automatic changes of a domain in any 24 hours. Whoever runs the
	// domain's zone could otherwise fill its history and its registrar's poll queue. No key
	// rollover needs even half as many.
	maxAutomaticPerDay = 10
	// maxVersionsRead limits how many versions of a domain are searched for automatic changes.
	maxVersionsRead = 100
	// maxSignedAhead is how far the clock of the node that verified a signature may be ahead of
	// registry time.
	maxSignedAhead = 24 * time.Hour
)

func (k *Checker) dsFollow(c *fsmpb.DSFollow) {
	k.Name("name", c.GetName())
	k.SHA256("digest", c.GetDigest())
	k.Text("node", c.GetNode())
	k.TimeInRange("signed_at", c.GetSignedAtMs())
	k.delegationSigners(c.GetDs())
	k.publicKeys(c.GetKeys())
	k.Require(c.GetRemoveAll() == (len(c.GetDs())+len(c.GetKeys()) == 0), "ds", "", "there are either new records, or all are to be removed")
}

func (k *Checker) dsRollback(c *fsmpb.DSRollback) {
	k.Name("name", c.GetName())
	k.SHA256("digest", c.GetDigest())
}

// scannedDomain returns a domain with its TLD and sponsor, if the domain still has the delegation
// whose name servers a node has queried. digest identifies that delegation, so a repeated or late
// command changes nothing. A freeze refuses these commands too.
func (r *Context) scannedDomain(name string, digest []byte) (*registry.Domain, *registry.TLD, *registry.Registrar, error) {
	d, tld, err := r.pendingDomain(name)
	if err != nil {
		return nil, nil, nil, err
	}
	if !bytes.Equal(digest, d.DelegationDigest()) {
		return nil, nil, nil, Refuse(registry.CodeConflict, "name", name, "the delegation has changed since its name servers were asked")
	}
	if r.tx.IsFrozen(d.TLD) {
		return nil, nil, nil, errFrozen(name)
	}
	sponsor, _ := r.tx.Registrar(d.Sponsor)
	return d, tld, sponsor, nil
}

// CheckNotReplayed refuses records that were signed before the records that the registry followed
// last (RFC 7344 section 6.2).
func CheckNotReplayed(d *registry.Domain, signedAt, last time.Time) error {
	if signedAt.Before(last) {
		return Refuse(registry.CodeConflict, "name", string(d.Name), "the records were signed before those that the registry followed last")
	}
	return nil
}

// CheckMayFollowNow refuses an automatic change for the time being if the domain's TLD is frozen or
// the domain has reached maxAutomaticPerDay.
func CheckMayFollowNow(tx *store.ReadTx, d *registry.Domain) error {
	if tx.IsFrozen(d.TLD) {
		return errFrozen(string(d.Name))
	}
	followed := 0
	read := 0
	tx.HistoryBack(d.ROID, func(v *store.Version) bool {
		if tx.Now().Sub(v.At) >= 24*time.Hour {
			return false
		}
		if verb := CauseVerb(&v.Cause); verb == "ds_follow" || verb == "servers_follow" {
			followed++
		}
		read++
		return read < maxVersionsRead
	})
	if followed >= maxAutomaticPerDay {
		return Refuse(registry.CodeStatusProhibits, "name", string(d.Name),
			"it was changed automatically %d times in the last 24 hours, which is the limit", maxAutomaticPerDay)
	}
	return nil
}

// requireTimely refuses a change that comes too often, or whose records are too old. A signing time
// in the future is refused too, because all later records would then count as older.
func (r *Context) requireTimely(d *registry.Domain, signedAt, last time.Time) error {
	if signedAt.After(r.now.Add(maxSignedAhead)) {
		return Refuse(registry.CodeConflict, "name", string(d.Name), "the signature of the records begins in the future; check the node's clock")
	}
	return cmp.Or(CheckNotReplayed(d, signedAt, last), CheckMayFollowNow(&r.tx.ReadTx, d))
}

// dsFollow gives a domain the DS records or keys that its zone asks for.
func (r *Context) dsFollow(c *fsmpb.DSFollow) (*fsmpb.Result, error) {
	old, tld, sponsor, err := r.scannedDomain(c.GetName(), c.GetDigest())
	if err != nil {
		return nil, err
	}
	next := *old
	next.DS, next.Keys, next.CDSSignedAt = nil, nil, time.UnixMilli(c.GetSignedAtMs()).UTC()
	if err := cmp.Or(policy.CheckFollowDS(tld, sponsor, old), r.addSecurity(tld, &next, c.GetDs(), c.GetKeys())); err != nil {
		return nil, err
	}
	if sameSecurity(old, &next) {
		return OK(), nil
	}
	if err := policy.CheckRemoveDS(r.level, tld, old); err != nil && !next.IsSigned() {
		return nil, err
	}
	if err := r.requireTimely(old, next.CDSSignedAt, old.CDSSignedAt); err != nil {
		return nil, err
	}
	cause := registry.CauseFirstDS
	if old.IsSigned() {
		cause = registry.CauseDSFollowed
	}
	next.AutomaticDSAt = time.Time{}
	if next.IsSigned() {
		next.AutomaticDSAt = r.now
		r.tx.PutDSChange(&registry.DSChange{At: r.now, Name: old.Name, Node: c.GetNode(), DS: old.DS, Keys: old.Keys})
	} else {
		cause = registry.CauseDSRemoved
	}
	defer r.As(byAutomation)()
	r.putAutomaticChange(old, &next, cause)
	return OK(), nil
}

// dsRollback brings back the DS records that an automatic change has just replaced.
func (r *Context) dsRollback(c *fsmpb.DSRollback) (*fsmpb.Result, error) {
	old, _, _, err := r.scannedDomain(c.GetName(), c.GetDigest())
	if err != nil {
		return nil, err
	}
	change, found := r.tx.DSChange(old)
	if !found || !change.IsOnTrial(old, r.now) || !old.IsTestable() {
		return nil, Refuse(registry.CodeStatusProhibits, "name", c.GetName(), "there is no recent automatic change of its DS records to undo")
	}
	next := *old
	next.DS = change.DS
	next.Keys = change.Keys
	change.IsUndone = true
	r.tx.PutDSChange(change)
	if r.Has(registry.LevelJudgedRollback) {
		defer r.As(byRollback)()
	}
	r.putAutomaticChange(old, &next, registry.CauseDSRolledBack)
	return OK(), nil
}

// putAutomaticChange writes an automatic change, and tells the registrar.
func (r *Context) putAutomaticChange(old, next *registry.Domain, cause registry.ChangeCause) {
	r.ServerUpdated(&next.Provenance)
	r.putDomain(old, next)
	r.notifyRegistryChange(registry.KindDomain, &next.Provenance, string(next.Name), cause)
}

// judgeAutomation applies the gate's rules for a change that a domain's own zone asks for. Such a
// change cannot wait for staff, so it is refused if it needs manual review.
func (r *Context) judgeAutomation(reached reach) error {
	if err := cmp.Or(r.requireUnfrozen(&reached), r.requireUnlocked(&reach{links: reached.links})); err != nil {
		return err
	}
	if found := r.reviewOf(&reached); found.need != 0 {
		return Refuse(registry.CodeStatusProhibits, "name", "", "the registry has to agree to such a change, so only the registrar can ask for it")
	}
	return nil
}

// noteManualDS notes in the next version of a domain that a person has changed its DS records or
// name servers. Removing all DS records suspends automation, or the next scan would bring them back
// (RFC 10026).
func (r *Context) noteManualDS(old, next *registry.Domain) {
	if old == nil || next == nil || r.actor.GetKind() == fsmpb.ActorKind_ACTOR_KIND_SYSTEM {
		return
	}
	// the new DNS operator's signatures may be older
	if !slices.Equal(old.NameServerNames(), next.NameServerNames()) {
		next.CDSSignedAt = time.Time{}
		next.CSYNCSignedAt = time.Time{}
	}
	if sameSecurity(old, next) {
		return
	}
	tld, found := r.tx.TLD(next.TLD)
	next.AutomationSuspended = found && tld.Policy.Automation.DS && !next.IsSigned()
	next.AutomaticDSAt = time.Time{}
}

// forgetDSChanges gives DS records their usual TTL back once an automatic change is old enough. It
// reports whether more are due.
func (r *Context) forgetDSChanges() (more bool) {
	var due []*registry.DSChange
	r.tx.EachDSChange(time.Time{}, func(c *registry.DSChange) bool {
		isDue := r.now.Sub(c.At) >= registry.ShortDSTime
		if isDue {
			due = append(due, c)
		}
		return isDue && len(due) < dsChangesStep
	})
	for _, c := range due {
		if d, found := r.tx.Domain(c.Name); found && d.AutomaticDSAt.Equal(c.At) {
			if r.HasVersion(d.ROID) { // history keeps one version for each command
				return true
			}
			next := *d
			next.AutomaticDSAt = time.Time{}
			r.putDomain(d, &next)
		}
		r.tx.DeleteDSChange(c)
	}
	return len(due) == dsChangesStep
}
