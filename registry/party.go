package registry

import (
	"slices"
	"strings"
)

// Party is the seller or the buyer on an invoice.
type Party struct {
	Name                     string
	Street                   []string
	PostalCode, City, Region string
	// Country is a code of ISO 3166-1, or Kosovo.
	Country string
	// TaxNumber counts as a VAT identifier if it begins with the code of a country.
	TaxNumber string
	// RegistrationNumber is the party's number in a register of companies.
	RegistrationNumber string
	Email              string
	// ElectronicAddress is a scheme and an identifier, such as 0208:0123456749.
	ElectronicAddress string
}

// HasVATNumber reports whether the tax number has the prefix that EN 16931 asks of a VAT identifier.
func (p *Party) HasVATNumber() bool { return isVATNumber(p.TaxNumber) }

func isVATNumber(number string) bool {
	prefix := number[:min(2, len(number))]
	return IsAssignedCountry(prefix) || prefix == "EL" || prefix == "XI"
}

// CanonicalTaxNumber puts a VAT number into capitals, takes its spaces, dots and hyphens out, and gives
// a Greek one the prefix EL. Other tax numbers only lose the blanks around them.
func CanonicalTaxNumber(text string) string {
	text = strings.TrimFunc(text, isBlank)
	compact := strings.Map(func(r rune) rune {
		switch {
		case r == '.' || r == '-' || isBlank(r):
			return -1
		case r >= 'a' && r <= 'z':
			return r - 'a' + 'A'
		}
		return r
	}, text)
	if !isVATNumber(compact) {
		return text
	}
	if rest, isGreek := strings.CutPrefix(compact, "GR"); isGreek {
		return "EL" + rest
	}
	return compact
}

// vatForms returns what may follow the prefix of a VAT number of the European Union or Northern Ireland,
// and nothing for other prefixes. In a form, # is a digit, @ a capital letter and ? either of them.
func vatForms(prefix string) []string {
	digits := func(counts ...int) (forms []string) {
		for _, count := range counts {
			forms = append(forms, strings.Repeat("#", count))
		}
		return forms
	}
	switch prefix {
	case "DK", "FI", "HU", "LU", "MT", "SI":
		return digits(8)
	case "DE", "EE", "EL", "GR", "PT":
		return digits(9)
	case "BE", "PL", "SK":
		return digits(10)
	case "HR", "IT", "LV":
		return digits(11)
	}
	return map[string][]string{
		"AT": {"U########"}, "BG": digits(9, 10), "CY": {"########@"}, "CZ": digits(8, 9, 10), "ES": {"?#######?"}, "FR": {"??#########"},
		"IE": {"#?#####@", "#######@@"}, "LT": digits(9, 12), "NL": {"#########B##"}, "RO": digits(2, 3, 4, 5, 6, 7, 8, 9, 10), "SE": digits(12),
		"XI": append(digits(9, 12), "GD###", "HA###"),
	}[prefix]
}

func hasForm(text, form string) bool {
	if len(text) != len(form) {
		return false
	}
	for i, c := range []byte(text) {
		isDigit := c >= '0' && c <= '9'
		isLetter := c >= 'A' && c <= 'Z'
		if !((isDigit && (form[i] == '#' || form[i] == '?')) || (isLetter && (form[i] == '@' || form[i] == '?' || form[i] == c))) {
			return false
		}
	}
	return true
}

// addressSchemes is the list of electronic address schemes (EAS) that EN 16931 allows.
const addressSchemes = "0002 0007 0009 0037 0060 0088 0096 0097 0106 0130 0135 0142 0147 0151 0154 0158 0170 0177 0183 0184 0188 0190 0191 0192 0193 " +
	"0194 0195 0196 0198 0199 0200 0201 0202 0203 0204 0205 0208 0209 0210 0211 0212 0213 0215 0216 0217 0218 0219 0220 0221 0225 0230 0235 0240 " +
	"0242 0244 0245 0246 0248 9910 9913 9914 9915 9918 9919 9920 9922 9923 9924 9925 9926 9927 9928 9929 9930 9931 9932 9933 9934 9935 9936 9937 " +
	"9938 9939 9940 9941 9942 9943 9944 9945 9946 9947 9948 9949 9950 9951 9952 9953 9957 9959 AN AQ AS AU EM"

func refuseParty(field, value, reason string) error {
	return &Error{Code: CodeParameterSyntax, Field: field, Value: value, Reason: reason}
}

// Check refuses codes and numbers that are not on their lists or not in their canonical form.
func (p *Party) Check() error {
	hasAddress := len(p.Street) > 0 || p.PostalCode+p.City+p.Region+p.Country != ""
	if hasAddress && !IsContactCountry(p.Country) {
		return refuseParty("country", p.Country, "an address needs its country as two capital letters of ISO 3166-1, such as NL, or XK for Kosovo")
	}
	if p.Email != "" {
		if canonical, err := ParseMailAddress(p.Email); err != nil || canonical != p.Email {
			return refuseParty("email", p.Email, "want one address with its domain in small letters, such as billing@example.com")
		}
	}
	return p.checkNumbers()
}

func (p *Party) hasUnlistedAddress() bool {
	scheme, id, _ := strings.Cut(p.ElectronicAddress, ":")
	return p.ElectronicAddress != "" && (!slices.Contains(strings.Split(addressSchemes, " "), scheme) || strings.TrimFunc(id, isBlank) == "")
}

// hasTwoOtherNumbers reports whether a buyer has both a registration number and a tax number that
// is no VAT number. An electronic invoice has only one field for the two.
func (p *Party) hasTwoOtherNumbers() bool {
	return p.TaxNumber != "" && !p.HasVATNumber() && p.RegistrationNumber != ""
}

func (p *Party) checkNumbers() error {
	if p.hasUnlistedAddress() {
		return refuseParty("electronic_address", p.ElectronicAddress,
			"want a scheme from the list EAS of EN 16931, a colon and an identifier, such as 0208:0123456749")
	}
	if canonical := CanonicalTaxNumber(p.TaxNumber); canonical != p.TaxNumber {
		return refuseParty("tax_number", p.TaxNumber, "write it as "+canonical)
	}
	if !p.HasVATNumber() {
		return nil
	}
	prefix := p.TaxNumber[:2]
	rest := p.TaxNumber[2:]
	if forms := vatForms(prefix); rest == "" || (forms != nil && !slices.ContainsFunc(forms, func(form string) bool { return hasForm(rest, form) })) {
		return refuseParty("tax_number", p.TaxNumber,
			"no VAT number of "+prefix+" has this form; look for a typing mistake, or put the code of its own country in front of it")
	}
	return nil
}

// hasOtherNumberInUnion reports whether a party in the European Union has a tax number that is no VAT number.
func (p *Party) hasOtherNumberInUnion() bool {
	return p.TaxNumber != "" && !p.HasVATNumber() && vatForms(p.Country) != nil
}

// CheckBuyer refuses a buyer's tax and registration numbers if an electronic invoice could not
// state them correctly.
func (p *Party) CheckBuyer(category TaxCategory) error {
	switch {
	case category == TaxReverseCharge && p.hasOtherNumberInUnion():
		return refuseParty("tax_number", p.TaxNumber, "reverse charge in the European Union needs the VAT number, which begins with the code of its country")
	case p.hasTwoOtherNumbers():
		return refuseParty("tax_number", p.TaxNumber, "an electronic invoice has no room for both a registration number and a tax number that is no VAT number; "+
			"put the code of its country in front of a VAT number, or leave one of the two out")
	}
	return nil
}
