package listing

import (
	"slices"

	"cadastre/registry"
)

// verificationStates returns the values of the parameter "verification" for a kind of object.
func verificationStates(kind registry.ObjectKind) []string {
	if kind == registry.KindDomain {
		return []string{"due", "held"}
	}
	return []string{"due", "failed"}
}

// Columns returns the columns of the filter's kind of object. A filter by verification adds columns for the
// fields that are to be verified and for the dates.
func (f *Filter) Columns() []string {
	switch {
	case f.verification == "":
		return Columns(f.kind)
	case f.kind == registry.KindDomain:
		return append(Columns(f.kind), "verify", "hold_at", "delete_at")
	default:
		return append(Columns(f.kind), "verify", "requested_at")
	}
}

// passesDeadline reports whether a domain with this deadline passes the filter by verification.
func (f *Filter) passesDeadline(v *registry.VerificationDeadline) bool {
	if f.verification == "" {
		return true
	}
	return v != nil && (f.verification == "due" || v.IsHeld)
}

// passesChecks reports whether a contact with these checks passes the filter by verification.
func (f *Filter) passesChecks(checks registry.ContactChecks) bool {
	switch f.verification {
	case "due":
		return slices.ContainsFunc(checks, func(c registry.ContactCheck) bool { return c.IsOpen() })
	case "failed":
		return slices.ContainsFunc(checks, func(c registry.ContactCheck) bool { return c.State == registry.CheckFailed })
	default:
		return false
	}
}

// deadlineCells returns the cells that a filter by verification adds to a domain.
func (f *Filter) deadlineCells(v *registry.VerificationDeadline) []string {
	if f.verification == "" {
		return nil
	}
	return []string{joined(v.Fields), formatTime(v.HoldAt), formatTime(v.DeleteAt)}
}

// checkCells returns the cells that a filter by verification adds to a contact.
func (f *Filter) checkCells(checks registry.ContactChecks) []string {
	if f.verification == "" {
		return nil
	}
	fields, since := checks.Open()
	return []string{joined(fields), formatTime(since)}
}
