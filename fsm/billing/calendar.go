package billing

import (
	"fmt"
	"slices"
	"time"

	"cadastre/fsm/core"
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
func changeCalendar(ctx *core.Context, c *fsmpb.BillingSettings) error {
	var zone registry.Calendar
	for _, o := range c.GetOffsets() {
		zone = append(zone, registry.Offset{From: time.UnixMilli(o.GetFromMs()).UTC(), Seconds: int64(o.GetSeconds())})
	}
	old := ctx.Tx().Calendar()
	next := old.ChangedAfter(ctx.Now(), zone)
	if len(next) > maxCalendarOffsets {
		return core.Refuse(registry.CodeParameterRange, "time_zone", c.GetTimeZone(),
			"the time zone was changed too often: keep the present one")
	}
	if !slices.Equal(old, next) {
		ctx.Tx().PutCalendar(next)
	}
	return nil
}

func checkTimeZone(k *core.Checker, c *fsmpb.BillingSettings) {
	name := c.GetTimeZone()
	offsets := c.GetOffsets()
	k.OptionalLine("time_zone", name)
	k.Count("offsets", len(offsets), maxOffsets)
	k.Require((name == "") == (len(offsets) == 0), "time_zone", name, "a time zone comes with its offsets from UTC")
	for i, o := range offsets {
		k.TimeInRange("offsets", o.GetFromMs())
		isPossible := (time.Duration(o.GetSeconds()) * time.Second).Abs() <= registry.MaxOffset
		isInOrder := i == 0 || offsets[i-1].GetFromMs() < o.GetFromMs()
		k.Require(isPossible && isInOrder, "offsets", fmt.Sprint(o.GetSeconds()),
			"want the offsets of a time zone, the oldest first")
	}
}

// givenDay returns the booking day that staff have given, or the zero time if they gave none. It refuses a future day.
func givenDay(ctx *core.Context, text string) (time.Time, error) {
	day, _ := time.Parse(time.DateOnly, text)
	if today := ctx.Tx().Calendar().Day(ctx.Now()); isToCome(day, today) {
		return day, core.Refuse(registry.CodeParameterRange, "booked_on", text,
			"this day is still to come; today is %s", today.Format(time.DateOnly))
	}
	return day, nil
}

// isToCome reports whether no bank can have booked on the day yet. A bank that is further east has tomorrow already.
func isToCome(day, today time.Time) bool { return day.After(today.AddDate(0, 0, 1)) }

// datePayment gives the row of a payment its booking day, if the day is known. The payment counts in the
// month of that day. A closed month takes no more payments, so a late payment counts in the first open month.
//
// For example, the bank booked 2.00 and 16.00 on 31 January. The 2.00 are entered on 2 February, and count
// in January. The 16.00 are entered after January was closed, and count in February.
func datePayment(ctx *core.Context, row *store.LedgerRow, day time.Time) {
	if day.IsZero() || !ctx.Has(registry.LevelBookingDays) {
		return
	}
	books := ctx.Tx().Books()
	row.BookedOn = day
	month := max(registry.MonthOf(day), books.FirstOpenMonth())
	if month < ctx.Tx().Calendar().MonthOf(ctx.Now()) {
		row.CountsIn = month
	}
}
