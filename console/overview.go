package console

import (
	"cmp"
	"slices"
	"strings"

	"cadastre/query/ledger"
	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/registry/money"
	"cadastre/store"
)

const (
	overviewPath = "/overview"
	// maxNamedTLDs is the number of TLDs that a sentence names one by one.
	maxNamedTLDs = 3
)

func overviewRoutes() []route {
	return []route{{Path: overviewPath, Access: access{Staff: registry.ViewerRole, Scoped: true}, Page: showOverview}}
}

// overviewPage is the data for overview.html.
type overviewPage struct {
	Waiting []task
	// Registrars and Cluster are filled in only for viewers who may open the pages about registrars
	// and about the cluster.
	Registrars     []task
	SeesRegistrars bool
	Cluster        *task
	// Down has the nodes that do not answer. AnswerAge is set if Cluster and Down are from an earlier
	// answer of the nodes.
	Down      []link
	AnswerAge string
	// Problem explains why the ledger could not be read. It is shown instead of the figures.
	Problem string
	Figures []keyFigure
	Names   *columnPlot
	Moves   *pairPlot
	// Revenue has no Months if the viewer may not see the revenue.
	Revenue revenuePage
}

// keyFigure is a number at the top of the overview. Beside is the text next to it, which compares
// it with the month before.
type keyFigure struct {
	Label         link
	Value, Beside string
}

// pairPlot has two columns for each month.
type pairPlot struct{ First, Second *columnPlot }

func showOverview(req *request) error {
	page := &overviewPage{SeesRegistrars: req.may("/registrars")}
	h := head{Title: "Overview", Live: true}
	unread := req.awaitLedger()
	if unread != nil {
		page.Problem = req.explain(unread)
	}
	var registrars []*registry.Registrar
	err := req.view(func(tx *store.ReadTx) error {
		tlds := req.ownTLDs(tx)
		page.Waiting, h.Subtitle = req.waitingTasks(tx), req.zone.format(req.now, "Monday, 2 January 2006")+", in "+tldsText(tlds)+"."
		if req.has(registry.KeeperRole) {
			page.Waiting = append(page.Waiting, keyTasks(tx, tlds)...)
		}
		if len(tlds) == 0 {
			h.Subtitle = "There is no TLD yet."
			h.Actions = []link{{Text: "Add a TLD", URL: "/tlds", Main: true}}
		}
		if page.SeesRegistrars {
			registrars = slices.DeleteFunc(slices.Clone(tx.Registrars()), func(r *registry.Registrar) bool { return r.State != registry.RegistrarActive })
			page.Registrars = shortageTasks(tx, registrars)
		}
		if unread == nil {
			page.addGrowth(req.server.ledger.Growth(tx, registry.MonthOf(req.now), tlds))
		}
		if unread == nil && req.may(revenuePath) {
			month := tx.Calendar().MonthOf(req.now)
			page.addRevenue(req.server.ledger.Revenue(tx, month), month)
		}
		return nil
	})
	if err != nil {
		return err
	}
	page.addAnswersOfNodes(req, registrars)
	return req.render("overview.html", h, page)
}

// tldsText returns ".a and .b", or "12 TLDs".
func tldsText(tlds []*registry.TLD) string {
	if len(tlds) == 0 || len(tlds) > maxNamedTLDs {
		return counted(len(tlds), "TLD", "TLDs")
	}
	var names []string
	for _, tld := range tlds {
		names = append(names, "."+idn.Display(string(tld.Name)))
	}
	last := len(names) - 1
	return strings.TrimPrefix(strings.Join(names[:last], ", ")+" and "+names[last], " and ")
}

func (page *overviewPage) addGrowth(growth []ledger.GrowthMonth) {
	const unknown = "–"
	known := func(isKnown bool, n int64) string {
		if !isKnown {
			return unknown
		}
		return formatCount(n)
	}
	var months []string
	var names, registered, removed []int64
	figures := table{
		Label:   "Names by month",
		Columns: []column{{Label: "Month"}, {Label: "Registered", Right: true}, {Label: "Freed", Right: true}, {Label: "Names at its end", Right: true}},
	}
	for _, m := range growth {
		months = append(months, m.Month.String())
		names = append(names, m.Names)
		registered = append(registered, m.Registered)
		removed = append(removed, m.Removed)
		figures.Rows = append(figures.Rows,
			row{Cells: []cell{{Text: m.Month.String()}, {Text: formatCount(m.Registered)}, {Text: known(m.HasRemoved, m.Removed)}, {Text: known(m.HasNames, m.Names)}}})
	}
	now := growth[len(growth)-1]
	before := growth[len(growth)-2]
	plot := func(label string, values []int64, high int64, column int) *columnPlot {
		return plotColumns(label, months, values, max(1, high), now.Month.String(), func(i int) string { return figures.Rows[i].Cells[column].Text })
	}
	high := max(slices.Max(registered), slices.Max(removed))
	page.Names = plot("Names at the end of each month", names, slices.Max(names), 3)
	page.Moves = &pairPlot{plot("Names registered and freed in each month", registered, high, 1), plot("", removed, high, 2)}
	page.Names.Figures = figures
	change := ""
	if before.HasNames {
		change = strings.Replace("+"+formatCount(now.Names-before.Names), "+−", "−", 1) + " this month"
	}
	inBefore := before.Month.Begin().Format(" in January")
	page.Figures = []keyFigure{
		{link{Text: "Names", URL: "/domains"}, known(now.HasNames, now.Names), change},
		{link{Text: "Registered this month", URL: withQuery("/domains", "created_since", formatISO(now.Month.Begin()))}, formatCount(now.Registered), formatCount(before.Registered) + inBefore},
		{link{Text: "Freed this month"}, known(now.HasRemoved, now.Removed), known(before.HasRemoved, before.Removed) + inBefore},
	}
}

// addRevenue plots the revenue in the currency that has the most, and adds key figures for the
// revenue and the gifts in each currency.
func (page *overviewPage) addRevenue(report *ledger.RevenueReport, now registry.Month) {
	addFigure := func(label, currency string, sums map[string]money.Amount) {
		amount := func(month registry.Month) string {
			return strings.TrimSpace(formatMoney(sums[month.String()+currency], currency))
		}
		page.Figures = append(page.Figures, keyFigure{
			link{Text: label, URL: withQuery(revenuePath, "currency", currency)},
			amount(now), amount(now.Add(-1)) + now.Add(-1).Begin().Format(" in January"),
		})
	}
	byMonth := func(l ledger.RevenueLine) string { return l.Month + l.Currency }
	revenue := sumsBy(report.Revenue, byMonth)
	currencies, _ := page.Revenue.addRevenue(report, "", now)
	for _, c := range currencies {
		addFigure("Revenue this month", c.Value, revenue)
	}
	gifts := slices.DeleteFunc(report.Gifts, func(l ledger.RevenueLine) bool { return l.Month < now.Add(-1).String() })
	for _, currency := range largestFirst(sumsBy(gifts, func(l ledger.RevenueLine) string { return l.Currency })) {
		addFigure("Gifts this month", currency, sumsBy(gifts, byMonth))
	}
}

func shortageTasks(tx *store.ReadTx, registrars []*registry.Registrar) (tasks []task) {
	for _, r := range registrars {
		if shortage := shortageOf(tx, r); shortage != "" {
			tasks = append(tasks, registrarTask(r, "", upperFirst(shortage)+"."))
		}
	}
	return tasks
}

func registrarTask(r *registry.Registrar, page, text string) task {
	return task{Class: "warn", Text: text, Link: link{Text: cmp.Or(r.Name, string(r.ID)), URL: accountPath(r) + page}}
}
