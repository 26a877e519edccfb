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

// Columns is the function Columns with what a filter by verification adds: the fields that are
// wanted and the dates.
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

func (f *Filter) passesDeadline(v *registry.VerificationDeadline) bool {
	return f.verification == "" || v != nil && (f.verification == "due" || v.IsHeld)
}

func (f *Filter) passesChecks(checks registry.ContactChecks) bool {
	return f.verification == "" || slices.ContainsFunc(checks, func(c registry.ContactCheck) bool {
		return f.verification == "due" && c.IsOpen() || f.verification == "failed" && c.State == registry.CheckFailed
	})
}

func (f *Filter) deadlineCells(v *registry.VerificationDeadline) []string {
	if f.verification == "" {
		return nil
	}
	return []string{joined(v.Fields), formatTime(v.HoldAt), formatTime(v.DeleteAt)}
}

func (f *Filter) checkCells(checks registry.ContactChecks) []string {
	if f.verification == "" {
		return nil
	}
	fields, since := checks.Open()
	return []string{joined(fields), formatTime(since)}
}
