package policy

import (
	"fmt"
	"slices"
	"time"

	"cadastre/registry"
	"cadastre/registry/idn/unicode15"
)

// checkVerification returns the rule that the settings for verification break, or "".
func checkVerification(p *registry.TLDPolicy) string {
	for i, field := range p.VerifyFields {
		if !slices.Contains(registry.CheckedFields(), registry.CheckedField(field)) {
			return fmt.Sprintf("fields has %s, which is none of name, address, email and phone", unicode15.Quote(field))
		}
		if slices.Contains(p.VerifyFields[:i], field) {
			return fmt.Sprintf("fields has %s twice", unicode15.Quote(field))
		}
	}
	switch hold := p.VerifyHoldAfterDays.Days(); {
	case hold > registry.MaxHoldDays:
		return fmt.Sprintf("hold_after_days is at most %d", registry.MaxHoldDays)
	case p.VerifyDeleteAfterDays != 0 && p.VerifyDeleteAfterDays <= hold:
		return fmt.Sprintf("delete_after_days must be above hold_after_days, which is %d, or 0 for never", hold)
	}
	return ""
}

// FieldsToVerify returns the fields of a new registrant that the TLD wants verified, and that are
// neither verified nor requested yet.
func FieldsToVerify(tld *registry.TLD, c *registry.Contact) []registry.CheckedField {
	if !tld.Policy.VerifyOnCreate {
		return nil
	}
	fields := c.FilledFields()
	if listed := tld.Policy.VerifyFields; len(listed) > 0 {
		fields = slices.DeleteFunc(registry.CheckedFields(), func(field registry.CheckedField) bool { return !slices.Contains(listed, string(field)) })
	}
	return slices.DeleteFunc(fields, func(field registry.CheckedField) bool {
		check := c.Checks.Of(field)
		return check.State == registry.CheckVerified || check.IsOpen()
	})
}

// DeadlineOf returns the verification deadline that a name has with a registrant whose checks are
// given. That is the running deadline, a new one, the running one with further fields, or nil. A
// running deadline keeps its dates. It ends only by checks that are no older than its request,
// whoever the registrant is by then.
func DeadlineOf(tld *registry.TLD, running *registry.VerificationDeadline, checks registry.ContactChecks, now time.Time) *registry.VerificationDeadline {
	open, since := checks.Open()
	if running == nil {
		return newDeadline(tld, open, since, now)
	}
	fields := slices.DeleteFunc(registry.CheckedFields(), func(field registry.CheckedField) bool {
		return !slices.Contains(open, field) && (!slices.Contains(running.Fields, field) || checks.Of(field).Answers(running.RequestedAt))
	})
	switch {
	case len(fields) == 0:
		return nil
	case !slices.ContainsFunc(fields, func(field registry.CheckedField) bool { return !slices.Contains(running.Fields, field) }):
		return running // a partial answer does not rewrite every name of the contact
	}
	wider := *running
	wider.Fields = slices.DeleteFunc(registry.CheckedFields(), func(field registry.CheckedField) bool {
		return !slices.Contains(fields, field) && !slices.Contains(running.Fields, field)
	})
	return &wider
}

// newDeadline returns the deadline for the open fields, which were requested at since, or nil if
// there are none. A name that gets its deadline late goes on hold together with the registrant's
// other names, or at once if that time has passed. It still stays on hold for as long as any other
// name before it is deleted.
func newDeadline(tld *registry.TLD, open []registry.CheckedField, since, now time.Time) *registry.VerificationDeadline {
	if len(open) == 0 {
		return nil
	}
	holdDays := tld.Policy.VerifyHoldAfterDays.Days()
	deleteDays := tld.Policy.VerifyDeleteAfterDays
	v := &registry.VerificationDeadline{Fields: open, RequestedAt: since, SetAt: now, HoldAt: AddDays(since, holdDays)}
	if !v.HoldAt.After(now) {
		v.HoldAt = now
		v.IsHeld = true
	}
	if deleteDays != 0 {
		v.DeleteAt = AddDays(v.HoldAt, deleteDays-holdDays)
	}
	return v
}

// OrganisationFields returns the fields of an organisation that are public where the policy says so.
// An e-mail address is not among them, because it may be a person's.
func OrganisationFields() []string {
	return []string{FieldName, FieldOrg, FieldStreet, FieldCity, FieldPostalCode, FieldPhone}
}
