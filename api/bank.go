package api

import (
	"bytes"
	"encoding/base64"
	"encoding/json"

	"cadastre/admin/bankfile"
	"cadastre/cluster/calls"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm/billing"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/streams"
	"cadastre/query/invoice"
	"cadastre/query/ledger"
	"cadastre/query/visible"
	"cadastre/store"
)

func bankRoutes() []route {
	staff := calls.AccessTo(clusterpb.Admin_Billing_FullMethodName).ForStaff()
	return []route{
		handle("POST /v1/bank-statements", "importBankStatement", "Book a bank statement", calls.AccessToSend(&fsmpb.BillingImport{}), importBankStatement).
			explained("Payments that quote a registrar's reference are booked, and the others wait. No payment is imported twice."),
		handle("POST /v1/bank-statements/dry-run", "planBankStatement", "Show what a bank statement would book", staff, planBankStatement),
		handle("GET /v1/bank-payments", "listBankPayments", "List the bank payments that wait for a person", staff, listBankPayments),
		handle("POST /v1/bank-payments/{number}/assign", "assignBankPayment", "Book a waiting bank payment to a registrar",
			calls.AccessToSend(&fsmpb.BillingDecide{}), assignBankPayment),
		handle("POST /v1/bank-payments/{number}/dismiss", "dismissBankPayment", "Take a waiting bank payment off the list",
			calls.AccessToSend(&fsmpb.BillingDecide{}), dismissBankPayment),
		handle("GET /v1/bank-payments/{number}", "getBankPayment", "Show a bank payment with its shares", staff,
			getBankPayment),
		handle("POST /v1/bank-payments/{number}/divide", "divideBankPayment", "Book a bank payment to several payers",
			calls.AccessToSend(&fsmpb.BillingDecide{}), divideBankPayment).explained("The rest of it waits."),
		handle("POST /v1/bank-payments/{number}/unassign", "unassignBankPayment", "Let a booked bank payment wait again",
			calls.AccessToSend(&fsmpb.BillingDecide{}), unassignBankPayment).
			explained("What the money has bought stays, so a payer whose balance is less than their share is left in debt."),
		handle("GET /v1/revenue", "getRevenue", "Show revenue by month, TLD and operation, and the renewal rate", staff, getRevenue),
		handle("GET /v1/year", "getYear", "Show names, the renewal rate and revenue of twelve months by TLD and registrar", staff, getYear),
	}
}

type bankStatementInput struct {
	File      string   `json:"file" max:"250000" example:"ZGF0ZSxhbW91bnQsY3VycmVuY3ksdGV4dCxiYWxhbmNlCjIwMjctMDMtMDEsNS4wMCxFVVIseCw1LjAwCg==" doc:"The camt.053 or CSV file, in base64."`
	Encoding  string   `json:"encoding,omitempty" doc:"The encoding of a file that is not in UTF-8 or UTF-16, such as windows-1252."`
	Columns   []string `json:"columns,omitempty" doc:"For CSV: FIELD=HEADING for each column whose heading is not the name of its field, or FIELD=NUMBER in a file without headings. The default is those of the last import."`
	Currency  string   `json:"currency,omitempty" doc:"For CSV: the currency, if no column has it."`
	DateOrder string   `json:"date_order,omitempty" enum:"dmy,mdy" doc:"For CSV: the order of dates such as 03/04/2027."`
	Opening   string   `json:"opening,omitempty" example:"0.00" doc:"For CSV: the balance before the first payment."`
	Closing   string   `json:"closing,omitempty" example:"5.00" doc:"For CSV: the balance after the last payment."`
	Unchecked bool     `json:"unchecked,omitempty" doc:"For CSV: accept a file without opening and closing."`

	DecimalMark string `json:"decimal_mark,omitempty" enum:"point,comma" doc:"For CSV: the mark before the decimals, for amounts such as 1.000."`
	Account     string `json:"account,omitempty" doc:"The bank account of a CSV file, or one in a camt.053 file that the billing settings lack. With several accounts in its currency, a CSV file needs this unless it continues the balance of just one."`
	ClosingDay  string `json:"closing_day,omitempty" example:"2027-03-01" doc:"For CSV: the day of the closing balance. The default is that of the last row."`
}

// BankStatementPlan is what a statement would book.
type BankStatementPlan struct {
	invoice.ImportPlan
	Notes []string `json:"notes" doc:"What was checked, and what was left out."`
}

// plan reads the statement in the request, and works out what importing it would book.
func (in *bankStatementInput) plan(c *call) (file *bankfile.File, plan *invoice.ImportPlan, err error) {
	content, err := base64.StdEncoding.DecodeString(in.File)
	if err != nil {
		return nil, nil, invalid("file", "want the file in base64")
	}
	var last store.BankLayout
	if err := c.view(func(tx *store.ReadTx) error { last = tx.BankLayout(); return nil }); err != nil {
		return nil, nil, err
	}
	file, err = bankfile.Read(content, bankfile.Options{
		Encoding: in.Encoding, Columns: in.Columns, Currency: in.Currency, DateOrder: in.DateOrder, Opening: in.Opening, Closing: in.Closing, Unchecked: in.Unchecked,
		DecimalMark: in.DecimalMark, Account: in.Account, ClosingDay: in.ClosingDay, Last: func() store.BankLayout { return last },
		Imported: func(statement *fsmpb.BillingImport) (rows *billing.ImportedRows) {
			_ = c.view(func(tx *store.ReadTx) (err error) { // the plan meets the same failure, and reports it
				rows, err = invoice.FindImportedRows(tx, statement)
				return err
			})
			return rows
		},
	})
	if err == nil {
		err = c.view(func(tx *store.ReadTx) (err error) { plan, err = invoice.PlanImport(tx, file.Import); return err })
	}
	if err == nil {
		file.Notes = append(file.Notes, plan.Warnings()...)
	}
	return file, plan, err
}

func planBankStatement(c *call, in *bankStatementInput) (*BankStatementPlan, error) {
	file, plan, err := in.plan(c)
	if err != nil {
		return nil, err
	}
	return &BankStatementPlan{*plan, append([]string{}, file.Notes...)}, nil
}

type importBankStatementInput struct {
	bankStatementInput
	Reason string `json:"reason,omitempty" doc:"The audit log keeps it."`
}

// BankStatementOutcome is what a statement has booked.
type BankStatementOutcome struct {
	Outcome
	Payments *invoice.ImportCounts `json:"payments,omitempty" doc:"It is missing while the import waits for a second person."`
	Notes    []string              `json:"notes,omitempty" doc:"What was checked, and what was left out."`
}

func importBankStatement(c *call, in *importBankStatementInput) (*BankStatementOutcome, error) {
	file, plan, err := in.plan(c)
	if err != nil {
		return nil, err
	}
	command := plan.Command(file.Import)
	command.Reason, command.Cltrid = in.Reason, c.clTRID()
	response, err := c.admin().Execute(c.ctx, &clusterpb.ExecuteRequest{Command: command})
	if err != nil {
		return nil, err
	}
	outcome, err := c.outcomeOf(response.GetResult())
	if err != nil {
		return nil, err
	}
	out := &BankStatementOutcome{Outcome: *outcome, Notes: file.Notes}
	if outcome.Status == statusDone {
		out.Payments = new(invoice.CountsOf(response.GetResult()))
	}
	return out, nil
}

type listBankPaymentsInput struct {
	All bool `query:"all" doc:"List the booked and dismissed ones too."`
	paging
}

func listBankPayments(c *call, in *listBankPaymentsInput) (*Page[invoice.BankPayment], error) {
	after, err := in.number()
	if err != nil {
		return nil, err
	}
	page := &pager[invoice.BankPayment]{size: in.size()}
	return &page.Page, c.readVisible(func(v *visible.View) error {
		for p := range v.Payments(visible.PaymentFilter{After: after, OnlyWaiting: !in.All}) {
			if !page.add(p.Number, p) {
				break
			}
		}
		return c.ctx.Err()
	})
}

type dismissBankPaymentInput struct {
	Number uint64 `path:"number" example:"1"`
	Reason string `json:"reason,omitempty" doc:"The audit log keeps it, so name no payer here."`
}

type assignBankPaymentInput struct {
	dismissBankPaymentInput
	Registrar   string `json:"registrar" example:"registrar-a" doc:"Its id, or the reference of a direct customer's payment request, or one of their domain names."`
	DiffersFrom uint64 `json:"differs_from,omitempty" doc:"The last of the ledger rows that look like this payment, if none of them is it."`
}

func (in *dismissBankPaymentInput) decide(c *call, registrar string, differsFrom uint64) (*Outcome, error) {
	p, err := getBankPayment(c, &bankPaymentPath{Number: in.Number})
	if err != nil {
		return nil, err
	}
	return c.execute(in.Reason, p.Decision(registrar, differsFrom))
}

func assignBankPayment(c *call, in *assignBankPaymentInput) (*Outcome, error) {
	if in.Registrar == "" {
		return nil, invalid("registrar", "name the registrar")
	}
	return in.decide(c, in.Registrar, in.DiffersFrom)
}

func dismissBankPayment(c *call, in *dismissBankPaymentInput) (*Outcome, error) {
	return in.decide(c, "", 0)
}

type bankPaymentPath struct {
	Number uint64 `path:"number" example:"1"`
}

func getBankPayment(c *call, in *bankPaymentPath) (p *invoice.BankPayment, err error) {
	err = c.readVisible(func(v *visible.View) (err error) {
		p, err = v.Payment(in.Number)
		return err
	})
	return p, err
}

// GivenShare is a part of a bank payment that is to be booked.
type GivenShare struct {
	To     string `json:"to" example:"registrar-a" doc:"A registrar, or a direct customer's reference or domain name."`
	Amount string `json:"amount" example:"24.20" doc:"It is above zero, also for a part of a debit."`
}

type divideBankPaymentInput struct {
	dismissBankPaymentInput
	Shares      []GivenShare `json:"shares"`
	DiffersFrom uint64       `json:"differs_from,omitempty" doc:"As for an assignment."`
}

func divideBankPayment(c *call, in *divideBankPaymentInput) (*Outcome, error) {
	p, err := getBankPayment(c, &bankPaymentPath{Number: in.Number})
	if err != nil {
		return nil, err
	}
	var shares []string
	for _, share := range in.Shares {
		shares = append(shares, share.To+"="+share.Amount)
	}
	command, err := p.Division(shares, in.DiffersFrom)
	if err != nil {
		return nil, err
	}
	return c.execute(in.Reason, command)
}

type unassignBankPaymentInput struct {
	dismissBankPaymentInput
	From string `json:"from,omitempty" doc:"The reference or registrar of one share. The default is the whole payment."`
}

func unassignBankPayment(c *call, in *unassignBankPaymentInput) (*Outcome, error) {
	p, err := getBankPayment(c, &bankPaymentPath{Number: in.Number})
	if err != nil {
		return nil, err
	}
	return c.execute(in.Reason, p.TakingBack(in.From))
}

type revenueInput struct {
	Month string `query:"month" example:"2027-03" doc:"The last of the twelve months. The default is the present one."`
}

func getRevenue(c *call, in *revenueInput) (*ledger.RevenueReport, error) {
	return askBilling[ledger.RevenueReport](c, &clusterpb.BillingRequest{What: invoice.WhatRevenue, Month: in.Month})
}

func getYear(c *call, in *revenueInput) (*ledger.YearReport, error) {
	return askBilling[ledger.YearReport](c, &clusterpb.BillingRequest{What: invoice.WhatYear, Month: in.Month})
}

// askBilling sends a Billing request to the admin service, and decodes the JSON answer.
// The answer may take long to compute.
func askBilling[T any](c *call, request *clusterpb.BillingRequest) (*T, error) {
	stream, err := c.admin().Billing(c.ctx, request)
	if err != nil {
		return nil, err
	}
	var content bytes.Buffer
	if err := streams.Each(stream, func(chunk *clusterpb.ReportChunk) bool { content.Write(chunk.GetData()); return true }); err != nil {
		return nil, err
	}
	answer := new(T)
	return answer, json.Unmarshal(content.Bytes(), answer)
}
