package disclose

import (
	"cadastre/registry"
	"cadastre/registry/idn"
)

// ParseName returns the canonical form of a name that somebody typed, in ASCII or Unicode.
func ParseName(text string) (registry.DomainName, error) {
	ascii, err := idn.ASCII(text)
	if err != nil {
		return "", err
	}
	return registry.ParseDomainName(ascii)
}
