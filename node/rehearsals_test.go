package node

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"cadastre/admin/calendar"
)

func TestWeeklyFindings(t *testing.T) {
	now := time.Date(2027, 3, 1, 12, 0, 0, 0, time.UTC)
	finding := func(date string, kind calendar.Kind, object string) calendar.Finding {
		return calendar.Finding{Event: calendar.Event{Date: date, Kind: kind, Object: object, Text: "20 names"}}
	}
	w := &weekly{At: now, Findings: []calendar.Finding{
		finding("2027-03-02", calendar.KindHold, "example"), finding("2027-03-31", calendar.KindValidation, "example"), finding("2027-04-01", calendar.KindPurge, "example"),
	}}
	subjects := func() (all []string) {
		for _, f := range w.findings(now) {
			all = append(all, fmt.Sprint(f.GetAbout(), f.GetDetail()))
		}
		return all
	}
	first := subjects()
	if len(first) != 2 || first[0] == first[1] {
		t.Fatalf("two troubles of a TLD within 30 days are mailed as %q", first)
	}
	if w.At = now.AddDate(0, 0, 1); subjects()[0] != first[0] {
		t.Errorf("the next rehearsal has %q mailed again as %q", first[0], subjects()[0])
	}
	for i := range maxRehearsedFindings + 3 {
		w.Findings = append(w.Findings, finding("2027-03-05", calendar.KindCredit, fmt.Sprint("registrar-", i)))
	}
	if all := w.findings(now); len(all) != maxRehearsedFindings+1 || !strings.HasSuffix(all[maxRehearsedFindings].GetText(), ": 5") {
		t.Errorf("five findings too many give %v", all)
	}
}
