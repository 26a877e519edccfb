package customers

import (
	"regexp"
	"slices"
	"time"
)

// Sales between the backup and the restore. The same payments may buy the names in another way afterwards:
// one that was deleted in that time is now renewed instead of restored. Its first invoice is then left without a sale.

// lostSaleDays is how long staff are told of an invoice without a sale.
const lostSaleDays = 180

// lostInvoice keeps its month, while its charge is booked in the month in which its sale is repeated.
type lostInvoice struct {
	document
	// items are what its request sold after the backup.
	items     []item
	lacksSale bool
	lastMonth string
	uncharged amount
}

// lostTerm is what a customer had bought after the backup, and has not got again yet.
type lostTerm struct {
	holder  *person
	name    string
	endYear int
}

// isTimeForBackup waits up to a month for a payment that is on its way, so that the restore has a sale to lose.
func (s *story) isTimeForBackup(earliest time.Time) bool {
	isOnItsWay := func(e *entry) bool {
		return e.kind == "payment" && e.state == "bank" && e.account == &s.bank.main && !e.isUnclear
	}
	if slices.ContainsFunc(s.bank.entries, isOnItsWay) {
		return s.now.After(earliest)
	}
	return s.now.After(earliest.Add(30 * day))
}

// noteLostSales takes the documents that the restored registry still has.
func (s *story) noteLostSales(kept []document) {
	for _, number := range sortedKeys(s.documents) {
		d := s.documents[number]
		if slices.ContainsFunc(kept, func(k document) bool { return k.Number == number }) {
			continue
		}
		items := slices.DeleteFunc(slices.Clone(s.sold[d.Request]), func(i item) bool {
			return slices.Contains(s.soldInBackup[d.Request], i)
		})
		s.lostInvoices[number] = &lostInvoice{document: d, items: items, lacksSale: true, uncharged: d.Net}
		s.note("invoices lost", number, s.owners[d.Request], d.Total, items)
		for _, i := range items {
			s.lostTerms = append(s.lostTerms, lostTerm{s.owners[d.Request], i.Name, s.names[i.Name].expires.Year()})
		}
	}
}

func (s *story) lacksSale(number string) bool {
	lost := s.lostInvoices[number]
	return lost != nil && lost.lacksSale
}

// readLostSales takes each lost invoice as repeated that staff are not told to cancel. The other audits then require its sale.
func (s *story) readLostSales() {
	if !slices.ContainsFunc(sortedKeys(s.lostInvoices), s.lacksSale) {
		return
	}
	warning := regexp.MustCompile(`lost the direct sales on[^.]*`).FindString(s.MustCLI("billing", "status", "--json"))
	named := regexp.MustCompile(`INV-\d+`).FindAllString(warning, -1)
	for _, number := range named {
		s.hold(s.lacksSale(number), "staff are told to cancel %s of %v, which has its sale", number, s.owners[s.documents[number].Request])
	}
	for number, lost := range s.lostInvoices {
		isTold := s.today().Sub(lost.IssuedOn.Time) < (lostSaleDays-1)*day // the books' day may differ by one
		if lost.lacksSale && isTold && !slices.Contains(named, number) {
			lost.lacksSale = false
			lost.lastMonth = s.today().Format("2006-01")
			delete(s.documents, number) // it may have another request now
			s.counts["lost sales repeated"]++
		}
	}
}

// auditNewInvoice requires that a sale which is repeated for the same total gets no second invoice.
func (s *story) auditNewInvoice(d document) {
	p := s.owners[d.Request]
	for _, lost := range s.lostInvoices {
		if !lost.lacksSale || d.Number <= lost.Number || s.lostInvoices[d.Number] != nil || d.Total != lost.Total {
			continue
		}
		isInTime := d.IssuedOn.Sub(lost.IssuedOn.Time) < lostSaleDays*day
		hasSameNames := slices.EqualFunc(s.sold[d.Request], lost.items, func(a, b item) bool { return a.Name == b.Name })
		isRepeated := d.Request == lost.Request || (isInTime && hasSameNames && p == s.owners[lost.Request])
		s.hold(!isRepeated, "%v has both %s and %s for one sale", p, lost.Number, d.Number)
	}
}

// auditLostTerms requires that a name which was sold after the backup is its buyer's, and alive until it has that term again.
func (s *story) auditLostTerms() {
	s.lostTerms = slices.DeleteFunc(s.lostTerms, func(term lostTerm) bool {
		n := s.names[term.name]
		s.hold(n != nil && n.holder == term.holder && !n.isDeleted, "the restore has cost %v the name %s", term.holder, term.name)
		return n.expires.Year() >= term.endYear
	})
}

// taxWithoutSale is what the house registrar bears until those invoices are cancelled, since their tax is booked again.
func (s *story) taxWithoutSale() (tax amount) {
	for _, lost := range s.lostInvoices {
		if lost.lacksSale {
			tax += lost.Tax
		}
	}
	return tax
}

// auditLostCharge takes what the rows of a closed month charge for a lost invoice.
func (s *story) auditLostCharge(lost *lostInvoice, month string, charged amount) {
	if lost.lacksSale {
		s.hold(charged == 0, "%s: %s has no sale, and rows of %d", month, lost.Number, charged)
		return
	}
	lost.uncharged -= charged
	s.hold(month < lost.lastMonth || lost.uncharged == 0, "%s: the rows of %s lack %d after the restore", month, lost.Number, lost.uncharged)
}
