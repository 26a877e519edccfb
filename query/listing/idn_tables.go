package listing

import (
	"context"
	"errors"
	"slices"
	"strings"

	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/registry/policy"
	"cadastre/store"
)

// IDNFinding is a registered name that the tables of its TLD would not give out, or whose variants change.
type IDNFinding struct {
	Name registry.DomainName
	// Reason is set if no table allows the name.
	Reason string
	// VariantOf is set if the name becomes a variant of another name.
	VariantOf registry.DomainName
	// LosesVariants is set if some variants of the name stop being its variants.
	LosesVariants bool
	// PartedFrom is set if such a lost variant is registered.
	PartedFrom registry.DomainName
}

// WithIDNTable returns the TLD as it would be if its policy named a compiled table after its other
// tables, and no longer had the tables with the replaced tags.
func WithIDNTable(tld *registry.TLD, tag, compiled string, replaced []string) *registry.TLD {
	isReplaced := func(other string) bool {
		if strings.EqualFold(other, tag) {
			return true
		}
		return slices.ContainsFunc(replaced, func(r string) bool { return strings.EqualFold(r, other) })
	}
	next := *tld
	next.Policy.IDNTables = append(slices.DeleteFunc(slices.Clone(tld.Policy.IDNTables), isReplaced), tag)
	next.Policy.IDNCustomTables = slices.DeleteFunc(slices.Clone(tld.Policy.IDNCustomTables), func(text string) bool {
		custom, err := idn.LoadTable(text)
		return err == nil && isReplaced(custom.Tag)
	})
	next.Rules = &registry.WorkedOut{}
	next.LoadedTables = map[string]string{tag: compiled}
	for other, data := range tld.LoadedTables {
		if other != tag {
			next.LoadedTables[other] = data
		}
	}
	return &next
}

// EachIDNFinding judges the registered names of a TLD by all its next tables together, and calls fn for each finding.
func EachIDNFinding(ctx context.Context, tx *store.ReadTx, present, next *registry.TLD, fn func(IDNFinding)) error {
	after, err := policy.IDNSet(next)
	if err != nil {
		return &registry.Error{
			Code: registry.CodeParameterPolicy, Field: "idn_tables", Value: string(next.Name),
			Reason: err.Error(),
		}
	}
	// A name passes if any table allows it, so the names are judged as if no table had to be named.
	deducing := *next
	deducing.Policy.IDNTableRequired = false
	firstOfKey := map[string]registry.DomainName{}
	tx.EachDomainFrom(idn.Prefix, "", func(name registry.DomainName) bool {
		if name.Parent() != next.Name {
			return ctx.Err() == nil
		}
		_, err := policy.IDNOf(&deducing, name, "", "")
		if refused, is := errors.AsType[*registry.Error](err); is {
			fn(IDNFinding{Name: name, Reason: refused.Reason})
		}
		key := policy.VariantKeyOf(next, name)
		first := firstOfKey[key]
		if plain := registry.DomainName(key) + "." + next.Name; tx.HasDomain(plain) {
			first = plain
		}
		if first == "" {
			firstOfKey[key] = name
		} else if policy.VariantKeyOf(present, first) != policy.VariantKeyOf(present, name) {
			fn(IDNFinding{Name: name, VariantOf: first})
		}
		return ctx.Err() == nil
	})
	before, err := policy.IDNSet(present)
	if err != nil {
		return err
	}
	if loses := before.LostVariants(after); loses != nil {
		tx.EachDomainFrom("", "", func(name registry.DomainName) bool {
			if name.Parent() == next.Name && loses(idn.Display(name.FirstLabel())) {
				fn(IDNFinding{Name: name, LosesVariants: true, PartedFrom: partedFrom(tx, present, next, name)})
			}
			return ctx.Err() == nil
		})
	}
	return ctx.Err()
}

// partedFrom returns a registered variant of the name that the next tables make independent of it, or "".
func partedFrom(tx *store.ReadTx, present, next *registry.TLD, name registry.DomainName) registry.DomainName {
	for _, other := range policy.VariantsOf(tx, present, name, registry.IDN{Key: policy.VariantKeyOf(present, name)}) {
		if policy.VariantKeyOf(next, other.Name) != policy.VariantKeyOf(next, name) {
			return other.Name
		}
	}
	return ""
}
