package console

import (
	"crypto/sha256"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/query/invoice"
	"cadastre/query/typed"
	"cadastre/registry"
	"cadastre/store"
)

// textFields returns a field for each text, with a field for the street inserted after the first.
func textFields(texts []invoice.Text, street []string) (fields []field) {
	for _, t := range texts {
		f := field{Name: t.Name, Label: t.Label, Hint: strings.ToUpper(t.Help[:1]) + t.Help[1:] + ".", IsMessage: true, Value: *t.Value}
		if f.Kind = map[string]fieldKind{"country": fieldCountry, "email": fieldEmail, "tax-rate": fieldPercent}[t.Name]; f.Kind == fieldCountry {
			f.Hint = ""
		}
		fields = append(fields, f)
	}
	return slices.Insert(fields, 1, field{Name: "street", Label: "Street", Kind: fieldLines, Value: strings.Join(street, "\n")})
}

func (req *request) readTexts(texts []invoice.Text) {
	for _, t := range texts {
		*t.Value = req.value(t.Name)
	}
}

// linesOf returns the lines of a field that are not empty.
func (req *request) linesOf(name string) []string { return splitLines(req.value(name)) }

// changedFields returns a preview row for each field whose value the form changes.
func (req *request) changedFields(fields []field) (rows []difference) {
	for _, f := range fields {
		if after := req.value(f.Name); after != f.Value && f.Kind != fieldFile {
			rows = append(rows, difference{Subject: f.Label, Before: f.Value, After: after})
		}
	}
	return rows
}

func changeBillingDetails(req *request, r *registry.Registrar) (*change, error) {
	var details *invoice.RegistrarBilling
	if err := req.view(func(tx *store.ReadTx) (err error) { details, err = invoice.ReadDetails(tx, r.ID); return err }); err != nil {
		return nil, err
	}
	subtitle := "Without values of their own, name, address and e-mail come from the registrar's record, and tax and terms from the settings."
	if details.Missing != "" {
		subtitle += " An invoice would lack " + details.Missing + "."
	}
	fields := append(textFields(details.Own.Texts(), details.Own.Party.Street),
		field{
			Name: "terms-days", Label: "Days to pay", Kind: fieldNumber, Unit: "day", Hint: "0 selects those of the settings.",
			Value: fmt.Sprint(details.Own.TermsDays),
		},
		taxChangesField(details.Own.TaxChanges))
	return &change{
		Head: accountHead(r, "Billing details", subtitle), Back: accountPath(r, "invoices"), Subject: r.ROID, Fields: slices.Clone(fields),
		Plan: func() (*plan, error) {
			next := &invoice.BillingDetails{Party: invoice.BillingParty{Street: req.linesOf("street")}, TermsDays: req.number32("terms-days")}
			req.readTexts(next.Texts())
			// an empty slice that is not nil removes the tax changes
			next.TaxChanges = append(details.Own.TaxChanges[:0:0], req.taxChanges()...)
			line := []string{"billing", "details", string(r.ID), "--terms-days", fmt.Sprint(next.TermsDays), "--street="}
			for _, street := range next.Party.Street {
				line = append(line, "--street="+street)
			}
			if len(details.Own.TaxChanges) > 0 {
				line = append(line, "--tax-change=")
			}
			for _, change := range next.TaxChanges {
				line = append(line, "--tax-change="+change.String())
			}
			for _, t := range next.Texts() {
				line = append(line, "--"+t.Name+"="+*t.Value)
			}
			command, err := next.Command(string(r.ID))
			return billingPlan(command, err, "Change the details", "The billing details are changed.", req.changedFields(fields), commandLine(line...))
		},
	}, nil
}

func taxChangesField(changes []invoice.BillingTaxChange) field {
	var lines []string
	for _, c := range changes {
		lines = append(lines, c.String())
	}
	return field{
		Name: "tax-changes", Label: "Changes of tax", Kind: fieldLines, Mono: true, Value: strings.Join(lines, "\n"), ReadLine: readTaxChange,
		Hint: "One on each line: the first day, the category, and the rate or the note, such as 2027-07-01 S 19. The tax above holds before the first.",
	}
}

func (req *request) taxChanges() (changes []invoice.BillingTaxChange) {
	for _, line := range req.linesOf("tax-changes") {
		changes = append(changes, invoice.ParseTaxChange(line))
	}
	return changes
}

func billingPlan(command *fsmpb.Command, err error, button, done string, rows []difference, line string) (*plan, error) {
	if err != nil {
		return nil, err
	}
	if len(rows) == 0 {
		return &plan{Notes: []string{"Nothing would change."}, NoReason: true}, nil
	}
	return &plan{
		Button: button, Done: done, Rows: rows, Lines: []string{line}, Commands: []*fsmpb.Command{command}, Dangerous: true,
		Notes: []string{"Invoices that were issued stay as they are."},
	}, nil
}

func settingsFields(s *invoice.BillingSettings) []field {
	var accounts []string
	for _, a := range s.BankAccounts {
		accounts = append(accounts, strings.TrimSpace(a.Currency+" "+a.IBAN+" "+a.BIC))
	}
	var rates []string
	for _, e := range s.ExchangeRates {
		rates = append(rates, e.Month+" "+e.Currency+" "+e.Rate)
	}
	return append(textFields(slices.Concat(s.Seller.Texts(), s.Tax.Texts()), s.Seller.Street),
		taxChangesField(s.TaxChanges),
		field{Name: "count-tax-from", Label: "Count tax against credit from", Kind: fieldMonth, Value: s.CountTaxFrom,
			Hint: "A month, such as 2027-03. Without one, a new registry always counts it, and one that was upgraded does not."},
		field{Name: "tax-currency", Label: "Currency of the tax", Hint: "Invoices in other currencies state their tax in this one too.", Value: s.TaxCurrency},
		field{Name: "rates", Label: "Exchange rates", Kind: fieldLines, Mono: true, Value: strings.Join(rates, "\n"), ReadLine: readExchangeRate,
			Hint: "One on each line: the month, the currency, and what one unit is worth in the currency of the tax, such as 2027-03 USD 0.9213."},
		field{Name: "terms-days", Label: "Days to pay", Kind: fieldNumber, Unit: "day", Value: fmt.Sprint(s.TermsDays)},
		field{
			Name: "accounts", Label: "Bank accounts", Hint: "One on each line: currency, IBAN and BIC.",
			Kind: fieldLines, Mono: true, Value: strings.Join(accounts, "\n"), ReadLine: readBankAccount,
		},
		field{Name: "prefix", Label: "Prefix of the numbers", Hint: "Such as INV- or {year}-.", Mono: true, Value: s.NumberPrefix},
		field{Name: "first", Label: "First number", Kind: fieldNumber, Most: math.MaxUint64, Value: fmt.Sprint(max(1, s.FirstNumber))},
		field{
			Name: "day", Label: "Close automatically on day", Kind: fieldNumber, Hint: "Of the following month. With 0, months are closed by hand.",
			Value: fmt.Sprint(s.CloseOnDay),
		},
		field{Name: "zone", Label: "Time zone", Hint: "Where days and months end, such as Europe/Amsterdam. Empty is UTC.", Value: s.TimeZone},
		field{Name: "invoices", Label: "Invoices are issued", Kind: fieldSelect,
			Options: []option{{"here", "Here"}, {"elsewhere", "Elsewhere, by an accounting system"}},
			Value:   map[bool]string{false: "here", true: "elsewhere"}[s.NoInvoices]},
		field{
			Name: "language", Label: "Language of invoices", Hint: "Empty is English, and de is German. The command line adds your own translation.", Value: s.Language,
		},
		field{Name: "footer", Label: "Footer", Kind: fieldLines, Value: strings.Join(s.Footer, "\n")},
		field{Name: "logo", Label: "New logo", Hint: "PNG or JPEG, up to 128 KiB.", Kind: fieldFile},
		field{Name: "present-logo", Label: "Present logo", Kind: fieldSelect, Options: []option{{"keep", "Keep"}, {"remove", "Remove"}}, Value: "keep"},
	)
}

// readSettings returns the billing settings that the form describes. logo is the current logo,
// which is kept unless the form uploads another or removes it.
func (req *request) readSettings(logo []byte) *invoice.BillingSettings {
	s := &invoice.BillingSettings{
		Seller:    invoice.BillingParty{Street: req.linesOf("street")},
		TermsDays: req.number32("terms-days"), CloseOnDay: req.number32("day"), FirstNumber: req.number("first"),
		NumberPrefix: req.value("prefix"), NoInvoices: req.value("invoices") == "elsewhere", Footer: req.linesOf("footer"), Logo: req.file("logo"),
		TimeZone: req.value("zone"), Language: req.value("language"),
	}
	if len(s.Logo) == 0 && req.value("present-logo") != "remove" {
		s.Logo = logo
	}
	req.readTexts(slices.Concat(s.Seller.Texts(), s.Tax.Texts()))
	s.TaxChanges, s.CountTaxFrom, s.TaxCurrency = req.taxChanges(), req.value("count-tax-from"), req.value("tax-currency")
	for _, line := range req.linesOf("rates") {
		words := strings.Fields(line)
		s.ExchangeRates = append(s.ExchangeRates, invoice.BillingExchangeRate{Month: words[0], Currency: words[1], Rate: words[2]})
	}
	for _, line := range req.linesOf("accounts") {
		words := strings.Fields(line)
		s.BankAccounts = append(s.BankAccounts, invoice.BillingBankAccount{Currency: words[0], IBAN: words[1], BIC: strings.Join(words[2:], "")})
	}
	return s
}

func readTaxChange(line string) (string, error) {
	words := strings.Fields(line)
	for n := min(3, len(words)-1); n > 0; n-- { // a day has up to three words
		day, err := typed.Day(strings.Join(words[:n], " "))
		if err != nil && n == 1 {
			return "", err
		}
		if err != nil {
			continue
		}
		change := invoice.ParseTaxChange(day.Format(time.DateOnly) + " " + strings.Join(words[n:], " "))
		if change.Rate != "" {
			var hundredths int64
			hundredths, err = typed.Percent(change.Rate)
			change.Rate = registry.FormatPercent(hundredths)
		}
		return change.String(), err
	}
	return line, nil // it is a day alone, or refused with the other settings
}

func readExchangeRate(line string) (string, error) {
	words := strings.Fields(line)
	if len(words) < 3 {
		return "", &typed.Error{Text: line, Reason: "lacks a month, a currency or a rate. Write a line such as 2027-03 USD 0.9213"}
	}
	currency, rate := words[len(words)-2], words[len(words)-1]
	month, err := typed.Month(strings.Join(words[:len(words)-2], " "))
	if err == nil {
		rate, err = typed.Rate(rate)
	}
	return month.String() + " " + currency + " " + rate, err
}

func readBankAccount(line string) (string, error) {
	words := strings.Fields(line)
	if len(words) < 2 || len(words[0]) != len("EUR") {
		return "", &typed.Error{Text: line, Reason: "lacks a currency or an account. Write a line such as EUR NL91 ABNA 0417 1643 00 ABNANL2A"}
	}
	number, bank, err := typed.BankAccount(strings.Join(words[1:], " "))
	return strings.TrimSpace(words[0] + " " + number + " " + bank), err
}

func changeBillingSettings(req *request) (*change, error) {
	old := &invoice.BillingSettings{TermsDays: 30, NumberPrefix: "INV-"}
	revision := uint64(0)
	err := req.view(func(tx *store.ReadTx) (err error) {
		if revision = tx.Books().SettingsRevision; revision != 0 {
			old, err = invoice.ReadSettings(tx, revision)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return &change{
		Head: head{
			Title:    "Billing settings",
			Subtitle: "The registry's own details on invoices. Tax and terms hold for registrars that have none of their own.", Crumbs: billingCrumbs(),
		},
		Back: "/billing", BaseVersion: fmt.Sprint(revision), Fields: settingsFields(old),
		Plan: func() (*plan, error) {
			next := req.readSettings(old.Logo)
			rows := req.changedFields(settingsFields(old))
			if len(req.file("logo")) > 0 {
				rows = append(rows, difference{Subject: "Logo", After: describeFile(next.Logo)})
			}
			next.Texts = old.Texts
			next.Replace(old)
			command, err := next.Command()
			return billingPlan(command, err, "Change the settings", "The billing settings are changed.", rows, commandLine("billing", "settings", "-f", "FILE"))
		},
	}, nil
}

// describeFile describes a file that cannot be shown by its size and hash, so that different files
// can be told apart.
func describeFile(content []byte) string {
	sum := sha256.Sum256(content)
	return fmt.Sprintf("A file of %s bytes whose SHA-256 begins with %x", formatCount(len(content)), sum[:4])
}
