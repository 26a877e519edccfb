package billing

import (
	"cmp"
	"crypto/sha256"
	"slices"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/store"
)

// The id of a row of a CSV file depends on how the file is imported: with its balances or without,
// and with its account or without. Only the reader of the file can compute the ids, since the state
// keeps no texts. So the reader asks what is stored, and sends each row under the id that it has.

// ImportedRows is what earlier imports have stored of the days of a CSV file.
type ImportedRows struct {
	// Accounts are the names under which the file's account may have been imported. "" is among
	// them if a file that names no account belongs to it.
	Accounts []string
	// Days has the stored balances of that account.
	Days []*fsmpb.BankDay
	// IDs has the ids of the stored payments of all accounts.
	IDs [][]byte
}

// BindRowID returns the id under which a row with balances is stored for an account.
func BindRowID(unnamed []byte, account string) []byte {
	sum := sha256.Sum256(slices.Concat(unnamed, []byte(account)))
	return sum[:BankPaymentIDBytes]
}

// FindImportedRows returns what is stored of the days of a valid import of a CSV file. It is no part of Apply.
func FindImportedRows(tx *store.ReadTx, c *fsmpb.BillingImport) (*ImportedRows, error) {
	rows := &ImportedRows{}
	balances, err := PlanBalances(tx, c)
	if err != nil || len(c.GetPayments()) == 0 {
		return rows, err
	}
	currency := c.GetPayments()[0].GetCurrency()
	first := firstAccount(tx, currency)
	account := cmp.Or(balances.Account, asListed(tx, currency, c.GetAcceptedAccount()), first)
	rows.Accounts = []string{account}
	if typed := c.GetAcceptedAccount(); typed != "" { // it may be spelled otherwise than in the settings
		rows.Accounts = append(rows.Accounts, typed)
	}
	if first == "" || account == first {
		rows.Accounts = append(rows.Accounts, "")
	}

	isInFile := map[string]bool{}
	for _, p := range c.GetPayments() {
		if isInFile[p.GetDay()] {
			continue
		}
		isInFile[p.GetDay()] = true
		day, _ := time.Parse(time.DateOnly, p.GetDay()) // the command is valid
		for _, stored := range tx.BankPaymentsOn(currency, day) {
			rows.IDs = append(rows.IDs, stored.ID)
		}
	}
	for _, b := range inCurrency(tx.AllBankBalances(), currency) {
		day := b.Day.UTC().Format(time.DateOnly)
		mayBeOwn := account == "" || b.Account == "" || IsSameAccount(b.Account, account)
		if isInFile[day] && mayBeOwn {
			rows.Accounts = append(rows.Accounts, b.Account)
			rows.Days = append(rows.Days, &fsmpb.BankDay{Day: day, OpeningMinor: b.Opening.Minor(), ClosingMinor: b.Closing.Minor()})
		}
	}
	slices.Sort(rows.Accounts)
	rows.Accounts = slices.Compact(rows.Accounts)
	return rows, nil
}
