package migration

import (
	"time"
)

// lastYear is the last year that the registry can store. Other systems write 9999 for "never".
const lastYear = 9000

// prepareDates drops the dates of creation, update and transfer that lie in the future, as happens
// when a two-digit year is read into the wrong century. Otherwise every deposit until that date
// would be faulted for them.
func (m *importer) prepareDates(r *record) {
	latest := max(m.asOf.UnixMilli(), m.Now.UnixMilli())
	for _, field := range []string{"created_at", "updated_at", "transferred_at"} {
		ms := r.timeField(field)
		if *ms > latest { // the day may have begun only in UTC
			*ms = m.days.inUTC(*ms)
		}
		if *ms > latest {
			m.loseNamed(lossDates, r, "without its %s, %s, which lies in the future; check date_format and time_zone in the map",
				field, time.UnixMilli(*ms).UTC().Format(time.RFC3339))
			*ms = 0
		}
	}
}

// prepareExpiry gives an expiry date to a domain that has none or that never expires, and reports
// whether the domain then has a date.
func (m *importer) prepareExpiry(r *record) bool {
	text := ""
	if r.GetExpiresAtMs() == 0 {
		m.standIn(r, "expires_at", &text)
		if text == "" {
			m.refuse(r, "a domain has a date of expiry, and this one has none; for tables the map can give one: expires_at = '2030-01-01' under [defaults]")
			return false
		}
		r.set("expires_at", text)
		r.ExpiresAtMs = m.days.instant(text, time.UnixMilli(r.GetExpiresAtMs())).UnixMilli()
	}
	if time.UnixMilli(r.GetExpiresAtMs()).UTC().Year() > lastYear {
		r.ExpiresAtMs = time.Date(lastYear, time.January, 1, 0, 0, 0, 0, time.UTC).UnixMilli()
		m.note(r, "it never expires: its date is in the year %d here, the last that the registry has", lastYear)
	}
	return true
}
