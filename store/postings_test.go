package store

import (
	"fmt"
	"testing"

	"cadastre/registry/money"
)

// withStatement returns a state whose first entry has a payment from each of the customers 1 to count.
func withStatement(t *testing.T, count uint64) *Store {
	t.Helper()
	st, err := Open(InMemory)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = st.Close() })
	err = st.Update(func(tx *Tx) error {
		tx.BeginEntry(1, 1)
		for n := range count {
			tx.PostLedger(LedgerRow{From: AccountCustomers, To: CreditAccount(n + 1), Amount: money.Of(100), Currency: "EUR", Text: fmt.Sprint("payment ", n+1)})
		}
		tx.EndEntry()
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return st
}

// TestRowOfStatementCostsARow counts allocations, of which each decoded row makes several.
func TestRowOfStatementCostsARow(t *testing.T) {
	const payments = 2000
	st := withStatement(t, payments)
	allocations := testing.AllocsPerRun(3, func() {
		err := st.View(func(tx *ReadTx) error {
			if row, found := tx.LedgerRow(1234); !found || row.Text != "payment 1234" {
				t.Errorf("row 1234 is %+v", row)
			}
			// The name of this account is the beginning of those of customers 170 to 179 and 1700 to 1799.
			if rows := tx.AccountRowsSince(CreditAccount(17), tx.Now()); len(rows) != 1 || rows[0].Number != 17 {
				t.Errorf("customer 17 has the rows %+v", rows)
			}
			return nil
		})
		if err != nil {
			t.Error(err)
		}
	})
	if allocations > payments/2 {
		t.Errorf("two rows of %d take %.0f allocations", payments, allocations)
	}
}

// TestRewrittenPostingsAreReadAnew changes a row that the transaction has read, as an erasure does.
func TestRewrittenPostingsAreReadAnew(t *testing.T) {
	for _, isArchived := range []bool{false, true} {
		err := withStatement(t, 3).Update(func(tx *Tx) error {
			tx.BeginEntry(2, 1)
			k := tablePostings.key().uint(3)
			value, _ := tx.get(k)
			if isArchived {
				tx.addToBlock([]storedRow{{key: k, value: value}}, new(blockBytes))
				tx.Keep()
			}
			want := func(when, text string) {
				if row, found := tx.LedgerRow(2); !found || row.Text != text {
					t.Errorf("%s (archived: %t), the row is %+v, want the text %q", when, isArchived, row, text)
				}
			}
			rows := decodePostings(3, value)
			rows[1].Text = "erased"
			want("at first", "payment 2")
			tx.set(k, encodePostings(rows))
			want("while the change is staged", "erased")
			tx.Drop()
			want("after it was dropped", "payment 2")
			tx.set(k, encodePostings(rows))
			tx.Keep()
			want("after it was kept", "erased")
			tx.EndEntry()
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}
