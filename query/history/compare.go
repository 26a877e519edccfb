package history

import (
	"slices"
	"strings"

	"cadastre/registry"
)

// Difference has the values of one fact that were removed (Before) and added (After).
type Difference struct {
	Name          string
	Before, After []string
}

// Compare returns the facts that became different.
func Compare(before, after Facts) (all []Difference) {
	of := func(name string) *Difference {
		at := slices.IndexFunc(all, func(d Difference) bool { return d.Name == name })
		if at < 0 {
			at = len(all)
			all = append(all, Difference{Name: name})
		}
		return &all[at]
	}
	for _, f := range before.without(after) {
		d := of(f.Name)
		d.Before = append(d.Before, f.Value)
	}
	for _, f := range after.without(before) {
		d := of(f.Name)
		d.After = append(d.After, f.Value)
	}
	return all
}

// without returns those of the facts that are not among the others.
func (f Facts) without(others Facts) Facts {
	has := make(map[Fact]bool, len(others))
	for _, fact := range others {
		has[fact] = true
	}
	return slices.DeleteFunc(slices.Clone(f), func(fact Fact) bool { return has[fact] })
}

// PolicyFacts returns the settings of a TLD.
func PolicyFacts(p *registry.TLDPolicy) (f Facts) {
	f.rest(p)
	return f
}

// Readable returns the fact with amounts of money as people write them in the currency.
func (f Fact) Readable(currency string) Fact {
	name, value := amountText(f.Name, f.Value, currency)
	parts := strings.Split(value, " ")
	for i, part := range parts {
		if inner, amount, ok := strings.Cut(part, "="); ok {
			inner, amount = amountText(inner, amount, currency)
			parts[i] = inner + "=" + amount
		}
	}
	return Fact{Name: name, Value: strings.Join(parts, " ")}
}

// amountText formats a value as an amount of money if its name ends in "_minor". It returns the
// name without that suffix, and the amount.
func amountText(name, value, currency string) (string, string) {
	short, isMinor := strings.CutSuffix(name, "_minor")
	minor, err := registry.ParseHundredths(value)
	if !isMinor || err != nil {
		return name, value
	}
	return short, registry.FormatAmount(minor, currency)
}
