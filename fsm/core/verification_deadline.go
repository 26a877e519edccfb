package core

import (
	"slices"
	"time"

	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// The checks of a registrant are stored on the contact (contact_verify.go). The consequences of an
// open request for a check are stored on each name that the contact holds: first a deadline, then a
// hold, then the deletion of the name. Like the hold of a case, this hold is kept apart from the
// name's own statuses.

// VerificationStep bounds the names of a contact that one command or tick changes.
// verificationWindow bounds the names that it looks at.
const VerificationStep, verificationWindow = 200, 1000

// applyChecksToNames brings the next names of a contact in line with the contact's checks. If names
// remain, it stores a task that later ticks continue.
func (r *Context) applyChecksToNames(c *registry.Contact, progress checksProgress) {
	if r.party == byRegistrar { // Act as the registry, so that a lock on a name cannot keep its hold in place.
		defer r.As(ByRegistry)()
	}
	var names []registry.DomainName
	r.tx.EachContactUser(c.ID, progress.after, func(name registry.DomainName) bool {
		names = append(names, name)
		return len(names) < r.Bound(verificationWindow)
	})
	changed := 0
	isDone := len(names) < r.Bound(verificationWindow)
	for _, name := range names {
		d, found := r.tx.Domain(name)
		if found && d.Registrant.Key() == c.ID.Key() {
			if changed == r.Bound(VerificationStep) || r.HasVersion(d.ROID) {
				isDone = false
				break
			}
			if r.putDeadline(d, r.withRecheck(r.deadlineWith(d, c.Checks), d, c, progress.recheck)) {
				changed++
			}
		}
		progress.after = string(name)
	}
	if isDone {
		r.tx.EndTask(store.TaskVerification, c.ID.Key())
		return
	}
	r.tx.PutTask(store.TaskVerification, c.ID.Key(), progress.cursor())
}

// continueChecks does one step of the task that applies a contact's checks to its names. It reports
// whether there was such a task.
func (r *Context) continueChecks() bool {
	task, found := r.tx.FirstTask(store.TaskVerification)
	if !found {
		return false
	}
	if contact, found := r.tx.Contact(registry.ContactID(task.Subject)); found {
		r.applyChecksToNames(contact, parseChecksProgress(task.Cursor))
	} else {
		r.tx.EndTask(store.TaskVerification, task.Subject)
	}
	return true
}

// DueFields returns the fields of a contact that need a check. These are the fields with an open
// request on the contact, and the fields for which one of its names has a deadline. A name may have
// brought such a deadline from a former registrant, or got it from the TLD's policy.
func DueFields(tx *store.ReadTx, c *registry.Contact) []registry.CheckedField {
	awaited := tx.AwaitedChecks(c.ID)
	if !tx.KnowsAwaitedChecks() {
		addAwaitedByFirstNames(tx, c, awaited)
	}
	return slices.DeleteFunc(registry.CheckedFields(), func(field registry.CheckedField) bool {
		check := c.Checks.Of(field)
		requestedAt, isAwaited := awaited[field]
		return !check.IsOpen() && (!isAwaited || check.Answers(requestedAt))
	})
}

// addAwaitedByFirstNames adds to awaited the fields for which the first names of the contact have a
// deadline. It substitutes for the index of registry.LevelLargeHolders until that index is filled.
func addAwaitedByFirstNames(tx *store.ReadTx, c *registry.Contact, awaited map[registry.CheckedField]time.Time) {
	if tx.FeatureLevel() < registry.LevelVerification {
		return
	}
	for _, name := range tx.ContactUsers(c.ID, tx.Bound(verificationWindow)) {
		if d, found := tx.Domain(name); found && d.Verification != nil && d.Registrant.Key() == c.ID.Key() {
			for _, field := range d.Verification.Fields {
				awaited[field] = Later(awaited[field], d.Verification.RequestedAt)
			}
		}
	}
}

// deadlineWith returns the verification deadline that d should have if its registrant has the given
// checks, or nil.
func (r *Context) deadlineWith(d *registry.Domain, checks registry.ContactChecks) *registry.VerificationDeadline {
	if d.Verification == nil && len(checks) == 0 {
		return nil
	}
	tld, found := r.tx.TLD(d.TLD)
	if !found {
		return d.Verification
	}
	return policy.DeadlineOf(tld, d.Verification, checks, r.now)
}

// putDeadline writes the domain with the deadline v if that differs from its present deadline, and
// reports whether it did.
func (r *Context) putDeadline(d *registry.Domain, v *registry.VerificationDeadline) bool {
	if v == d.Verification {
		return false
	}
	next := *d
	r.setDeadline(d, &next, v)
	r.ServerUpdated(&next.Provenance)
	r.putDomain(d, &next)
	return true
}

// setDeadline gives the new version of a domain a deadline or none, with the hold that goes with
// it, and tells the sponsor. old is nil for a new domain.
func (r *Context) setDeadline(old, next *registry.Domain, v *registry.VerificationDeadline) {
	if v == next.Verification {
		return
	}
	overrides := next.CaseStatuses.Without(registry.StatusServerHold)
	if v.Holds() || slices.ContainsFunc(r.tx.CasesOf(next.Name), func(file *store.CaseFile) bool { return file.Holds }) {
		overrides = overrides.With(registry.StatusServerHold)
	}
	next.Verification = v
	next.SetStatuses(next.OwnStatuses(), overrides)
	if old != nil && old.IsDelegated() && !next.IsDelegated() {
		r.expectRemoval(next.TLD)
	}
	if v != nil {
		r.tellHolderOfEvent(next, registry.NoticeVerification, registry.NoticeEvent{})
	}
	r.tellSponsorOfDeadline(next)
}

// tellSponsorOfDeadline tells a name's registrar of its deadline for verification, or that it has none any more.
func (r *Context) tellSponsorOfDeadline(d *registry.Domain) {
	r.NotifyState(d.Sponsor, registry.KindDomain, d.ROID, string(d.Name), registry.Change{
		State: registry.ChangeAfter, Operation: registry.ChangeUpdate, Cause: registry.CauseVerification, Deadline: d.Verification,
	})
}

// inheritDeadline updates the verification deadline in each new version of a domain. A domain that
// gets a new registrant takes on that contact's deadline, without losing its own. A deletion that
// had to wait and can go on gets a new date.
func (r *Context) inheritDeadline(old, next *registry.Domain) {
	if old == nil || old.Registrant.Key() != next.Registrant.Key() {
		r.passOnWrongValues(old, next)
		brought := next.Verification
		r.setDeadline(old, next, r.deadlineWithNewRegistrant(old, next))
		if brought != nil && next.Verification == brought { // the new registrant has not heard of it
			r.tellHolderOfEvent(next, registry.NoticeVerification, registry.NoticeEvent{})
		}
	}
	if r.resumesDeletion(next) {
		resumed := *next.Verification
		resumed.DeleteAt = r.now.Add(timeToRenew)
		resumed.DeletionWaits = false
		resumed.SetAt = r.now
		r.setDeadline(old, next, &resumed)
	}
}

func (r *Context) deadlineWithNewRegistrant(old, next *registry.Domain) *registry.VerificationDeadline {
	d := *next
	var former *registry.Contact
	if old != nil && old.Registrant != "" {
		if former, _ = r.tx.Contact(old.Registrant); former != nil { // applyChecksToNames may not have come to this name yet
			d.Verification = r.deadlineWith(&d, former.Checks)
		}
	}
	if next.Registrant == "" {
		return d.Verification
	}
	contact, found := r.tx.Contact(next.Registrant)
	if !found {
		return d.Verification
	}
	isSameHolder := former != nil && ((contact.IsCopy && old.Sponsor != next.Sponsor) || r.standsInFor(former, contact))
	if tld, found := r.tx.TLD(next.TLD); found && !isSameHolder && r.party != ByImport {
		d.Verification = pastWithdrawals(d.Verification, contact.Checks, r.now)
		return r.deadlineWith(&d, r.requestByPolicy(tld, contact))
	}
	return r.deadlineWith(&d, contact.Checks)
}

// standsInFor reports whether c, the new registrant of a name, is the former registrant under
// another id. c must have a check result for every field for which former has one, or a later
// change of the value would not be noticed.
func (r *Context) standsInFor(former, c *registry.Contact) bool {
	isLost := func(check registry.ContactCheck) bool {
		return check.State != "" && c.Checks.Of(check.Field).State == ""
	}
	return hasSameData(former, c) && (!r.Has(registry.LevelChecksFollowValues) || !slices.ContainsFunc(former.Checks, isLost))
}

// pastWithdrawals adjusts the deadline v that a name brings to a new registrant with the given
// checks. If staff earlier withdrew a request of that contact, they did not mean this name. So that
// the withdrawal does not end the deadline, the name's request then counts as made now.
func pastWithdrawals(v *registry.VerificationDeadline, checks registry.ContactChecks, now time.Time) *registry.VerificationDeadline {
	settledBy := func(state registry.CheckState) func(registry.CheckedField) bool {
		return func(field registry.CheckedField) bool {
			check := checks.Of(field)
			return check.State == state && check.Answers(v.RequestedAt)
		}
	}
	if v == nil || !slices.ContainsFunc(v.Fields, settledBy(registry.CheckEnded)) {
		return v
	}
	kept := *v
	kept.Fields = slices.DeleteFunc(slices.Clone(v.Fields), settledBy(registry.CheckVerified))
	kept.RequestedAt = now
	return &kept
}

// requestByPolicy requests the checks that a TLD wants of a new registrant, and returns the checks
// that apply to the name. If the contact holds other names, the request is not stored on the
// contact and affects only this name. Otherwise one create could take names out of the zone that
// are locked, or belong to another registrar or TLD.
func (r *Context) requestByPolicy(tld *registry.TLD, c *registry.Contact) registry.ContactChecks {
	fields := policy.FieldsToVerify(tld, c)
	if len(fields) == 0 {
		return c.Checks
	}
	next, isShared := *c, len(r.tldsOfRegistrant(c.ID)) > 0
	// A withdrawal at this very instant stays on the contact, and would settle a request for its
	// field.
	if isShared {
		fields = slices.DeleteFunc(fields, func(field registry.CheckedField) bool { return c.Checks.Of(field).Answers(r.now) })
	}
	r.requestChecks(&next, fields, "")
	if !isShared {
		defer r.asSideEffect()()
		r.WriteContact(c, &next) // The contact holds no other name that would need a deadline.
	}
	return next.Checks
}

// tldsOfRegistrant returns the TLDs in which a contact is the registrant of a name, or all of them if
// it is used by too many names to tell.
func (r *Context) tldsOfRegistrant(id registry.ContactID) []*registry.TLD {
	users := r.tx.ContactUsers(id, r.Bound(VerificationStep))
	return slices.DeleteFunc(slices.Clone(r.tx.TLDs()), func(tld *registry.TLD) bool {
		return len(users) < r.Bound(VerificationStep) && !slices.ContainsFunc(users, func(name registry.DomainName) bool {
			if name.Parent() != tld.Name {
				return false
			}
			d, found := r.tx.Domain(name)
			return found && d.Registrant.Key() == id.Key()
		})
	})
}

// awaitsRegistrant reports whether a name has a verification deadline or is about to get one. Such
// a name must keep a registrant, because the check of the registrant is what can end the deadline.
func (r *Context) awaitsRegistrant(d *registry.Domain) bool {
	if d.Verification != nil || d.Registrant == "" || !r.Has(registry.LevelVerification) {
		return d.Verification != nil
	}
	contact, found := r.tx.Contact(d.Registrant)
	return found && r.deadlineWith(d, contact.Checks) != nil
}

func (r *Context) resumesDeletion(d *registry.Domain) bool {
	return d.Verification != nil && d.Verification.DeletionWaits && !r.StandsStill(unverifiedDeletion, d)
}

// verificationDue handles a verification deadline that has come: it puts the name on hold or
// deletes it, unless the step has to be postponed.
func (r *Context) verificationDue(tld *registry.TLD, d *registry.Domain) {
	if contact, found := r.tx.Contact(d.Registrant); found && r.deadlineWith(d, contact.Checks) == nil {
		r.putDeadline(d, nil) // applyChecksToNames has not come to this name yet
		return
	}
	v := *d.Verification
	switch {
	case r.StandsStill(checkPeriod, d):
		if r.Has(registry.LevelReviewStopsDeadline) && r.hasVerifiedRegistrantInReview(d) {
			v.PutOffFor = d.Pending.Proposal
		}
		r.putDeadline(d, v.PutOff(r.now.Add(timeToRenew)))
		return
	case !v.IsHeld:
		v.IsHeld = true
		r.putDeadline(d, &v)
		return
	case tld.Policy.VerifyDeleteAfterDays == 0: // the TLD has given up deleting
		v.DeleteAt = time.Time{}
		r.putDeadline(d, &v)
		return
	}
	v.DeletionWaits = true // This is set on a deleted name too, because the name may be restored.
	next := *d
	next.Verification = &v
	if r.StandsStill(unverifiedDeletion, d) {
		if r.Has(registry.LevelReviewStopsDeadline) && r.isInReview(d) {
			v.PutOffFor = d.Pending.Proposal
		}
		r.putDomain(d, &next) // no message: the case may be a secret one
		return
	}
	r.endName(tld, d, ending{at: r.now})
	deleted, _ := r.tx.Domain(d.Name)
	next = *deleted
	next.Verification = &v
	r.putDomain(deleted, &next)
	r.NotifyState(d.Sponsor, registry.KindDomain, d.ROID, string(d.Name), registry.Change{
		State: registry.ChangeAfter, Operation: registry.ChangeDelete, Cause: registry.CauseNotVerified,
	})
}

// postponeDeadline extends a domain's verification deadline by the time during which its TLD was
// frozen, and reports whether the deadline changed.
func postponeDeadline(d *registry.Domain, freezes []store.Freeze) bool {
	if d.Verification.DueAt().IsZero() {
		return false
	}
	v := *d.Verification
	var since []store.Freeze
	for _, f := range freezes {
		if f.From = Later(f.From, v.SetAt); f.Until.After(f.From) {
			since = append(since, f)
		}
	}
	isChanged := postpone(&v.DeleteAt, since)
	if !v.IsHeld {
		isChanged = postpone(&v.HoldAt, since) || isChanged
	}
	d.Verification = &v
	return isChanged
}
