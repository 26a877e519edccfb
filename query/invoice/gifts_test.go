package invoice_test

import (
	"encoding/csv"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"cadastre/query/invoice"
	"cadastre/query/ledger"
	"cadastre/query/report"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
	"cadastre/test/logtest"
)

// pays books a payment for a request, and lets the sale follow.
func (d desk) pays(reference string, minor int64) {
	d.Do("operator", "billing_book", `"registrar": %q, "kind": "payment", "amount_minor": %d`, reference, minor)
	d.settle()
}

// sumOf adds up a column of an export of the last closed month.
func (d desk) sumOf(what, column string) string {
	rows, err := csv.NewReader(strings.NewReader(d.Write(invoice.Request{What: what}))).ReadAll()
	logtest.Check(d.T, err)
	var sum money.Amount
	for _, row := range rows[1:] {
		minor, err := registry.ParseAmount(row[slices.Index(rows[0], column)], "EUR")
		logtest.Check(d.T, err)
		sum = sum.Plus(money.Of(minor))
	}
	return sum.Format("EUR")
}

// The desk has begun with two gifts of 10.01. One is taken back, and Jane pays 10.00 and tax for a year.
func TestGiftsAreNoRevenue(t *testing.T) {
	d := newDesk(t)
	month := registry.MonthOf(d.Now)
	d.Do("house", "domain_delete", `"name": "two.example"`)
	d.pays(d.asks("one"), 1210)
	d.CloseMonth()
	got := map[string]string{
		"invoiced": d.sumOf("tax", "net"), "lines": d.sumOf("lines", "sum"), "spread": d.sumOf("revenue", "revenue"), "gifts": d.sumOf("gifts", "sum"),
	}
	d.Read(func(tx *store.ReadTx) error {
		var sums ledger.Ledger
		sums.ReadOn(tx, 100)
		r := sums.Revenue(tx, month)
		for _, l := range r.Revenue {
			got["revenue of "+l.Operation] = l.Amount
		}
		for _, l := range r.Gifts {
			got["gifts of "+l.Operation] = l.Amount
		}
		totals, err := invoice.ReadTotals(tx, month)
		logtest.Check(t, err)
		got["closing"] = totals.Totals[0].Gifts
		if listed := invoice.ReadStatus(tx).Months[0].Documents; listed != 1 || totals.Documents != 1 {
			t.Errorf("the status counts %d documents and the totals %d, want Jane's invoice", listed, totals.Documents)
		}
		return nil
	})
	want := map[string]string{
		"invoiced": "10.00", "lines": "10.00", "spread": "10.00", "revenue of renew": "10.00", "gifts": "10.01", "gifts of create": "10.01", "closing": "10.01",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if rows := d.Write(invoice.Request{What: "rows"}); strings.Count(rows, ",gift\n") != 3 {
		t.Errorf("want two gifts and one refund marked in\n%s", rows)
	}
}

func TestMonthlyReportCountsDirectSales(t *testing.T) {
	d := newDesk(t)
	d.Now = registry.MonthOf(d.Now).End()
	d.settle()
	d.pays(d.Do("operator", "billing_request", `"names": ["one.example"], "years": 2`).GetPaymentRequest(), 2420)
	d.pays(d.Do("operator", "billing_request", `"names": ["new.example"], "registrant": "jane", "years": 3`).GetPaymentRequest(), 7260)
	d.Do("house", "domain_delete", `"name": "two.example"`)
	d.pays(d.asks("two"), 6050)
	var out strings.Builder
	d.Read(func(tx *store.ReadTx) error {
		return report.Write(t.Context(), tx, &report.Request{Kind: report.Transactions, TLD: "example", Month: registry.MonthOf(d.Now)}, &out)
	})
	rows, err := csv.NewReader(strings.NewReader(out.String())).ReadAll()
	logtest.Check(t, err)
	got := map[string]string{}
	for n, count := range rows[len(rows)-1] {
		if n > 1 && count != "0" {
			got[rows[0][n]] = count
		}
	}
	want := map[string]string{"total-domains": "3", "net-adds-3-yr": "1", "net-renews-2-yr": "1", "restored-domains": "1"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
