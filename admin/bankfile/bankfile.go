// Package bankfile reads bank statements: camt.053 (ISO 20022) and banks' CSV files. It checks their
// balances and gives each payment an id that is the same in every file that has the payment.
//
// Amounts are in thousandths ("milli") here, since a bank may write three decimals.
//
// Start with bankfile.go.
package bankfile

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"cadastre/fsm"
	"cadastre/fsm/billing"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/textfile"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// MaxBytes bounds a file: four kilobytes of XML for each payment of the largest import.
	MaxBytes = 4096 * billing.MaxBankPayments
	// maxMilli bounds an amount, so that the sums over a file stay far from overflowing an int64.
	maxMilli = 1e15
	// maxBankReferenceBytes leaves room in a reference for the position within a batch.
	maxBankReferenceBytes = 120
)

// Options say how to read a file. A camt.053 file needs none of them.
type Options struct {
	// Account is the registry's bank account that the file belongs to. It need not be listed in the
	// settings.
	Account string
	// Encoding names the file's character encoding, and Decode converts from it. A nil Decode
	// stands for textfile.NamedReader.
	Encoding string
	Decode   func(r io.Reader, encoding string) (io.Reader, error)
	// Columns are of the form FIELD=HEADING.
	Columns  []string
	Currency string
	// DateOrder is "dmy" or "mdy".
	DateOrder string
	// DecimalMark is "point" or "comma". If it is empty, only unambiguous amounts are read.
	DecimalMark string
	// Last, if set, returns the layout with which the last table (CSV file) was read. It is called
	// only for a table whose columns are neither given in Columns nor recognised.
	Last func() store.BankLayout
	// Imported, if set, returns what the registry has of the days of a table, or nil if it cannot
	// tell. Without it, a row that was imported in another way waits as a possible duplicate.
	Imported func(*fsmpb.BillingImport) *billing.ImportedRows
	// Opening and Closing are the balances before and after the file.
	Opening, Closing string
	// ClosingDay is the day of the Closing balance. If it is empty, a table ends on the day of its
	// last row.
	ClosingDay string
	// Unchecked accepts a table without Opening and Closing.
	Unchecked bool
}

// File holds the booked payments that were read from a file.
type File struct {
	Import *fsmpb.BillingImport
	// Notes say what was checked and what was left out.
	Notes []string

	payments       []payment
	pending, zeros int
}

// payment is one payment as a file has it.
type payment struct {
	day      time.Time
	currency string
	milli    int64
	// account is the registry's account. reference is the bank's reference for the entry, and
	// transaction is the bank's reference in the entry's details.
	account, reference, transaction string
	// namedAccount is the account that staff gave for a table, since a table names no account
	// itself.
	namedAccount string
	// isBetweenBalances is true if the payment is a row of a table whose balances are known.
	isBetweenBalances bool
	// statement is the index of the payment's statement in the file, from 0. isPaged is true if
	// that statement is one of several pages.
	statement uint32
	isPaged   bool
	// atMs is the instant of the booking, or 0 if the file has only a day.
	atMs int64
	// place says where the payment stands in the file. part says in which page or export of its day
	// it stands.
	place, part string
	// position counts from 1 within a batch, whose sum is batchMilli.
	position   int
	batchMilli int64
	// text is shown to staff. Both text and more are searched for creditor references.
	payer, text, more string
	// documents has the numbers of the documents that are paid. It is shown and searched like text,
	// but is not part of the payment's id.
	documents           string
	isReversal, isBatch bool
	// hasBalance says that place includes the balance after the payment.
	hasBalance bool
}

// FieldDateOrder is the field of the refusal of a table that needs Options.DateOrder.
const FieldDateOrder = "date_order"

// Read reads a whole file, or fails and returns no payments at all. Its error is a *registry.Error.
func Read(content []byte, o Options) (*File, error) {
	f := &File{Import: &fsmpb.BillingImport{AcceptedAccount: compact(o.Account)}}
	if registry.IsMistypedIBAN(compact(o.Account)) {
		return nil, &registry.Error{Code: registry.CodeParameterSyntax, Field: "account", Value: o.Account,
			Reason: "nothing was booked: the check digits of this IBAN are wrong; compare it with the statement"}
	}
	if err := f.read(content, o); err != nil {
		if isMT940(content) {
			err = errors.New("the file is in the format MT940, which Cadastre does not read: ask the bank for the statement as camt.053 or CSV")
		}
		refusal := &registry.Error{Code: registry.CodeParameterSyntax, Field: "file", Reason: "nothing was booked: " + err.Error()}
		if errors.As(err, new(dateOrderError)) {
			refusal.Field = FieldDateOrder
		}
		return nil, refusal
	}
	if f.pending > 0 {
		f.note("Entries that the bank has not booked yet are left out: %d. A later statement will have them.", f.pending)
	}
	if f.zeros > 0 {
		f.note("Entries of 0.00 are left out: %d.", f.zeros)
	}
	return f, nil
}

// isMT940 reports whether a file has the lines of that format for the account and the opening balance.
func isMT940(content []byte) bool {
	return regexp.MustCompile(`(?ms)^:25:.*^:60[FM]:`).Match(content)
}

func (f *File) read(content []byte, o Options) error {
	if len(content) > MaxBytes {
		return fmt.Errorf("the file has more than %d bytes: export a shorter period", MaxBytes)
	}
	text, err := decode(content, o)
	start := strings.TrimSpace(text)
	isTable := !strings.HasPrefix(start, "<")
	switch {
	case err != nil:
		return err
	case start == "" && o.ClosingDay == "":
		return errors.New("the file is empty")
	case o.Account != "" && compact(o.Account) == "":
		return fmt.Errorf("the account %.40q is no IBAN or account number", o.Account)
	case start == "": // A bank that writes no headings exports an empty file for an account without payments.
		err = f.readEmpty(o)
	case isTable:
		err = f.readWithLayout(text, o)
	case len(o.Columns) > 0 || o.Currency+o.DateOrder+o.DecimalMark+o.Opening+o.Closing+o.ClosingDay != "" || o.Unchecked:
		return errors.New("columns, currency, order of dates, decimal mark and balances are for CSV files, and this is XML: leave them out")
	default:
		err = f.readCamt(start)
	}
	if err != nil {
		return err
	}
	f.Import.Payments = identify(f.payments)
	if err := fsm.Lookup(&fsmpb.Command{Body: &fsmpb.Command_BillingImport{BillingImport: f.Import}}).Validate(); err != nil {
		return err
	}
	if isTable && o.Imported != nil {
		f.adoptStoredIDs(o.Imported(f.Import))
	}
	return nil
}

// readWithLayout reads a table. If the table cannot be opened without a list of columns, it tries
// the columns of the last imported table.
func (f *File) readWithLayout(text string, o Options) error {
	if _, err := openTable(text, o); err != nil && len(o.Columns) == 0 && o.Last != nil {
		last := o.Last()
		tried := o
		tried.Columns = last.Columns
		tried.DateOrder = cmp.Or(o.DateOrder, last.DateOrder)
		tried.DecimalMark = cmp.Or(o.DecimalMark, last.DecimalMark)
		// Column numbers fit any table, so only the table's balances can show that the numbers are
		// right.
		mayFit := !areNumbered(last.Columns) || (o.Opening != "" && o.Closing != "")
		if _, err := openTable(text, tried); err == nil && mayFit {
			o = tried
			f.note("The columns are those of the last import: %s.", strings.Join(o.Columns, ", "))
		}
	}
	if len(o.Columns) > 0 {
		f.Import.Layout = &fsmpb.BankLayout{
			DateOrder: o.DateOrder, DecimalMark: o.DecimalMark,
			Currency: oneLine(strings.ToUpper(o.Currency), billing.MaxBankTextBytes), Encoding: oneLine(o.Encoding, billing.MaxBankTextBytes),
		}
		for _, column := range o.Columns {
			f.Import.Layout.Columns = append(f.Import.Layout.Columns, oneLine(column, billing.MaxBankTextBytes))
		}
	}
	return f.readTable(text, o)
}

// decode converts the file to UTF-8. It uses the encoding that an XML file declares, unless the
// options name an encoding.
func decode(content []byte, o Options) (string, error) {
	declared := regexp.MustCompile(`^<\?xml[^>]{1,60}encoding=["']([\w.-]+)`).FindSubmatch(content)
	if declared != nil && !bytes.HasPrefix(bytes.ToLower(declared[1]), []byte("utf")) {
		o.Encoding = cmp.Or(o.Encoding, string(declared[1]))
	}
	if o.Decode == nil {
		o.Decode = textfile.NamedReader
	}
	reader, err := o.Decode(bytes.NewReader(content), o.Encoding)
	if err != nil {
		return "", err
	}
	text, err := io.ReadAll(reader)
	return string(text), err
}

func (f *File) note(format string, args ...any) {
	f.Notes = append(f.Notes, fmt.Sprintf(format, args...))
}

func (f *File) add(p payment) error {
	if p.milli == 0 {
		f.zeros++
		return nil
	}
	if len(f.payments) == billing.MaxBankPayments {
		return fmt.Errorf("the file has more than %d payments: export a shorter period", billing.MaxBankPayments)
	}
	f.payments = append(f.payments, p)
	return nil
}

// addDays records the opening and closing balance of each day on which a statement has payments. It
// returns the opening balances by day. start has the statement's account, currency and page.
func (f *File) addDays(start *fsmpb.BankDay, opening int64, payments []payment) (before map[string]int64) {
	moved := map[string]int64{}
	before = map[string]int64{}
	balance := opening
	for i := range payments {
		moved[payments[i].day.Format(time.DateOnly)] += payments[i].milli
	}
	for _, day := range slices.Sorted(maps.Keys(moved)) {
		before[day], balance = balance, balance+moved[day]
		f.Import.Days = append(f.Import.Days, &fsmpb.BankDay{
			Account: start.GetAccount(), Currency: start.GetCurrency(), Page: start.GetPage(), Day: day,
			OpeningMinor: registry.FromThousandths(before[day]), ClosingMinor: registry.FromThousandths(balance),
		})
	}
	return before
}

// bankReference cleans up a bank's reference. It returns "" for the placeholders that banks write
// when a payment has no reference.
func bankReference(text string) string {
	reference := oneLine(text, maxBankReferenceBytes)
	if slices.Contains([]string{"", "NOTPROVIDED", "NONREF", "NOTAVAILABLE"}, compact(reference)) {
		return ""
	}
	return reference
}

// creditorReferences finds the creditor references in a text that have the registry's form and the
// right check digits. Payers write references in groups and in lower case, and banks break lines
// within them. A bank that treats a reference as a number drops or adds zeros after the check
// digits, and the check digits do not detect that change.
func creditorReferences(text string) (found []string) {
	const checkDigits, own, most = 2, 16, 21
	for _, part := range strings.Split(compact(text), "RF")[1:] {
		digits := part[:len(part)-len(strings.TrimLeft(part, "0123456789"))]
		if len(digits) <= checkDigits {
			continue
		}
		check := "RF" + digits[:checkDigits]
		rest := digits[checkDigits:]
		for _, number := range []string{rest[:min(len(rest), own)], rest[:min(len(rest), most)], rest} {
			number = strings.TrimLeft(number, "0")
			reference := check + strings.Repeat("0", max(0, own-len(number))) + number
			if registry.IsRequestReference(reference) && len(number) > own/2 && !slices.Contains(found, reference) && len(found) < billing.MaxQuotedReferences {
				found = append(found, reference)
			}
		}
	}
	return found
}

// compact keeps the digits and the Latin letters, as capitals.
func compact(text string) string {
	return strings.Map(func(c rune) rune {
		if (c >= '0' && c <= '9') || (c >= 'A' && c <= 'Z') {
			return c
		}
		return -1
	}, strings.ToUpper(text))
}

// oneLine returns the text without line breaks and invisible characters, cut to limit bytes.
func oneLine(text string, limit int) string {
	text = strings.Join(strings.Fields(strings.Map(func(c rune) rune {
		if registry.IsDeceptive(c) {
			return ' '
		}
		return c
	}, text)), " ")
	return strings.TrimSpace(strings.ToValidUTF8(text[:min(len(text), limit)], ""))
}

func formatMilli(milli int64, currency string) string {
	return registry.FormatAmount(registry.FromThousandths(milli), currency)
}

func errBalances(opening, moved, closing int64, currency string) error {
	format := func(milli int64) string { return formatMilli(milli, currency) }
	return fmt.Errorf("the opening balance of %s and the entries of %s make %s, but the closing balance is %s: entries are missing or changed",
		format(opening), format(moved), format(opening+moved), format(closing))
}

func (f *File) noteBalances(what string, opening, closing int64, currency string) {
	f.note("%s adds up: from %s to %s %s.", what, formatMilli(opening, currency), formatMilli(closing, currency), currency)
}
