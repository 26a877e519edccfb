package report_test

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/query/report"
	"cadastre/registry"
	"cadastre/store"
)

var seeds = flag.Uint64("seeds", 1, "random registries that TestStoryYears reports on")

type cell struct{ month, tld, registrar, column string }

// rebuild makes the reports in another way than the package: totals by looking at the register as
// each month ends, charges from the ledger and the lengths of the grace periods, the rest from the
// history's times and statuses.
type rebuild struct {
	cells    map[cell]int
	balances map[cell]int64
	seen     map[string]int // what the run has covered
}

func monthOf(at time.Time) string { return at.UTC().Format("2006-01") }

func (r *rebuild) add(at time.Time, name string, registrar registry.RegistrarID, column string) {
	_, tld, _ := strings.Cut(name, ".")
	r.cells[cell{monthOf(at), tld, string(registrar), column}]++
	r.seen[column]++
}

func (r *rebuild) endMonth(tx *store.ReadTx, at time.Time) {
	used := map[[2]registry.DomainName]bool{}
	tx.EachDomain(func(d *registry.Domain) bool {
		r.add(at, string(d.Name), d.Sponsor, "total-domains")
		for _, name := range d.NameServers {
			if host, _ := tx.Host(name); !used[[2]registry.DomainName{d.TLD, name}] {
				used[[2]registry.DomainName{d.TLD, name}] = true
				r.add(at, string(d.Name), host.Sponsor, "total-nameservers")
			}
		}
		return true
	})
	for _, registrar := range tx.Registrars() {
		r.balances[cell{month: monthOf(at), registrar: string(registrar.ID)}] = tx.Balance(registrar.ID).Minor()
	}
}

func (r *rebuild) domain(tx *store.ReadTx, roid registry.ROID, ledger []store.LedgerRow) {
	var versions []*store.Version
	tx.History(roid, func(v *store.Version) bool { versions = append(versions, v); return true })
	first, last := versions[0], versions[len(versions)-1]
	rows := slices.DeleteFunc(slices.Clone(ledger), func(row store.LedgerRow) bool {
		return row.Object != first.Key || row.Index < first.Index || row.Index > last.Index
	})
	deleted := "deleted-domains-nograce"
	for i, row := range rows {
		refund := slices.IndexFunc(rows, func(o store.LedgerRow) bool { return o.Undoes == row.Number })
		if refund < 0 {
			r.charge(row, rows[i+1:], versions[slices.IndexFunc(versions, func(v *store.Version) bool { return v.Index == row.Index })])
			continue
		}
		if row.Kind == store.LedgerCreate {
			deleted = "deleted-domains-grace"
		}
		if monthOf(rows[refund].At) != monthOf(row.At) {
			r.seen[row.Kind.String()+" refunded in another month"]++
		}
	}
	for i, v := range versions[1:] {
		before := versions[i].Domain()
		switch {
		case v.Deleted:
			r.add(v.At, v.Key, before.Sponsor, deleted)
		case v.At.Equal(before.RestoreRequestedAt.Add(7 * day)):
			r.add(v.At, v.Key, before.Sponsor, "restored-noreport")
		case v.Domain().Transfer != nil && v.Domain().Transfer.Status.String() == "clientRejected" && v.Domain().Transfer.ActAt.Equal(v.At):
			r.add(v.At, v.Key, registry.RegistrarID(v.Actor), "transfer-losing-nacked")
			r.add(v.At, v.Key, before.Transfer.Requester, "transfer-gaining-nacked")
		}
	}
}

// charge counts a row that was never refunded; v is the version that came with it.
func (r *rebuild) charge(row store.LedgerRow, later []store.LedgerRow, v *store.Version) {
	payer, _ := row.From.Registrar()
	end := row.At.Add(5 * day)
	if row.Kind == store.LedgerAutoRen {
		end = row.At.Add(45 * day)
	}
	if v.Report != nil {
		end = row.At
		r.seen["renewed by a restore"]++
	}
	for _, next := range later {
		if next.Kind == store.LedgerTransfer && next.At.Before(end) {
			end = next.At
			r.seen["ended by a transfer"]++
		}
	}
	switch row.Kind {
	case store.LedgerCreate:
		r.add(end, row.Object, payer, fmt.Sprintf("net-adds-%d-yr", row.Years))
	case store.LedgerRenew, store.LedgerAutoRen:
		r.add(end, row.Object, payer, fmt.Sprintf("net-renews-%d-yr", row.Years))
	case store.LedgerTransfer:
		r.add(end, row.Object, payer, "transfer-gaining-successful")
		r.add(end, row.Object, v.Domain().Transfer.Losing, "transfer-losing-successful")
	case store.LedgerRestore:
		r.add(row.At, row.Object, payer, "restored-domains")
	}
}

// TestStoryYears compares every cell of every month over two years, of which the second has the
// automatic renewals.
func TestStoryYears(t *testing.T) {
	seen := map[string]int{}
	for seed := range *seeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			w, r := newWorld(t), &rebuild{cells: map[cell]int{}, balances: map[cell]int64{}, seen: seen}
			first := report.MonthOf(w.Now)
			names := liveYears(w, r, rand.New(rand.NewPCG(seed, 4)))
			w.View(func(tx *store.ReadTx) {
				var ledger []store.LedgerRow
				tx.EachLedgerRow(store.AccountRevenue, func(row *store.LedgerRow) bool { ledger = append(ledger, *row); return true })
				for _, name := range names {
					for _, roid := range tx.ROIDsOf(registry.KindDomain, name) {
						r.domain(tx, roid, ledger)
					}
				}
			})
			for month := first; month < report.MonthOf(w.Now); month++ {
				r.compare(w, month, "example")
				r.compare(w, month, "other")
				r.compareStatement(w, month, fmt.Sprint("reg-", 1+int(month)%3))
			}
		})
	}
	t.Log(seen)
	for _, what := range []string{
		"create refunded in another month", "renew refunded in another month", "auto-renew refunded in another month", "transfer refunded in another month",
		"renewed by a restore", "ended by a transfer", "restored-noreport", "transfer-gaining-nacked", "deleted-domains-grace", "deleted-domains-nograce", "net-adds-10-yr",
	} {
		if seen[what] == 0 {
			t.Errorf("it never happened: %s", what)
		}
	}
}

// liveYears has a few names at a time see much, most of it around the turn of a month, and comes
// back to them a year later.
func liveYears(w *world, r *rebuild, random *rand.Rand) []string {
	names := map[string]bool{}
	for range 24 {
		end := time.Date(w.Now.Year(), w.Now.Month()+1, 1, 0, 0, 0, 0, time.UTC)
		for {
			gap := 2 * time.Hour
			if w.Now.Day() > 3 && end.Sub(w.Now) > 4*day {
				gap = 2 * day
			}
			next := w.Now.Add(time.Second + time.Duration(random.Int64N(int64(gap))).Truncate(time.Millisecond))
			if !next.Before(end) {
				break
			}
			w.pass(next)
			n := random.IntN(1 + random.IntN(50))
			name := fmt.Sprintf("d%d-%d.%s", w.Now.Add(15*day).Month(), (n+w.Now.Year()%2*25)%50, []string{"example", "other"}[n%5/4])
			names[name] = true
			_ = w.act(random, name)
		}
		w.pass(end.Add(-time.Millisecond))
		w.View(func(tx *store.ReadTx) { r.endMonth(tx, w.Now) })
		w.pass(end)
	}
	w.Do("system", "tick", "")
	return slices.Collect(maps.Keys(names))
}

func (r *rebuild) compare(w *world, month report.Month, tld string) {
	rows := w.rows(report.Request{Kind: report.Transactions, TLD: registry.DomainName(tld), Month: month})
	if len(rows) != 5 || len(rows[0]) != 39 {
		w.T.Fatalf("want a header of 39 columns, three registrars and totals: %q", rows)
	}
	for i := 2; i < 39; i++ {
		sum := 0
		for _, row := range rows[1:] {
			want := r.cells[cell{month.String(), tld, "reg-" + row[1], rows[0][i]}]
			if sum += want; row[0] == "Totals" {
				want = sum
			}
			if row[i] != fmt.Sprint(want) {
				w.T.Errorf("%s, %s, %s: %s is %s, want %d", month, tld, row[0], rows[0][i], row[i], want)
			}
		}
	}
}

func (r *rebuild) compareStatement(w *world, month report.Month, id string) {
	balance := r.balances[cell{month: (month - 1).String(), registrar: id}]
	for _, row := range w.rows(report.Request{Kind: report.AccountStatement, Registrar: registry.RegistrarID(id), Month: month})[1:] {
		amount, _ := registry.ParseAmount(row[5], "EUR") // the balances have none
		if balance += amount; row[6] != registry.FormatAmount(balance, "EUR") {
			w.T.Fatalf("%s, %s: %q, want a balance of %d", month, id, row, balance)
		}
	}
	if want := r.balances[cell{month: month.String(), registrar: id}]; balance != want {
		w.T.Errorf("%s, %s: the statement ends at %d, the account held %d", month, id, balance, want)
	}
}
