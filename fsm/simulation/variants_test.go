package simulation_test

import (
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/store"
)

// variantGenerators load tables, change between them, and register both spellings of "straße". These
// are variants under the tables und-Latn and "joins", and not under "parts".
func variantGenerators() []generator {
	policy := byStaff(registry.PolicyRole)
	return []generator{
		{"idn_table_load", "variants", 2, policy, func(g *dice) proto.Message {
			rules := &idn.Ruleset{Tag: pick(g, "joins", "parts")}
			for _, r := range "ßaerst" {
				rules.Entries = append(rules.Entries, idn.Entry{Text: string(r)})
			}
			if rules.Tag == "joins" {
				rules.Entries[0].Variants = []idn.Variant{{Text: "ss"}}
			}
			return core.IDNTableParts(rules.Tag, rules.Encode())[0]
		}},
		{"idn_table_remove", "variants", 1, policy, func(g *dice) proto.Message { return &fsmpb.IDNTableRemove{Tag: pick(g, "joins", "parts")} }},
		{"tld_put", "variants", 4, policy, func(g *dice) proto.Message {
			tld := g.tlds.get(g.tld())
			if tld == nil {
				return nil
			}
			p := tld.Policy
			p.IDNTables, p.IDNVariantsForRegistrar, p.IDNTableRequired = []string{pick(g, "und-Latn", "joins", "joins", "parts")}, true, false
			return putPolicy(tld.Name, &p)
		}},
		{"domain_create", "variants", 12, byRegistrar(), func(g *dice) proto.Message {
			for _, d := range g.domains.rows {
				if name := otherSpelling(d.Name); name != "" && d.Sponsor == g.by && g.domain(name) == nil && g.joinsSpellings(name) {
					c := g.newDomain(name)
					if !g.oneIn(5) {
						c.Registrant = string(d.Registrant)
					}
					return c
				}
			}
			return nil
		}},
	}
}

func otherSpelling(name registry.DomainName) registry.DomainName {
	if label := map[string]registry.DomainName{"strasse": "xn--strae-oqa.", "xn--strae-oqa": "strasse."}[name.FirstLabel()]; label != "" {
		return label + name.Parent()
	}
	return ""
}

func (s *state) joinsSpellings(name registry.DomainName) bool {
	return slices.ContainsFunc(s.policyOf(name).IDNTables, func(tag string) bool { return tag != "parts" })
}

func (s *state) readOrigins(tx *store.ReadTx, name registry.DomainName) {
	if otherSpelling(name) == "" {
		return
	}
	for _, spelling := range []registry.DomainName{name, otherSpelling(name)} {
		if d, found := tx.Domain(spelling); found {
			s.origins = s.origins.with(string(spelling), new(tx.VariantOrigin(d)))
		}
	}
}

// twin returns the other spelling of a name if it has the same holder.
func (s *state) twin(d *registry.Domain) *registry.Domain {
	other := s.domain(otherSpelling(d.Name))
	if other == nil || other.Sponsor != d.Sponsor {
		return nil
	}
	if (d.Registrant == "" || other.Registrant == "") && *s.origins.get(string(d.Name)) != *s.origins.get(string(other.Name)) {
		return nil
	}
	if strings.EqualFold(string(other.Registrant), string(d.Registrant)) || (s.isThin(d.Name, d.Sponsor) && (d.Registrant == "" || other.Registrant == "")) {
		return other
	}
	return nil
}

// goesAlong reports whether a name changes its registrar because its variant was asked for.
func (b *books) goesAlong(e *event, old, d *registry.Domain) bool {
	was, is := e.was.twin(old), e.is.twin(d)
	return allowed("variant goes along", was != nil && is != nil && b.isRequested(e, was, is))
}

// variants sees that only an import or a new table gives variants different holders.
func (b *books) variants(e *event) {
	if e.tx.FeatureLevel() < registry.LevelVariantSets || e.isImport() {
		return
	}
	for _, c := range e.domains {
		d := c.next
		if d == nil || e.is.domain(otherSpelling(d.Name)) == nil || !e.is.joinsSpellings(d.Name) || (c.old != nil && e.was.twin(c.old) == nil) {
			continue
		}
		isInSteps := c.old != nil && ((e.verb == "tick" && !b.isRequested(e, c.old, d)) || strings.HasPrefix(e.does, "contact_"))
		b.require(e, e.is.twin(d) != nil || allowed("variants change in steps", isInSteps), holders, "%s and its variant have different holders", d.Name)
	}
}
