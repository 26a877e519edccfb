package core

import (
	"slices"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// noticeStep bounds the names at which one step of the daily look for notices looks.
const noticeStep = 200

const Day = 24 * time.Hour

// beginNotices has registrars told from the next midnight on which of their names expire soon, if
// the TLD wants it.
func (r *Context) beginNotices(tld *registry.TLD) {
	if _, found := r.tx.NoticeScan(); !found && len(tld.Policy.ExpiryNoticeDays) > 0 {
		r.tx.PutNoticeScan(&store.NoticeScan{Day: r.now.UTC().Truncate(Day).Add(Day)})
	}
}

// noticesDue returns the look that comes before the next thing that is due, nil if none does.
func (r *Context) noticesDue(goal time.Time, next []store.Due) *store.NoticeScan {
	look, found := r.tx.NoticeScan()
	if !found || look.Day.After(goal) || len(next) > 0 && look.Day.After(next[0].At) {
		return nil
	}
	return &look
}

// giveNotices goes on with a look. At midnight names are looked for that expire on the day that
// lies as many days ahead as a TLD says. It returns how many it saw.
func (r *Context) giveNotices(look *store.NoticeScan) int {
	r.passTo(look.Day)
	days := r.noticeDays()
	at := slices.Index(days, look.Days)
	if len(days) == 0 {
		r.tx.EndTask(store.TaskExpiryNotices, "")
		return 0
	}
	if at < 0 { // the look begins, or the notice is given no more
		at = 0
		look.Days = days[0]
		look.After = store.Due{}
	}
	from := look.Day.Add(time.Duration(look.Days) * Day)
	most := r.Share(r.Bound(noticeStep))
	due := r.tx.DomainsDueBetween(from, from.Add(Day), look.After, most)
	for _, next := range due {
		if d, found := r.tx.Domain(next.Domain); found && d.ExpiresAt.Equal(next.At) { // not the end of a transfer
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

// noticeDays are the days at which any TLD has notices given, the most first.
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

// giveNotice tells the sponsor, unless it is too late or the next notice is due as well, as after
// an outage.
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

// giveMissedNotice gives the notice of a name that a transfer kept from being found while it was
// pending.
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

// noticeAt is the midnight at which the notice of so many days is given.
func noticeAt(d *registry.Domain, days uint32) time.Time {
	return d.ExpiresAt.Add(-time.Duration(days) * Day).Truncate(Day)
}
