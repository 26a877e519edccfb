// Package bankfile reads bank statements: camt.053 (ISO 20022) and banks' CSV files. It checks their
// balances and gives each payment an id that is the same in every file that has the payment.
//
// Start with bankfile.go.
package bankfile

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"time"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/textfile"
	"cadastre/registry"
)

const (
	// MaxBytes bounds a file: four kilobytes of XML for each payment of the largest import.
	MaxBytes = 4096 * fsm.MaxBankPayments
	// maxMinor keeps the sums over a file far from the end of an int64.
	maxMinor = 1e14
	// maxBankReferenceBytes leaves room in a reference for the position within a batch.
	maxBankReferenceBytes = 120
)

// Options say how to read a file. A camt.053 file needs none of them.
type Options struct {
	// Encoding is that of the file, and Decode reads it; nil stands for textfile.NamedReader.
	Encoding string
	Decode   func(r io.Reader, encoding string) (io.Reader, error)
	// Columns are of the form FIELD=HEADING.
	Columns  []string
	Currency string
	// DateOrder is "dmy" or "mdy".
	DateOrder string
	// Opening and Closing are the balances before and after the file.
	Opening, Closing string
	// Unchecked accepts a table without Opening and Closing.
	Unchecked bool
}

// File is the booked payments of a file.
type File struct {
	Import *fsmpb.BillingImport
	// Notes say what was checked and what was left out.
	Notes []string

	// seen counts the payments that have the same identity.
	seen           map[string]int
	pending, zeros int
}

// payment is one payment as a file has it.
type payment struct {
	day      time.Time
	currency string
	minor    int64
	// account and reference are the bank's. Without a reference, place says where the payment stands.
	account, reference, place string
	// position counts from 1 within a batch.
	position int
	// text is shown to staff. It and more are searched for creditor references.
	payer, text, more   string
	isReversal, isBatch bool
}

// Read reads a whole file or nothing. Its error is a *registry.Error.
func Read(content []byte, o Options) (*File, error) {
	f := &File{Import: &fsmpb.BillingImport{}, seen: map[string]int{}}
	if err := f.read(content, o); err != nil {
		return nil, &registry.Error{Code: registry.CodeParameterSyntax, Field: "file", Reason: "nothing was booked: " + err.Error()}
	}
	if f.pending > 0 {
		f.note("Entries that the bank has not booked yet are left out: %d. A later statement will have them.", f.pending)
	}
	if f.zeros > 0 {
		f.note("Entries of 0.00 are left out: %d.", f.zeros)
	}
	return f, nil
}

func (f *File) read(content []byte, o Options) error {
	if len(content) > MaxBytes {
		return fmt.Errorf("the file has more than %d bytes: export a shorter period", MaxBytes)
	}
	text, err := decode(content, o)
	switch start := strings.TrimSpace(text); {
	case err != nil:
		return err
	case start == "":
		return errors.New("the file is empty")
	case !strings.HasPrefix(start, "<"):
		err = f.readTable(text, o)
	case len(o.Columns) > 0 || o.Currency+o.DateOrder+o.Opening+o.Closing != "" || o.Unchecked:
		return errors.New("columns, currency, order of dates and balances are for CSV files, and this is XML: leave them out")
	default:
		err = f.readCamt(start)
	}
	if err != nil {
		return err
	}
	return fsm.Validate(&fsmpb.Command{Body: &fsmpb.Command_BillingImport{BillingImport: f.Import}})
}

// decode takes the encoding that an XML file declares, unless another is named.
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

// add appends a payment. Its id covers day and amount too, because some banks use references again.
func (f *File) add(p payment) error {
	if p.minor == 0 {
		f.zeros++
		return nil
	}
	if len(f.Import.GetPayments()) == fsm.MaxBankPayments {
		return fmt.Errorf("the file has more than %d payments: export a shorter period", fsm.MaxBankPayments)
	}
	reference := bankReference(p.reference)
	day := p.day.Format(time.DateOnly)
	identity := fmt.Sprintf("%q %s %s %d %q %d", compact(p.account), p.currency, day, p.minor, cmp.Or(reference, p.place), p.position)
	f.seen[identity]++
	sum := sha256.Sum256(fmt.Appendf(nil, "%s %d", identity, f.seen[identity]))
	if reference == "" {
		reference = fmt.Sprintf("bank-%x", sum[:8])
	} else if p.position > 0 {
		reference += fmt.Sprint("/", p.position)
	}
	f.Import.Payments = append(f.Import.Payments, &fsmpb.BankPayment{
		Id: sum[:fsm.BankPaymentIDBytes], Day: day, Currency: p.currency, AmountMinor: p.minor, Reference: reference,
		CreditorReferences: creditorReferences(p.text + " " + p.more), IsReversal: p.isReversal, IsBatch: p.isBatch,
		Payer: oneLine(p.payer, fsm.MaxBankTextBytes), Text: oneLine(p.text, fsm.MaxBankTextBytes),
	})
	return nil
}

// bankReference returns "" for what banks write where a payment has no reference.
func bankReference(text string) string {
	reference := oneLine(text, maxBankReferenceBytes)
	if slices.Contains([]string{"", "NOTPROVIDED", "NONREF", "NOTAVAILABLE"}, compact(reference)) {
		return ""
	}
	return reference
}

// creditorReferences finds references of the registry's form with the right check digits. Payers
// write them in groups and in lower case, and banks break lines within them.
func creditorReferences(text string) (found []string) {
	const digits = 18
	for _, part := range strings.Split(compact(text), "RF")[1:] {
		if len(part) < digits || strings.Trim(part[:digits], "0123456789") != "" {
			continue
		}
		if reference := "RF" + part[:digits]; registry.Mod97(reference) == 1 && !slices.Contains(found, reference) && len(found) < fsm.MaxQuotedReferences {
			found = append(found, reference)
		}
	}
	return found
}

// compact keeps the digits and the Latin letters, as capitals.
func compact(text string) string {
	return strings.Map(func(c rune) rune {
		if c >= '0' && c <= '9' || c >= 'A' && c <= 'Z' {
			return c
		}
		return -1
	}, strings.ToUpper(text))
}

// oneLine returns the text without line breaks and invisible characters, cut to so many bytes.
func oneLine(text string, limit int) string {
	text = strings.Join(strings.Fields(strings.Map(func(c rune) rune {
		if registry.IsDeceptive(c) {
			return ' '
		}
		return c
	}, text)), " ")
	return strings.TrimSpace(strings.ToValidUTF8(text[:min(len(text), limit)], ""))
}

func errBalances(opening, moved, closing int64, currency string) error {
	return fmt.Errorf("the opening balance of %s and the entries of %s make %s, but the closing balance is %s: entries are missing or changed",
		registry.FormatAmount(opening, currency), registry.FormatAmount(moved, currency), registry.FormatAmount(opening+moved, currency),
		registry.FormatAmount(closing, currency))
}

func (f *File) noteBalances(what string, opening, closing int64, currency string) {
	f.note("%s adds up: from %s to %s %s.", what, registry.FormatAmount(opening, currency), registry.FormatAmount(closing, currency), currency)
}
