package rehearsal

import (
	"fmt"

	"cadastre/admin/calendar"
)

// retentionLine is the calendar's line for one kind of data in one month.
type retentionLine struct {
	event int // its index among the report's events
	count int64
}

// listRetention adds to the calendar what was deleted today because its retention period ended.
// Something is deleted on most days, so each kind of data has only one line per month.
func (r *run) listRetention() {
	counts := r.store.TakeRetentionCounts()
	date := calendar.Date(r.now)
	for _, deleted := range []struct {
		period, prefix, noun string
		count                int64
	}{
		{"unused-contacts", "", "unused contact", counts.Contacts},
		{"history", "the former data of ", "contact", counts.Histories},
		{"messages", "", "unread message", counts.Messages},
		{"disclosure-log", "", "disclosure record", counts.Disclosures},
		{"disclosure-log", "", "data request", counts.DataRequests},
		{"disclosure-log", "", "abuse report", counts.AbuseReports},
	} {
		if deleted.count == 0 {
			continue
		}
		key := r.now.UTC().Format("2006-01 ") + deleted.noun
		line, found := r.retention[key]
		if !found {
			line.event = len(r.report.Events)
			r.event(r.now, calendar.KindRetention, deleted.period, "")
		}
		line.count += deleted.count
		r.retention[key] = line
		event := &r.report.Events[line.event]
		event.Text = fmt.Sprint("deletion of ", deleted.prefix, counted(line.count, deleted.noun))
		if found {
			event.Text += ", from this day to " + date
		}
	}
}
