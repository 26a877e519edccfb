package customers

import (
	"encoding/base64"
	"encoding/csv"
	"maps"
	"slices"
	"strings"
	"time"
)

// The bank's statements as files, and how the bookkeeper imports them.

// statement is a file of the bank, with what the bookkeeper reads off the bank's page.
type statement struct {
	of      *account
	content string
	// figures has the balances and the closing day of a CSV file, and is nil for camt.053.
	figures object
}

// importStatement imports what an account has had until yesterday.
func (s *story) importStatement(of *account) {
	until := s.today().Add(-day)
	var files []statement
	if of == &s.bank.old && until.Sub(of.importedUntil) > 20*day && s.chance(50) {
		files = append(files, s.download(of, until.Add(-10*day)))
		s.note("statements out of order")
	}
	files = append(files, s.download(of, until))
	slices.Reverse(files)
	for _, file := range files {
		s.bank.statements = append(s.bank.statements, file)
		s.upload(file)
	}
	if s.chance(5) {
		s.upload(pick(s, s.bank.statements...))
	}
	s.auditStatements()
}

// download returns the next statement of an account, in either format.
func (s *story) download(of *account, until time.Time) statement {
	before := *of
	transfers := s.report(of, until)
	if s.chance(40) {
		return statement{of: of, content: s.camt(before, *of, transfers)}
	}
	figures := object{
		"currency":     s.currency.code,
		"decimal_mark": "point",
		"opening":      s.currency.format(before.balance),
		"closing":      s.currency.format(of.balance),
	}
	if len(transfers) == 0 || transfers[len(transfers)-1].day.Before(until) {
		figures["closing_day"] = until.Format(time.DateOnly)
	}
	s.counts["CSV files of the "+of.name+" account"]++
	if len(transfers) == 0 {
		s.counts["empty CSV files of the "+of.name+" account"]++
	}
	return statement{of: of, content: s.csv(transfers), figures: figures}
}

func (s *story) csv(transfers []*entry) string {
	rows := [][]string{{"date", "amount", "id", "payer", "text"}}
	for _, e := range transfers {
		rows = append(rows, []string{e.day.Format(time.DateOnly), s.currency.format(e.total()), e.id, e.person.String(), e.text})
	}
	var content strings.Builder
	s.require(csv.NewWriter(&content).WriteAll(rows))
	return content.String()
}

// upload imports a file. The bookkeeper often forgets that a CSV file does not name its account.
func (s *story) upload(file statement) {
	body := object{"file": base64.StdEncoding.EncodeToString([]byte(file.content))}
	if file.figures == nil {
		s.must("POST /bank-statements", body)
		return
	}
	maps.Copy(body, file.figures)
	if s.chance(50) {
		isImported := s.uploadWithoutAccount(file, body)
		if isImported {
			return
		}
	}
	body["account"] = file.of.iban
	s.must("POST /bank-statements", body)
}

// uploadWithoutAccount requires a file to go to its own account, or to be refused with the advice to name that.
func (s *story) uploadWithoutAccount(file statement, body object) (isImported bool) {
	a := s.call("POST /bank-statements", body)
	if !a.isOK() {
		s.hold(strings.Contains(string(a.body), "--account"), "a file of the %s account is refused without advice: %s", file.of.name, a.body)
		s.note("files refused without their account", file.of.name, file.figures)
		return false
	}
	s.hold(strings.Contains(string(a.body), file.of.iban), "the file of the %s account with %v has gone elsewhere: %s", file.of.name, file.figures, a.body)
	s.note("files that found their account", file.of.name, file.figures)
	return true
}

// auditStatements requires that no name waits for a statement that has been imported.
func (s *story) auditStatements() {
	for _, h := range s.heldNames() {
		if !strings.HasPrefix(h.ToDo, "Import") {
			continue
		}
		of := &s.bank.main
		if strings.Contains(h.ToDo, s.bank.old.iban) {
			of = &s.bank.old
		}
		s.hold(!of.importedUntil.After(h.LastDay.Time), "the %s account is imported until %s, and %s waits: %s",
			of.name, of.importedUntil.Format(time.DateOnly), h.Name, h.ToDo)
	}
}
