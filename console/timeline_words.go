package console

import (
	"bytes"
	"cmp"
	"slices"
	"strings"
	"time"

	"cadastre/fsm/core"
	"cadastre/query/history"
	"cadastre/registry"
)

// This file says what a change did to an object. It goes by the difference between two versions,
// because a command also changes objects that it is not about, and one command can have several
// outcomes. It never mentions a case, since a case may be secret.

// changeText describes a change, or returns "" if there is nothing to tell. changed has the labels
// of the facts that became different.
func changeText(tz timeZone, old, r *record, changed []string) string {
	if hasOtherCode(old, r) {
		changed = append(changed, "Transfer code")
	}
	text := eventText(tz, old, r)
	switch command := describeCause(&r.Cause); {
	case text != "":
	case len(changed) > 0:
		text = strings.Join(changed, ", ") + " changed"
	case command.Kind == r.Kind && command.Has(core.SetsServerStatuses): // a lock that was in force anyway
		text = command.Title
	case command.Kind == r.Kind && command.Has(core.IsEdit):
		text = "Details changed"
	}
	if text != "" && core.CauseVerb(&r.Cause) == "undo" {
		text += ", to undo an earlier change"
	}
	return text
}

func hasOtherCode(old, r *record) bool {
	switch r.Kind {
	case registry.KindDomain:
		return !bytes.Equal(old.Domain.AuthInfo.Hash, r.Domain.AuthInfo.Hash)
	case registry.KindContact:
		return !bytes.Equal(old.Contact().AuthInfo.Hash, r.Contact().AuthInfo.Hash)
	default:
		return false
	}
}

// eventText names what happened to an object, or returns "" if only its values changed.
func eventText(tz timeZone, old, r *record) string {
	event := transferEvent(old, r)
	if r.Domain != nil {
		event = cmp.Or(deletionEvent(old.Domain, r), event, termEvent(old.Domain, r))
	}
	// The titles of staff's decisions, and of the answers to a transfer, are more exact.
	command := describeCause(&r.Cause)
	isExact := command.Has(core.TellsReason) || (command.Has(core.MayChangeSponsor) && old.Statuses.Has(registry.StatusPendingTransfer))
	switch {
	case event != "" && isExact && command.Kind == r.Kind && !command.Has(core.IsEdit):
		return command.Title
	case r.Domain != nil:
		return cmp.Or(event, lockEvent(tz, old.Domain, r.Domain))
	case r.Kind == registry.KindContact && !describeCause(&r.Cause).Has(core.IsEdit):
		return cmp.Or(event, checkEvent(old.Contact().Checks, r.Contact().Checks))
	default:
		return event
	}
}

func transferEvent(old, r *record) string {
	switch was, is := old.Statuses.Has(registry.StatusPendingTransfer), r.Statuses.Has(registry.StatusPendingTransfer); {
	case old.Sponsor != r.Sponsor:
		return "Went to another registrar"
	case is && !was:
		return "Transfer requested"
	case was && !is:
		return "The transfer ended without a change of registrar"
	default:
		return ""
	}
}

func deletionEvent(old *registry.Domain, r *record) string {
	isAutomatic := core.CauseVerb(&r.Cause) == "tick"
	isPast := func(at time.Time) bool { return !at.IsZero() && !at.After(r.At) }
	switch phase := r.Domain.Phase; {
	case phase == old.Phase:
		return ""
	case phase == registry.PhaseNone && r.Domain.ExpiresAt.After(old.ExpiresAt):
		return "Restored and renewed"
	case phase == registry.PhaseNone:
		return "Restored"
	case phase == registry.PhasePendingRestore:
		return "Restore requested"
	case old.Phase == registry.PhaseNone && isAutomatic && old.Verification != nil && isPast(old.Verification.DeleteAt):
		return "Deleted, because the registrant was not verified"
	case old.Phase == registry.PhaseNone && isAutomatic && isPast(old.ExpiresAt):
		return "Expired and was deleted"
	case old.Phase == registry.PhaseNone:
		return "Deleted"
	case phase == registry.PhasePendingDelete:
		return "The time for a restore ended"
	case old.Phase == registry.PhasePendingRestore:
		return "The restore lapsed"
	default:
		return "Can be restored again"
	}
}

func termEvent(old *registry.Domain, r *record) string {
	d, command := r.Domain, describeCause(&r.Cause)
	isRenewed := d.ExpiresAt.After(old.ExpiresAt) && !command.Has(core.IsImport)
	switch isAutomatic := core.CauseVerb(&r.Cause) == "tick"; {
	case old.Pending == nil && d.Pending != nil:
		return "Submitted for manual review"
	case old.Pending != nil && d.Pending == nil:
		return "Manual review ended"
	case isRenewed && isAutomatic && !old.ExpiresAt.After(r.At):
		return "Renewed automatically"
	case isRenewed && (isAutomatic || command.Kind == registry.KindCase):
		return "Renewed by the registry"
	case isRenewed:
		return "Renewed"
	case old.ExpiryGraceEndsAt.IsZero() && !d.ExpiryGraceEndsAt.IsZero():
		return "Expired"
	default:
		return ""
	}
}

func lockEvent(tz timeZone, old, d *registry.Domain) string {
	switch wasHeld, isHeld := old.Statuses.Has(registry.StatusServerHold), d.Statuses.Has(registry.StatusServerHold); {
	case d.IsLocked() && !old.IsLocked():
		return "Put under registry lock"
	case old.IsLocked() && !d.IsLocked():
		return "Registry lock lifted permanently"
	case d.UnlockedUntil.IsZero() && !old.UnlockedUntil.IsZero():
		return "Registry lock in force again"
	case !d.UnlockedUntil.Equal(old.UnlockedUntil):
		return "Registry lock lifted until " + tz.minute(d.UnlockedUntil)
	case d.UnlockAsk != nil && old.UnlockAsk == nil:
		return "Asked to lift the registry lock"
	case isHeld && !wasHeld && old.IsDelegated() && !d.IsDelegated():
		return "Taken out of the DNS"
	case wasHeld && !isHeld && d.IsDelegated() && !old.IsDelegated():
		return "Put back into the DNS"
	default:
		return ""
	}
}

// checkEvent says what became of the checks of a contact.
func checkEvent(old, checks registry.ContactChecks) string {
	var events []string
	for _, check := range checks {
		was := old.Of(check.Field)
		event := map[registry.CheckState]string{
			registry.CheckRequested: "Verification requested", registry.CheckVerified: "Verified", registry.CheckFailed: "Verification failed",
		}[check.State]
		if check.State == registry.CheckEnded && was.State != registry.CheckVerified {
			event = "Request for verification withdrawn"
		}
		if event != "" && (was.State != check.State || !was.At.Equal(check.At)) && !slices.Contains(events, event) {
			events = append(events, event)
		}
	}
	return strings.Join(events, ". ")
}

// checkLines describes the check of a field as the look shows it, if there is one.
func checkLines(c *registry.Contact, look history.Look, fact string) (lines []string) {
	for _, check := range history.ChecksOf(c, look) {
		if "check_"+string(check.Field) == fact {
			parts := slices.DeleteFunc([]string{string(check.State), check.Method, check.Reference}, func(part string) bool { return part == "" })
			lines = append(lines, attributeLabels[fact]+": "+strings.Join(parts, ", "))
		}
	}
	return lines
}

// extensionText describes a change that gives an expired or deleted name more time, and returns ""
// for others.
func extensionText(tz timeZone, old, r *record) string {
	switch a, b := old.Domain, r.Domain; {
	case a == nil || a.Phase != b.Phase:
		return ""
	case b.WaitsForRegistrar && !a.WaitsForRegistrar:
		return "Its time was over, and it was kept because its registrar could not act"
	case a.WaitsForRegistrar && !b.WaitsForRegistrar:
		return "It no longer waited for its registrar"
	case b.Phase == registry.PhasePendingRestore && b.PhaseEndsAt.After(a.PhaseEndsAt):
		return "The time for the restore report was extended until " + tz.day(b.PhaseEndsAt)
	case b.Phase == registry.PhaseRedemption && b.PhaseEndsAt.After(a.PhaseEndsAt):
		return "The time for a restore was extended until " + tz.day(b.PhaseEndsAt)
	case !a.ExpiryGraceEndsAt.IsZero() && b.ExpiryGraceEndsAt.After(a.ExpiryGraceEndsAt):
		return "The time to renew was extended until " + tz.day(b.ExpiryGraceEndsAt)
	default:
		return ""
	}
}
