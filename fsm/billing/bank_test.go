package billing_test

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/query/invoice"
	"cadastre/query/ledger"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/billingtest"
	"cadastre/test/logtest"
)

func wantBank(w *billingtest.World, balanceMinor int64, named ...uint64) {
	w.T.Helper()
	w.Read(func(tx *store.ReadTx) error {
		var got []uint64
		tx.BankPaymentsAfter(0, false, func(p *store.BankPayment) bool {
			if p.Payer+p.Text != "" {
				got = append(got, p.Number)
			}
			return true
		})
		if balance := tx.AccountBalance(store.AccountBank, "EUR").Neg().Minor(); balance != balanceMinor || !slices.Equal(got, named) {
			w.T.Errorf("%d are paid in and the payments %v have payers, want %d and %v", balance, got, balanceMinor, named)
		}
		return nil
	})
}

func TestBankImport(t *testing.T) {
	w := billingtest.January(t) // with a payment of 200.00 that has the reference @R-1
	const a, b = "a-prepaid", "b-reverse"
	reversal := billingtest.BankPayment("B6", -100, a)
	reversal.IsReversal = true
	command, got := w.Importing(billingtest.BankPayment("B1", 100, a), billingtest.BankPayment("B2", 100, a), billingtest.BankPayment("B3", 300), billingtest.BankPayment("B4", 400, a, b), billingtest.BankPayment("@R-1", 20000, a), reversal)
	want := []string{"booked to " + a, "booked to " + a, "waits: no known reference", "waits: references of several payers", "waits: may be a duplicate, for " + a, "waits: a reversal, for " + a}
	if !slices.Equal(got, want) || command.GetBillingImport().GetPayments()[0].GetPayer() != "" {
		t.Errorf("the plan is %q, and the command %v", got, command)
	}
	w.MustApply(command)
	if counts := invoice.CountsOf(w.MustApply(command)); counts != (invoice.ImportCounts{Known: 6}) {
		t.Errorf("the second time: %+v", counts)
	}
	wantBank(w, 20200, 3, 4, 5, 6)

	command, _ = w.Importing(billingtest.BankPayment("B1", 100, a), billingtest.BankPayment("B2", 100, a), billingtest.BankPayment("B7", 100, b)) // it overlaps
	w.MustApply(command)
	command, _ = w.Importing(billingtest.BankPayment("in a table", 100, b)) // one of them in another format
	w.MustApply(command)
	wantBank(w, 20300, 3, 4, 5, 6, 8)

	w.Do("operator", "billing_decide", `"number": 3, "amount_minor": 300, "dismiss": true`)
	w.Do("operator", "billing_decide", `"number": 6, "amount_minor": -100, "registrar": %q`, a)
	wantBank(w, 20200, 4, 5, 8)
	w.Do("operator", "billing_decide", `"number": 3, "amount_minor": 300, "registrar": %q`, b)
	wantBank(w, 20500, 4, 5, 8)

	foreign := billingtest.BankPayment("B9", 900, a)
	foreign.Currency = "CHF"
	w.Read(func(tx *store.ReadTx) error {
		if _, err := invoice.PlanImport(tx, &fsmpb.BillingImport{Payments: []*fsmpb.BankPayment{billingtest.BankPayment("B8", 800, a), foreign}}); err == nil || !strings.Contains(err.Error(), "CHF") {
			t.Errorf("in another currency: %v", err)
		}
		return nil
	})
}

func TestBankImportAfterARestore(t *testing.T) {
	w := billingtest.January(t)
	command, _ := w.Importing(billingtest.BankPayment("B1", 100, "a-prepaid"), billingtest.BankPayment("B2", 200))
	w.MustApply(command)
	w.Do("offline", "numbers_raise", `"floor": 1000`)
	command, _ = w.Importing(billingtest.BankPayment("B1", 100, "a-prepaid"), billingtest.BankPayment("B3", 300), billingtest.BankPayment("B4", 400, "a-prepaid"))
	w.MustApply(command)
	wantBank(w, 20500, 2, 1001)
}

func TestDecidedImportKeepsNoPayer(t *testing.T) {
	w := billingtest.January(t)
	w.Do("operator", "approval_rules", `"groups": [%d], "money_minor": 150`, registry.ApproveMoney)
	command, _ := w.Importing(billingtest.BankPayment("B1", 100, "a-prepaid"), billingtest.BankPayment("B2", 100, "b-reverse"), billingtest.BankPayment("B3", 300))
	number := w.MustApply(command).GetProposal()
	wantBank(w, 20000)
	approval := w.Build("operator", "approval_decide", `"number": %d, "approve": true`, number)
	approval.Actor.Id = "second"
	logtest.Check(t, core.DecisionError(w.MustApply(approval)))
	wantBank(w, 20200, 3)
	w.Read(func(tx *store.ReadTx) error {
		if p, _ := tx.Proposal(number); bytes.Contains(p.Command, []byte("A Payer")) {
			t.Error("the proposal still names the payer")
		}
		return nil
	})
}

// TestRevenueWithAPromotion lets the terms of January's names end under a promotion for renewals.
func TestRevenueWithAPromotion(t *testing.T) {
	w := billingtest.January(t)
	var rules registry.TLDPolicy
	w.Read(func(tx *store.ReadTx) error { tld, _ := tx.TLD("example"); rules = tld.Policy; return nil })
	begin := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
	rules.Promotions = []registry.Promotion{{
		Name: "stay", From: begin, Until: begin.AddDate(0, 1, 0), Operations: []registry.Operation{registry.OperationRenew},
		Registrars: []registry.RegistrarID{"b-reverse", "c-outside"}, PriceMinor: 100,
	}}
	put := w.Build("operator", "tld_put", `"name": "example", "roid": "T"`)
	put.GetTldPut().Policy = core.PolicyToProto(&rules)
	w.MustApply(put)
	w.Now = begin.AddDate(0, 0, 10)
	w.Do("system", "tick", "")
	w.Now = begin.AddDate(0, 1, 0) // the promotion is over
	if refund := w.Do("b-reverse", "domain_delete", `"name": "b-reverse.example"`).GetChargedMinor(); refund != -100 {
		t.Errorf("the deletion charges %d, want the 100 back that were paid", refund)
	}
	w.Read(func(tx *store.ReadTx) error {
		var sums ledger.Ledger
		sums.ReadOn(tx, 1000)
		r := sums.Revenue(tx, registry.MonthOf(w.Now))
		// Three renewals at 7.03 and two at 1.00. Of six terms, that of gold.example was renewed a year before.
		if got := fmt.Sprint(r.Revenue, r.Renewals); got != "[{2027-01 EUR example auto-renew 23.09 2309} {2027-02 EUR example auto-renew -1.00 -100}] [{2027-01 example 5 1}]" {
			t.Error(got)
		}
		return nil
	})
}

func TestDebitAndCreditUnderOneReferenceAreNoCopies(t *testing.T) {
	const a = "a-prepaid"
	withID := func(p *fsmpb.BankPayment, id string) *fsmpb.BankPayment {
		p.Id = fmt.Appendf(nil, "%16s", id)
		return p
	}
	fee := withID(billingtest.BankPayment("T1", -100), "fee")
	payment := withID(billingtest.BankPayment("T1", 10000, a), "payment")
	second := withID(billingtest.BankPayment("T1", 5000, a), "second")

	w := billingtest.January(t)
	_, got := w.Importing(fee, payment, second)
	if want := []string{"waits: a debit", "booked to " + a, "waits: may be a duplicate, for " + a}; !slices.Equal(got, want) {
		t.Errorf("in one file: %q, want %q", got, want)
	}

	command, _ := w.Importing(fee)
	w.MustApply(command)
	w.Do("operator", "billing_decide", `"number": 1, "amount_minor": -100, "registrar": %q`, a)
	if _, got = w.Importing(payment); !slices.Equal(got, []string{"booked to " + a}) {
		t.Errorf("after the fee is booked: %q", got)
	}
}
