package disclose

import (
	"strings"

	"cadastre/registry"
	"cadastre/registry/idn"
)

// ParseName returns the canonical form of a name that somebody typed, in ASCII or Unicode, with the
// full stop of any keyboard (RFC 5895 section 2, step 4).
func ParseName(text string) (registry.DomainName, error) {
	ascii, err := idn.ASCII(strings.Map(func(r rune) rune {
		switch r {
		case '\u3002', '\uFF0E', '\uFF61':
			return '.'
		default:
			return r
		}
	}, text))
	if err != nil {
		return "", err
	}
	return registry.ParseDomainName(ascii)
}
