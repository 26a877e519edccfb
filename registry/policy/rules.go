package policy

import (
	"cadastre/registry"
	"cadastre/registry/idn"
)

// rules are the lists and tables of a policy in the form in which names are looked up in them. They
// are made once for each version of a TLD, so that a command costs the same beside long lists.
type rules struct {
	reserved map[string]bool
	patterns patternSet
	premium  map[string]*registry.PremiumName
	idns     *idn.Set
	idnErr   error // the error from loading the IDN tables
	// reservedKeys holds the variant keys of the reserved internationalised labels.
	reservedKeys map[string]bool
}

func rulesOf(tld *registry.TLD) *rules {
	// nobody else caches anything in tld.Rules
	built, _ := tld.Rules.Get(func() any { return newRules(tld) }).(*rules)
	return built
}

func newRules(tld *registry.TLD) *rules {
	p := &tld.Policy
	r := &rules{
		reserved: make(map[string]bool, len(p.ReservedLabels)), premium: make(map[string]*registry.PremiumName, len(p.PremiumNames)), reservedKeys: map[string]bool{},
	}
	for _, label := range p.ReservedLabels {
		r.reserved[label] = true
		if registry.IsLabelPattern(label) {
			r.patterns.add(registry.ReservedLabel{Label: label, Class: registry.ClassReserved})
		}
	}
	for _, pattern := range tld.ReservedPatterns {
		r.patterns.add(pattern)
	}
	for i := range p.PremiumNames {
		r.premium[p.PremiumNames[i].Label] = &p.PremiumNames[i]
	}
	if r.idns, r.idnErr = idnSet(p, tablesOf(tld, registry.MaxFeatureLevel), idn.LoadTable); r.idnErr != nil {
		return r
	}
	for label := range r.reserved {
		if !idn.HasPrefix(label) {
			continue
		}
		if uLabel, err := idn.ULabel(label); err == nil {
			r.reservedKeys[r.idns.Key(uLabel)] = true
		}
	}
	return r
}
