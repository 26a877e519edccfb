package report

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"time"

	"cadastre/query/listing"
	"cadastre/registry"
	"cadastre/store"
)

// AbuseFigures sum up the abuse reports that came in one month about the names of one registrar.
type AbuseFigures struct {
	Registrar registry.RegistrarID
	Reports   int
	// Names counts the distinct names that were reported.
	Names int
	// ByCategory and ByState count the reports. ByState goes by the state that a report has now.
	ByCategory, ByState map[string]int
	// MedianWait is the median time from receipt to decision among the decided reports.
	MedianWait time.Duration

	names map[registry.DomainName]bool
	waits []time.Duration
}

// MedianHours returns MedianWait as a text, "" if no report is decided.
func (f *AbuseFigures) MedianHours() string {
	if len(f.waits) == 0 {
		return ""
	}
	return fmt.Sprintf("%.1f", f.MedianWait.Hours())
}

// AbuseByRegistrar returns the figures of a month, the registrar with most reports first. An empty
// TLD stands for all.
func AbuseByRegistrar(tx *store.ReadTx, tld registry.DomainName, month Month) []*AbuseFigures {
	figures := map[registry.RegistrarID]*AbuseFigures{}
	add := func(r *registry.AbuseReport) bool {
		if !r.ReceivedAt.Before(month.End()) {
			return false
		}
		if tld != "" && r.Name.Parent() != tld {
			return true
		}
		f := figures[r.Registrar]
		if f == nil {
			f = &AbuseFigures{Registrar: r.Registrar, ByCategory: map[string]int{}, ByState: map[string]int{}, names: map[registry.DomainName]bool{}}
			figures[r.Registrar] = f
		}
		f.Reports++
		f.ByCategory[r.Category]++
		f.ByState[r.State()]++
		f.names[r.Name] = true
		if r.Decision != "" {
			f.waits = append(f.waits, r.DecidedAt.Sub(r.ReceivedAt))
		}
		return true
	}
	before := (&registry.AbuseReport{ReceivedAt: month.Begin()}).Cursor()
	tx.EachAbuseReport(false, before, add)
	tx.EachAbuseReport(true, before, add)
	for _, f := range figures {
		f.Names = len(f.names)
		slices.Sort(f.waits)
		if len(f.waits) > 0 {
			f.MedianWait = (f.waits[(len(f.waits)-1)/2] + f.waits[len(f.waits)/2]) / 2
		}
	}
	return slices.SortedFunc(maps.Values(figures), func(a, b *AbuseFigures) int {
		return cmp.Or(b.Reports-a.Reports, cmp.Compare(a.Registrar, b.Registrar))
	})
}

func writeAbuse(tx *store.ReadTx, r *Request, w io.Writer) error {
	categories := registry.AbuseCategories()
	states := append([]string{registry.AbuseOpen}, registry.AbuseDecisions()...)
	rows := [][]string{slices.Concat([]string{"registrar", "reports", "names"}, categories, states, []string{"median-hours-to-decision"})}
	for _, f := range AbuseByRegistrar(tx, r.TLD, r.Month) {
		row := []string{listing.Inert(string(f.Registrar)), strconv.Itoa(f.Reports), strconv.Itoa(f.Names)}
		for _, category := range categories {
			row = append(row, strconv.Itoa(f.ByCategory[category]))
		}
		for _, state := range states {
			row = append(row, strconv.Itoa(f.ByState[state]))
		}
		rows = append(rows, append(row, f.MedianHours()))
	}
	return writeRows(w, rows)
}
