package core

import (
	"cmp"
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// This file works out how a change of a contact affects its checks and the verification deadlines
// of its domains. It compares the two versions of the contact, so the result is the same whichever
// command made the change. inheritDeadline does the same for a domain.

// PutContact writes a contact. old is nil for a new one, and next is nil for one that is deleted.
// reports are checks of the values in next. An import's checks and deadlines are taken as they are.
func (r *Context) PutContact(old, next *registry.Contact, reports ...*fsmpb.CheckReport) {
	if old == nil || next == nil || r.party == ByImport {
		r.WriteContact(old, next)
		return
	}
	if err := r.completeChecks(old, next, reports); err != nil {
		r.refusal = cmp.Or(r.refusal, err)
		return
	}
	recheck := r.fieldsToRecheck(old, next)
	for _, field := range recheck {
		if next.Checks.Of(field).Answers(r.now) { // a check made at this very instant would settle the new request
			next.Checks = next.Checks.With(registry.ContactCheck{Field: field})
		}
	}
	r.WriteContact(old, next)
	if len(recheck) > 0 || !slices.Equal(old.Checks, next.Checks) {
		r.applyChecksToNames(next, checksProgress{recheck: append(recheck, r.unfinishedRecheck(old, next)...)})
	}
	if old.MailAddress() != next.MailAddress() {
		r.EndLinks(next.ID)
	}
	r.contactChanged(old, next)
}

// WriteContact writes a contact through the gate. Unlike PutContact, it does not update the
// contact's checks or the deadlines of its domains.
func (r *Context) WriteContact(old, next *registry.Contact) {
	if old != nil && next != nil {
		r.changeContact(old, next)
	} else {
		r.gate(&contactChange{old: old, next: next})
	}
	r.endStaleLinks(old, next)
	r.contactWritten(old, next)
}

// completeChecks ends the checks of the values that change, and records those that are reported.
func (r *Context) completeChecks(old, next *registry.Contact, reports []*fsmpb.CheckReport) error {
	if err := r.trackWrongValues(old, next); err != nil {
		return err
	}
	if !KeepsName(old, next) || (getsFirstNumber(old, next) && r.Has(registry.LevelChecksFollowValues)) {
		next.Verified = registry.Verification{}
	}
	endChangedChecks(&r.tx.ReadTx, old, next)
	return r.RecordReports(next, reports)
}

// endChangedChecks ends the checks of the values that an update has changed. If such a check
// answered a request of which other fields are still open, its field is requested again.
func endChangedChecks(tx *store.ReadTx, old, next *registry.Contact) {
	open, _ := old.Checks.Open()
	_, isFollowed := tx.Task(store.TaskVerification, old.ID.Key())
	for _, check := range old.Checks {
		if check.State == registry.CheckRequested || check.State == registry.CheckEnded || outlivesChange(tx, old, next, check) {
			continue
		}
		// an empty check, so that it ends no deadline of a domain that comes later
		ended := registry.ContactCheck{Field: check.Field}
		switch {
		case len(open) > 0 && !check.RequestedAt.IsZero():
			ended.State = registry.CheckRequested
			ended.At = check.RequestedAt
			ended.RequestedAt = check.RequestedAt
		case isFollowed && check.State == registry.CheckVerified:
			// some domains have not been updated for this check yet
			ended.State = registry.CheckEnded
			ended.At = check.At
		}
		next.Checks = next.Checks.With(ended)
	}
}

// outlivesChange reports whether the result of a check still holds for the new version of a contact.
func outlivesChange(tx *store.ReadTx, old, next *registry.Contact, check registry.ContactCheck) bool {
	if isFirstNumberUnchecked(old, next, check) && tx.FeatureLevel() >= registry.LevelChecksFollowValues {
		return false
	}
	return keepsField(old, next, check.Field) || keepsWrongValue(tx, old, next, check.Field)
}
