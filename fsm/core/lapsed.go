package core

import (
	"cmp"
	"math"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// RenewalRestores reports whether the name is deleted, and its TLD lets a plain renewal bring it back.
func RenewalRestores(tx *store.ReadTx, d *registry.Domain) bool {
	return d.Phase == registry.PhaseRedemption && hasRestoringRenewals(tx, d.TLD) && !MissedDeadline(tx, d).IsZero()
}

func hasRestoringRenewals(tx *store.ReadTx, name registry.DomainName) bool {
	tld, found := tx.TLD(name)
	return found && tld.Policy.RenewalRestores
}

// deletionBar returns the status by which a deletion forbids a renewal, "" if there is none.
func deletionBar(tx *store.ReadTx, d *registry.Domain) registry.Status {
	if RenewalRestores(tx, d) {
		return ""
	}
	return FirstOf(d.Statuses, registry.StatusPendingDelete)
}

// MissedDeadline returns the time by which a name had to be renewed, if the name was deleted
// because it expired. It returns zero for any other name. An import does not say why a name was
// deleted. So in a TLD where a renewal restores, an imported name counts as deleted by expiry if it
// had expired when it arrived.
func MissedDeadline(tx *store.ReadTx, d *registry.Domain) time.Time {
	before, deletion := lastDeletion(tx, d)
	if deletion == nil {
		return time.Time{}
	}
	if isImported(deletion) && hasRestoringRenewals(tx, d.TLD) && !d.ExpiresAt.After(deletion.At) {
		return d.ExpiresAt
	}
	if before == nil || deletion.ActorKind != uint32(fsmpb.ActorKind_ACTOR_KIND_SYSTEM) || IsUngranted(before) {
		return time.Time{}
	}
	hadPassed := func(at time.Time) bool { return !at.IsZero() && !at.After(deletion.Domain().UpdatedAt) }
	isUnverified := before.Verification != nil && hadPassed(before.Verification.DeleteAt)
	if isUnverified && tx.FeatureLevel() >= registry.LevelLockedNameLapses {
		isUnverified = !before.Verification.DeletionWaits // a lock stops that deletion, but not expiry
	}
	end := cmp.Or(before.ExpiryGraceEndsAt, before.ExpiresAt)
	if !hadPassed(end) || isUnverified {
		return time.Time{}
	}
	return end
}

// WasDeletedOnSite reports whether a deleted name was deleted by its holder, on the site for registrants.
func WasDeletedOnSite(tx *store.ReadTx, d *registry.Domain) bool {
	_, deletion := lastDeletion(tx, d)
	return deletion != nil && registry.ParseAgent(deletion.Person).Contact != ""
}

// MaxWaitingVersions is how many versions back the deletion of a name is looked for. A deleted name
// can wait for the bank's statements, and each check of it adds a version. At level 12, so did the daily
// check of a name that waited for its registrar. The limit covers over 15 years of daily checks.
const MaxWaitingVersions = 6000

// maxVersionsAtLevel11 is MaxWaitingVersions below registry.LevelAwaitsRegistrar, where no check is daily.
const maxVersionsAtLevel11 = 1000

// maxVersionsSinceDeletion returns how far back the deletion of a name is looked for.
func maxVersionsSinceDeletion(tx *store.ReadTx) int {
	switch level := tx.FeatureLevel(); {
	case level < registry.LevelRedemptionAwaitsBooks:
		return MaxLaterVersions
	case level < registry.LevelAwaitsRegistrar:
		return maxVersionsAtLevel11
	default:
		return MaxWaitingVersions
	}
}

// lastDeletion returns the name as it was before its deletion, and the first version in which it is
// deleted. before is nil if the name was imported as deleted, or if the deletion lies more than
// maxVersionsSinceDeletion versions back.
func lastDeletion(tx *store.ReadTx, d *registry.Domain) (before *registry.Domain, deletion *store.Version) {
	seen := 0
	limit := maxVersionsSinceDeletion(tx)
	tx.VersionsBack(d.ROID, math.MaxUint64, 0, func(v *store.Version) bool {
		if then := v.Domain(); then.Phase == registry.PhaseNone {
			before = then
			return false
		}
		deletion = v
		seen++
		return seen < limit
	})
	return before, deletion
}
