package invoice_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// BenchmarkClose closes a month of 2000 registrars and a million ledger rows on disk, with a
// registration after each step. The time of a step and of its registration is what one takes
// that arrives at the worst moment. Raft is left out: a cluster adds one commit to each step.
func BenchmarkClose(b *testing.B) {
	const registrars, rows, rowsPerEntry = 2000, 1_000_000, 4
	id := func(n int) registry.RegistrarID { return registry.RegistrarID(fmt.Sprintf("reg-%04d", n)) }
	for b.Loop() {
		b.StopTimer()
		w, random := newWorld(b, b.TempDir()), rand.New(rand.NewPCG(1, 2))
		var creates []*fsmpb.Command
		for n := range registrars {
			creates = append(creates, w.command("operator", "registrar_create",
				`"id": %q, "roid": "R%d", "currency": "EUR", "tlds": ["example"], "credit_limit_minor": 100000000, "public": {"country_code": "NL"}`, id(n), n))
		}
		w.apply(creates...)
		for posted := 0; posted < rows; {
			check(b, w.store.Update(func(tx *store.Tx) error {
				for range 500 {
					w.index++
					tx.BeginEntry(w.index, 1)
					for range rowsPerEntry { // each registrar comes to some 45 lines
						years := 1 + random.Int64N(5)
						tx.PostLedger(store.LedgerRow{
							Kind: store.LedgerCreate + store.LedgerKind(random.IntN(3)), From: store.RegistrarAccount(id(random.IntN(registrars))), To: store.AccountRevenue,
							AmountMinor: 703 * years, Currency: "EUR", Object: fmt.Sprintf("n%d.example", posted), Years: uint32(years), At: w.now, PaysFrom: w.now.AddDate(0, random.IntN(3), 0),
						})
						posted++
					}
					tx.Keep()
					tx.EndEntry()
				}
				return nil
			}))
		}
		w.now = registry.MonthOf(w.now).End()
		var atRest, steps []time.Duration
		create := func() {
			w.must(string(id(0)), "domain_create", `"name": "new%d.example", "roid": "D", "period_years": 1`, w.index)
		}
		for range 1000 {
			began := time.Now()
			create()
			atRest = append(atRest, time.Since(began))
		}
		b.StartTimer()
		w.must("operator", "billing_close", `"month": "2026-01"`)
		for more := true; more; {
			began := time.Now()
			more = w.must("system", "tick", "").GetMoreDue()
			create()
			steps = append(steps, time.Since(began))
		}
		w.view(func(tx *store.ReadTx) error {
			if closed, _ := tx.ClosedMonth(registry.MonthOf(w.now).Add(-1)); closed.Invoices != registrars || closed.LastRow != rows {
				b.Errorf("closed %+v", closed)
			}
			return nil
		})
		b.ReportMetric(float64(len(steps)), "steps")
		for when, times := range map[string][]time.Duration{"at-rest": atRest, "behind-a-step": steps} {
			slices.Sort(times)
			for name, at := range map[string]int{"median": len(times) / 2, "p99": len(times) * 99 / 100, "longest": len(times) - 1} {
				b.ReportMetric(times[at].Seconds()*1000, "ms-"+name+"-create-"+when)
			}
		}
	}
}
