package invoice

import (
	"fmt"
	"time"
	_ "time/tzdata" // for machines without the tables of time zones

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// The billing settings store the time zone's offsets from UTC for these years. The last offset
// holds for ever.
const firstOffsetYear, lastOffsetYear = 2025, 2124

// LoadTimeZone returns the time zone with the name, or UTC if the name is empty.
func LoadTimeZone(name string) (*time.Location, error) {
	zone, err := time.LoadLocation(name)
	if err != nil || name == "Local" || name == "localtime" { // these two differ from one machine to the next
		return nil, refuse(registry.CodeParameterSyntax, "time_zone", name, "want the name of a time zone, such as Europe/Amsterdam")
	}
	return zone, nil
}

// PublicTimeZone returns the time zone in which dates are shown to the public. That is chosen or,
// if chosen is nil, the time zone of the billing settings.
func PublicTimeZone(tx *store.ReadTx, chosen *time.Location) *time.Location {
	if chosen != nil {
		return chosen
	}
	if settings, found := tx.BillingSettings(0); found {
		if zone, err := LoadTimeZone(settings.TimeZone); err == nil {
			return zone
		}
	}
	return time.UTC
}

// offsetsOf returns each offset from UTC that a time zone has between firstOffsetYear and
// lastOffsetYear, with the time at which it begins. It returns no offsets for UTC.
func offsetsOf(name string) (offsets []*fsmpb.BillingOffset, err error) {
	zone, err := LoadTimeZone(name)
	if err != nil || zone == time.UTC {
		return nil, err
	}
	for at := time.Date(firstOffsetYear, 1, 1, 0, 0, 0, 0, zone); at.Year() <= lastOffsetYear; {
		if _, seconds := at.Zone(); len(offsets) == 0 || int(offsets[len(offsets)-1].GetSeconds()) != seconds {
			offsets = append(offsets, &fsmpb.BillingOffset{FromMs: at.UnixMilli(), Seconds: int32(seconds)})
		}
		_, end := at.ZoneBounds()
		if end.IsZero() {
			break
		}
		if !end.After(at) { // Go's ZoneBounds gives such an end on the last day of a leap year
			end = at.Add(time.Hour)
		}
		at = end
	}
	return offsets, nil
}

// zoneWarnings returns a warning if, by this node's time zone tables, one of the next months ends
// at another time than the books have on record.
func zoneWarnings(tx *store.ReadTx, name string) []string {
	const monthsAhead = 12
	zone, err := time.LoadLocation(name)
	if err != nil {
		return nil
	}
	calendar := tx.Calendar()
	now := calendar.MonthOf(tx.Now())
	for month := now.Add(1); month <= now.Add(monthsAhead); month++ {
		end := calendar.End(month)
		_, kept := calendar.In(end).Zone()
		if _, known := end.In(zone).Zone(); known != kept {
			return []string{fmt.Sprintf("By this node's tables, %s ends at another time in %s than the books have on record. "+
				"If the zone's rules have changed, set the settings again.", month, name)}
		}
	}
	return nil
}
