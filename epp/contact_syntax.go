package epp

import (
	"errors"
	"strings"
	"unicode"
	"unicode/utf8"

	"cadastre/epp/eppxml"
	"cadastre/registry"
	"cadastre/registry/idn"
)

// checkCountry refuses what ISO 3166-1 has not assigned (RFC 5733 section 2.4.3), except for Kosovo.
func checkCountry(code string) error {
	if !registry.IsContactCountry(code) {
		return refuse(registry.CodeParameterSyntax, "cc", code, "the country code is not one of ISO 3166-1, in upper case")
	}
	return nil
}

// checkPostalAddress checks what the schema leaves open about an address.
func checkPostalAddress(a *eppxml.PostalAddr) error {
	if err := checkTexts("postalInfo", append([]string{a.City, a.SP, a.PC}, a.Street...)...); err != nil {
		return err
	}
	if err := requireText("city", a.City); err != nil {
		return err
	}
	return checkCountry(a.CC)
}

// requireText refuses white space where the schema requires text (RFC 5733 section 2.4).
func requireText(field, text string) error {
	if strings.TrimSpace(text) == "" {
		return refuse(registry.CodeParameterSyntax, field, "", "the text is only white space")
	}
	return nil
}

// checkTexts refuses characters that say nothing to people and change how what stands
// around them is shown or stored: controls, line ends of Unicode, and those that turn the
// direction of text (RFC 8265 section 1 and Unicode TR 36 section 2.5 have the reasons).
func checkTexts(field string, texts ...string) error {
	for _, text := range texts {
		if at := strings.IndexFunc(text, isUnfitForText); at >= 0 {
			r, _ := utf8.DecodeRuneInString(text[at:])
			return refuse(registry.CodeParameterSyntax, field, "", "the text has the character U+%04X, a control or one that changes the direction of text", r)
		}
	}
	return nil
}

// isUnfitForText leaves the joiners and marks that scripts need (U+200C to U+200F).
func isUnfitForText(r rune) bool {
	switch {
	case unicode.IsControl(r), r == '\u2028', r == '\u2029', r == '\uFEFF', r == unicode.ReplacementChar:
		return true
	case r >= '\u202A' && r <= '\u202E', r >= '\u2066' && r <= '\u2069': // embeddings, overrides, isolates
		return true
	default:
		return r&0xFFFE == 0xFFFE || r >= 0xFDD0 && r <= 0xFDEF // no characters
	}
}

// checkPhones checks what the schema leaves open about telephone numbers. That they have at
// most 15 digits with their country code (E.164 section 6.1) follows from its 17 characters.
func checkPhones(voice, fax *eppxml.Phone) error {
	for _, p := range []struct {
		field string
		phone *eppxml.Phone
	}{{"voice", voice}, {"fax", fax}} {
		if p.phone == nil {
			continue
		}
		number := p.phone.Number
		if number == "" && p.phone.Ext != "" {
			return refuse(registry.CodeParameterSyntax, p.field, "", "an extension needs a telephone number")
		}
		if _, err := registry.ParsePhoneNumber(number); err != nil && number != "" {
			return refuse(registry.CodeParameterSyntax, p.field, number, "%s", reasonOfRefusal(err))
		}
		if err := checkTexts(p.field, p.phone.Ext); err != nil {
			return err
		}
	}
	return nil
}

// checkEmail admits the addresses that can get mail and are in ASCII (RFC 5733 section 2.6).
func checkEmail(address string) error {
	local, domain, _ := strings.Cut(address, "@")
	reason := wrongInEmail(address)
	switch {
	case isUnicode(local):
		reason = "the part before the @ must be in ASCII; send other addresses with the extension of RFC 9873"
	case isUnicode(domain):
		reason = "the part after the @ must be in ASCII; send an A-label, which begins with xn-- (RFC 5891)"
	case reason == "":
		return nil
	}
	return refuse(registry.CodeParameterSyntax, "email", address, "%s", reason)
}

// wrongInEmail says what is wrong with an e-mail address, "" if nothing is. The address is kept as
// it was sent, so its domain must not need correcting, but it may be in Unicode and in any case.
func wrongInEmail(address string) string {
	canonical, err := registry.ParseMailAddress(address)
	if err != nil {
		return reasonOfRefusal(err)
	}
	local, domain, _ := strings.Cut(address, "@")
	switch {
	case strings.ContainsFunc(local, func(r rune) bool { return r == utf8.RuneError || unicode.IsSpace(r) || !unicode.IsGraphic(r) }):
		return "the part before the @ has a space or an invisible character (RFC 6532 section 3.2)"
	case idn.Display(strings.ToLower(domain)) != idn.Display(canonical[len(local)+1:]):
		return "the part after the @ is not a fully qualified domain name; write it as " + canonical[len(local)+1:]
	}
	return ""
}

// reasonOfRefusal returns the rule that one of the registry's parsers has found broken.
func reasonOfRefusal(err error) string {
	if known, found := errors.AsType[*registry.Error](err); found {
		return known.Reason
	}
	return err.Error()
}
