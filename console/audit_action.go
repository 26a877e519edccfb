package console

import (
	"cmp"
	"slices"
	"strings"

	"cadastre/fsm/core"
	"cadastre/query/history"
	"cadastre/registry"
	"cadastre/store"
)

// actionByDifference describes a change whose command does not say what it did: one that the
// registry made by itself as time passed (a tick), or a request for verification, which can also
// withdraw one. It returns "" for other changes.
func actionByDifference(tz timeZone, tx *store.ReadTx, c *store.Change) string {
	switch verb := core.CauseVerb(&c.Cause); {
	case (verb != "tick" && verb != "contact_verification_request") || c.Kind == 0 || c.IsFirst:
		return ""
	case c.Deleted && c.Kind == registry.KindDomain:
		return "Removed from the register"
	case c.Deleted:
		return "Deleted automatically"
	}
	old := newRecord(tx.VersionBefore(c))
	next := newRecord(c.Content)
	if old == nil || next == nil {
		return ""
	}
	return cmp.Or(eventText(tz, old, next), extensionText(tz, old, next))
}

// holdAction names a change of a domain's locks that only set or lifted the registry's hold. It
// returns "" for any other.
func holdAction(tx *store.ReadTx, c *store.Change) string {
	before := tx.VersionBefore(c)
	if before == nil || before.Deleted || c.Content == nil {
		return ""
	}
	old, next := before.Domain().Statuses, c.Content.Domain().Statuses
	differs := func(s registry.Status) bool { return s != registry.StatusServerHold && old.Has(s) != next.Has(s) }
	switch isHeld := next.Has(registry.StatusServerHold); {
	case isHeld == old.Has(registry.StatusServerHold) || slices.ContainsFunc(slices.Concat(old, next), differs):
		return ""
	case isHeld:
		return "Taken out of the DNS"
	default:
		return "Put back into the DNS"
	}
}

// caseAction names the action of a case from what it changed in the case or in one of its names. It
// returns "" if it cannot tell.
func caseAction(tx *store.ReadTx, step *store.Version, roid registry.ROID) string {
	before := history.Before(tx, roid, step.Index, step.InEntry)
	if core.CauseVerb(&step.Cause) != "case_act" || before == nil || before.Deleted || step.Deleted {
		return ""
	}
	var actions []string
	add := func(was, is bool, action string) {
		if is && !was {
			actions = append(actions, action)
		}
	}
	switch step.Kind {
	case registry.KindCase:
		old := before.CaseFile()
		next := step.CaseFile()
		add(old.Locks, next.Locks, "locked")
		add(old.Holds, next.Holds, "taken out of the DNS")
		add(old.Redirect != nil, next.Redirect != nil, "redirected")
		add(old.Renews, next.Renews, "renewed")
	case registry.KindDomain:
		old := before.Domain()
		next := step.Domain()
		add(old.IsLockInForce(), next.IsLockInForce(), "locked")
		add(old.CaseStatuses.Has(registry.StatusServerHold), next.CaseStatuses.Has(registry.StatusServerHold), "taken out of the DNS")
		add(old.Redirect != nil, next.Redirect != nil, "redirected")
		add(false, next.ExpiresAt.After(old.ExpiresAt), "renewed")
	}
	if len(actions) == 0 {
		return ""
	}
	if step.Kind == registry.KindCase {
		return "Names " + strings.Join(actions, " and ")
	}
	return upperFirst(strings.Join(actions, " and ")) + " for a case"
}
