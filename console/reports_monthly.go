package console

import (
	"cmp"
	"io"
	"slices"
	"strings"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/internal/streams"
	"cadastre/query/listing"
	"cadastre/query/report"
	"cadastre/registry"
	"cadastre/store"
)

var monthlyKinds = []report.Kind{report.Transactions, report.Activity}

// monthSentAt is when both reports of a month had been sent, zero if not yet.
func monthSentAt(tx *store.ReadTx, tld *registry.TLD, month report.Month) (at time.Time) {
	for _, kind := range monthlyKinds {
		sent, found := tx.ReportDelivery(tld.Name, month.Begin(), kind)
		if !found {
			return time.Time{}
		}
		if sent.At.After(at) {
			at = sent.At
		}
	}
	return at
}

const noReportSent = "None was sent from here; only a contract with ICANN requires them"

// monthlyJob returns the state of a TLD's monthly reports. It assumes that the TLD owes reports
// only if it has sent one within the last year, since most country-code TLDs owe none.
func monthlyJob(tz timeZone, tx *store.ReadTx, tld *registry.TLD) job {
	d := job{name: "Monthly report", of: string(tld.Name), result: cell{Text: noReportSent, Class: "soft"},
		file: cell{Text: "Files by month", Blank: true, URL: pathTo("reports", string(tld.Name), "months")}}
	for back := range 12 {
		month := report.MonthOf(tx.Now()).Add(-1 - back)
		if at, next := monthSentAt(tx, tld, month), month.Add(1); !at.IsZero() {
			d.result = cell{Text: month.Begin().Format("January") + " sent on " + tz.format(at, "2 January"), Class: "st"}
			d.size = "2 files"
			d.next = next.Begin().Format("January") + " due by " + next.DueAt().Add(-time.Second).Format("2 January")
			if tx.Now().After(next.DueAt()) {
				d.result.Text = d.result.Text + "; the next is overdue"
				d.result.Class, d.result.IsMessage = "st stop", true
			}
			break
		}
	}
	return d
}

func listMonthlyReports(req *request) (*list, error) {
	name := req.path("tld")
	l := &list{Head: head{Title: "Monthly reports of " + name, Crumbs: reportCrumbs(),
		Subtitle: "A file is made when you ask for it. The transactions report reads all names, which takes a while.",
		Actions:  []link{{Text: "Service levels", URL: pathTo("reports", name, "service-levels")}}},
		NewestFirst: true, Columns: []column{{"month", "Month", false}, {"file", "File", false}, {"sent_at", "Sent to ICANN", false}, {"sent_by", "By", false}, {}}}
	path := pathTo("reports", name, "months")
	if req.may(path + "/send") {
		l.Columns[len(l.Columns)-1].Label = "To do"
	}
	_, err := req.viewTLD(func(tx *store.ReadTx, tld *registry.TLD) error {
		for month := report.MonthOf(req.now); month >= report.MonthOf(tld.CreatedAt); month-- {
			for _, kind := range monthlyKinds {
				query := withQuery("", "kind", kind.String(), "month", month.String())
				state := cell{Text: "Not sent", Class: "soft", Blank: true}
				send := cell{Text: "Send", URL: path + "/send" + query + "&preview=1"}
				sent, isSent := tx.ReportDelivery(tld.Name, month.Begin(), kind)
				if isSent {
					state = req.zone.minuteCell(sent.At)
					send.Text = "Send again"
				} else if month.End().After(req.now) {
					state.Text = "The month is not over"
					send = cell{}
				}
				l.Rows = append(l.Rows, row{Cells: []cell{{Text: month.Begin().Format("January 2006"), Value: month.String()},
					{Text: (&report.Request{Kind: kind, TLD: tld.Name, Month: month}).FileName(), URL: path + "/file.csv" + query, Class: "m"}, state, {Text: sent.By}, send}})
			}
		}
		return nil
	})
	return l, err
}

// requestedReport returns the report that the URL or the form names. The default is the
// transactions report of the previous month.
func (req *request) requestedReport() (*report.Request, *clusterpb.ReportRequest, error) {
	kind, err := report.ParseKind(cmp.Or(req.value("kind"), "transactions"))
	if err != nil || !slices.Contains(monthlyKinds, kind) {
		return nil, nil, invalid("kind", "A monthly report is of transactions or of activity")
	}
	month, err := req.chosenMonth(report.MonthOf(req.now).Add(-1))
	if err != nil {
		return nil, nil, err
	}
	return &report.Request{
		Kind: kind, TLD: registry.DomainName(req.path("tld")), Month: month,
	}, &clusterpb.ReportRequest{Kind: kind.String(), Tld: req.path("tld"), Month: month.String()}, nil
}

// downloadMonthlyReport sends a monthly report as a download. It collects the whole file before it
// sends any of it; the file has only one row for each registrar.
func downloadMonthlyReport(req *request) error {
	requested, in, err := req.requestedReport()
	if err != nil {
		return err
	}
	stream, err := req.admin.ReportShow(req.ctx, in)
	if err != nil {
		return err
	}
	var content []byte
	if err := streams.Each(stream, func(chunk *clusterpb.ReportChunk) bool { content = append(content, chunk.GetData()...); return true }); err != nil {
		return err
	}
	_, err = io.WriteString(req.download(requested.FileName(), "text/csv; charset=utf-8"), withInertNames(string(content)))
	return err
}

// withInertNames escapes the registrars' names in a report, so that a spreadsheet does not run one
// as a formula. A name is the quoted first cell of a line, and is the only text in a report. The
// file that is sent to ICANN has the names unchanged.
func withInertNames(file string) string {
	var out strings.Builder
	for line := range strings.Lines(file) {
		if rest, isQuoted := strings.CutPrefix(line, `"`); isQuoted {
			line = `"` + listing.Inert(rest)
		}
		out.WriteString(line)
	}
	return out.String()
}

func sendMonthlyReport(req *request) (*change, error) {
	h := head{Title: "Send a monthly report of " + req.path("tld"), Crumbs: reportCrumbs(), Subtitle: "This node sends it to ICANN. Look at the file first."}
	return &change{Head: h, Back: pathTo("reports", req.path("tld"), "months"), Fields: []field{
		{Name: "kind", Label: "Report", Kind: fieldSelect, Options: []option{{Value: "transactions"}, {Value: "activity"}}},
		{Name: "month", Label: "Month", Value: report.MonthOf(req.now).Add(-1).String()},
	}, Plan: func() (*plan, error) {
		requested, in, err := req.requestedReport()
		if err != nil {
			return nil, err
		}
		p := &plan{Button: "Send it to ICANN", NoReason: true, Rows: []difference{{Subject: requested.FileName(), Before: "Not sent", After: "Sent now"}},
			Lines: []string{commandLine("report", "send", in.GetKind(), "--tld", in.GetTld(), "--month", in.GetMonth())},
			Do: func() (*outcome, error) {
				_, err := req.admin.ReportSend(req.ctx, in)
				return &outcome{Message: "ICANN has accepted " + requested.FileName() + "."}, err
			}}
		_, err = req.viewTLD(func(tx *store.ReadTx, tld *registry.TLD) error {
			if sent, found := tx.ReportDelivery(tld.Name, requested.Month.Begin(), requested.Kind); found {
				p.Rows[0].Before = "Sent on " + req.zone.minute(sent.At) + " by " + sent.By
			}
			return nil
		})
		return p, err
	}}, nil
}
