package console

import (
	"math"
	"testing"
	"time"

	"cadastre/registry"
)

// TestPlotHasGaps: 0 lies at y 94, the top at 10, and steps are 268/119 apart.
func TestPlotHasGaps(t *testing.T) {
	line, area := hourPaths([]float64{0, 100, math.NaN(), 50}, roundAbove(81))
	if line != "M0 94 2 10h1M6 52h1" || area != "M0 94 2 10h1V94H0ZM6 52h1V94H6Z" {
		t.Errorf("the line is %s, the area %s", line, area)
	}
}

// TestCalendar: 1 August 2027 is a Sunday, and work that ends at midnight is not on the next day.
func TestCalendar(t *testing.T) {
	month := time.Date(2027, 8, 1, 0, 0, 0, 0, time.UTC)
	weeks := newCalendar(timeZone{}, month, month, []*registry.Maintenance{{StartsAt: month.Add(23 * time.Hour), EndsAt: month.Add(48 * time.Hour)}}).Weeks
	if len(weeks) != 6 || weeks[5][1].Number != 31 || len(weeks[0][6].Work) != 1 || len(weeks[1][0].Work) != 1 || len(weeks[1][1].Work) != 0 {
		t.Errorf("%+v", weeks)
	}
}
