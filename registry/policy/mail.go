package policy

import (
	"fmt"
	"slices"

	"cadastre/registry"
	"cadastre/registry/idn/unicode15"
)

// checkMail returns the rule that the settings for mail break, or "".
func checkMail(p *registry.TLDPolicy) string {
	known := []string{registry.MailOnExpiry, registry.MailOnTransfer, registry.MailOnVerification, registry.MailWithLink}
	for i, occasion := range p.MailRegistrants {
		if !slices.Contains(known, occasion) {
			return fmt.Sprintf("registrants has %s, which is none of expiry, transfer, verification and link", unicode15.Quote(occasion))
		}
		if slices.Contains(p.MailRegistrants[:i], occasion) {
			return fmt.Sprintf("registrants has %s twice", unicode15.Quote(occasion))
		}
	}
	switch {
	case slices.Contains(p.MailRegistrants, registry.MailWithLink) && !slices.Contains(p.MailRegistrants, registry.MailOnVerification):
		return "registrants has link, which is part of the mail about verification: add verification"
	case p.MailLanguage != "" && !registry.IsLanguage(p.MailLanguage):
		return "language is a language tag in lower case, such as en, de or pt-br"
	}
	return ""
}

// MailsRegistrants reports whether the TLD wants its registrants told of notices of the kind.
func MailsRegistrants(tld *registry.TLD, kind string) bool {
	occasion := registry.MailOnVerification
	switch kind {
	case registry.NoticeExpiry, registry.NoticeExpired:
		occasion = registry.MailOnExpiry
	case registry.NoticeTransferRequested, registry.NoticeTransferred:
		occasion = registry.MailOnTransfer
	}
	return slices.Contains(tld.Policy.MailRegistrants, occasion)
}
