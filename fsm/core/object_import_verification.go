package core

import (
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

func importedChecks(o *fsmpb.ImportedObject) (checks registry.ContactChecks) {
	for _, c := range o.GetChecks() {
		checks = checks.With(registry.ContactCheck{
			Field: registry.CheckedField(c.GetField()), State: registry.CheckState(c.GetState()), At: importedTime(c.GetAtMs()), By: c.GetBy(),
			Method: c.GetMethod(), Reference: c.GetReference(), RequestedAt: importedTime(c.GetRequestedAtMs()),
		})
	}
	return checks
}

// importDeadline gives a domain the verification deadline that it had in the source, so that a
// check can lift its hold here too.
func (m *importer) importDeadline(d *registry.Domain, v *fsmpb.ImportedDeadline) {
	if v == nil {
		return
	}
	if d.Registrant == "" {
		m.lose(LossStatuses, "its deadline for verification is left out, because it has no registrant here")
		return
	}
	d.Verification = &registry.VerificationDeadline{
		Fields: checkedFields(v.GetFields()), RequestedAt: importedTime(v.GetRequestedAtMs()), SetAt: importedTime(v.GetSetAtMs()),
		HoldAt: importedTime(v.GetHoldAtMs()), DeleteAt: importedTime(v.GetDeleteAtMs()), IsHeld: v.GetHeld(), DeletionWaits: v.GetHeld() && v.GetDeletionWaits(),
	}
	if !v.GetHeld() {
		return
	}
	own := d.OwnStatuses()
	if !v.GetOwnHold() {
		own = own.Without(registry.StatusServerHold)
	}
	d.SetStatuses(own, d.CaseStatuses.With(registry.StatusServerHold))
}

// sameDeadline reports whether a deadline is as the source has it, or differs only by later dates
// that the import gave it.
func (m *importer) sameDeadline(have, told *registry.VerificationDeadline) bool {
	if have == nil || told == nil || !m.has(registry.LevelWholeCorrections) {
		return (have == nil) == (told == nil)
	}
	isPutOff := m.mirror == nil && m.isOverdue(told.DueAt()) && have.DueAt().After(told.DueAt())
	// whatever the deletion waited for in the source is not here
	isResumed := told.DeletionWaits && !have.DeletionWaits && have.DeleteAt.After(told.DeleteAt)
	return slices.Equal(have.Fields, told.Fields) && have.RequestedAt.Equal(told.RequestedAt) && have.IsHeld == told.IsHeld &&
		(isPutOff || isResumed || (have.HoldAt.Equal(told.HoldAt) && have.DeleteAt.Equal(told.DeleteAt) && have.DeletionWaits == told.DeletionWaits))
}

// keepDeadline copies the verification deadline that a name has here into told, the source's
// version, as long as the request behind the deadline is open.
func (m *importer) keepDeadline(have, told *registry.Domain) {
	if have.Verification == nil || told.Verification != nil || told.Registrant == "" {
		return
	}
	if contact, found := m.tx.Contact(have.Registrant); !found || !slices.ContainsFunc(contact.Checks, registry.ContactCheck.IsOpen) {
		return
	}
	told.Verification = have.Verification
	if have.Verification.Holds() {
		told.SetStatuses(told.OwnStatuses(), told.CaseStatuses.With(registry.StatusServerHold))
	}
}

func (k *Checker) importedVerification(o *fsmpb.ImportedObject) {
	k.Require(len(o.GetContact().GetChecks()) == 0, "check", "", "an imported contact brings its checks with their times, and reports none")
	var fields []string
	for _, c := range o.GetChecks() {
		fields = append(fields, c.GetField())
		states := []registry.CheckState{registry.CheckRequested, registry.CheckVerified, registry.CheckFailed, registry.CheckEnded}
		k.Require(slices.Contains(states, registry.CheckState(c.GetState())), "check", c.GetState(), "the state of a check is requested, verified, failed or ended")
		k.Require(c.GetMethod() == "" || slices.Contains(registry.CheckMethods(), c.GetMethod()), "check", c.GetMethod(), "there is no such method of checking")
		k.Require(c.GetState() != string(registry.CheckRequested) || c.GetRequestedAtMs() != 0, "check", "", "a requested check says when it was requested")
		k.lines("check", c.GetBy(), c.GetReference())
		k.TimeInRange("check", c.GetAtMs())
		k.TimeInRange("check", c.GetRequestedAtMs())
	}
	k.checkedFields(fields)
	if v := o.GetDeadline(); v != nil {
		k.checkedFields(v.GetFields())
		k.Require(len(v.GetFields()) > 0 && (v.GetHoldAtMs() != 0 || (!v.GetHeld() && v.GetDeleteAtMs() == 0)), "verification", "",
			"a deadline has fields, and a time for the hold if it holds or deletes the name")
		for _, ms := range []int64{v.GetRequestedAtMs(), v.GetSetAtMs(), v.GetHoldAtMs(), v.GetDeleteAtMs()} {
			k.TimeInRange("verification", ms)
		}
	}
}
