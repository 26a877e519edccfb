package console

import (
	"strconv"
	"strings"

	"cadastre/query/report"
	"cadastre/registry"
	"cadastre/store"
)

func monthFilter() field { return field{Name: "month", Label: "Month", Hint: "such as 2027-03"} }

// figureCell returns a cell with a figure such as "at most 500" and its unit. Milliseconds that
// make whole minutes are shown as minutes.
func figureCell(figure, unit string) cell {
	const minuteMs = 60_000
	if figure == "" {
		return cell{}
	}
	at := strings.LastIndexByte(figure, ' ') + 1
	if ms, err := strconv.Atoi(figure[at:]); err == nil && unit == "ms" && ms%minuteMs == 0 {
		figure = figure[:at] + strconv.Itoa(ms/minuteMs)
		unit = "min"
	}
	return cell{Text: figure + " " + unit, Class: "nw"}
}

func listServiceLevels(req *request) (*list, error) {
	month, err := req.chosenMonth(report.MonthOf(req.now))
	if err != nil {
		return nil, err
	}
	l := &list{
		Head: head{
			Title: "Service levels of " + req.path("tld"), Crumbs: reportCrumbs(),
			Subtitle: "What the nodes measured of themselves in " + month.Begin().Format("January 2006") + ", beside ICANN's limits.",
		},
		Filters: []field{monthFilter()},
		Columns: []column{
			{Name: "service", Label: "Service"}, {Name: "parameter", Label: "What"},
			{Name: "limit", Label: "Limit", Right: true}, {Name: "measured", Label: "Measured", Right: true},
			{Name: "percent", Label: "Per cent good", Right: true}, {Name: "met", Label: "Met"}, {Name: "note", Label: "Note"},
		},
	}
	_, err = req.viewTLD(func(tx *store.ReadTx, tld *registry.TLD) error {
		for _, level := range report.ServiceLevelsOf(tx, tld.Name, month) {
			l.Rows = append(l.Rows, row{Cells: []cell{
				{Text: level.Service}, {Text: strings.TrimSpace(level.Parameter + " " + level.Node)},
				figureCell(level.Limit, level.Unit), figureCell(level.Measured, level.Unit), {Text: level.Percent},
				{Text: keyText(level.Met), Value: level.Met, Class: map[string]string{"yes": "st", "no": "st stop", "unknown": "soft"}[level.Met]},
				{Text: level.Note, Class: "soft"},
			}})
		}
		return nil
	})
	return l, err
}
