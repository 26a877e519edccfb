package report

import (
	"bytes"
	"context"
	"encoding/csv"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// maxYears is the longest period that has a column.
const maxYears = 10

// column is the index of a count in a line of the transactions report.
type column int

const (
	totalDomains column = iota
	totalNameServers
	netAdds   // the column for one year; the columns for longer periods follow
	netRenews = netAdds + maxYears
)

// The blank names are columns that stay zero: the registry keeps no disputes about transfers, and
// grants no exemptions from the limit of refunds.
const (
	gainingSuccessful column = netRenews + maxYears + iota
	gainingNacked
	losingSuccessful
	losingNacked
	_
	_
	_
	deletedGrace
	deletedNoGrace
	restored
	restoredNoReport
	_
	_
	_
	attemptedAdds
	columnCount
)

func transactionsHeader() []byte {
	header := []byte("registrar-name,iana-id,total-domains,total-nameservers,")
	for _, what := range []string{"adds", "renews"} {
		for years := 1; years <= maxYears; years++ {
			header = fmt.Appendf(header, "net-%s-%d-yr,", what, years)
		}
	}
	return append(header, "transfer-gaining-successful,transfer-gaining-nacked,transfer-losing-successful,transfer-losing-nacked,"+
		"transfer-disputed-won,transfer-disputed-lost,transfer-disputed-nodecision,deleted-domains-grace,deleted-domains-nograce,"+
		"restored-domains,restored-noreport,agp-exemption-requests,agp-exemptions-granted,agp-exempted-domains,attempted-adds\r\n"...)
}

// tally is a report of transactions that is being made.
type tally struct {
	tx         *store.ReadTx
	begin, end time.Time
	lines      map[registry.RegistrarID]*[columnCount]uint64
}

func (t *tally) line(id registry.RegistrarID) *[columnCount]uint64 {
	if t.lines[id] == nil {
		t.lines[id] = new([columnCount]uint64)
	}
	return t.lines[id]
}

// writeTransactions writes the transactions report. It walks over all names and hosts, because the
// report counts the distinct name servers in use. Keeping a counter of those in the state would
// slow down every create.
func writeTransactions(ctx context.Context, tx *store.ReadTx, r *Request, end time.Time, w io.Writer) (err error) {
	t := &tally{tx: tx, begin: r.Month.Begin(), end: end, lines: map[registry.RegistrarID]*[columnCount]uint64{}}
	servers := newNameServers(r.Dir)
	defer servers.sorter.Remove()
	tx.Before(t.begin).EachDomainVersions(r.TLD, func(versions store.Life) bool {
		if d := t.countDomain(versions); d != nil && d.WasRegistered() {
			t.line(d.Sponsor)[totalDomains]++
			err = servers.add(d)
		}
		if err == nil {
			err = ctx.Err()
		}
		return err == nil
	})
	if err != nil {
		return err
	}
	t.countDirectSales(r.TLD)
	past := tx.Before(end)
	if err := servers.each(ctx, past, func(sponsor registry.RegistrarID) { t.line(sponsor)[totalNameServers]++ }); err != nil {
		return err
	}
	tx.EachActivity(r.TLD, t.begin, func(activity registry.Activity, by registry.RegistrarID, count uint64) {
		if activity == registry.ActivityDomainCreate {
			t.line(by)[attemptedAdds] += count
		}
	})
	_, err = w.Write(t.csv(r.TLD, past.Registrars()))
	return err
}

// csv returns the report, with a line for each registrar that is allowed in the TLD or has
// something to report there. ICANN compares the registrars' names with IANA's, so no name is
// altered to make it safe for spreadsheets.
func (t *tally) csv(tld registry.DomainName, registrars []*registry.Registrar) []byte {
	out := transactionsHeader()
	var totals [columnCount]uint64
	for _, registrar := range registrars {
		if t.lines[registrar.ID] == nil && !slices.Contains(registrar.TLDs, tld) {
			continue
		}
		line := t.line(registrar.ID)
		for i, count := range line {
			totals[i] += count
		}
		// take the present IANA ID, so that a wrong one, for which ICANN refuses the report, can be
		// corrected
		present, _ := t.tx.Registrar(registrar.ID)
		out = fmt.Appendf(out, `"%s",%s`, strings.ReplaceAll(registrar.Name, `"`, `""`), unlessZero(uint64(present.IANAID)))
		out = appendCounts(out, line[:])
	}
	return appendCounts(append(out, "Totals,"...), totals[:])
}

// Unnumbered returns the names of the registrars that have no IANA ID in a transactions report.
func Unnumbered(transactions []byte) (names []string) {
	// tally.csv wrote the report, so it is valid
	rows, _ := csv.NewReader(bytes.NewReader(transactions)).ReadAll()
	for i, row := range rows {
		if isTotal := i == len(rows)-1; row[1] == "" && !isTotal {
			names = append(names, row[0])
		}
	}
	return names
}
