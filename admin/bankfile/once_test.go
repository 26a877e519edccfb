package bankfile_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/admin/bankfile"
	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/size"
)

// The bank books on every third day up to the one before today.
const firstBankDay, lastBankDay = 10, 19

func january(day int) string { return fmt.Sprintf("2027-01-%02d", day) }

// history is what happened on a bank account, by day.
type history [][]bankEntry

// randomHistory has few amounts and payers, so that many payments look alike. One may be returned on the last day.
func randomHistory(r *rand.Rand, leastMinor int64) (h history) {
	style, n := r.IntN(4), 0 // which references the bank gives
	for day := range 4 {
		var entries []bankEntry
		for range 1 + r.IntN(4) {
			n++
			e := bankEntry{day: january(firstBankDay + day*3)}
			if style&1 != 0 {
				e.reference = fmt.Sprint("E-", n)
			}
			to := []registry.RegistrarID{regA, regB}[r.IntN(2)]
			for part := range []int{1, 1, 1, 2, 3}[r.IntN(5)] {
				t := transfer{minor: registry.Times(leastMinor, int64(1+r.IntN(4))), to: to, isQuoted: r.IntN(5) > 0}
				if style&2 != 0 {
					t.reference = fmt.Sprint("T-", n, "-", part)
				}
				e.parts = append(e.parts, t)
			}
			entries = append(entries, e)
		}
		h = append(h, entries)
	}
	if e := h[r.IntN(len(h))][0]; len(e.parts) == 1 {
		returned := e.parts[0]
		returned.minor = -returned.minor
		h[len(h)-1] = append(h[len(h)-1], bankEntry{january(lastBankDay), e.reference, []transfer{returned}})
	}
	return h
}

type bankFile struct {
	text    string
	options bankfile.Options
}

func (f *bankFile) changeCurrency(currency string) {
	f.text = strings.ReplaceAll(f.text, "EUR", currency)
	if f.options.Currency != "" && f.options.Currency != currency {
		f.options.Currency, f.options.DecimalMark = currency, "point"
	}
}

// files writes some days as one statement, as its pages, or as tables.
func (h history) files(r *rand.Rand, from, to int) (files []bankFile) {
	opening, entries := sumOf(slices.Concat(h[:from]...)), slices.Concat(h[from:to]...)
	format, size, columns := r.IntN(3), len(entries), r.IntN(4)
	if r.IntN(2) == 0 {
		size = 1 + r.IntN(3)
	}
	pages := slices.Collect(slices.Chunk(entries, size))
	for i, page := range pages {
		var file bankFile
		if format == 0 {
			file.text, file.options = tableOf(opening, page, columns&1 != 0, columns&2 != 0)
		} else {
			s := camtStatement{id: fmt.Sprint("S", from, to), opening: opening, entries: page, hidesParts: format == 2 && columns == 0}
			if len(pages) > 1 {
				s.page, s.pages = i+1, len(pages)
			}
			file.text = camtOf(s)
		}
		files, opening = append(files, file), registry.Sum(opening, sumOf(page))
	}
	return files
}

// overlapping writes one file with several statements, each of any days.
func (h history) overlapping(r *rand.Rand) bankFile {
	var statements []camtStatement
	for range 2 + r.IntN(2) {
		from := r.IntN(len(h))
		to := from + 1 + r.IntN(len(h)-from)
		opening, entries := sumOf(slices.Concat(h[:from]...)), slices.Concat(h[from:to]...)
		statements = append(statements, camtStatement{id: fmt.Sprint("S", from, to), opening: opening, entries: entries})
	}
	return bankFile{text: camtOf(statements...)}
}

// bookCarelessly books an entry by hand, with a day that may be one off or left out, and without a look
// at the ledger. The registry refuses it if a file has booked it.
func (w *books) bookCarelessly(r *rand.Rand, e bankEntry) {
	day, err := time.Parse(time.DateOnly, e.day)
	w.must(err)
	given, to := january(day.Day()-1+r.IntN(3)), e.parts[0].to
	if day.Day() == lastBankDay && r.IntN(2) == 0 {
		given = ""
	}
	if e.minor() > 0 {
		_ = w.byHand(to, e.minor(), []string{"", e.reference, "own number " + e.reference}[r.IntN(3)], given)
		return
	}
	var paid uint64
	w.View(func(tx *store.ReadTx) {
		tx.EachLedgerRow(store.RegistrarAccount(to), func(row *store.LedgerRow) bool {
			if row.From == store.AccountBank && row.Amount.Minor() == -e.minor() {
				paid = row.Number
			}
			return paid == 0
		})
	})
	if paid != 0 {
		_ = w.reverse(to, paid, given, 0)
	}
}

// TestEachTransferIsBookedOnce imports the same transfers in several forms and in any order, books some
// by hand before or after that, and assigns whatever the registry lets a careless person assign.
func TestEachTransferIsBookedOnce(t *testing.T) {
	for seed := range size.Of[uint64](9, 80) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			r := rand.New(rand.NewPCG(seed, 0))
			currency, least := "EUR", int64(100_00)
			if seed%3 == 0 {
				currency, least = "KWD", registry.FromThousandths(100_005)
			}
			h, w := randomHistory(r, least), newBooksIn(t, registry.MaxFeatureLevel, currency)
			files := h.files(r, 0, len(h))
			for range r.IntN(4) {
				from := r.IntN(len(h))
				files = append(files, h.files(r, from, from+1+r.IntN(len(h)-from))...)
			}
			files = append(files, h.overlapping(r), files[r.IntN(len(files))], files[r.IntN(len(files))])
			for i := range files {
				files[i].changeCurrency(currency)
			}
			r.Shuffle(len(files), func(i, j int) { files[i], files[j] = files[j], files[i] })
			all := slices.Concat(h...)
			unbooked := r.Perm(len(all))
			for _, file := range files {
				for len(unbooked) > 0 && r.IntN(2) == 0 {
					w.bookCarelessly(r, all[unbooked[0]])
					unbooked = unbooked[1:]
				}
				w.mustImport(file.text, file.options)
				if r.IntN(3) == 0 {
					w.assignCarelessly(r)
				}
				w.wantNothingTwice(all)
			}
			w.wantNothingLost(all)
			for _, i := range unbooked {
				w.bookCarelessly(r, all[i])
			}
			w.assignCarelessly(r)
			w.wantNothingTwice(all)
			for _, file := range files {
				if plan := w.mustImport(file.text, file.options); plan.HasNews() {
					t.Fatalf("the second import of a file has news: %+v\n%s", plan, file.text)
				}
			}
		})
	}
}

// assignCarelessly tries to book each waiting payment to its payer, without a look at the ledger.
func (w *books) assignCarelessly(r *rand.Rand) {
	waiting := w.payments(true)
	for _, i := range r.Perm(len(waiting)) {
		_ = w.assign(waiting[i].Number, payerOf(waiting[i]), 0) // refused if it may be booked
	}
}

// payerOf reads the payer's name, which a batch without details has in its text.
func payerOf(p invoice.BankPayment) registry.RegistrarID {
	return registry.RegistrarID(strings.TrimPrefix(cmp.Or(p.Payer, p.Text), "Payer "))
}

// sumKey keeps apart what a registrar paid on each of the bank's days, and what was returned to it.
func sumKey(day string, id registry.RegistrarID, minor int64) string {
	if minor < 0 {
		day = "returned to"
	}
	return day + " " + string(id)
}

// bookedOn sums the ledger by registrar and the nearest of the bank's days.
func (w *books) bookedOn() map[string]int64 {
	sums := map[string]int64{}
	w.View(func(tx *store.ReadTx) {
		tx.EachLedgerRow(store.AccountBank, func(row *store.LedgerRow) bool {
			id, _ := row.Registrar()
			day, minor := cmp.Or(row.BookedOn, row.At).UTC().Day(), row.Amount.Minor()
			if row.To == store.AccountBank {
				minor = -minor
			}
			key := sumKey(january(firstBankDay+(day-firstBankDay+1)/3*3), id, minor)
			sums[key] = registry.Sum(sums[key], row.Amount.Minor())
			return true
		})
	})
	return sums
}

func paidOn(all []bankEntry) map[string]int64 {
	sums := map[string]int64{}
	for _, e := range all {
		key := sumKey(e.day, e.parts[0].to, e.minor())
		sums[key] = registry.Sum(sums[key], max(e.minor(), -e.minor()))
	}
	return sums
}

func (w *books) wantNothingTwice(all []bankEntry) {
	w.T.Helper()
	paid := paidOn(all)
	for key, minor := range w.bookedOn() {
		if registry.IsMore(minor, paid[key]) {
			w.T.Fatalf("%s: %d are booked, and %d were paid\n%+v\n%+v", key, minor, paid[key], all, w.payments(false))
		}
	}
}

// wantNothingLost wants all that is not in the ledger in the queue, and no statement missed.
func (w *books) wantNothingLost(all []bankEntry) {
	w.T.Helper()
	seen := w.bookedOn()
	for _, p := range w.payments(true) {
		key := sumKey(p.Day, payerOf(p), p.Value().Minor())
		seen[key] = registry.Sum(seen[key], max(p.Value().Minor(), p.Value().Neg().Minor()))
	}
	for key, minor := range paidOn(all) {
		if registry.IsLess(seen[key], minor) {
			w.T.Fatalf("%s: %d were paid, and only %d are booked or wait\n%+v\n%+v", key, minor, seen[key], all, w.payments(false))
		}
	}
	if gaps := w.missing(); len(gaps) > 0 {
		w.T.Fatalf("all statements are there, but: %q\n%+v", gaps, all)
	}
}
