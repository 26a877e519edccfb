package registry

import "time"

// AcceptedTerms records that somebody accepted a version of a TLD's terms on the site.
type AcceptedTerms struct {
	TLD     DomainName
	Version string
	At      time.Time
}

func (t AcceptedTerms) String() string {
	return "version " + t.Version + " for ." + string(t.TLD) + " at " + t.At.UTC().Format(time.RFC3339)
}

// NoticeDetails is the yearly notice that shows a holder their data.
const NoticeDetails = "details"
