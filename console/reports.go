package console

import (
	"cmp"
	"path/filepath"
	"slices"

	"github.com/dustin/go-humanize"

	"cadastre/cluster/calls"
	"cadastre/cluster/clusterpb"
	"cadastre/cluster/health"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

func reportRoutes() []route {
	reads := staffOfTLD(registry.ViewerRole)
	return []route{
		{Path: "/reports", Access: reads, List: listJobs},
		{Path: "/reports/{tld}/deposits", Access: reads, List: listDeposits},
		{Path: "/reports/{tld}/deposits/send", Access: calls.AccessToSend(&fsmpb.EscrowSend{}), Change: resendDeposit},
		{Path: "/reports/{tld}/months", Access: reads, List: listMonthlyReports},
		{Path: "/reports/{tld}/months/file.csv", Access: calls.AccessTo(clusterpb.Admin_ReportShow_FullMethodName).ForStaff(), Page: downloadMonthlyReport},
		{Path: "/reports/{tld}/months/send", Access: calls.AccessTo(clusterpb.Admin_ReportSend_FullMethodName), Change: sendMonthlyReport},
		{Path: "/reports/{tld}/service-levels", Access: reads, List: listServiceLevels},
	}
}

func reportCrumbs() []link { return []link{{Text: "Reports, escrow", URL: "/reports"}} }

// job is a recurring job, such as a backup or a deposit.
type job struct {
	name, of, size, next string
	result, file         cell
}

// worry ranks the result of a job by its CSS class: the larger the number, the worse the result.
func (d *job) worry() int {
	return slices.Index([]string{"soft", "st", "st wait", "st warn", "st stop"}, d.result.Class)
}

// recurringJobs returns three lists of jobs: backups, deposits and monthly reports. c is nil if the
// viewer may not see the cluster, and there are then no backups.
func recurringJobs(req *request, tx *store.ReadTx, c *clusterState) (kinds [3][]job) {
	if c != nil {
		kinds[0] = c.backupJobs()
	}
	for _, tld := range req.ownTLDs(tx) {
		kinds[1], kinds[2] = append(kinds[1], escrowJobs(req.zone, tx, tld)...), append(kinds[2], monthlyJob(req.zone, tx, tld))
	}
	return kinds
}

// jobTable returns a table with one row for each kind of job, which shows the job of that kind with
// the worst result.
func jobTable(req *request, tx *store.ReadTx, c *clusterState) table {
	t := table{Label: "State of the duties", Columns: []column{{Label: "Duty"}, {Label: "Last"}, {Label: "Size", Right: true}, {Label: "Next", Right: true}}}
	for _, kind := range recurringJobs(req, tx, c) {
		if len(kind) == 0 {
			continue
		}
		d := slices.MaxFunc(kind, func(a, b job) int { return a.worry() - b.worry() })
		if !slices.ContainsFunc(kind, func(d job) bool { return d.result.Text != noReportSent }) {
			continue // most country-code TLDs owe no monthly reports
		}
		if len(kind) > 1 && d.worry() > 0 {
			d.result.Text += " (" + d.of + ")"
		}
		t.Rows = append(t.Rows, row{Cells: []cell{{Text: d.name, URL: "/reports", Class: "nw"}, d.result, {Text: d.size, Class: "nw"}, {Text: d.next, Class: "nw"}}})
	}
	return t
}

func listJobs(req *request) (l *list, err error) {
	var c *clusterState
	if req.may("/cluster") {
		if c, err = req.readCluster(); err != nil {
			return nil, err
		}
	}
	l = &list{Head: head{Title: "Reports and escrow", Subtitle: "Nothing is overdue."}, Columns: []column{
		{"duty", "Duty", false}, {"of", "Of", false}, {"last", "Last", false}, {"size", "Size", true}, {"next", "Next", false}, {"file", "File", false}}}
	return l, req.view(func(tx *store.ReadTx) error {
		troubled := 0
		for _, kind := range recurringJobs(req, tx, c) {
			for _, d := range kind {
				l.Rows = append(l.Rows,
					row{Cells: []cell{{Text: d.name, Class: "nw"}, {Text: d.of}, d.result, {Text: d.size, Class: "nw"}, {Text: d.next, Class: "nw"}, d.file}})
				if d.result.Class == "st warn" || d.result.Class == "st stop" {
					troubled++
					l.Head.Subtitle = counted(troubled, "duty needs", "duties need") + " attention."
				}
			}
		}
		return nil
	})
}

func (c *clusterState) offsiteJob(node string, state *clusterpb.OffsiteState) job {
	result := cell{Text: "The first one is being sent", Class: "st wait"}
	switch at := timeOfMs(state.GetStateAtMs()); {
	case state.GetIsHeld():
		result = cell{Text: "Held since the restore", Class: "st warn"}
	case state.GetProblem() != "":
		result = cell{Text: upperFirst(state.GetProblem()), Class: "st warn", IsMessage: true}
	case at.IsZero():
	case c.now.Sub(at) > health.StaleOffsite:
		result = cell{Text: "None since " + c.zone.minute(at), Class: "st warn"}
	default:
		result = cell{Text: "Complete up to " + c.zone.minute(at), Class: "st"}
	}
	return job{name: "Backup sent away", of: node, file: cell{Text: state.GetDestination(), Class: "m brk"}, result: result}
}

func (c *clusterState) backupJobs() (all []job) {
	for _, hour := range c.hours {
		if sent := hour.GetHeard().GetOffsite(); sent != nil {
			all = append(all, c.offsiteJob(hour.GetNodeId(), sent))
		}
		state := hour.GetHeard().GetBackup()
		if state == nil {
			continue
		}
		d := job{name: "Backup", of: hour.GetNodeId(), next: c.zone.near(timeOfMs(state.GetNextAtMs()), c.now),
			file:   cell{Text: filepath.Base(cmp.Or(state.GetFile(), "None")), Value: state.GetFile(), Class: "m brk"},
			result: cell{Text: "The first one is being saved", Class: "st wait"}}
		if last := timeOfMs(state.GetLastAtMs()); !last.IsZero() {
			d.result, d.size = cell{Text: upperFirst(c.zone.near(last, c.now)) + ", read back and whole", Class: "st"}, humanize.Bytes(state.GetBytes())
			if at := timeOfMs(state.GetStateAtMs()); !at.IsZero() && last.Sub(at).Abs() > health.StaleBackup {
				d.result = cell{Text: "The last one has the data of " + c.zone.minute(at), Class: "st warn"}
			} else if c.now.Sub(last).Abs() > health.BackupWarning {
				d.result = cell{Text: "None since " + c.zone.minute(last), Class: "st warn"}
			}
		}
		for _, files := range state.GetUnusable() {
			d.result = cell{Text: d.result.Text + ". Unusable: " + files.GetExample(), Class: "st warn", IsMessage: true}
		}
		if state.GetProblem() != "" {
			d.result = cell{Text: "Not saved: " + state.GetProblem(), Class: "st warn", IsMessage: true}
		}
		all = append(all, d)
	}
	if all == nil {
		return []job{{name: "Backup", result: cell{Text: "No automatic backup. Set backup.folder in one node's configuration", Class: "st warn"}}}
	}
	return all
}
