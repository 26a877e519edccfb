package invoice

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm"
	"cadastre/fsm/billing"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/house"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// BankPayment is a payment on a bank statement, or a customer's payment that was reported in
// another way and had to wait.
type BankPayment struct {
	Number    uint64 `json:"number" doc:"It is 0 for a payment that is not imported yet."`
	Day       string `json:"day" doc:"The day on which the bank booked it."`
	Amount    string `json:"amount" doc:"It is negative for money that left the bank account."`
	Currency  string `json:"currency"`
	Reference string `json:"reference" doc:"The bank's reference."`
	State     string `json:"state" enum:"booked,waiting,dismissed"`
	Doubt     string `json:"doubt,omitempty" enum:"duplicate,reversal,debit,batch,no_reference,several_references,currency,fraction,former_person,returned,large,taken_back,surplus" doc:"Why it was not booked."`
	Registrar string `json:"registrar,omitempty" doc:"The registrar that it was booked to, or else the one whose reference it quotes."`
	Request   string `json:"payment_request,omitempty" doc:"The payment request of a direct customer, in the same way."`
	Row       uint64 `json:"row,omitempty" doc:"Its row in the ledger."`
	Payer     string `json:"payer,omitempty" doc:"The other party. It is kept only while the payment waits."`
	Text      string `json:"text,omitempty" doc:"The remittance text. It is kept only while the payment waits."`

	ByHand      bool     `json:"by_hand,omitempty" doc:"A clerk or a card provider reported it, and no statement."`
	Name        string   `json:"name,omitempty" doc:"A name of a direct customer that its text has, if it waits without a known reference or with that of a former customer."`
	Exact       string   `json:"exact,omitempty" doc:"The bank's amount, if it is finer than its currency. The ledger gets it without the rest."`
	SimilarRows []uint64 `json:"similar_rows,omitempty" doc:"The ledger rows that may already be this payment, which is not booked, in order."`

	Shares   []PaymentShare `json:"shares,omitempty" doc:"What is booked of it. Lists have this only if it is divided."`
	Rest     string         `json:"rest,omitempty" doc:"What is not booked of a divided payment. The state is that of this."`
	Proposed []PaymentShare `json:"proposed_shares,omitempty" doc:"What its references ask for, if it is for several customers."`

	Suggested  []PaymentShare `json:"suggested_requests,omitempty" doc:"The open requests whose references are one character away from one in its text, or else the orders of several customers for a name in it, each with what it asks for."`
	Choices    []PaymentShare `json:"open_requests,omitempty" doc:"The customer's other open requests, if a surplus waits, each with what it asks of this money. A share for payment_request is credit."`
	ReturnedBy uint64         `json:"returned_by,omitempty" doc:"The waiting payment that takes this one back, if a surplus waits. Keep the surplus as credit before you assign that."`
}

// PaymentOf describes a payment.
func PaymentOf(p *store.BankPayment) BankPayment {
	exact := ""
	if !p.Exact.IsZero() {
		exact = p.Exact.Format(p.Currency)
	}
	described := BankPayment{
		Number: p.Number, Day: p.Day.UTC().Format(time.DateOnly), Amount: p.Amount.Format(p.Currency), Exact: exact, Request: p.Request, Currency: p.Currency,
		Reference: p.Reference, State: string(p.State), Doubt: string(p.Doubt), Registrar: string(p.Registrar), Row: p.Row, Payer: p.Payer, Text: p.Text,
		ByHand: p.IsByHand,
		Shares: sharesOf(p.Shares, p.Currency),
	}
	if len(p.Shares) > 0 {
		described.Rest = p.Rest().Format(p.Currency)
	}
	return described
}

// JudgedPaymentOf is like PaymentOf, but adds the ledger rows that may already be this payment.
func JudgedPaymentOf(twins *billing.Twins, p *store.BankPayment) BankPayment {
	described := PaymentOf(p)
	described.SimilarRows = twins.BookedRows(p, p.PaidFor())
	return described
}

// BilledNameOf returns the domain name to which staff are likely to assign a waiting payment. That
// is the first billable name in the payment's text, or the name of its request if the customer no
// longer has the contact. The result is "" if there is no such name, or if the names belong to
// several customers.
func BilledNameOf(tx *store.ReadTx, p *store.BankPayment) (first string) {
	names := findNames(p.Text)
	if request, found := tx.PaymentRequest(p.Request); found && p.Doubt == store.DoubtFormerPerson {
		names = []registry.DomainName{request.Items[0].Name}
	} else if p.Registrar != "" {
		return ""
	}
	var customers []uint64
	for _, name := range names {
		d, isRegistered := tx.Domain(name)
		if tld, _ := tx.TLDOf(name); isRegistered && core.IsBilledDirectly(tx, tld, d) {
			first = cmp.Or(first, string(name))
			customers = append(customers, tx.CustomerOf(d.Registrant))
		}
		for _, offer := range tx.PaymentRequests(store.RequestsForNew(name), 2) {
			first = cmp.Or(first, string(name))
			customers = append(customers, offer.CustomerNumber)
		}
	}
	if len(slices.Compact(customers)) > 1 {
		return ""
	}
	return first
}

// findNames returns the words of a payment's text that can be domain names.
func findNames(text string) (names []registry.DomainName) {
	isOutsideName := func(r rune) bool { return r != '.' && r != '-' && !unicode.In(r, unicode.L, unicode.M, unicode.N) }
	for _, word := range strings.FieldsFunc(strings.ToLower(text), isOutsideName) {
		if name, err := registry.ParseTypedName(strings.TrimPrefix(strings.Trim(word, ".-"), "www.")); err == nil {
			names = append(names, name)
		}
	}
	return names
}

// Outcome says in words what became of the payment.
func (p *BankPayment) Outcome() string {
	if p.HasWaitingSurplus() {
		return p.outcomeOfSurplus()
	}
	if p.Rest != "" {
		return p.outcomeOfShares()
	}
	switch store.BankState(p.State) {
	case store.BankBooked:
		return "booked to " + cmp.Or(p.Request, p.Registrar)
	case store.BankDismissed:
		return p.State
	}
	why := map[store.BankDoubt]string{
		store.DoubtDuplicate: "may be a duplicate", store.DoubtReversal: "a reversal", store.DoubtDebit: "a debit", store.DoubtBatch: "a batch without full details",
		store.DoubtNoReference: "no known reference", store.DoubtSeveral: "references of several payers", store.DoubtCurrency: "no account in " + p.Currency,
		store.DoubtFraction: "the bank has " + p.Exact, store.DoubtFormerPerson: "its customer no longer has the contact",
		store.DoubtReturned: "the same file has its return", store.DoubtLarge: "an amount that needs a second person",
		store.DoubtTakenBack: "its booking was taken back",
	}[store.BankDoubt(p.Doubt)]
	if len(p.SimilarRows) > 0 {
		why = "may be a duplicate of " + billing.LedgerRowsText(p.SimilarRows)
	}
	if p.Registrar != "" {
		why += ", for " + cmp.Or(p.Request, p.Registrar)
	} else if p.Name != "" {
		why += ", but it names " + p.Name
	}
	why += p.suggestionText()
	if len(p.Proposed) > 0 {
		why += "; divide it"
	}
	return "waits: " + why
}

// Planned is Outcome for a payment of an ImportPlan.
func (p *BankPayment) Planned() string {
	if p.Number != 0 {
		return fmt.Sprint("imported before, as payment ", p.Number)
	}
	return p.Outcome()
}

// Value returns the amount in minor units.
func (p *BankPayment) Value() money.Amount {
	minor, _ := registry.ParseAmount(p.Amount, p.Currency) // PaymentOf wrote it, and the state refuses a decision with another amount
	return money.Of(minor)
}

// Decision returns the command that assigns the payment to a registrar, or dismisses it if
// registrar is "". differsFrom is the last of SimilarRows if a person has found that none of those
// rows is this payment.
func (p *BankPayment) Decision(registrar string, differsFrom uint64) *fsmpb.Command {
	decide := &fsmpb.BillingDecide{
		Registrar: TypedPayer(registrar), Number: p.Number, AmountMinor: p.Value().Minor(), Dismiss: registrar == "", DiffersFromRow: differsFrom,
	}
	return &fsmpb.Command{Body: &fsmpb.Command_BillingDecide{BillingDecide: decide}}
}

// ImportCounts says what an import did, or would do.
type ImportCounts struct {
	Booked  uint32 `json:"booked"`
	Waiting uint32 `json:"waiting" doc:"The new payments that wait for a person."`
	Known   uint32 `json:"known" doc:"The payments that were imported before."`
}

// CountsOf reads the result of an import.
func CountsOf(result *fsmpb.Result) ImportCounts {
	return ImportCounts{Booked: result.GetPaymentsBooked(), Waiting: result.GetPaymentsWaiting(), Known: result.GetPaymentsKnown()}
}

// Summary is the counts in a sentence.
func (c ImportCounts) Summary() string {
	return fmt.Sprintf("Payments: %d booked, %d waiting for a person, %d imported before.", c.Booked, c.Waiting, c.Known)
}

// ImportPlan is what an import would do with each payment of a file.
type ImportPlan struct {
	ImportCounts
	Payments     []BankPayment    `json:"payments"`
	LeftOut      []LeftOutAccount `json:"left_out,omitempty" doc:"The accounts in the file that are not imported."`
	Gaps         []string         `json:"gaps,omitempty" doc:"Where the balances show that a statement is missing before or after this one."`
	NewDays      uint32           `json:"new_days,omitempty" doc:"The days whose balances no earlier statement had."`
	Detailed     bool             `json:"detailed,omitempty" doc:"The cluster keeps balances, batches and all references. It does once its upgrade is complete."`
	HasCustomers bool             `json:"has_customers,omitempty" doc:"It also takes many references in one payment, and remembers the columns of a CSV file."`
	LastDay      string           `json:"last_day,omitempty" doc:"The latest day that a statement can have by now."`

	KeepsAccounts bool     `json:"keeps_accounts,omitempty" doc:"It also stores each statement with its account."`
	KeepsChoices  bool     `json:"keeps_choices,omitempty" doc:"It also remembers the currency and the encoding of a CSV file."`
	Account       string   `json:"account,omitempty" doc:"The account that was found for a CSV file which names none, unless the billing settings have just that one."`
	Moves         []string `json:"moves,omitempty" doc:"The statements that were stored with another account, and go to the one that was named."`
	DaysToCome    []string `json:"days_to_come,omitempty" doc:"The days of closing balances that are not recorded, because they are after last_day."`
}

// HasNews reports whether the import would change anything.
func (p *ImportPlan) HasNews() bool { return p.Booked+p.Waiting+p.NewDays > 0 || len(p.Moves) > 0 }

// Warnings are what staff must know besides the payments.
func (p *ImportPlan) Warnings() (all []string) {
	for _, a := range p.LeftOut {
		all = append(all, fmt.Sprintf("The account %s in %s is left out: %s.", a.Account, a.Currency, a.Reason))
	}
	if p.Account != "" {
		all = append(all, "The file names no account. Its balances are those of "+p.Account+".")
	}
	for _, day := range p.DaysToCome {
		all = append(all, "The closing balance is not recorded for "+day+", since that day is still to come.")
	}
	return slices.Concat(all, p.Moves, p.Gaps)
}

func validateImport(c *fsmpb.BillingImport) error {
	return fsm.Lookup(&fsmpb.Command{Body: &fsmpb.Command_BillingImport{BillingImport: c}}).Validate()
}

// FindImportedRows returns what is stored of the days of a CSV file.
func FindImportedRows(tx *store.ReadTx, c *fsmpb.BillingImport) (*billing.ImportedRows, error) {
	if err := validateImport(c); err != nil {
		return nil, err
	}
	return billing.FindImportedRows(tx, c)
}

// PlanImport returns what importing a bank's file would do, without changing anything.
func PlanImport(tx *store.ReadTx, c *fsmpb.BillingImport) (*ImportPlan, error) {
	if err := validateImport(c); err != nil {
		return nil, err
	}
	plan := &ImportPlan{
		Payments: []BankPayment{}, Detailed: tx.FeatureLevel() >= registry.LevelPaymentIdentity, HasCustomers: tx.FeatureLevel() >= registry.LevelCustomers,
		LastDay: tx.Calendar().Day(tx.Now()).AddDate(0, 0, 1).Format(time.DateOnly),
	}
	plan.KeepsAccounts = tx.FeatureLevel() >= registry.LevelStatementAccount
	plan.KeepsChoices = tx.FeatureLevel() >= registry.LevelStatementChoices
	var err error
	if plan.LeftOut, err = leftOutAccounts(tx, c); err != nil {
		return nil, err
	}
	for _, day := range c.GetDays() {
		if plan.isAhead(day) {
			plan.DaysToCome = append(plan.DaysToCome, day.GetDay())
		}
	}
	c = plan.accepted(c)
	if err := billing.RequirePastDays(tx, c, tx.Now()); err != nil {
		return nil, err
	}
	if err := plan.addBalances(tx, c); err != nil {
		return nil, err
	}
	payments, err := billing.PlanImport(tx, house.Customers{}, c)
	for i := range payments {
		switch p := &payments[i]; {
		case p.Number != 0:
			plan.Known++
		case p.State == store.BankWaiting:
			plan.Waiting++
		default:
			plan.Booked++
		}
		plan.Payments = append(plan.Payments, PaymentOf(&payments[i]))
	}
	return plan, err
}

// isAhead reports whether a day without entries lies in the future. Some banks date the closing
// balance that way.
func (p *ImportPlan) isAhead(day *fsmpb.BankDay) bool {
	return p.LastDay != "" && day.GetDay() > p.LastDay && day.GetOpeningMinor() == day.GetClosingMinor()
}

// accepted returns a copy of the import without the accounts that are left out, and without what the
// cluster does not understand yet.
func (p *ImportPlan) accepted(file *fsmpb.BillingImport) *fsmpb.BillingImport {
	isLeftOut := func(account, currency string) bool {
		return slices.ContainsFunc(p.LeftOut, func(a LeftOutAccount) bool { return a.Account == account && a.Currency == currency })
	}
	c := proto.CloneOf(file)
	c.Payments = slices.DeleteFunc(c.Payments, func(payment *fsmpb.BankPayment) bool { return isLeftOut(payment.GetAccount(), payment.GetCurrency()) })
	c.Days = slices.DeleteFunc(c.Days, func(day *fsmpb.BankDay) bool {
		return p.isAhead(day) || isLeftOut(day.GetAccount(), day.GetCurrency())
	})
	if !p.KeepsAccounts {
		for _, payment := range c.GetPayments() {
			payment.UnnamedId = nil
		}
	}
	if !p.KeepsChoices && c.Layout != nil {
		c.Layout.Currency, c.Layout.Encoding = "", ""
	}
	if !p.HasCustomers {
		c.Layout = nil
		for _, payment := range c.GetPayments() {
			payment.CreditorReferences = payment.CreditorReferences[:min(len(payment.CreditorReferences), billing.MaxQuotedAtLevel7)]
		}
	}
	if !p.Detailed {
		c.Days = nil
		c.AcceptedAccount = ""
		for _, payment := range c.GetPayments() {
			payment.FullId = nil
			payment.OtherReferences = nil
			payment.BatchMinor = 0
			payment.Account = ""
			payment.Statement = 0
			payment.IsIdShared = false
			payment.BookedAtMs = 0
		}
	}
	return c
}

// Command returns the command for the planned import. It includes payers and texts only for
// payments that will wait for a person, so that those of the other payments never reach the log.
func (p *ImportPlan) Command(file *fsmpb.BillingImport) *fsmpb.Command {
	c := p.accepted(file)
	for i, payment := range c.GetPayments() {
		if planned := &p.Payments[i]; planned.Number != 0 || planned.State != string(store.BankWaiting) {
			payment.Payer = ""
			payment.Text = ""
		}
	}
	return &fsmpb.Command{Body: &fsmpb.Command_BillingImport{BillingImport: c}}
}
