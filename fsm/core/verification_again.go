package core

import (
	"slices"

	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// A TLD that verifies new registrants asks for another check (a "recheck") when a registrar changes
// a value that was checked, or writes a different person into the contact. As with a new
// registration, the request is stored on the names of that TLD and not on the contact.

// fieldsToRecheck returns the fields of a contact that need another check after the change from old
// to next. next.Checks must already be up to date.
func (r *Context) fieldsToRecheck(old, next *registry.Contact) []registry.CheckedField {
	if r.party != byRegistrar || !r.Has(registry.LevelChecksFollowValues) {
		return nil
	}
	isSomebodyElse := !KeepsName(old, next)
	fields := slices.DeleteFunc(registry.CheckedFields(), func(field registry.CheckedField) bool {
		before := old.Checks.Of(field)
		after := next.Checks.Of(field)
		isChanged := (before.State != "" && !keepsField(old, next, field)) || isFirstNumberUnchecked(old, next, before)
		return (!isChanged && !isSomebodyElse) || after.State == registry.CheckVerified || after.IsOpen()
	})
	if len(fields) == 0 || !slices.ContainsFunc(r.tx.TLDs(), func(tld *registry.TLD) bool { return tld.Policy.VerifyOnCreate }) {
		return nil
	}
	return fields
}

// withRecheck returns the verification deadline that d has after its TLD has asked for fields to be
// checked again. running is the deadline that d would have otherwise.
//
// A registrar's change gives no deadline to another registrar's name, or to a name that staff keep
// the registrar from updating. Since the name is in use, it is never put on hold without warning.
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

// unfinishedRecheck returns the fields whose recheck the background task has not yet applied to all
// names of a contact. It leaves out the fields that are settled by the change of the checks from
// old to next.
func (r *Context) unfinishedRecheck(old, next *registry.Contact) []registry.CheckedField {
	cursor, _ := r.tx.Task(store.TaskVerification, old.ID.Key())
	return slices.DeleteFunc(parseChecksProgress(cursor).recheck, func(field registry.CheckedField) bool {
		check := next.Checks.Of(field)
		return check != old.Checks.Of(field) && check.Answers(r.now)
	})
}

// checksProgress is the cursor of the task that applies a contact's checks to the contact's names.
type checksProgress struct {
	// after is the last name that is done.
	after string
	// recheck lists the fields for which the names must get a new request.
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
