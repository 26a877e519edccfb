package policy

import (
	"fmt"
	"strings"

	"cadastre/registry"
)

// maxPaymentBytes limits the text on how to pay. It is the most that one value in a mail may have.
const maxPaymentBytes = 1000

// checkPortal returns the rule that the settings of the site for registrants break, or "".
func checkPortal(p *registry.TLDPolicy) string {
	switch {
	case p.PortalApplications && !p.PortalEnabled:
		return "applications are made on the site: set enabled too"
	case len(p.PortalPayment) > maxPaymentBytes || strings.ContainsFunc(p.PortalPayment, registry.IsDeceptive):
		return fmt.Sprintf("payment is one line of at most %d bytes", maxPaymentBytes)
	case p.PortalYearlyReminder && !p.PortalEnabled:
		return "yearly_reminder sends holders to the site: set enabled too"
	}
	return checkTerms(p)
}

// maxTermsVersionBytes limits the version of the terms. It is more than a date with a number needs.
const maxTermsVersionBytes = 40

func checkTerms(p *registry.TLDPolicy) string {
	isWord := func(text string, most int) bool {
		return text != "" && len(text) <= most && !strings.ContainsFunc(text, func(r rune) bool { return r <= ' ' || r > '~' })
	}
	isURL := func(text string) bool {
		rest, isHTTPS := strings.CutPrefix(text, "https://")
		return isHTTPS && isWord(rest, maxPaymentBytes)
	}
	switch {
	case p.PortalTermsVersion+p.PortalTermsURL+p.PortalPrivacyURL == "":
	case !isWord(p.PortalTermsVersion, maxTermsVersionBytes):
		return fmt.Sprintf("terms_version is 1 to %d ASCII characters without spaces, such as 2027-01", maxTermsVersionBytes)
	case !isURL(p.PortalTermsURL) || !isURL(p.PortalPrivacyURL):
		return "terms_version needs terms_url and privacy_url, which begin with https:// and are written in ASCII"
	}
	return ""
}
