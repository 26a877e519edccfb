package policy

import (
	"fmt"

	"cadastre/registry"
	"cadastre/registry/idn/unicode15"
)

// Lists holds the labels of TLDs that are too many for the TLD records; *store.ReadTx is one.
// It may be nil for TLDs without such lists.
type Lists interface {
	// PremiumName returns the entry of a label on the list of the TLD.
	PremiumName(tld registry.DomainName, label string) (*registry.PremiumName, bool)
	// ReservedClass returns the class of a label on the reserved list of the TLD.
	ReservedClass(tld registry.DomainName, label string) registry.ReservedClass
	// FeatureLevel is that of the rules by which prices are rounded.
	FeatureLevel() uint32
}

// premiumName returns the prices of a label: those of the list or else of the policy.
func premiumName(lists Lists, tld *registry.TLD, label string) (*registry.PremiumName, bool) {
	if tld.HasPremiumList {
		if p, found := lists.PremiumName(tld.Name, label); found {
			return p, true
		}
	}
	p, found := rulesOf(tld).premium[label]
	return p, found
}

// CheckLabel says whether a label can be on a list of a TLD.
func CheckLabel(label string) error {
	if reason := checkLabel(label); reason != "" {
		return &registry.Error{Code: registry.CodeParameterSyntax, Field: "label", Value: label, Reason: reason}
	}
	return nil
}

// CheckPremiumName says whether an entry can be on the list of premium names.
func CheckPremiumName(p *registry.PremiumName) error {
	if reason := checkPremiumName(p); reason != "" {
		return &registry.Error{Code: registry.CodeParameterSyntax, Field: "label", Value: p.Label, Reason: reason}
	}
	return nil
}

func checkLabel(label string) string {
	name, err := registry.ParseDomainName(label)
	if err != nil || string(name) != label || name.FirstLabel() != label {
		return fmt.Sprintf("%s is not a label in lower case", unicode15.Quote(label))
	}
	return ""
}

func checkPremiumName(p *registry.PremiumName) string {
	if reason := checkLabel(p.Label); reason != "" {
		return reason
	}
	switch {
	case p.Class == "" || len(p.Class) > maxClassChars:
		return fmt.Sprintf("%s needs a price class of at most %d characters", unicode15.Quote(p.Label), maxClassChars)
	case p.CreatePriceMinor < 0 || p.RenewPriceMinor < 0 || p.RestorePriceMinor < 0:
		return fmt.Sprintf("%s has a negative price", unicode15.Quote(p.Label))
	}
	return ""
}
