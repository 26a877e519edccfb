package store

import "bytes"

// postings are the ledger rows of one entry as they are stored. A bank statement makes thousands,
// so a row is decoded only when it is asked for. They never change.
type postings struct {
	// last is the number of the last row.
	last  uint64
	value []byte
	rows  []postingParts
}

// postingParts says where in the value a row has the fields that it shares with its neighbours, and
// its own.
type postingParts struct{ common, own span }

type span struct{ from, to uint32 }

func newPostings(last uint64, value []byte) *postings {
	p := &postings{last: last, value: value, rows: make([]postingParts, 0, countFields(value, fieldPackedItem))}
	var common span
	decodeRow("postings of an entry", value, func(d *decoder) {
		for d.next() {
			end := len(value) - len(d.b)
			field := span{uint32(end - len(d.raw)), uint32(end)}
			switch d.num {
			case fieldPackedCommon:
				common = field
			case fieldPackedItem:
				p.rows = append(p.rows, postingParts{common, field})
			default:
				d.unknown()
			}
		}
	})
	return p
}

// first returns the number of the first row.
func (p *postings) first() uint64 { return p.last + 1 - uint64(len(p.rows)) }

func (p *postings) part(s span) []byte { return p.value[s.from:s.to] }

// after calls fn for the rows whose number is greater than number, the oldest first, and reports
// whether fn always returned true. Unless account is "", it leaves out the rows of other accounts.
func (p *postings) after(number uint64, account Account, fn func(*LedgerRow) bool) bool {
	r := p.reader(account)
	for n := max(min(number, p.last)+1, p.first()); n <= p.last; n++ {
		if row := r.row(n); row != nil && !fn(row) {
			return false
		}
	}
	return true
}

// before is like after, for the rows whose number is less than number, the newest first.
func (p *postings) before(number uint64, account Account, fn func(*LedgerRow) bool) bool {
	r := p.reader(account)
	for end := min(number, p.last+1); end > p.first(); end-- {
		if row := r.row(end - 1); row != nil && !fn(row) {
			return false
		}
	}
	return true
}

// postingsReader decodes rows of one entry, for one goroutine.
type postingsReader struct {
	*postings
	account []byte
	fields  *fields
	// common has the fields that are stored at commonPart.
	common     LedgerRow
	commonPart span
}

func (p *postings) reader(account Account) *postingsReader {
	return &postingsReader{postings: p, account: []byte(account), fields: newReader(decoder{})}
}

// row returns the row with a number that the entry has, or nil if it is not of the reader's account.
func (r *postingsReader) row(number uint64) *LedgerRow {
	parts := r.rows[number-r.first()]
	if parts.common != r.commonPart {
		// Both accounts are among the common fields, and looking for a text costs far less than decoding.
		if !bytes.Contains(r.part(parts.common), r.account) {
			return nil
		}
		r.common, r.commonPart = LedgerRow{}, parts.common
		r.read(parts.common, &r.common)
	}
	if len(r.account) > 0 && string(r.common.From) != string(r.account) && string(r.common.To) != string(r.account) {
		return nil
	}
	row := new(r.common)
	r.read(parts.own, row)
	row.Number = number
	return row
}

func (r *postingsReader) read(part span, row *LedgerRow) {
	*r.fields.in = decoder{b: r.part(part)}
	readAll(r.fields, row, ledgerFields)
	r.fields.in.end("postings of an entry")
}

func decodePostings(last uint64, value []byte) []LedgerRow {
	p := newPostings(last, value)
	rows := make([]LedgerRow, 0, len(p.rows))
	p.after(0, "", func(row *LedgerRow) bool {
		rows = append(rows, *row)
		return true
	})
	return rows
}

// postingsWith returns the stored postings that have the row with the number, nil if there are none.
func (tx *ReadTx) postingsWith(number uint64) (p *postings) {
	if kept, found := tx.postings.find(number); found && !tx.changesPast() {
		tx.recordRead()
		return kept
	}
	tx.scan(tablePostings.key(), tablePostings.key().uint(number), func(rest, value []byte) bool {
		p = newPostings(decodeUint("postings of an entry", rest), value)
		return false
	})
	if p == nil || number < p.first() {
		return nil
	}
	if !tx.changesPast() {
		const bytesOfParts = 16
		size := max(len(p.value), blockBytes) + bytesOfParts*len(p.rows) // a value may hold on to its whole block
		tx.postings.keep(p.first(), p.last, p, size)
	}
	return p
}

// LedgerRow returns the row with the number. The caller may change it.
func (tx *ReadTx) LedgerRow(number uint64) (row *LedgerRow, found bool) {
	if tx.cache != nil {
		if row := tx.cache.packed.posting(number); row != nil {
			return row, true
		}
	}
	p := tx.postingsWith(number)
	if p == nil {
		return nil, false
	}
	return p.reader("").row(number), true
}
