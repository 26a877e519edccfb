package registry

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
)

// Account holds the terms of a registrar's account in one currency. Its balance is in the ledger.
type Account struct {
	Currency string
	// CreditLimitMinor is how far the balance may go below zero.
	CreditLimitMinor int64
	// LowBalanceMinor is the balance below which the registrar is told so, 0 for never.
	LowBalanceMinor int64
}

// Accounts returns all accounts of the registrar, the main one first.
func (r *Registrar) Accounts() []Account {
	return append([]Account{{r.Currency, r.CreditLimit, r.LowBalanceMinor}}, r.OtherAccounts...)
}

// Account returns the registrar's account in a currency; "" stands for that of the main account.
func (r *Registrar) Account(currency string) (Account, bool) {
	if currency == "" || currency == r.Currency {
		return Account{r.Currency, r.CreditLimit, r.LowBalanceMinor}, true
	}
	for _, a := range r.OtherAccounts {
		if a.Currency == currency {
			return a, true
		}
	}
	return Account{}, false
}

// HasAccount reports whether the registrar has an account in the currency.
func (r *Registrar) HasAccount(currency string) bool {
	_, found := r.Account(currency)
	return found
}

// RequireAccount is Account with an error that says what to do.
func (r *Registrar) RequireAccount(currency string) (Account, error) {
	account, found := r.Account(currency)
	if !found {
		return account, &Error{Code: CodeBilling, Field: "currency", Value: currency,
			Reason: fmt.Sprintf("%s has no account in this currency; the registry opens one with: cadastre registrar set %[1]s --add-currency CODE", r.ID)}
	}
	return account, nil
}

// PaymentReference returns the creditor reference (ISO 11649) that a registrar quotes with every
// payment. It follows from the id alone, so it never changes. With 16 digits, the chance that two
// of ten thousand registrars have the same reference is below one in a hundred million.
func PaymentReference(id RegistrarID) string {
	return creditorReference("payment reference " + string(id))
}

func creditorReference(subject string) string {
	sum := sha256.Sum256([]byte(subject))
	digits := fmt.Sprintf("%016d", binary.BigEndian.Uint64(sum[:])%1e16)
	return fmt.Sprintf("RF%02d%s", 98-Mod97("RF00"+digits), digits)
}

// Mod97 returns the remainder that checks an IBAN or a creditor reference (ISO 7064): 1 if the check
// digits are right, and -1 if the text is not at least five digits and capital letters.
func Mod97(text string) int {
	if len(text) < 5 {
		return -1
	}
	rest := 0
	for _, c := range []byte(text[4:] + text[:4]) {
		switch {
		case c >= '0' && c <= '9':
			rest = (rest*10 + int(c-'0')) % 97
		case c >= 'A' && c <= 'Z':
			rest = (rest*100 + int(c-'A') + 10) % 97
		default:
			return -1
		}
	}
	return rest
}

// minIBANChars is the length of Norway's IBANs, which are the shortest.
const minIBANChars = 15

// IsMistypedIBAN reports whether an account number begins with a country code or has the form of an
// IBAN, and yet has wrong check digits. A national account number cannot be checked.
func IsMistypedIBAN(account string) bool {
	hasForm := len(account) >= minIBANChars && min(account[0], account[1]) >= 'A' && max(account[2], account[3]) <= '9' && Mod97(account) >= 0
	return (hasForm || IsContactCountry(account[:min(2, len(account))])) && Mod97(account) != 1
}
