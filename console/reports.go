package console

import (
	"cmp"
	"path/filepath"
	"slices"

	"cadastre/cluster/health"
	"cadastre/registry"
	"cadastre/store"
)

func reportRoutes() []route {
	reads := staffOfTLD(registry.ViewerRole)
	return []route{
		{Path: "/reports", Who: reads, List: listDuties},
		{Path: "/reports/{tld}/deposits", Who: reads, List: listDeposits},
		{Path: "/reports/{tld}/deposits/send", Who: staffOfTLD(registry.KeeperRole), Change: sendDepositAnew},
		{Path: "/reports/{tld}/months", Who: reads, List: listMonthlyReports},
		{Path: "/reports/{tld}/months/file.csv", Who: reads, Page: downloadMonthlyReport},
		{Path: "/reports/{tld}/months/send", Who: access{Staff: registry.KeeperRole}, Change: sendMonthlyReport},
	}
}

func reportCrumbs() []link { return []link{{Text: "Reports, escrow", URL: "/reports"}} }

// duty is a recurring job, such as a backup or a deposit.
type duty struct {
	name, of, size, next string
	result, file         cell
}

// worry ranks duties: the larger, the worse.
func (d *duty) worry() int {
	return slices.Index([]string{"soft", "st", "st wait", "st warn", "st stop"}, d.result.Class)
}

// duties returns backups, deposits and monthly reports, each kind by itself. c is nil for those who
// do not see the cluster.
func duties(v *visit, tx *store.ReadTx, c *clusterState) (kinds [3][]duty) {
	if c != nil {
		kinds[0] = c.backupDuties()
	}
	for _, tld := range v.ownTLDs(tx) {
		kinds[1], kinds[2] = append(kinds[1], escrowDuties(tx, tld)...), append(kinds[2], monthlyDuty(tx, tld))
	}
	return kinds
}

// dutyTable has the one of each kind that stands worst.
func dutyTable(v *visit, tx *store.ReadTx, c *clusterState) table {
	t := table{Label: "State of the duties", Columns: []column{{Label: "Duty"}, {Label: "Last"}, {Label: "Size", Right: true}, {Label: "Next", Right: true}}}
	for _, kind := range duties(v, tx, c) {
		if len(kind) == 0 {
			continue
		}
		d := slices.MaxFunc(kind, func(a, b duty) int { return a.worry() - b.worry() })
		if len(kind) > 1 && d.worry() > 0 {
			d.result.Text += " (" + d.of + ")"
		}
		t.Rows = append(t.Rows, row{Cells: []cell{{Text: d.name, URL: "/reports", Class: "nw"}, d.result, {Text: d.size, Class: "nw"}, {Text: d.next, Class: "nw"}}})
	}
	return t
}

func listDuties(v *visit) (l *list, err error) {
	var c *clusterState
	if v.may("/cluster") {
		if c, err = v.readCluster(); err != nil {
			return nil, err
		}
	}
	l = &list{Head: head{Title: "Reports and escrow", How: "Nothing is overdue."}, Columns: []column{
		{"duty", "Duty", false}, {"of", "Of", false}, {"last", "Last", false}, {"size", "Size", true}, {"next", "Next", false}, {"file", "File", false}}}
	return l, v.view(func(tx *store.ReadTx) error {
		troubled := 0
		for _, kind := range duties(v, tx, c) {
			for _, d := range kind {
				l.Rows = append(l.Rows, row{Cells: []cell{{Text: d.name, Class: "nw"}, {Text: d.of}, d.result, {Text: d.size, Class: "nw"}, {Text: d.next, Class: "nw"}, d.file}})
				if d.result.Class == "st warn" || d.result.Class == "st stop" {
					troubled++
					l.Head.How = counted(troubled, "duty needs", "duties need") + " attention."
				}
			}
		}
		return nil
	})
}

func (c *clusterState) backupDuties() (all []duty) {
	for _, hour := range c.hours {
		state := hour.GetHeard().GetBackup()
		if state == nil {
			continue
		}
		d := duty{name: "Backup", of: hour.GetNodeId(), next: nearTime(timeOfMs(state.GetNextAtMs()), c.now), file: cell{Text: filepath.Base(cmp.Or(state.GetFile(), "None")), Value: state.GetFile(), Class: "m brk"},
			result: cell{Text: "The first one is being saved", Class: "st wait"}}
		if last := timeOfMs(state.GetLastAtMs()); !last.IsZero() {
			d.result, d.size = cell{Text: upperFirst(nearTime(last, c.now)) + ", read back and whole", Class: "st"}, formatOctets(state.GetBytes())
			if c.now.Sub(last) > health.BackupWarning {
				d.result = cell{Text: "None since " + formatMinute(last), Class: "st warn"}
			}
		}
		if state.GetProblem() != "" {
			d.result = cell{Text: "Not saved: " + state.GetProblem(), Class: "st warn"}
		}
		all = append(all, d)
	}
	if all == nil {
		return []duty{{name: "Backup", result: cell{Text: "No automatic backup. Set backup.folder in one node's configuration", Class: "st warn"}}}
	}
	return all
}
