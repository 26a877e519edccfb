package console

import (
	"testing"
	"time"
)

func zoneNamed(t *testing.T, name string) timeZone {
	t.Helper()
	location, err := time.LoadLocation(name)
	if err != nil {
		t.Fatal(err)
	}
	return timeZone{location}
}

func TestTypedTimesAreInTheZone(t *testing.T) {
	for _, c := range []struct{ zone, typed, first, last string }{
		{"Asia/Tbilisi", "2027-03-16", "2027-03-15T20:00:00Z", "2027-03-16T19:59:59.999Z"},
		{"Asia/Tbilisi", "2027-03-16T02:00", "2027-03-15T22:00:00Z", "2027-03-15T22:00:59.999Z"},
		{"Asia/Tbilisi", "16 Mar 2027, 10:27", "2027-03-16T06:27:00Z", "2027-03-16T06:27:59.999Z"},
		{"Europe/Amsterdam", "2027-03-28", "2027-03-27T23:00:00Z", "2027-03-28T21:59:59.999Z"}, // a day of 23 hours
		{"America/Havana", "2026-03-08", "2026-03-08T05:00:00Z", "2026-03-09T03:59:59.999Z"},   // which begins at 01:00
		{"Asia/Tbilisi", "2027-03-16T09:00:00Z", "2027-03-16T09:00:00Z", "2027-03-16T09:00:00Z"},
		{"Asia/Tbilisi", "2027-03-16 09:00 UTC", "2027-03-16T09:00:00Z", "2027-03-16T09:00:00Z"},
		{"Asia/Tbilisi", "2d", "2d", "2d"},
		{"UTC", "2027-03-16", "2027-03-16", "2027-03-16"},
	} {
		if first, last := zoneNamed(t, c.zone).inUTC(c.typed); first != c.first || last != c.last {
			t.Errorf("%s in %s is %s to %s, want %s to %s", c.typed, c.zone, first, last, c.first, c.last)
		}
	}
}

func TestFormKeepsAnHourThatComesTwice(t *testing.T) {
	z := zoneNamed(t, "Europe/Amsterdam")
	for hour := range 3 { // the clocks show 02:30 at 00:30 and at 01:30 UTC
		at := time.Date(2027, 10, 31, hour, 30, 0, 0, time.UTC)
		if read, err := z.parse("start", z.inField(at)); err != nil || !read.Equal(at) {
			t.Errorf("%s comes back from %q as %s: %v", at, z.inField(at), read, err)
		}
	}
}

func TestTodayIsThatOfTheZone(t *testing.T) {
	now := time.Date(2027, 3, 16, 21, 0, 0, 0, time.UTC) // 01:00 on the 17th in Tbilisi
	if got := zoneNamed(t, "Asia/Tbilisi").near(now.Add(-2*time.Hour), now); got != "yesterday 23:00" {
		t.Errorf("two hours ago is %q", got)
	}
}
