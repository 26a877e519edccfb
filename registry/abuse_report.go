package registry

import (
	"fmt"
	"strings"
	"time"
)

// Bounds of the texts of an abuse report, in characters.
const (
	MaxAbuseDetailsChars  = 4000
	MaxAbuseReporterChars = 255
)

// The states of an abuse report. All but the first are decisions.
const (
	AbuseOpen      = "open"
	AbuseCase      = "case"
	AbuseReferred  = "referred"
	AbuseDismissed = "dismissed"
)

// AbuseCategories returns the five kinds of DNS abuse that ICANN's agreements name, and one for the
// rest.
func AbuseCategories() []string {
	return []string{"phishing", "malware", "botnet", "pharming", "spam", "other"}
}

// AbuseDecisions returns what staff can decide about a report.
func AbuseDecisions() []string { return []string{AbuseCase, AbuseReferred, AbuseDismissed} }

// AbuseReport is somebody's complaint about how a registered name is used.
type AbuseReport struct {
	ID   string
	Name DomainName
	// Registrar sponsored the name when the report came.
	Registrar RegistrarID
	Category  string
	// Details and Reporter are what the reporter wrote. Nobody has checked them.
	Details, Reporter string
	ReceivedAt        time.Time
	// RecordedBy is the member of staff who entered the report, or "" if it came through the public
	// form.
	RecordedBy string
	// Decision is "" until there is one.
	Decision  string
	DecidedAt time.Time
	DecidedBy string
	Reason    string
	// CaseID is the case that deals with the report.
	CaseID string
}

// State returns AbuseOpen or the decision.
func (r *AbuseReport) State() string {
	if r.Decision == "" {
		return AbuseOpen
	}
	return r.Decision
}

// DefaultCaseID returns the id of the case that is opened for the report unless staff choose one.
func (r *AbuseReport) DefaultCaseID() string { return "abuse-" + r.ID }

// Cursor returns a text by which reports sort in the order of their receipt.
func (r *AbuseReport) Cursor() string { return fmt.Sprintf("%015d %s", r.ReceivedAt.UnixMilli(), r.ID) }

// PlainLines gives pasted text the form that the details of a report have: line feeds between its
// lines, spaces for tabs, and no empty lines around it.
func PlainLines(text string) string {
	return strings.Trim(strings.NewReplacer("\r\n", "\n", "\r", "\n", "\t", " ").Replace(text), " \n")
}
