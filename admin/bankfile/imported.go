package bankfile

import (
	"fmt"
	"slices"

	"cadastre/fsm/billing"
	"cadastre/fsm/fsmpb"
	"cadastre/registry/money"
)

// adoptStoredIDs gives each row of a table the id under which it was imported before, if it was.
// That import may have had other options than this one: the balances or none, the account or none.
func (f *File) adoptStoredIDs(imported *billing.ImportedRows) {
	if imported == nil || len(imported.IDs) == 0 {
		return
	}
	isStored := map[string]bool{}
	for _, id := range imported.IDs {
		isStored[string(id)] = true
	}
	rowsOfDay := map[string][]int{}
	for n, p := range f.Import.GetPayments() {
		rowsOfDay[p.GetDay()] = append(rowsOfDay[p.GetDay()], n)
	}
	ids := newIdentities(f.payments)
	for day, rows := range rowsOfDay {
		isAdopted := map[int]bool{}
		adopt := func(n int, id []byte) {
			if isStored[string(id)] && !isAdopted[n] {
				isAdopted[n] = true
				f.Import.Payments[n].FullId = id
				f.Import.Payments[n].UnnamedId = nil
			}
		}
		for _, part := range listParts(filterDay(f.Import.GetDays(), day), filterDay(imported.Days, day)) {
			unnamed := f.computeIDs(ids, rows, "", part)
			for _, account := range imported.Accounts {
				named := f.computeIDs(ids, rows, account, part)
				for i, n := range rows {
					adopt(n, billing.BindRowID(unnamed[i], account))
					adopt(n, named[i])
				}
			}
		}
	}
}

// computeIDs returns the full ids that the rows of one day have with the given account and part.
func (f *File) computeIDs(ids *identities, rows []int, account, part string) (all [][]byte) {
	clear(ids.seen)
	for _, n := range rows {
		p := f.payments[n]
		p.namedAccount = account
		if !p.hasBalance {
			p.part = part
		}
		all = append(all, ids.fullID(&p))
	}
	return all
}

// listParts returns the values of payment.part with which the rows of a day may be stored. own has
// the day's balances in this file, if it has any, and stored has those of earlier imports.
//
// A row that was stored without balances stands for one payment only. For example, two exports of one
// day each have a rent of 55.00, and the first was imported without balances before. Once the first
// has brought its balances, the rent in the second is another payment.
func listParts(own, stored []*fsmpb.BankDay) (parts []string) {
	if len(own) == 0 {
		parts = append(parts, "")
		for _, day := range stored {
			parts = append(parts, formatPart(money.Of(day.GetOpeningMinor()).Thousandths()))
		}
		return parts
	}
	beginsElsewhere := func(day *fsmpb.BankDay) bool { return day.GetOpeningMinor() != own[0].GetOpeningMinor() }
	isSameExport := func(day *fsmpb.BankDay) bool {
		return !beginsElsewhere(day) && day.GetClosingMinor() == own[0].GetClosingMinor()
	}
	parts = append(parts, formatPart(money.Of(own[0].GetOpeningMinor()).Thousandths()))
	if !slices.ContainsFunc(stored, beginsElsewhere) || slices.ContainsFunc(stored, isSameExport) {
		parts = append(parts, "")
	}
	return parts
}

// formatPart returns the payment.part of a row whose day begins with the balance.
func formatPart(openingMilli int64) string { return fmt.Sprint(openingMilli) }

func filterDay(all []*fsmpb.BankDay, day string) []*fsmpb.BankDay {
	return slices.DeleteFunc(slices.Clone(all), func(other *fsmpb.BankDay) bool { return other.GetDay() != day })
}
