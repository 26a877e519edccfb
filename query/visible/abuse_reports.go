package visible

import (
	"iter"

	"cadastre/registry"
)

// AbuseReport is a report that the viewer sees. Only staff of all TLDs see any.
type AbuseReport struct {
	registry.AbuseReport
	// These fields replace the fields of the same names in the embedded AbuseReport, which are
	// empty.
	Details, Reporter, Reason Text
}

func abuseReportOf(stored *registry.AbuseReport) *AbuseReport {
	r := &AbuseReport{AbuseReport: *stored}
	take := func(words *string) Text { return takeText(registry.KindDomain, string(r.Name), words) }
	r.Details, r.Reporter, r.Reason = take(&r.AbuseReport.Details), take(&r.AbuseReport.Reporter), take(&r.AbuseReport.Reason)
	return r
}

// AbuseReport returns the report with the id.
func (v *View) AbuseReport(id string) (*AbuseReport, bool) {
	stored, found := v.tx.AbuseReport(id)
	if !found || !v.seesAllTLDs() {
		return nil, false
	}
	return abuseReportOf(stored), true
}

// AbuseReports yields the decided reports if isDecided is set, and otherwise the open ones, the
// oldest first. It begins after the report whose cursor is after.
func (v *View) AbuseReports(isDecided bool, after string) iter.Seq[*AbuseReport] {
	return func(yield func(*AbuseReport) bool) {
		if v.seesAllTLDs() {
			v.tx.EachAbuseReport(isDecided, after, func(r *registry.AbuseReport) bool { return yield(abuseReportOf(r)) })
		}
	}
}

// CountOpenAbuseReports returns the number of reports that wait for a decision.
func (v *View) CountOpenAbuseReports() (open int) {
	if v.seesAllTLDs() {
		open, _ = v.tx.CountOpenAbuseReports("")
	}
	return open
}

// OpenCaseFor returns the id of the open abuse case that has the report's name, "" if there is none.
func (v *View) OpenCaseFor(r *AbuseReport) string {
	if !v.seesAllTLDs() {
		return ""
	}
	return v.tx.OpenAbuseCase(r.Name)
}
