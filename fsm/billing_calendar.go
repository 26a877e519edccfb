package fsm

import (
	"fmt"
	"slices"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// The days and months of the books. Whoever proposes the settings works out the offsets of the time
// zone, so that nodes with different tables of zones come to the same state.

const (
	// maxOffsets is enough for a century with four changes of the clock in each year.
	maxOffsets = 500
	// maxCalendarOffsets bounds the calendar, which also keeps all offsets of the past.
	maxCalendarOffsets = 4 * maxOffsets
)

// changeCalendar has the calendar follow the time zone of the settings from the next instant on. What
// is booked keeps its day and its month.
func (r *applier) changeCalendar(c *fsmpb.BillingSettings) error {
	var zone registry.Calendar
	for _, o := range c.GetOffsets() {
		zone = append(zone, registry.Offset{From: time.UnixMilli(o.GetFromMs()).UTC(), Seconds: int64(o.GetSeconds())})
	}
	old := r.tx.Calendar()
	next := old.ChangedAfter(r.now, zone)
	if len(next) > maxCalendarOffsets {
		return refuse(registry.CodeParameterRange, "time_zone", c.GetTimeZone(), "the time zone was changed too often: keep the present one")
	}
	if !slices.Equal(old, next) {
		r.tx.PutCalendar(next)
	}
	return nil
}

func (k *checker) timeZone(c *fsmpb.BillingSettings) {
	name, offsets := c.GetTimeZone(), c.GetOffsets()
	k.optionalLine("time_zone", name)
	k.count("offsets", len(offsets), maxOffsets)
	k.require((name == "") == (len(offsets) == 0), "time_zone", name, "a time zone comes with its offsets from UTC")
	for i, o := range offsets {
		k.timeInRange("offsets", o.GetFromMs())
		isPossible := (time.Duration(o.GetSeconds()) * time.Second).Abs() <= registry.MaxOffset
		k.require(isPossible && (i == 0 || offsets[i-1].GetFromMs() < o.GetFromMs()), "offsets", fmt.Sprint(o.GetSeconds()),
			"want the offsets of a time zone, the oldest first")
	}
}

// bookingDay checks the day that staff give for a payment. It may be empty.
func (k *checker) bookingDay(day string, isPayment bool) {
	_, err := time.Parse(time.DateOnly, day)
	k.require(day == "" || err == nil && day >= "1971", "booked_on", day, "want the day on which the bank booked it, such as 2027-03-31")
	k.require(day == "" || isPayment, "booked_on", day, "only a payment has a booking day")
}

// givenDay returns the booking day that staff have given, zero for none.
func (r *applier) givenDay(text string) (time.Time, error) {
	day, _ := time.Parse(time.DateOnly, text)
	if today := r.tx.Calendar().Day(r.now); isToCome(day, today) {
		return day, refuse(registry.CodeParameterRange, "booked_on", text, "this day is still to come; today is %s", today.Format(time.DateOnly))
	}
	return day, nil
}

// isToCome reports whether no bank can have booked on the day yet. One that is further east has tomorrow already.
func isToCome(day, today time.Time) bool { return day.After(today.AddDate(0, 0, 1)) }

// datePayment gives the row of a payment its booking day, if that is known. A month that is closed
// takes no more payments, so they count in the first open one.
func (r *applier) datePayment(row *store.LedgerRow, day time.Time) {
	if day.IsZero() || !r.has(registry.LevelBookingDays) {
		return
	}
	books := r.tx.Books()
	row.BookedOn = day
	if month := max(registry.MonthOf(day), books.FirstOpenMonth()); month < r.tx.Calendar().MonthOf(r.now) {
		row.CountsIn = month
	}
}
