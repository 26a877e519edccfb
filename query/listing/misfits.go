package listing

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// Misfit counts the registered names that do not meet one rule of a policy.
type Misfit struct {
	// Setting is the key of the rule.
	Setting string `json:"setting"`
	Names   uint64 `json:"names"`
	// Example is the first name that does not meet the rule.
	Example registry.DomainName `json:"example"`
}

// A Misfit about names whose variants change has one of these values as its setting.
const (
	newVariants    = "idn_tables.variants"
	lostVariants   = "idn_tables.lost_variants"
	partedVariants = "idn_tables.parted_variants"
)

// String describes the misfit in a sentence.
func (m Misfit) String() string {
	switch m.Setting {
	case lostVariants:
		return fmt.Sprintf("With the new IDN tables, %d of the registered names lose variants, such as %s. Anybody can register those that a table allows.",
			m.Names, m.Example)
	case partedVariants:
		return fmt.Sprintf("The new IDN tables separate %d of the registered names from registered variants, such as %s. They no longer change hands together.",
			m.Names, m.Example)
	case newVariants:
		return fmt.Sprintf("The new IDN tables make %d of the registered names variants of others, such as %s. They stay with their holders.",
			m.Names, m.Example)
	}
	if m.Names == 1 {
		return fmt.Sprintf("1 registered name does not meet %s: %s. It stays, and can be renewed.", m.Setting, m.Example)
	}
	return fmt.Sprintf("%d registered names do not meet %s, such as %s. They stay, and can be renewed.",
		m.Names, m.Setting, m.Example)
}

// HasNewRules reports whether the next policy has other rules on labels or registrants than the present
// policy. Only then is Misfits worth its time.
func HasNewRules(present, next *registry.TLDPolicy) bool {
	rules := func(p *registry.TLDPolicy) []any {
		return []any{
			p.MinLabelLength, p.MaxLabelLength, p.RefuseDigitsOnly,
			p.LocalContact, p.RequireRegistrantID, p.MaxDomainsPerRegistrant, p.RequireDS,
			fmt.Sprint(p.RequiredContacts, p.RequiredFields, p.RegistrantCountries, p.RegistrantKinds),
		}
	}
	if !reflect.DeepEqual(rules(present), rules(next)) {
		return true
	}
	return len(addedLabels(present, next)) > 0 || !policy.SameIDNTables(present, next)
}

// addedLabels returns the labels that the next policy reserves and the present policy does not.
func addedLabels(present, next *registry.TLDPolicy) []string {
	had := slices.Sorted(slices.Values(present.ReservedLabels))
	return slices.DeleteFunc(slices.Clone(next.ReservedLabels), func(label string) bool {
		_, found := slices.BinarySearch(had, label)
		return found
	})
}

// misfits holds the state of one run of Misfits.
type misfits struct {
	tx *store.ReadTx
	// next is the TLD with the next policy.
	next *registry.TLD
	// added is the TLD with only the labels that the next policy newly reserves.
	added *registry.TLD
	// found has the result so far, by setting.
	found map[string]*Misfit
	// holders counts the names of each registrant, if the next policy limits their number.
	holders map[[sha256.Size]byte]Misfit
}

// Misfits counts the names of a TLD that would not meet the rules of its next policy, by setting.
// It reads all domains. Of the reserved labels it checks only the labels that the policy adds.
func Misfits(ctx context.Context, tx *store.ReadTx, tld *registry.TLD, next *registry.TLDPolicy) ([]Misfit, error) {
	m := &misfits{
		tx:   tx,
		next: &registry.TLD{Name: tld.Name, Policy: *next},
		added: &registry.TLD{
			Name:   tld.Name,
			Policy: registry.TLDPolicy{ReservedLabels: addedLabels(&tld.Policy, next)},
			Rules:  &registry.WorkedOut{},
		},
		found:   map[string]*Misfit{},
		holders: map[[sha256.Size]byte]Misfit{},
	}
	if !policy.SameIDNTables(&tld.Policy, next) {
		m.next.Rules = &registry.WorkedOut{}
		m.next.LoadedTables = tx.LoadedTables(next)
		if err := EachIDNFinding(ctx, tx, tld, m.next, m.addIDNFinding); err != nil {
			return nil, err
		}
	}
	tx.EachDomain(func(d *registry.Domain) bool {
		if d.TLD == tld.Name {
			m.judge(d)
		}
		return ctx.Err() == nil
	})
	for _, holder := range m.holders {
		if holder.Names > uint64(next.MaxDomainsPerRegistrant) {
			m.add("max_domains_per_registrant", holder.Example, holder.Names)
		}
	}
	var all []Misfit
	for _, setting := range slices.Sorted(maps.Keys(m.found)) {
		all = append(all, *m.found[setting])
	}
	return all, ctx.Err()
}

// add counts names against a setting, and keeps the first name in the alphabet as the example.
func (m *misfits) add(setting string, name registry.DomainName, count uint64) {
	if m.found[setting] == nil {
		m.found[setting] = &Misfit{Setting: setting, Example: name}
	}
	found := m.found[setting]
	found.Names += count
	found.Example = min(found.Example, name)
}

func (m *misfits) addIDNFinding(f IDNFinding) {
	if f.PartedFrom != "" {
		m.add(partedVariants, f.Name, 1)
	}
	switch {
	case f.LosesVariants:
		m.add(lostVariants, f.Name, 1)
	case f.VariantOf == "":
		m.add("idn_tables", f.Name, 1)
	default:
		m.add(newVariants, f.Name, 1)
	}
}

// judge counts a domain against each rule of the next policy that it does not meet.
func (m *misfits) judge(d *registry.Domain) {
	switch policy.ReasonOf(policy.CheckLabelRules(m.next, d.Name)) {
	case policy.UnavailableShort:
		m.add("min_label_length", d.Name, 1)
	case policy.UnavailableLong:
		m.add("max_label_length", d.Name, 1)
	}
	if m.next.Policy.RefuseDigitsOnly && policy.IsDigitsOnly(d.Name.FirstLabel()) {
		m.add("refuse_digits_only", d.Name, 1)
	}
	if policy.ReservedClassOf(nil, registry.MaxFeatureLevel, m.added, d.Name.FirstLabel()) != registry.NotReserved {
		m.add("reserved_labels", d.Name, 1)
	}
	violations := policy.Violations(m.tx, m.next, d)
	violations = slices.CompactFunc(violations, func(a, b policy.Violation) bool { return a.Key == b.Key })
	for _, v := range violations {
		m.add(v.Key, d.Name, 1)
	}
	if m.next.Policy.MaxDomainsPerRegistrant == 0 {
		return
	}
	if c, found := m.tx.Contact(d.Registrant); found {
		key := sha256.Sum256([]byte(cmp.Or(c.Identity.Key(), " "+c.ID.Key()))) // the space keeps ids apart from numbers
		holder := m.holders[key]
		m.holders[key] = Misfit{Names: holder.Names + 1, Example: cmp.Or(holder.Example, d.Name)}
	}
}
