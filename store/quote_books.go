package store

import (
	"slices"
	"strconv"
	"strings"

	"cadastre/registry"
)

// An erasure changes no amount, date or reference in the books. It takes a person's values out of the
// reason for a booking, unless an issued invoice or credit note prints that reason.

// tableLedgerText indexes the ledger rows that have a reason, so that a search can skip the many
// rows that have none.
const tableLedgerText table = 0x7d // number of a ledger row that has a text

// TaskLedgerTexts indexes the ledger rows from before registry.LevelAllTexts. Its cursor is the
// first key in tablePostings that is not indexed yet, without the byte of the table.
const TaskLedgerTexts TaskKind = 118

// ledgerTextsBudget is how many ledger rows one tick indexes: some milliseconds' worth.
const ledgerTextsBudget = 5000

func (tx *Tx) indexLedgerText(row *LedgerRow) {
	if row.Text != "" && tx.FeatureLevel() >= registry.LevelAllTexts {
		tx.set(tableLedgerText.key().uint(row.Number), nil)
	}
}

// BeginLedgerTexts starts the task with which ticks index the ledger rows that exist so far.
func (tx *Tx) BeginLedgerTexts() {
	if tx.LedgerLength() > 0 {
		tx.PutTask(TaskLedgerTexts, "", "")
	}
}

// BackfillLedgerTexts does one step of TaskLedgerTexts.
func (tx *Tx) BackfillLedgerTexts() {
	cursor, found := tx.Task(TaskLedgerTexts, "")
	if !found {
		return
	}
	seen := 0
	next := ""
	tx.scan(tablePostings.key(), tablePostings.key().tail(cursor), func(rest, value []byte) bool {
		if seen >= ledgerTextsBudget {
			next = string(rest)
			return false
		}
		rows := decodePostings(decodeUint("postings of an entry", rest), value)
		for i := range rows {
			tx.indexLedgerText(&rows[i])
		}
		seen += len(rows)
		return true
	})
	if next == "" {
		tx.EndTask(TaskLedgerTexts, "")
		return
	}
	tx.PutTask(TaskLedgerTexts, "", next)
}

// unindexedPostings searches the ledger rows that tableLedgerText does not have yet. It must run
// before the search of that index, which covers the rows that unindexedPostings skips.
func (s *search) unindexedPostings(from string) (next string, isDone bool) {
	cursor, found := s.tx.Task(TaskLedgerTexts, "")
	if !found {
		return "", true
	}
	return s.rows(tablePostings.key(), s.postings)(max(from, cursor))
}

// indexedPostings searches the postings to which a row of tableLedgerText points. It finds no
// postings for a row of the current log entry, but such a row is later than the erasure.
func (s *search) indexedPostings(k key, _ []byte) {
	var postings storedRow
	*s.budget -= costScan
	s.tx.scan(tablePostings.key(), tablePostings.key().bytes(k[1:]), func(rest, value []byte) bool {
		postings = storedRow{key: tablePostings.key().bytes(rest), value: slices.Clone(value)}
		return false
	})
	if postings.key != nil {
		s.postings(postings.key, postings.value)
	}
}

func (s *search) postings(k key, value []byte) {
	rows := decodePostings(decodeUint("postings of an entry", k[1:]), value)
	isChanged := false
	for i := range rows {
		isChanged = s.booking(&rows[i]) || isChanged
	}
	if isChanged {
		s.write.set(k, encodePostings(rows))
	}
}

// booking redacts a ledger row together with its line in a closed month, and reports whether the row
// is to be written.
func (s *search) booking(row *LedgerRow) bool {
	r := s.redaction()
	redacted := row.Text
	r.Words(&redacted)
	registrar, _ := row.Registrar()
	// A row with an invoice has the text of its credit note, and the search finds the credit note
	// separately.
	if row.Invoice != "" || !s.takes(r, Quote{Kind: QuoteBooking, Subject: string(registrar), At: row.At}, neverRelated) {
		return false
	}
	own, _ := s.tx.LineOf(row, s.tx.Calendar().MonthOf(row.At))
	if value, isSummed := s.tx.get(own.key()); isSummed && own.Row != 0 {
		account, _ := s.tx.AccountMonth(registrar, row.Currency, own.Month)
		if invoice, isIssued := s.tx.InvoiceAt(account.Invoice); isIssued {
			s.leave(LeftInInvoice, invoice.Number)
			return false
		}
		line := readValue("billing line", value, billingLineFields)
		line.Text = redacted
		s.write.set(own.key(), writeRow(&line, billingLineFields))
	}
	row.Text = redacted
	return true
}

func (s *search) creditNote(_ key, value []byte) {
	note := decodeInvoice(value)
	r := s.redaction()
	r.Words(&note.Text)
	sale := note.Direct
	if sale != nil && s.hasFollowers && s.values.Redact(buyerText(sale)) != buyerText(sale) {
		s.passOn(string(sale.Customer))
	}
	if sale != nil && sale.Customer != "" && sale.Customer == s.roid {
		r.texts = append(r.texts, buyerText(sale))
		if s.takes(r, Quote{Kind: QuoteBooking, Subject: note.Number, At: note.IssuedAt}, func() bool { return true }) {
			s.leave(LeftInInvoice, note.Number)
		}
		return
	}
	if s.takes(r, Quote{Kind: QuoteBooking, Subject: string(note.Registrar), At: note.IssuedAt}, neverRelated) {
		s.leave(LeftInInvoice, note.Number)
	}
}

func buyerText(sale *DirectSale) string {
	return strings.Join(slices.Concat([]string{sale.Buyer.Name}, sale.Buyer.Street, []string{sale.Buyer.PostalCode, sale.Buyer.City}), ", ")
}

// waitingPayment searches a bank payment that waits for staff, but does not change it. Staff need
// the payer to assign or return the money, and either decision removes the texts.
func (s *search) waitingPayment(k key, _ []byte) {
	payment, found := s.tx.BankPayment(decodeUint("waiting payment", k[1:]))
	if !found {
		return
	}
	r := s.redaction()
	number := strconv.FormatUint(payment.Number, 10)
	r.Words(&payment.Payer)
	r.Words(&payment.Text)
	if s.takes(r, Quote{Kind: QuoteBankPayment, Subject: number, At: payment.Day}, neverRelated) {
		s.leave(LeftInPayment, number)
	}
}
