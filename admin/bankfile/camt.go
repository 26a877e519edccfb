package bankfile

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"cadastre/registry"
)

// camtNamespace is followed by two digits for the version.
const camtNamespace = "urn:iso:std:iso:20022:tech:xsd:camt.053.001."

// The elements of camt.053 that are read. Where versions 02 and 08 differ, both forms are listed.
type (
	camtDocument struct {
		XMLName    xml.Name
		Statements []camtStatement `xml:"BkToCstmrStmt>Stmt"`
	}
	camtStatement struct {
		ID           string        `xml:"Id"`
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
		EndToEnd   string     `xml:"Refs>EndToEndId"`
		Amount     camtAmount `xml:"Amt"`
		Amount02   camtAmount `xml:"AmtDtls>TxAmt>Amt"`
		Direction  string     `xml:"CdtDbtInd"`
		Debtor     camtParty  `xml:"RltdPties>Dbtr"`
		Creditor   camtParty  `xml:"RltdPties>Cdtr"`
		References []string   `xml:"RmtInf>Strd>CdtrRefInf>Ref"`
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

func (f *File) readCamt(text string) error {
	decoder := xml.NewDecoder(strings.NewReader(text))
	decoder.CharsetReader = func(_ string, decoded io.Reader) (io.Reader, error) { return decoded, nil }
	var document camtDocument
	if err := decoder.Decode(&document); err != nil {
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
	version, isCamt := strings.CutPrefix(document.XMLName.Space, camtNamespace)
	if !isCamt || len(version) != 2 || version < "02" || version > "08" {
		return fmt.Errorf("the file is of the kind %.80q: ask the bank for the statement camt.053, in version 02 or 08", cmp.Or(document.XMLName.Space, document.XMLName.Local))
	}
	if len(document.Statements) == 0 {
		return errors.New("the file has no statement (Stmt)")
	}
	for i := range document.Statements {
		if err := f.readStatement(&document.Statements[i]); err != nil {
			return fmt.Errorf("statement %.40q: %w", document.Statements[i].ID, err)
		}
	}
	return nil
}

func (f *File) readStatement(s *camtStatement) error {
	account := cmp.Or(s.IBAN, s.OtherAccount)
	if account == "" || len(s.Balances) == 0 {
		return errors.New("it lacks the account (Acct) or the balances (Bal)")
	}
	s.Currency = strings.TrimSpace(cmp.Or(s.Currency, s.Balances[0].Amount.Currency))
	opening, openingErr := s.balance("OPBD", "PRCD")
	closing, closingErr := s.balance("CLBD")
	if err := cmp.Or(openingErr, closingErr); err != nil {
		return err
	}
	var moved int64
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
			if err := f.add(p); err != nil {
				return err
			}
			moved += p.minor
		}
	}
	if opening+moved != closing {
		return errBalances(opening, moved, closing, s.Currency)
	}
	f.noteBalances(fmt.Sprintf("Statement %s of %s", oneLine(s.ID, 40), oneLine(account, 40)), opening, closing, oneLine(s.Currency, 3))
	return nil
}

// balance returns the balance of the first of the types that the statement has.
func (s *camtStatement) balance(types ...string) (int64, error) {
	for _, kind := range types {
		if at := slices.IndexFunc(s.Balances, func(b camtBalance) bool { return strings.TrimSpace(b.Type) == kind }); at >= 0 {
			return s.Balances[at].Amount.minor(s.Balances[at].Direction, s.Currency)
		}
	}
	return 0, fmt.Errorf("it lacks the balance %s, so nothing shows that it is complete", types[0])
}

func (a camtAmount) minor(direction, currency string) (int64, error) {
	text := strings.TrimPrefix(strings.TrimSpace(a.Value), "+")
	if strings.Contains(text, ".") { // the schema allows five decimals, and none before the point
		text = strings.TrimRight("0"+text, "0")
	}
	minor, err := registry.ParseAmount(text, currency)
	switch direction = strings.TrimSpace(direction); {
	case err != nil || minor < 0 || minor > maxMinor:
		return 0, fmt.Errorf("%.40q is no amount with at most two decimals", a.Value)
	case a.Currency != currency:
		return 0, fmt.Errorf("an amount is in %.10q, but the account is in %.10q", a.Currency, currency)
	case direction == "CRDT":
		return minor, nil
	case direction == "DBIT":
		return -minor, nil
	default:
		return 0, fmt.Errorf("CdtDbtInd is %.10q, and neither CRDT nor DBIT", direction)
	}
}

// payments returns none for an entry that is not booked. The direction of a reversal is the way that
// the money goes now.
func (e *camtEntry) payments(currency string) ([]payment, error) {
	switch status := strings.TrimSpace(cmp.Or(e.Status.Code, e.Status.Text)); status {
	case "BOOK":
	case "PDNG", "INFO", "FUTR":
		return nil, nil
	default:
		return nil, fmt.Errorf("the status %.10q is none of BOOK, PDNG, INFO and FUTR", status)
	}
	minor, err := e.Amount.minor(e.Direction, currency)
	if err != nil {
		return nil, err
	}
	date := strings.TrimSpace(cmp.Or(e.Day, e.Time, e.ValueDay))
	day, err := time.Parse(time.DateOnly, date[:min(len(date), len(time.DateOnly))])
	if err != nil {
		return nil, fmt.Errorf("the booking date %.40q is no date", date)
	}
	whole := payment{day: day, currency: currency, minor: minor, reference: e.Reference, text: e.Info, isReversal: e.IsReversal}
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

// split returns the payments of a batch, or nil if they do not add up to it.
func (e *camtEntry) split(whole payment) (parts []payment) {
	left := whole.minor
	for i := range e.Transactions {
		t, part := &e.Transactions[i], whole
		var err error
		if part.minor, err = cmp.Or(t.Amount, t.Amount02).minor(cmp.Or(t.Direction, e.Direction), whole.currency); err != nil {
			return nil
		}
		part.position, part.text = i+1, "" // the batch's text is not about this payment
		parts, left = append(parts, t.describe(part)), left-part.minor
	}
	if left != 0 {
		return nil
	}
	return parts
}

func (t *camtTransaction) describe(p payment) payment {
	p.isReversal = p.isReversal || t.Return != nil
	other := t.Debtor
	if (p.minor < 0) != p.isReversal {
		other = t.Creditor
	}
	p.payer, p.more = cmp.Or(other.Name, other.Name02), strings.Join([]string{t.EndToEnd, t.Info, p.text}, " ")
	p.text = cmp.Or(strings.Join(slices.Concat(t.References, t.Lines, t.Remarks), " "), t.Info, p.text)
	return p
}
