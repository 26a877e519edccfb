package invoice

import (
	"fmt"
	"time"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// BankPayment is a payment on a bank statement.
type BankPayment struct {
	Number    uint64 `json:"number" doc:"It is 0 for a payment that is not imported yet."`
	Day       string `json:"day" doc:"The day on which the bank booked it."`
	Amount    string `json:"amount" doc:"It is negative for money that left the bank account."`
	Currency  string `json:"currency"`
	Reference string `json:"reference" doc:"The bank's reference."`
	State     string `json:"state" enum:"booked,waiting,dismissed"`
	Doubt     string `json:"doubt,omitempty" enum:"duplicate,reversal,debit,batch,no_reference,several_references,currency" doc:"Why the import did not book it."`
	Registrar string `json:"registrar,omitempty" doc:"The registrar that it was booked to, or else the one whose reference it quotes."`
	Row       uint64 `json:"row,omitempty" doc:"Its row in the ledger."`
	Payer     string `json:"payer,omitempty" doc:"The other party. It is kept only while the payment waits."`
	Text      string `json:"text,omitempty" doc:"The remittance text. It is kept only while the payment waits."`
}

// PaymentOf describes a payment.
func PaymentOf(p *store.BankPayment) BankPayment {
	return BankPayment{
		Number: p.Number, Day: p.Day.UTC().Format(time.DateOnly), Amount: registry.FormatAmount(p.AmountMinor, p.Currency), Currency: p.Currency,
		Reference: p.Reference,
		State:     string(p.State), Doubt: string(p.Doubt), Registrar: string(p.Registrar), Row: p.Row, Payer: p.Payer, Text: p.Text,
	}
}

// Outcome says in words what became of the payment.
func (p *BankPayment) Outcome() string {
	switch store.BankState(p.State) {
	case store.BankBooked:
		return "booked to " + p.Registrar
	case store.BankDismissed:
		return p.State
	}
	why := map[store.BankDoubt]string{
		store.DoubtDuplicate: "may be a duplicate", store.DoubtReversal: "a reversal", store.DoubtDebit: "a debit", store.DoubtBatch: "a batch without full details",
		store.DoubtNoReference: "no known reference", store.DoubtSeveral: "references of several registrars", store.DoubtCurrency: "no account in " + p.Currency,
	}[store.BankDoubt(p.Doubt)]
	if p.Registrar != "" {
		why += ", for " + p.Registrar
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

// AmountMinor returns the amount in minor units.
func (p *BankPayment) AmountMinor() int64 {
	minor, _ := registry.ParseAmount(p.Amount, p.Currency) // PaymentOf wrote it, and the state refuses a decision with another amount
	return minor
}

// Decision returns the command that assigns the payment to a registrar, or dismisses it if that is "".
func (p *BankPayment) Decision(registrar string) *fsmpb.Command {
	decide := &fsmpb.BillingDecide{Registrar: registrar, Number: p.Number, AmountMinor: p.AmountMinor(), Dismiss: registrar == ""}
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
	Payments []BankPayment `json:"payments"`
}

// PlanImport changes nothing.
func PlanImport(tx *store.ReadTx, c *fsmpb.BillingImport) (*ImportPlan, error) {
	if err := fsm.Validate(&fsmpb.Command{Body: &fsmpb.Command_BillingImport{BillingImport: c}}); err != nil {
		return nil, err
	}
	payments, err := fsm.PlanImport(tx, c)
	plan := &ImportPlan{Payments: []BankPayment{}}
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

// Command returns the command for the import that was planned. Payers and texts stay in c only where
// a person will need them, so that the others never reach the log.
func (p *ImportPlan) Command(c *fsmpb.BillingImport) *fsmpb.Command {
	for i, payment := range c.GetPayments() {
		if planned := &p.Payments[i]; planned.Number != 0 || planned.State != string(store.BankWaiting) {
			payment.Payer, payment.Text = "", ""
		}
	}
	return &fsmpb.Command{Body: &fsmpb.Command_BillingImport{BillingImport: c}}
}
