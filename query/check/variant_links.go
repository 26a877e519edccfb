package check

import (
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/registry/policy"
)

// reservedVariants checks the index by which the variants of a TLD's reserved labels are refused.
func (o *objectCheck) reservedVariants(tld *registry.TLD) {
	object := func(label string) string { return "reserved name " + label + "." + string(tld.Name) }
	o.tx.EachReservedVariant(tld.Name, func(label string, isPaired bool) bool {
		if !o.tx.IsReserved(tld.Name, label) {
			o.problem(WrongIndex, object(label), "it is in the index of reserved variants, but not on the list")
		} else if !isPaired {
			o.problem(WrongIndex, object(label), "its rows in the index of reserved variants do not agree")
		}
		return o.next()
	})
	if o.level < registry.LevelReservedVariants || o.tx.IsRekeying(tld.Name) {
		return
	}
	o.tx.EachReserved(tld.Name, idn.Prefix, func(entry registry.ReservedLabel) bool {
		if o.tx.ReservedVariantKey(tld.Name, entry.Label) != core.ReservedVariantKey(tld, entry) {
			o.problem(WrongIndex, object(entry.Label), "the index of reserved variants lacks the key that the IDN tables of its TLD give")
		}
		return idn.HasPrefix(entry.Label) && o.next()
	})
}

// caseVariants checks the index by which the variants of names in cases are refused.
func (o *objectCheck) caseVariants(tld *registry.TLD) {
	o.tx.EachCaseVariant(tld.Name, func(label string, isPaired bool) bool {
		if name := registry.DomainName(label) + "." + tld.Name; !isPaired || len(o.tx.CasesOf(name)) == 0 {
			o.problem(WrongIndex, "name in a case "+string(name), "its rows in the index of variants do not agree with each other or with the cases")
		}
		return o.next()
	})
	if o.level < registry.LevelReservedVariants || !policy.OffersIDNs(tld) || o.tx.IsRekeying(tld.Name) {
		return
	}
	o.tx.EachIDNInCases("", func(name registry.DomainName) bool {
		if name.Parent() == tld.Name && o.tx.CaseVariantKey(name) != policy.VariantKeyOf(tld, name) {
			o.problem(WrongIndex, "name in a case "+string(name), "the index of variants lacks the key that the IDN tables of its TLD give")
		}
		return o.next()
	})
}

// variantOrigins checks that only registered names are linked to a set of variants. The origin
// itself may have been purged, even before an import.
func (o *objectCheck) variantOrigins() {
	o.tx.EachVariantOrigin(func(roid, origin registry.ROID) bool {
		_, name, _ := o.tx.ROID(roid)
		if d, found := o.tx.Domain(registry.DomainName(name)); origin != "" && (!found || d.ROID != roid) {
			o.problem(MissingReference, "domain "+string(roid), "it is linked to the variants of %s, but is not registered", origin)
		}
		return o.next()
	})
}
