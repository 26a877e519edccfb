package console

import (
	"cmp"
	"context"
	"slices"
	"time"

	"cadastre/internal/pause"
	"cadastre/query/ledger"
	"cadastre/query/report"
	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/registry/money"
	"cadastre/store"
)

const (
	// bookStepRows is the number of ledger rows that are added up in one step, which takes some
	// milliseconds. A request for a page runs up to bookPageSteps such steps.
	bookStepRows, bookPageSteps = 5000, 20
	// bookStepPause is the pause between two steps while a long ledger is read after a start. It
	// leaves most of a processor to the services. bookIdlePause is the pause once all rows are
	// read.
	bookStepPause, bookIdlePause = 10 * time.Millisecond, time.Second
	// accountRows is the number of ledger entries, and accountTransfers the number of transfers,
	// that a registrar's overview page shows.
	accountRows, accountTransfers = 16, 5
)

// updateLedger adds new ledger rows to the server's sums in the background, until ctx ends.
func (s *Server) updateLedger(ctx context.Context) {
	for wait := time.Duration(0); pause.For(ctx, wait) == nil; {
		wait = bookStepPause
		isComplete, err := s.advanceLedger()
		if isComplete || err != nil { // the pages report the error if the state cannot be read
			wait = bookIdlePause
		}
		if isComplete {
			if err := s.ledger.Save(ledger.SaveRows); err != nil {
				s.cfg.Logger.Warn("the next start will read more of the ledger", "error", err)
			}
		}
	}
}

func (s *Server) advanceLedger() (isComplete bool, err error) {
	err = s.cfg.State.View(func(tx *store.ReadTx) error {
		isComplete = s.ledger.ReadOn(tx, bookStepRows)
		return nil
	})
	return isComplete, err
}

// account returns the registrar's account as of now.
func (req *request) account(r *registry.Registrar) (*ledger.Account, error) {
	if err := req.awaitLedger(); err != nil {
		return nil, err
	}
	return req.server.ledger.Account(r), nil
}

// awaitLedger brings the sums up to the last row of the ledger. It fails if that takes more than
// bookPageSteps steps.
func (req *request) awaitLedger() error {
	for range bookPageSteps {
		if isComplete, err := req.server.advanceLedger(); isComplete || err != nil {
			return err
		}
	}
	return &registry.Error{Code: registry.CodeUnavailable, Reason: "This node has just started and is still adding up the ledger. Reload in a moment"}
}

// accountView is the data for account.html.
type accountView struct {
	// RolesNeeded explains the changes of the balance's limits that the viewer may not make.
	RolesNeeded string
	*registry.Registrar
	Home string
	// Money and Connection are nil if the viewer's roles do not cover them. Asked has the domains
	// with a pending transfer to another registrar.
	Money      *accountMoney
	Connection *registrarConnection
	Asked      []*registry.Domain
	// Requesters has the names of the registrars that have requested the transfers in Asked.
	Requesters map[registry.RegistrarID]string
	Names      []link
	Messages   uint64
	// Restored is a notice that asks the registrar to repeat its lost changes. It is shown while
	// periods are held after a restore.
	Restored link
	// These say whether the viewer may send orders, change the registrar's access, set the warning
	// level and set the credit limit.
	MayOrder, MayAccess, MayWarn, MayCredit bool
}

type accountMoney struct {
	Plot     *balancePlot
	Latest   table
	Earlier  string
	Month    monthSums
	Previous report.Month
	Warning  string
	// Others are the accounts in further currencies. Tasks are links to the other things that the
	// viewer may do with money.
	Others []otherAccount
	Tasks  []link
}

func accountPage(req *request) error {
	r, err := req.pathRegistrar()
	if err != nil {
		return err
	}
	home := accountPath(r)
	page := &accountView{
		Registrar: r, Home: home,
		RolesNeeded: req.rolesNeeded([]link{{Text: "Change the credit limit", URL: home + "/credit"}, {Text: "Set the warning", URL: home + "/warning"}}),
		MayOrder:    req.ordersFor(r.ID), MayAccess: req.may(home + "/access/networks"), MayWarn: req.may(home + "/warning"), MayCredit: req.may(home + "/credit"),
	}
	if req.may(home + "/access") {
		if page.Connection, err = req.connectionOf(r, false); err != nil {
			return err
		}
	}
	account, unread := req.account(r)
	h := head{Tab: r.Name, Crumbs: []link{{Text: r.Name + ", account in " + r.Currency}}, Actions: req.accountActions(r)}
	err = req.view(func(tx *store.ReadTx) error {
		names := page.readNames(req, tx)
		page.Restored = req.restoreNotice(tx)
		switch {
		case !req.may(home + "/ledger"):
			h.Title = counted(names, "name", "names") + ", " + counted(page.Messages, "message waits", "messages wait")
			h.Subtitle = page.Connection.Message + "."
		case unread != nil:
			h.Title, h.Subtitle, h.IsMessage = formatMoney(tx.Balance(r.ID), r.Currency), req.explain(unread), true
		default:
			h.Title, h.Subtitle = req.accountMessages(tx, r, account)
			page.Money = req.accountMoney(tx, r, account)
		}
		return nil
	})
	if err != nil {
		return err
	}
	if req.isStaff() {
		h.Title, h.Subtitle, h.Crumbs = r.Name, "Balance: "+h.Title+". "+h.Subtitle, []link{{Text: "Registrars", URL: "/registrars"}}
	}
	return req.render("account.html", h, page)
}

func (req *request) accountActions(r *registry.Registrar) []link {
	change := link{Text: "Change", URL: accountPath(r, "change")}
	register := link{Text: "Register a name", URL: customerOrderPath, Main: r.House || !req.has(registry.BillingRole)}
	switch {
	case r.House:
		return []link{change, register}
	case req.isStaff():
		return []link{change, {Text: "Pay in", URL: accountPath(r, "deposit"), Main: true}}
	default:
		return []link{register, {Text: "Pay in", URL: accountPath(r, "pay-in"), Main: true}}
	}
}

// readNames fills in the registrar's counts of names, its waiting messages and its pending
// transfers. It returns the total number of its names.
func (page *accountView) readNames(req *request, tx *store.ReadTx) (sum uint64) {
	for _, tld := range tx.TLDs() {
		if count := tx.NamesOf(tld.Name, page.ID); count > 0 || slices.Contains(page.TLDs, tld.Name) {
			sum += count
			page.Names = append(page.Names, link{
				Text: counted(count, "name", "names") + " in ." + idn.Display(string(tld.Name)),
				URL:  withQuery("/domains", "registrar", string(page.ID), "tld", string(tld.Name)),
			})
		}
	}
	page.Messages = tx.PollQueue(page.ID).Count
	requested := req.server.ledger.TransfersRequestedFrom(page.ID)
	slices.Sort(requested)
	page.Requesters = map[registry.RegistrarID]string{}
	for _, name := range requested[:min(len(requested), accountTransfers)] {
		if d, found := tx.Domain(name); found && d.Sponsor == page.ID && d.Transfer.IsPending() {
			page.Asked, page.Requesters[d.Transfer.Requester] = append(page.Asked, d), sponsorName(tx, d.Transfer.Requester)
		}
	}
	return sum
}

// accountMessages returns the balance and how long it will last, as text.
func (req *request) accountMessages(tx *store.ReadTx, r *registry.Registrar, a *ledger.Account) (title, subtitle string) {
	title = formatMoney(a.Balance, r.Currency)
	subtitle = "Nothing was spent lately."
	account, _ := r.Account(r.Currency)
	left, tax := tx.Spendable(r, account, money.Amount{})
	dailySpend := a.DailySpend(req.now)
	if dailySpend.IsPositive() {
		subtitle = "Spending is about " + formatAmount(dailySpend, r.Currency) + " a day."
	}
	switch {
	case r.House:
		return title, "This is the registry's own registrar. Its account shows what its names have cost, has no limit, and is not invoiced."
	case !left.IsPositive():
		title += ", nothing left to spend"
	case !dailySpend.IsPositive():
	case daysCovered(left, dailySpend) > 330: // a day without its year would mislead
		title += ", enough for at least 11 months"
	default:
		title += ", enough until about " + req.zone.format(req.now.AddDate(0, 0, int(daysCovered(left, dailySpend))), "2 January")
	}
	if !tax.IsZero() {
		subtitle += " Of the balance, " + formatAmount(tax, r.Currency) + " is kept for tax that is not yet invoiced."
	}
	if _, isLow := tx.LowBalance(r, account); isLow {
		subtitle += " The balance is below the warning level of " + formatAmount(money.Of(r.LowBalanceMinor), r.Currency) + "."
	}
	if r.CreditLimit == 0 {
		return title, subtitle + " Below zero nothing can be registered or renewed: no credit is agreed."
	}
	return title, subtitle + " With the agreed credit the balance may go down to " + formatAmount(money.Of(r.CreditLimit).Neg(), r.Currency) + "."
}

func (req *request) accountMoney(tx *store.ReadTx, r *registry.Registrar, a *ledger.Account) *accountMoney {
	month := tx.Calendar().MonthOf(req.now)
	account, _ := r.Account(r.Currency)
	spendable, _ := tx.Spendable(r, account, money.Amount{})
	m := &accountMoney{
		Plot: plotBalance(r, a, spendable, req.now), Latest: table{Label: "Latest entries", Columns: entryColumns()},
		Month: sumsOfMonth(r, a.Month(month), month), Previous: month.Add(-1), Warning: registry.FormatAmount(r.LowBalanceMinor, r.Currency),
	}
	m.Others, m.Tasks = req.otherAccounts(tx, r), req.allowedOrExplained([]link{
		{Text: "Invoices", URL: accountPath(r, "invoices")}, {Text: "Billing details", URL: accountPath(r, "billing")},
		{Text: "Book a fee or a credit", URL: accountPath(r, "book")}, {Text: "Open an account in another currency", URL: accountPath(r, "currency")},
	})
	isLinked := req.may("/domains")
	a.Before(tx, a.Last+1, 0, func(e *report.Entry) bool {
		if len(m.Latest.Rows) == accountRows {
			m.Earlier = withQuery(accountPath(r, "ledger"), "after", m.Latest.Rows[accountRows-1].Cursor)
			return false
		}
		m.Latest.Rows = append(m.Latest.Rows, entryRow(req.zone, e, isLinked && req.seesChargedName(tx, e)))
		return true
	})
	return m
}

func accountPayIn(req *request) error {
	r, err := req.pathRegistrar()
	if err != nil {
		return err
	}
	h := accountHead(r, "How to pay in", "The registry books a payment when it has arrived. It can be spent from then on.")
	page := struct {
		*registry.Registrar
		Details, Reference string
	}{r, "", registry.PaymentReference(r.ID)}
	err = req.view(func(tx *store.ReadTx) error {
		if settings, found := tx.BillingSettings(0); found {
			for _, a := range settings.BankAccounts {
				if r.HasAccount(a.Currency) {
					page.Details += settings.Seller.Name + ", " + a.Currency + ": " + a.IBAN + " " + a.BIC + "\n"
				}
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	// the bank accounts in the billing settings take precedence
	page.Details = cmp.Or(page.Details, req.server.cfg.PayIn)
	return req.render("account_pay_in.html", h, page)
}
