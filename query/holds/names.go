package holds

import (
	"cmp"
	"slices"
	"time"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// maxNames bounds a list to about ten megabytes. That is some weeks' worth in a registry of ten
// million names, and the list of one registrar is shorter.
const maxNames = 100_000

// HeldName is a name on which a deadline would have acted without the hold.
type HeldName struct {
	Name      string `json:"name"`
	Registrar string `json:"registrar"`
	Action    string `json:"action" enum:"transfer,delete,purge,end_redemption,end_restore,suspend,refuse_request"`
	DueAt     string `json:"due_at" doc:"When it would have happened."`
}

// ReadPeriods returns the hold of the periods, with the names of one registrar or, for "", of all.
// The list follows the present state, so a name leaves it once its registrar has averted the action.
func ReadPeriods(tx *store.ReadTx, registrar registry.RegistrarID) *HeldPeriods {
	out := &HeldPeriods{Names: []HeldName{}}
	hold, isHeld := tx.PeriodHold()
	if !isHeld {
		return out
	}
	out.Held, out.From, out.SkippedEntry, out.StoppedJobs = true, timeText(hold.From), hold.SkippedEntry, hold.Jobs
	out.ReviewsRegistrations = hold.ReviewsRegistrations
	for _, id := range hold.Registrars {
		if registrar == "" || id == registrar {
			out.StoppedRegistrars = append(out.StoppedRegistrars, string(id))
		}
	}
	if hold.Until.IsZero() {
		hold.Until = tx.Now()
	} else {
		out.Until = timeText(hold.Until)
	}
	seen := map[registry.DomainName]bool{} // A parked name that has changed is also listed among the due names.
	add := func(name registry.DomainName) {
		d, found := tx.Domain(name)
		if !found || seen[name] || (registrar != "" && d.Sponsor != registrar) || tx.IsPurgeOrdered(d) {
			return
		}
		tld, found := tx.TLD(d.TLD)
		if !found || tld.IsFollowing() {
			return
		}
		if action, at := actionBy(tx, tld, d, hold.Until); action != "" {
			seen[name] = true
			if len(out.Names) < maxNames {
				out.Names = append(out.Names, HeldName{Name: string(name), Registrar: string(d.Sponsor), Action: action, DueAt: timeText(at)})
			}
		}
	}
	tx.EachParkedDomainAfter("", func(name registry.DomainName) bool { add(name); return true })
	tx.EachDueDomain(time.UnixMilli(0), "", func(at time.Time, name registry.DomainName) bool {
		if at.After(hold.Until) {
			return false
		}
		add(name)
		return true
	})
	out.Total = len(seen)
	slices.SortFunc(out.Names, func(a, b HeldName) int { return cmp.Or(cmp.Compare(a.DueAt, b.DueAt), cmp.Compare(a.Name, b.Name)) })
	return out
}

// actionBy returns the most serious action that the dates of a domain would cause by the time end,
// and when. It returns "" if there is none. An automatic renewal does not count, since it takes
// nothing from the holder.
func actionBy(tx *store.ReadTx, tld *registry.TLD, d *registry.Domain, end time.Time) (action string, at time.Time) {
	consider := func(applies bool, name string, due time.Time) {
		if action == "" && applies && !due.IsZero() && !due.After(end) {
			action = name
			at = due
		}
	}
	runs := d.PausedAt.IsZero()
	canBeLost := runs && !tx.AwaitsRegistrar(d)
	consider(canBeLost, "purge", policy.PurgeTime(tld, d))
	consider(canBeLost && d.Phase == registry.PhaseRedemption, "end_redemption", d.PhaseEndsAt)
	consider(canBeLost && d.Phase == registry.PhasePendingRestore, "end_restore", d.PhaseEndsAt)
	if d.Phase != registry.PhaseNone {
		return action, at
	}
	if d.Transfer.IsPending() {
		consider(d.Pending == nil, "transfer", d.Transfer.ActAt)
	} else {
		expiry := core.ExpiryOf(tx, tld, d)
		consider(canBeLost && expiry.Action == core.ExpiryDeletes, "delete", expiry.At)
	}
	if v := d.Verification; !v.DueAt().IsZero() {
		consider(!d.IsLocked(), "delete", v.DeleteAt)
		consider(!v.IsHeld, "suspend", v.HoldAt)
	}
	if d.Pending != nil {
		consider(true, "refuse_request", d.Pending.EndsAt)
	}
	return action, at
}
