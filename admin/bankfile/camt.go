package bankfile

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"time"

	"cadastre/fsm/billing"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/xmlbound"
)

// camtNamespace is followed by two digits for the version.
const camtNamespace = "urn:iso:std:iso:20022:tech:xsd:camt.053.001."

// The elements of camt.053 that are read. Where versions 02 to 13 differ, both forms are listed.
type (
	camtDocument struct {
		XMLName    xml.Name
		Page       camtPage        `xml:"BkToCstmrStmt>GrpHdr>MsgPgntn"`
		Statements []camtStatement `xml:"BkToCstmrStmt>Stmt"`
		// An envelope (BizMsgEnvlp) has the document beside a header, in one of two places.
		Enclosed []camtDocument `xml:"Document"`
		InDoc    []camtDocument `xml:"Doc>Document"`
	}
	camtPage struct {
		Number uint32 `xml:"PgNb"`
		IsLast bool   `xml:"LastPgInd"`
	}
	camtStatement struct {
		ID           string        `xml:"Id"`
		Page         camtPage      `xml:"StmtPgntn"`
		IBAN         string        `xml:"Acct>Id>IBAN"`
		OtherAccount string        `xml:"Acct>Id>Othr>Id"`
		Currency     string        `xml:"Acct>Ccy"`
		Balances     []camtBalance `xml:"Bal"`
		Entries      []camtEntry   `xml:"Ntry"`
	}
	camtBalance struct {
		Type      string     `xml:"Tp>CdOrPrtry>Cd"`
		Amount    camtAmount `xml:"Amt"`
		Direction string     `xml:"CdtDbtInd"`
		Day       string     `xml:"Dt>Dt"`
		Time      string     `xml:"Dt>DtTm"`
	}
	camtAmount struct {
		Value    string `xml:",chardata"`
		Currency string `xml:"Ccy,attr"`
	}
	camtStatus struct {
		Text string `xml:",chardata"`
		Code string `xml:"Cd"`
	}
	camtEntry struct {
		Amount       camtAmount        `xml:"Amt"`
		Direction    string            `xml:"CdtDbtInd"`
		IsReversal   bool              `xml:"RvslInd"`
		Status       camtStatus        `xml:"Sts"`
		Day          string            `xml:"BookgDt>Dt"`
		Time         string            `xml:"BookgDt>DtTm"`
		ValueDay     string            `xml:"ValDt>Dt"`
		Reference    string            `xml:"AcctSvcrRef"`
		BatchSize    uint              `xml:"NtryDtls>Btch>NbOfTxs"`
		Transactions []camtTransaction `xml:"NtryDtls>TxDtls"`
		Info         string            `xml:"AddtlNtryInf"`
	}
	camtTransaction struct {
		Reference  string     `xml:"Refs>AcctSvcrRef"`
		EndToEnd   string     `xml:"Refs>EndToEndId"`
		Amount     camtAmount `xml:"Amt"`
		Amount02   camtAmount `xml:"AmtDtls>TxAmt>Amt"`
		Direction  string     `xml:"CdtDbtInd"`
		Debtor     camtParty  `xml:"RltdPties>Dbtr"`
		Creditor   camtParty  `xml:"RltdPties>Cdtr"`
		References []string   `xml:"RmtInf>Strd>CdtrRefInf>Ref"`
		Documents  []string   `xml:"RmtInf>Strd>RfrdDocInf>Nb"`
		Remarks    []string   `xml:"RmtInf>Strd>AddtlRmtInf"`
		Lines      []string   `xml:"RmtInf>Ustrd"`
		Return     *struct{}  `xml:"RtrInf"`
		Info       string     `xml:"AddtlTxInf"`
	}
	camtParty struct {
		Name02 string `xml:"Nm"`
		Name   string `xml:"Pty>Nm"`
	}
)

// maxCamtRecords bounds the number of XML elements that each become a struct. That bounds the
// memory for a file, which is decoded all at once.
const maxCamtRecords = 10 * billing.MaxBankPayments

func (f *File) readCamt(text string) error {
	if len(regexp.MustCompile(`<([^\s<>:]+:)?(Document|Stmt|Bal|Ntry|TxDtls)[\s/>]`).FindAllStringIndex(text, maxCamtRecords+1)) > maxCamtRecords {
		return fmt.Errorf("the file has more than %d statements, balances, entries and details: export a shorter period", maxCamtRecords)
	}
	decoder := xmlbound.NewDecoder(text)
	var document camtDocument
	err := decoder.Decode(&document)
	if _, isLimit := errors.AsType[*xmlbound.LimitError](err); isLimit {
		return err
	} else if err != nil {
		return fmt.Errorf("the XML is malformed or cut off (%w): fetch the file again", err)
	}
	for {
		token, err := decoder.Token()
		if errors.Is(err, io.EOF) {
			break
		}
		_, isComment := token.(xml.Comment)
		if space, isText := token.(xml.CharData); !isComment && (!isText || len(bytes.TrimSpace(space)) > 0) {
			return errors.New("something follows the end of the XML document: import each file by itself")
		}
	}
	enclosed := slices.Concat(document.Enclosed, document.InDoc)
	if document.XMLName.Local == "BizMsgEnvlp" {
		if len(enclosed) != 1 {
			return fmt.Errorf("the envelope has %d documents: import each statement in a file of its own", len(enclosed))
		}
		document = enclosed[0]
	}
	version, isCamt := strings.CutPrefix(document.XMLName.Space, camtNamespace)
	if !isCamt || len(version) != 2 || version < "02" || version > "13" {
		return fmt.Errorf("the file is of the kind %.80q: ask the bank for the statement camt.053, in a version from 02 to 13",
			cmp.Or(document.XMLName.Space, document.XMLName.Local))
	}
	if len(document.Statements) == 0 {
		return errors.New("the file has no statement (Stmt)")
	}
	for i := range document.Statements {
		document.Statements[i].Page = cmp.Or(document.Statements[i].Page, document.Page)
		if err := f.readStatement(&document.Statements[i], uint32(i)); err != nil {
			return fmt.Errorf("statement %.40q: %w", document.Statements[i].ID, err)
		}
	}
	return nil
}

func (f *File) readStatement(s *camtStatement, number uint32) error {
	account := cmp.Or(s.IBAN, s.OtherAccount)
	if account == "" || len(s.Balances) == 0 {
		return errors.New("it lacks the account (Acct) or the balances (Bal)")
	}
	if s.Currency = strings.TrimSpace(s.Currency); s.Currency == "" || s.Currency == "XXX" { // XXX is an account for several currencies
		s.Currency = strings.TrimSpace(s.Balances[0].Amount.Currency)
	}
	var moved int64
	first := len(f.payments)
	for i := range s.Entries {
		payments, err := s.Entries[i].payments(s.Currency)
		if err != nil {
			return fmt.Errorf("entry %d: %w", i+1, err)
		}
		if len(payments) == 0 {
			f.pending++
		}
		for _, p := range payments {
			p.account, p.place = account, fmt.Sprintf("statement %s, entry %d", strings.TrimSpace(s.ID), i+1)
			p.statement = number
			p.isPaged = s.Page.Number > 1 || (s.Page.Number == 1 && !s.Page.IsLast)
			if err := f.add(p); err != nil {
				return err
			}
			moved += p.milli
		}
	}
	opening, last, err := s.ends(moved)
	if err != nil {
		return err
	}
	closing := opening + moved
	start := &fsmpb.BankDay{Account: compact(account), Currency: s.Currency, Page: s.Page.Number}
	payments := f.payments[first:]
	for i := range payments {
		payments[i].part = fmt.Sprint(s.Page.Number, opening)
	}
	isWhole := len(payments) == 0 || s.Page.Number == 0 || s.Page.IsLast
	if day, err := camtDay(cmp.Or(last.Day, last.Time)); err == nil &&
		!slices.ContainsFunc(payments, func(p payment) bool { return p.day.After(day) }) && isWhole {
		// An empty payment makes the statement extend to the day of its closing balance, even if
		// that day has no entries.
		payments = append(slices.Clip(payments), payment{day: day})
	}
	f.addDays(start, opening, payments)
	f.noteBalances(fmt.Sprintf("Statement %s of %s", oneLine(s.ID, 40), oneLine(account, 40)), opening, closing, oneLine(s.Currency, 3))
	return nil
}

// ends finds an opening and a closing balance that differ by moved, the sum of the entries. It
// returns the opening amount and the closing balance. The pages of a long statement are joined by
// interim balances, and each page may also repeat the balances of the whole statement.
func (s *camtStatement) ends(moved int64) (opening int64, last *camtBalance, err error) {
	openings := s.balances("OPBD", "PRCD")
	closings := s.balances("CLBD")
	interim := s.balances("ITBD")
	if (len(openings) == 0 || s.Page.Number > 1) && len(interim) > 0 {
		openings = slices.Concat(interim[:1], openings)
	}
	if (len(closings) == 0 || (s.Page.Number > 0 && !s.Page.IsLast)) && len(interim) > 0 {
		closings = slices.Concat(interim[len(interim)-1:], closings)
	}
	var mismatch error
	for _, from := range openings {
		for _, to := range closings {
			opening, openingErr := from.Amount.thousandths(from.Direction, s.Currency)
			closing, closingErr := to.Amount.thousandths(to.Direction, s.Currency)
			switch err := cmp.Or(openingErr, closingErr); {
			case err != nil:
				return 0, nil, err
			case from == to:
			case opening+moved == closing:
				return opening, to, nil
			case mismatch == nil:
				mismatch = errBalances(opening, moved, closing, s.Currency)
			}
		}
	}
	lacking := "CLBD"
	if len(s.balances("OPBD", "PRCD")) == 0 {
		lacking = "OPBD"
	}
	return 0, nil, cmp.Or(mismatch, fmt.Errorf("it lacks the balance %s, or ITBD in its place, so nothing shows that it is complete", lacking))
}

// balances returns the statement's balances of the first of the given types that it has. Only for
// interim balances (ITBD) can there be more than one.
func (s *camtStatement) balances(types ...string) (found []*camtBalance) {
	for _, kind := range types {
		for i := range s.Balances {
			if strings.TrimSpace(s.Balances[i].Type) == kind && (len(found) == 0 || kind == "ITBD") {
				found = append(found, &s.Balances[i])
			}
		}
	}
	return found
}

// camtDay reads a date, which may be followed by a time or a zone.
func camtDay(text string) (time.Time, error) {
	text = strings.TrimSpace(text)
	return time.Parse(time.DateOnly, text[:min(len(text), len(time.DateOnly))])
}

// camtInstant reads a time with its offset from UTC and returns it in Unix milliseconds. It returns
// 0 for any other text, and also for midnight, which banks write when they mean the whole day.
func camtInstant(text string) int64 {
	at, err := time.Parse(time.RFC3339, strings.TrimSpace(text))
	if hour, minute, second := at.Clock(); err != nil || hour+minute+second == 0 {
		return 0
	}
	return at.UnixMilli()
}

func (a camtAmount) thousandths(direction, currency string) (int64, error) {
	milli, isAmount := parsePlain(strings.TrimPrefix(strings.TrimSpace(a.Value), "+"), currency)
	switch direction = strings.TrimSpace(direction); {
	case !isAmount:
		return 0, fmt.Errorf("%.40q is no amount with at most %s decimals", a.Value, decimalsOf(currency))
	case a.Currency != currency:
		return 0, fmt.Errorf("an amount is in %.10q, but the account is in %.10q", a.Currency, currency)
	case direction == "CRDT":
		return milli, nil
	case direction == "DBIT":
		return -milli, nil
	default:
		return 0, fmt.Errorf("CdtDbtInd is %.10q, and neither CRDT nor DBIT", direction)
	}
}

// payments returns the payments of an entry, and none if the entry is not booked. For a reversal,
// the entry's direction is the way in which the reversal itself moves the money.
func (e *camtEntry) payments(currency string) ([]payment, error) {
	switch status := strings.TrimSpace(cmp.Or(e.Status.Code, e.Status.Text)); status {
	case "BOOK":
	case "PDNG", "INFO", "FUTR":
		return nil, nil
	default:
		return nil, fmt.Errorf("the status %.10q is none of BOOK, PDNG, INFO and FUTR", status)
	}
	milli, err := e.Amount.thousandths(e.Direction, currency)
	if err != nil {
		return nil, err
	}
	date := cmp.Or(e.Day, e.Time, e.ValueDay)
	day, err := camtDay(date)
	if err != nil {
		return nil, fmt.Errorf("the booking date %.40q is no date", date)
	}
	whole := payment{day: day, atMs: camtInstant(date), currency: currency, milli: milli, reference: e.Reference, text: e.Info, isReversal: e.IsReversal}
	if len(e.Transactions) <= 1 && e.BatchSize <= 1 {
		if len(e.Transactions) == 1 {
			whole = e.Transactions[0].describe(whole)
		}
		return []payment{whole}, nil
	}
	if parts := e.split(whole); parts != nil {
		return parts, nil
	}
	whole.isBatch = true
	return []payment{whole}, nil
}

// split returns the single payments of a batch entry, or nil if they do not add up to the entry's
// amount.
func (e *camtEntry) split(whole payment) (parts []payment) {
	left := whole.milli
	for i := range e.Transactions {
		t := &e.Transactions[i]
		part := whole
		var err error
		if part.milli, err = cmp.Or(t.Amount, t.Amount02).thousandths(cmp.Or(t.Direction, e.Direction), whole.currency); err != nil {
			return nil
		}
		part.position, part.batchMilli, part.text = i+1, whole.milli, "" // the batch's text is not about this payment
		parts = append(parts, t.describe(part))
		left = left - part.milli
	}
	if left != 0 {
		return nil
	}
	return parts
}

// describe returns p with the reference, the other party and the texts of the transaction details.
func (t *camtTransaction) describe(p payment) payment {
	p.transaction = t.Reference
	p.isReversal = p.isReversal || t.Return != nil
	other := t.Debtor
	if (p.milli < 0) != p.isReversal {
		other = t.Creditor
	}
	p.payer = cmp.Or(other.Name, other.Name02)
	p.more = strings.Join([]string{t.EndToEnd, t.Info, p.text}, " ")
	p.text = cmp.Or(strings.Join(slices.Concat(t.References, t.Lines, t.Remarks), " "), t.Info, p.text)
	p.documents = strings.Join(t.Documents, " ")
	return p
}
