// Package report makes the monthly reports: the transactions and the activity of a TLD as ICANN's
// registry agreement asks for them (specification 3), the TLD's service levels and abuse reports,
// and the statement of a registrar's account.
//
// The reports follow from the state alone. The history cannot tell how many queries and commands
// were answered, so each node counts them in package meter, and a tick carries the counts into the
// state.
//
// Start with report.go.
package report

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// Kind names a report.
type Kind = registry.ReportKind

// The reports.
const (
	Transactions     = registry.ReportTransactions
	Activity         = registry.ReportActivity
	AccountStatement = registry.ReportStatement
	ServiceLevels    = registry.ReportServiceLevels
	Abuse            = registry.ReportAbuse
)

// ParseKind reads the name of a report.
func ParseKind(text string) (Kind, error) {
	for _, kind := range []Kind{Transactions, Activity, AccountStatement, ServiceLevels, Abuse} {
		if kind.String() == text {
			return kind, nil
		}
	}
	return 0, refuse(registry.CodeParameterSyntax, "report", text, "the reports are transactions, activity, statement, service-levels and abuse")
}

// Request describes the report to write: a statement is for a registrar, the others are for a TLD.
type Request struct {
	Kind      Kind
	TLD       registry.DomainName
	Registrar registry.RegistrarID
	// Currency selects the account of a statement; "" is the main one.
	Currency string
	Month    Month
	// Dir is the directory for temporary files; "" means the system's.
	Dir string
}

// FileName returns the name of the report, such as example-activity-202703.csv.
func (r *Request) FileName() string {
	subject := cmp.Or(string(r.TLD), string(r.Registrar))
	if r.Currency != "" {
		subject += "-" + r.Currency
	}
	return fmt.Sprintf("%s-%s-%s.csv", subject, r.Kind, r.Month.Begin().Format("200601"))
}

// Check refuses a request unless it names exactly the subject of its report: a registrar for a
// statement, and a TLD for the others. This matters because who may see a report is decided by what
// the request names.
func (r *Request) Check() error {
	switch {
	case r.Kind == AccountStatement && (r.Registrar == "" || r.TLD != ""):
		return refuse(registry.CodeParameterPolicy, "report", r.Kind.String(), "this report covers one registrar and all TLDs: give --registrar and no --tld")
	case r.Kind != AccountStatement && (r.TLD == "" || r.Registrar != ""):
		return refuse(registry.CodeParameterPolicy, "report", r.Kind.String(), "this report covers one TLD and all registrars: give --tld and no --registrar")
	case r.Kind != AccountStatement && r.Currency != "":
		return refuse(registry.CodeParameterPolicy, "currency", r.Currency, "only a statement is for an account in one currency")
	}
	return nil
}

// Calendar returns the calendar of the report: the registry's own for a statement, and otherwise
// nil, which stands for UTC. The other reports are for ICANN.
func (r *Request) Calendar(tx *store.ReadTx) registry.Calendar {
	if r.Kind == AccountStatement {
		return tx.Calendar()
	}
	return nil
}

// Write writes a report as CSV (RFC 4180). A report of the present month covers the time up to now.
func Write(ctx context.Context, tx *store.ReadTx, r *Request, w io.Writer) error {
	if err := r.Check(); err != nil {
		return err
	}
	if tx.Now().Before(r.Calendar(tx).Begin(r.Month)) {
		return refuse(registry.CodeParameterRange, "month", r.Month.String(), "registry time is "+tx.Now().UTC().Format(time.RFC3339)+": that month has not begun")
	}
	if r.Kind == AccountStatement {
		return writeStatement(ctx, tx, r, w)
	}
	end, err := r.end(tx)
	if err != nil {
		return err
	}
	switch r.Kind {
	case Activity:
		return writeActivity(tx, r, end, w)
	case ServiceLevels:
		return writeServiceLevels(tx, r, w)
	case Abuse:
		return writeAbuse(tx, r, w)
	}
	tx.InOrder(func(tx *store.ReadTx) { err = writeTransactions(ctx, tx, r, end, w) })
	return err
}

// end returns the instant before which the report of a TLD ends.
func (r *Request) end(tx *store.ReadTx) (time.Time, error) {
	tld, found := tx.TLD(r.TLD)
	switch end := r.Month.End(); {
	case !found:
		return end, refuse(registry.CodeObjectDoesNotExist, "tld", string(r.TLD), "there is no such TLD here")
	case !tld.CreatedAt.Before(end):
		return end, refuse(registry.CodeParameterRange, "month", r.Month.String(), fmt.Sprintf("the first month of %s here is %s", r.TLD, MonthOf(tld.CreatedAt)))
	case tx.Now().Before(end):
		return tx.Now().Add(time.Millisecond), nil
	case len(tx.DueUntil(end.Add(-time.Millisecond), 1)) > 0:
		return end, refuse(registry.CodeUnavailable, "month", r.Month.String(), "the registry is still busy with what was due in that month; ask again in a minute")
	default:
		return end, nil
	}
}

func refuse(code registry.Code, field, value, reason string) error {
	return &registry.Error{Code: code, Field: field, Value: value, Reason: reason}
}
