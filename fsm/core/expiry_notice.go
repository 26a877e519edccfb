package core

import (
	"slices"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// noticeStep limits the names that one step of the daily scan for expiry notices examines.
const noticeStep = 200

const Day = 24 * time.Hour

// beginNotices schedules the daily scan that tells registrars which of their names expire soon, if
// the TLD's policy asks for such notices. The first scan is at the next midnight.
func (r *Context) beginNotices(tld *registry.TLD) {
	if _, found := r.tx.NoticeScan(); !found && len(tld.Policy.ExpiryNoticeDays) > 0 {
		r.tx.PutNoticeScan(&store.NoticeScan{Day: r.now.UTC().Truncate(Day).Add(Day)})
	}
}

// noticesDue returns the scan for expiry notices if it is due by the time goal and no later than
// the first item of next. Otherwise it returns nil.
func (r *Context) noticesDue(goal time.Time, next []store.Due) *store.NoticeScan {
	look, found := r.tx.NoticeScan()
	if !found || look.Day.After(goal) || (len(next) > 0 && look.Day.After(next[0].At)) {
		return nil
	}
	return &look
}

// giveNotices does one step of the daily scan, whose progress is in look. For each number of days
// in a TLD's ExpiryNoticeDays, the scan finds the names that expire on the day that lies so many
// days ahead. It returns the amount of work done, counted in names.
func (r *Context) giveNotices(look *store.NoticeScan) int {
	r.passTo(look.Day)
	days := r.noticeDays()
	at := slices.Index(days, look.Days)
	if len(days) == 0 {
		r.tx.EndTask(store.TaskExpiryNotices, "")
		return 0
	}
	if at < 0 { // the scan begins, or no TLD gives this notice any more
		at = 0
		look.Days = days[0]
		look.After = store.Due{}
	}
	from := look.Day.Add(time.Duration(look.Days) * Day)
	most := r.Share(r.Bound(noticeStep))
	due := r.tx.DomainsDueBetween(from, from.Add(Day), look.After, most)
	for _, next := range due {
		// the due time could also be the end of a transfer
		if d, found := r.tx.Domain(next.Domain); found && d.ExpiresAt.Equal(next.At) {
			r.giveNotice(d, look.Days)
		}
		if r.extraWork >= most { // payment requests take longer than notices
			look.After = next
			r.extraWork = 0
			r.tx.PutNoticeScan(look)
			return most
		}
	}
	switch {
	case len(due) == most:
		look.After = due[len(due)-1]
	case at+1 < len(days):
		look.Days = days[at+1]
		look.After = store.Due{}
	default:
		*look = store.NoticeScan{Day: look.Day.Add(Day)}
	}
	r.tx.PutNoticeScan(look)
	work := len(due) + r.extraWork
	r.extraWork = 0
	return work
}

// noticeDays returns every number of days before expiry at which some TLD gives notices, largest
// first.
func (r *Context) noticeDays() []uint32 {
	var all []uint32
	for _, tld := range r.tx.TLDs() {
		for _, days := range tld.Policy.ExpiryNoticeDays {
			if !slices.Contains(all, days) {
				all = append(all, days)
			}
		}
	}
	slices.SortFunc(all, func(a, b uint32) int { return int(b) - int(a) })
	return all
}

// giveNotice sends the sponsor the notice that is due the given number of days before expiry. It
// sends nothing if the name has expired or is deleted, or if a later notice is due as well, as
// happens after an outage.
func (r *Context) giveNotice(d *registry.Domain, days uint32) {
	if d.Phase != registry.PhaseNone || !d.ExpiryGraceEndsAt.IsZero() || !d.ExpiresAt.After(r.now) {
		return
	}
	tld, found := r.tx.TLD(d.TLD)
	if !found {
		return
	}
	isLate := func(other uint32) bool { return other < days && !noticeAt(d, other).After(r.now) }
	if slices.Contains(tld.Policy.ExpiryNoticeDays, days) && !slices.ContainsFunc(tld.Policy.ExpiryNoticeDays, isLate) {
		r.notifyDomain(d.Sponsor, d, registry.PollMessage{Kind: registry.PollExpiryNotice, ExpiresAt: d.ExpiresAt, ActAt: d.ExpiresAt})
	}
}

// giveMissedNotice sends a notice that fell due after since, while a pending transfer kept the
// daily scan from finding the name.
func (r *Context) giveMissedNotice(d *registry.Domain, since time.Time) {
	tld, found := r.tx.TLD(d.TLD)
	if !found || !r.Has(registry.LevelExpiryNotices) {
		return
	}
	for _, days := range tld.Policy.ExpiryNoticeDays {
		if at := noticeAt(d, days); at.After(since) && !at.After(r.now) {
			r.giveNotice(d, days)
		}
	}
}

// noticeAt returns the midnight at which the notice is due that comes the given number of days
// before expiry.
func noticeAt(d *registry.Domain, days uint32) time.Time {
	return d.ExpiresAt.Add(-time.Duration(days) * Day).Truncate(Day)
}
