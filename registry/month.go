package registry

import "time"

const monthLayout = "2006-01"

// Month is a calendar month in UTC, counted from January of the year 0. Zero stands for none.
// The months of the books have their bounds in a Calendar.
type Month int32

// MonthOf returns the month of an instant.
func MonthOf(at time.Time) Month {
	year, month, _ := at.UTC().Date()
	return Month(year*12 + int(month) - 1)
}

// ParseMonth reads a month such as 2027-03.
func ParseMonth(text string) (Month, error) {
	at, err := time.Parse(monthLayout, text)
	if err != nil || at.Unix() < 0 {
		return 0, &Error{Code: CodeParameterSyntax, Field: "month", Value: text, Reason: "a month is written as 2027-03"}
	}
	return MonthOf(at), nil
}

// Add returns the month that many months later.
func (m Month) Add(months int) Month { return m + Month(months) }

// Begin returns the first instant of the month.
func (m Month) Begin() time.Time { return time.Date(0, time.Month(m+1), 1, 0, 0, 0, 0, time.UTC) }

// End returns the first instant after the month.
func (m Month) End() time.Time { return m.Add(1).Begin() }

// reportDueDays is how long after a month ICANN waits for its reports.
const reportDueDays = 20

// DueAt returns when the month's reports must be with ICANN.
func (m Month) DueAt() time.Time { return m.End().AddDate(0, 0, reportDueDays) }

// String returns the month as ParseMonth reads it.
func (m Month) String() string { return m.Begin().Format(monthLayout) }
