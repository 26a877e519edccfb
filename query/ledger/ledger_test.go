package ledger_test

import (
	"flag"
	"slices"
	"testing"
	"time"

	"cadastre/query/ledger"
	"cadastre/query/report"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
	"cadastre/test/size"
)

var ledgerRows = flag.Int("rows", 20_000, "rows of the ledger in the benchmark")

func start() time.Time { return time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC) }

// fillLedger has rows a step apart, seven to an entry: the odd ones take 1.00 from the registrar a,
// the even ones from b.
func fillLedger(t testing.TB, rows int, step time.Duration) *store.Store {
	st, err := store.Open(size.Of(store.InMemory, t.TempDir()))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = st.Close() })
	for n := 0; n < rows && err == nil; {
		err = st.Update(func(tx *store.Tx) error {
			tx.BeginEntry(uint64(n/7+1), 1)
			for end := min(rows, n+7); n < end; n++ {
				tx.PostLedger(store.LedgerRow{
					Kind: store.LedgerCreate, From: store.RegistrarAccount([]registry.RegistrarID{"a", "b"}[n%2]), To: store.AccountRevenue,
					Amount: money.Of(100), Currency: "EUR", At: start().Add(time.Duration(n) * step),
				})
			}
			tx.Keep()
			tx.EndEntry()
			return nil
		})
	}
	if err != nil {
		t.Fatal(err)
	}
	return st
}

func withAccount(t testing.TB, st *store.Store, fn func(*store.ReadTx, *ledger.Account)) {
	err := st.View(func(tx *store.ReadTx) error {
		var b ledger.Ledger
		for isComplete := false; !isComplete; {
			isComplete = b.ReadOn(tx, 100) // which ends within entries
		}
		fn(tx, b.Account(&registry.Registrar{ID: "a", Currency: "EUR"}))
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestBalanceAtAnyRowFromBothSides(t *testing.T) {
	withAccount(t, fillLedger(t, 1200, time.Minute), func(tx *store.ReadTx, a *ledger.Account) {
		for _, odd := range []uint64{1, 3, 7, 509, 511, 513, 1023, 1025, 1199} {
			var got []int64
			first := func(e *report.Entry) bool {
				got = append(got, e.Balance.Minor())
				return false
			}
			a.After(tx, odd-1, first)
			a.Before(tx, odd+1, 0, first)
			a.Before(tx, odd+2, store.LedgerCreate, first)
			a.Before(tx, odd+2, store.LedgerRefund, first) // reads nothing
			if want := -100 * int64(odd+1) / 2; !slices.Equal(got, []int64{want, want, want}) {
				t.Errorf("balances after row %d: %v, want %d", odd, got, want)
			}
		}
	})
}

func TestMonthsDaysAndPace(t *testing.T) {
	withAccount(t, fillLedger(t, 4*120, 6*time.Hour), func(_ *store.ReadTx, a *ledger.Account) { // 2.00 a day until 30 April
		january := report.MonthOf(start())
		for months, want := range map[int][2]int64{-1: {0, 0}, 1: {-31 * 200, -59 * 200}, 7: {-120 * 200, -120 * 200}} {
			if m := a.Month(january.Add(months)); [2]int64{m.Opening.Minor(), m.Closing.Minor()} != want {
				t.Errorf("%s: from %d to %d, want %v", m.Month, m.Opening.Minor(), m.Closing.Minor(), want)
			}
		}
		got := []int64{a.Closing(start().AddDate(0, 0, 49)).Minor(), a.DailySpend(start().AddDate(0, 0, 119)).Minor(), a.DailySpend(start().AddDate(0, 0, 134)).Minor(), int64(len(a.Days))}
		if want := []int64{-50 * 200, 200, 100, ledger.RetainedDays}; !slices.Equal(got, want) {
			t.Errorf("balance of the 50th day, pace at the end and 15 days later, days kept: %v, want %v", got, want)
		}
	})
}

// BenchmarkPartOfAStatement reads 200 entries from the middle of an account.
func BenchmarkPartOfAStatement(b *testing.B) {
	st := fillLedger(b, *ledgerRows, time.Second)
	begun := time.Now()
	withAccount(b, st, func(tx *store.ReadTx, a *ledger.Account) {
		addingUp := time.Since(begun)
		for b.Loop() {
			a.After(tx, a.Last/2, func(e *report.Entry) bool { return e.Number < a.Last/2+400 })
		}
		b.ReportMetric(addingUp.Seconds(), "s/start")
	})
}
