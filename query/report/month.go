package report

import (
	"time"

	"cadastre/registry"
)

// Month is the period of a report.
type Month = registry.Month

// MonthOf returns the month of an instant.
func MonthOf(at time.Time) Month { return registry.MonthOf(at) }

// ParseMonth reads a month such as 2027-03.
func ParseMonth(text string) (Month, error) { return registry.ParseMonth(text) }
