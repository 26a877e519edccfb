package core

import (
	"slices"

	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// A TLD that verifies new registrants asks again when a registrar changes what was checked, or
// writes somebody else into the contact. As with a new name, the request stays with the names of
// that TLD, and is not one of the contact.

// fieldsToRecheck returns the fields that a change leaves in need of another check. next has its
// checks already.
func (r *Context) fieldsToRecheck(old, next *registry.Contact) []registry.CheckedField {
	if r.party != byRegistrar || !r.Has(registry.LevelChecksFollowValues) {
		return nil
	}
	isSomebodyElse := !KeepsName(old, next)
	fields := slices.DeleteFunc(registry.CheckedFields(), func(field registry.CheckedField) bool {
		before := old.Checks.Of(field)
		after := next.Checks.Of(field)
		isChanged := before.State != "" && !keepsField(old, next, field) || isFirstNumberUnchecked(old, next, before)
		return !isChanged && !isSomebodyElse || after.State == registry.CheckVerified || after.IsOpen()
	})
	if len(fields) == 0 || !slices.ContainsFunc(r.tx.TLDs(), func(tld *registry.TLD) bool { return tld.Policy.VerifyOnCreate }) {
		return nil
	}
	return fields
}

// withRecheck returns the deadline that a name has once its TLD has asked for the fields again.
// running is the one that it has otherwise. A registrar gives none to the name of another, or to one
// that staff keep it from updating. The name works, so it is never put on hold without warning.
func (r *Context) withRecheck(
	running *registry.VerificationDeadline, d *registry.Domain, c *registry.Contact, fields []registry.CheckedField,
) *registry.VerificationDeadline {
	if len(fields) == 0 || d.Sponsor != c.Sponsor || d.Statuses.Has(registry.StatusServerUpdateProhibited) {
		return running
	}
	tld, found := r.tx.TLD(d.TLD)
	if !found {
		return running
	}
	asked := *c
	isUnchanged := func(field registry.CheckedField) bool { return !slices.Contains(fields, field) }
	r.requestChecks(&asked, slices.DeleteFunc(policy.FieldsToVerify(tld, c), isUnchanged), "")
	v := policy.DeadlineOf(tld, running, asked.Checks, r.now)
	if earliest := r.now.Add(timeToRenew); running == nil && v != nil && v.HoldAt.Before(earliest) {
		v.IsHeld = false
		return v.PutOff(earliest)
	}
	return v
}

// unfinishedRecheck returns the fields that some names of a contact have yet to be asked for, without
// those that the change of its checks settles.
func (r *Context) unfinishedRecheck(old, next *registry.Contact) []registry.CheckedField {
	cursor, _ := r.tx.Task(store.TaskVerification, old.ID.Key())
	return slices.DeleteFunc(parseChecksProgress(cursor).recheck, func(field registry.CheckedField) bool {
		check := next.Checks.Of(field)
		return check != old.Checks.Of(field) && check.Answers(r.now)
	})
}

// checksProgress is how far the names of a contact have followed its checks.
type checksProgress struct {
	// after is the last name that has.
	after string
	// recheck are the fields that the names are to be asked for again.
	recheck []registry.CheckedField
}

func (p checksProgress) cursor() string {
	parts := []string{p.after}
	for _, field := range registry.CheckedFields() {
		if slices.Contains(p.recheck, field) {
			parts = append(parts, string(field))
		}
	}
	return joinFields(parts...)
}

func parseChecksProgress(cursor string) checksProgress {
	parts := splitFields(cursor, 1+len(registry.CheckedFields()))
	return checksProgress{after: parts[0], recheck: checkedFields(parts[1:])}
}
