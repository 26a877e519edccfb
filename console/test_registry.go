package console

import (
	"context"
	"errors"
	"net"
	"net/url"
	"slices"
	"strconv"
	"time"

	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// maxTestYears limits how far one click moves the clock of a test registry. It is more than the
// longest registration.
const maxTestYears = 11

// TestRegistries gives access to the test registries of this node, one for each registrar that has
// started one.
type TestRegistries interface {
	// Start creates a test registry for the registrar, replacing any that it has.
	Start(ctx context.Context, id registry.RegistrarID) error
	// Overview returns the status of the registrar's test registry, and first restarts it if it has
	// stopped. The error is registry.CodeObjectDoesNotExist if the registrar has none, and
	// registry.CodeStatusProhibits if the test registry is full.
	Overview(ctx context.Context, id registry.RegistrarID) (*TestRegistry, error)
	// Pass moves the test registry's clock forward to until, unless the clock has reached that time
	// already.
	Pass(ctx context.Context, id registry.RegistrarID, until time.Time) error
}

// TestRegistry is the status of a test registry, with its latest ledger rows and messages and the
// domains that are due next.
type TestRegistry struct {
	Now, NextEventAt time.Time
	BalanceMinor     int64
	Currency         string
	Domains          []*registry.Domain
	Ledger           []store.LedgerRow
	Messages         []registry.Note
	Refused          []registry.Note
	Port             int
	Password         string
	Partner          registry.RegistrarID
}

// testView is the data for test_registry.html.
type testView struct {
	*TestRegistry
	ID          registry.RegistrarID
	Node, Line  string
	Address     string
	AccessPath  string
	Past, Names table
	Refusals    table
	MayStart    bool
	// Elsewhere is the URL of this page on the node that has the test registries.
	Elsewhere string
}

func testRegistryRoutes() []route {
	return []route{
		{Path: "/test", Access: forTechnicians(registry.ViewerRole), Page: testRegistryPage},
		{Path: "/test/start", Access: forTechnicians(0), Post: startTestRegistry},
		{Path: "/test/time", Access: forTechnicians(0), Post: passTestTime},
		{Path: "/test/afresh", Access: forTechnicians(0), Change: renewTestRegistry},
	}
}

func testHead(title, subtitle string) head {
	return head{Title: title, Subtitle: subtitle, Tab: "Test registry", Band: "Test registry: nothing on this page is real"}
}

func (req *request) testRegistry() (*TestRegistry, error) {
	if req.server.cfg.Tests == nil {
		return nil, forbidden("This node runs no test registries: its operators allow them with console.test_registries")
	}
	if req.isStaff() {
		return nil, forbidden("This node runs test registries. Each is started and seen by the technicians of its registrar")
	}
	return req.server.cfg.Tests.Overview(req.ctx, req.Registrar)
}

func testRegistryPage(req *request) error {
	t, err := req.testRegistry()
	h := testHead("Test registry", "")
	page := &testView{TestRegistry: t, ID: req.Registrar, Node: req.server.cfg.NodeID}
	afresh := []link{{Text: "Start afresh", URL: "/test/afresh"}}
	switch {
	case req.server.cfg.Tests == nil && req.server.cfg.TestURL != "":
		h.Subtitle = "Test registries run on a node of their own, where you may have to log in again."
		page.Elsewhere = req.server.cfg.TestURL + "test"
	case errors.Is(err, registry.CodeObjectDoesNotExist):
		h.Title = "No test registry yet"
		h.Subtitle = "It has the rules and prices of your TLDs, play money, and a clock that you move."
		page.MayStart = true
	case errors.Is(err, registry.CodeAuthorization), errors.Is(err, registry.CodeOverloaded):
		h.Subtitle, h.IsMessage = req.explain(err), true
	case err != nil:
		h.Subtitle, h.IsMessage = req.explain(err), true
		h.Actions = afresh
	default:
		h.Title = "It is " + req.zone.minute(t.Now) + " here"
		h.Actions = afresh
		h.Subtitle = "The clock stands still until you move it. You have " + formatAmount(money.Of(t.BalanceMinor), t.Currency) + " of play money."
		page.Address = net.JoinHostPort((&url.URL{Host: req.r.Host}).Hostname(), strconv.Itoa(t.Port))
		page.Line = commandLine("epp", "--addr", page.Address, "--id", string(req.Registrar), "--ca", "CA", "--cert", "CERT", "--key", "KEY", "poll")
		page.AccessPath = pathTo("registrars", string(req.Registrar), "access")
		page.Past, page.Names = testEvents(req.zone, t, req.Registrar), testNames(req.zone, t)
		page.Refusals = table{Label: "Refused commands", Columns: []column{{Label: "Time"}, {Label: "Name"}, {Label: "Answer"}}}
		for _, r := range t.Refused {
			page.Refusals.Rows = append(page.Refusals.Rows, row{
				Cells: []cell{req.zone.minuteCell(r.At), {Text: r.Name, Class: "m brk"}, {Text: r.Text, IsMessage: true}},
			})
		}
	}
	return req.render("test_registry.html", h, page)
}

func testEvents(tz timeZone, t *TestRegistry, id registry.RegistrarID) table {
	events := slices.Clone(t.Messages)
	for _, e := range t.Ledger {
		if e.From == store.RegistrarAccount(id) {
			e.Amount = e.Amount.Neg()
		}
		what, _ := ledgerKindNames(e.Kind)
		events = append(events, registry.Note{At: e.At, Name: e.Object, Text: what + ", " + signedAmount(e.Amount, e.Currency) + " " + e.Currency})
	}
	slices.SortStableFunc(events, func(a, b registry.Note) int { return b.At.Compare(a.At) })
	past := table{Label: "Latest events", Columns: []column{{Label: "Time"}, {Label: "Name"}, {Label: "What"}}}
	for _, e := range events {
		past.Rows = append(past.Rows, row{Cells: []cell{{Text: tz.minute(e.At), Class: "soft nw"}, {Text: e.Name, Class: "m"}, {Text: e.Text}}})
	}
	return past
}

func testNames(tz timeZone, t *TestRegistry) table {
	names := table{Label: "Coming events", Columns: []column{{Label: "Time"}, {Label: "Name"}, {Label: "What"}}}
	for _, d := range t.Domains {
		what := "It expires"
		switch {
		case d.Phase == registry.PhaseRedemption:
			what = "It can no longer be restored"
		case d.Phase == registry.PhasePendingRestore:
			what = "The report on its restore is due"
		case d.Phase == registry.PhasePendingDelete:
			what = "It becomes available"
		case d.Transfer.IsPending() && d.NextDueAt().Equal(d.Transfer.ActAt):
			what = "It goes to " + string(d.Transfer.Requester)
		case !d.ExpiryGraceEndsAt.IsZero():
			what = "It is deleted"
		}
		names.Rows = append(names.Rows, row{Cells: []cell{{Text: tz.minute(d.NextDueAt()), Class: "soft nw"}, {Text: string(d.Name), Class: "m"}, {Text: what}}})
	}
	return names
}

func startTestRegistry(req *request) error {
	_, err := req.testRegistry()
	if errors.Is(err, registry.CodeObjectDoesNotExist) {
		err = req.server.cfg.Tests.Start(req.ctx, req.Registrar)
	}
	if err != nil {
		return err
	}
	return req.redirect("/test")
}

// passTestTime moves the test registry's clock. The form gives an instant rather than a duration,
// so that a second click does not move the clock again.
func passTestTime(req *request) error {
	t, err := req.testRegistry()
	if err != nil {
		return err
	}
	ms, err := strconv.ParseInt(req.value("until_ms"), 10, 64)
	if err != nil || ms < 0 || ms > t.Now.AddDate(maxTestYears, 0, 0).UnixMilli() {
		return invalid("until_ms", "The clock moves by up to "+counted(maxTestYears, "year", "years")+" at a time")
	}
	if err := req.server.cfg.Tests.Pass(req.ctx, req.Registrar, time.UnixMilli(ms)); err != nil {
		return err
	}
	return req.redirect("/test")
}

func renewTestRegistry(req *request) (*change, error) {
	if req.server.cfg.Tests == nil {
		return nil, req.redirect("/test")
	}
	return &change{Head: testHead("Start afresh", "Port and password stay as they are."), Back: "/test", Plan: func() (*plan, error) {
		return &plan{
			Button: "Empty the test registry", NoReason: true,
			Rows: []difference{{Subject: "Names, hosts, contacts", Before: "Those of your tests", After: "None"},
				{Subject: "Clock and rules", Before: "As your tests left them", After: "Those of the real registry today"}},
			Do: func() (*outcome, error) {
				return &outcome{Message: "The test registry is empty."}, req.server.cfg.Tests.Start(req.ctx, req.Registrar)
			},
		}, nil
	}}, nil
}
