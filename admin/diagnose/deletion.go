package diagnose

import (
	"fmt"
	"math"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// maxVersionsRead bounds how many versions of a domain are searched for its deletion.
const maxVersionsRead = 1000

// deletionOf returns how the name's latest registration ended. It returns nil if that registration
// has not ended, or if the name was never registered. A domain whose restore was requested counts
// as not deleted.
func deletionOf(tx *store.ReadTx, tld *registry.TLD, name registry.DomainName) *clusterpb.DomainDeletion {
	out := &clusterpb.DomainDeletion{}
	if d, found := tx.Domain(name); found {
		if d.Phase != registry.PhaseRedemption && d.Phase != registry.PhasePendingDelete {
			return nil
		}
		isKept := tx.AwaitsRegistrar(d)
		if at := policy.PurgeTime(tld, d); !at.IsZero() && !isKept {
			out.FreeAtMs = at.UnixMilli()
		}
		if out.Restorable = d.Phase == registry.PhaseRedemption; out.Restorable && d.PausedAt.IsZero() && !isKept {
			out.RestorableUntilMs = d.PhaseEndsAt.UnixMilli()
		}
		readDeletion(tx, d.ROID, out)
		return out
	}
	roids := tx.ROIDsOf(registry.KindDomain, string(name))
	if len(roids) == 0 {
		return nil
	}
	readDeletion(tx, roids[len(roids)-1], out)
	return out
}

// readDeletion walks the domain's history back to the last version in which it was not deleted.
func readDeletion(tx *store.ReadTx, roid registry.ROID, out *clusterpb.DomainDeletion) {
	var next *store.Version // the version after v
	read := 0
	tx.VersionsBack(roid, math.MaxUint64, 0, func(v *store.Version) bool {
		if v.Deleted {
			out.FreeAtMs = v.At.UnixMilli()
		} else {
			d := v.Domain()
			if next != nil {
				if d.Phase == registry.PhaseNone {
					setCause(out, d, next)
					return false
				}
				if d.Phase == registry.PhaseRedemption && !out.Restorable && out.RestorableUntilMs == 0 {
					out.RestorableUntilMs = next.At.UnixMilli()
				}
			}
		}
		next = v
		read = read + 1
		return read < maxVersionsRead
	})
}

// setCause notes in out when and by whom the domain was deleted. before is its last version before
// the deletion, and deletion is the version that deleted it.
func setCause(out *clusterpb.DomainDeletion, before *registry.Domain, deletion *store.Version) {
	out.DeletedAtMs = deletion.At.UnixMilli()
	switch kind := fsmpb.ActorKind(deletion.ActorKind); {
	case kind == fsmpb.ActorKind_ACTOR_KIND_REGISTRAR:
		out.Registrar = deletion.Actor
	case kind == fsmpb.ActorKind_ACTOR_KIND_SYSTEM && !before.ExpiresAt.After(deletion.At):
		out.ExpiredAtMs = before.ExpiresAt.UnixMilli()
	}
}

// deletionText says who deleted a domain and when. The text continues a sentence that begins with
// the domain's name or "It".
func deletionText(d *clusterpb.DomainDeletion) string {
	at := timeText(d.GetDeletedAtMs())
	switch {
	case d.GetDeletedAtMs() == 0:
		return "was deleted."
	case d.GetExpiredAtMs() != 0:
		return fmt.Sprintf("expired on %s, was not renewed, and was deleted on %s.", timeText(d.GetExpiredAtMs()), at)
	case d.GetRegistrar() != "":
		return fmt.Sprintf("was deleted by the registrar %s on %s.", d.GetRegistrar(), at)
	default:
		return fmt.Sprintf("was deleted by the registry on %s.", at)
	}
}

// deadlines says until when a deleted domain can or could be restored, and when it is free.
func deadlines(d *clusterpb.DomainDeletion, isRegistered bool) (lines []string) {
	switch until := d.GetRestorableUntilMs(); {
	case d.GetRestorable() && until == 0:
		lines = append(lines, "Its redemption period does not end while it is locked, or while its registrar cannot restore it.")
	case d.GetRestorable():
		lines = append(lines, "Its registrar can restore it until "+timeText(until)+".")
	case until > d.GetDeletedAtMs():
		lines = append(lines, "Its registrar could restore it until "+timeText(until)+".")
	}
	switch free := d.GetFreeAtMs(); {
	case !isRegistered:
		return append(lines, "It was purged on "+timeText(free)+", and can no longer be restored.")
	case free == 0 && d.GetRestorable():
		return append(lines, "Staff can restore it.")
	case free == 0:
		return append(lines, "Staff can restore it. It is not purged while it is locked.")
	default:
		return append(lines, "Staff can restore it until it is purged on "+timeText(free)+".")
	}
}

func timeText(ms int64) string { return time.UnixMilli(ms).UTC().Format("2006-01-02 15:04 UTC") }
