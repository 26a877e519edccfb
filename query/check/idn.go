package check

import (
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// idnTables checks that the loaded tables are whole, and that each TLD finds those that it names.
func (o *objectCheck) idnTables() {
	for _, t := range o.tx.IDNTables() {
		if _, err := core.VerifyIDNTable(t, o.tx.IDNTableData(t.Tag)); err != nil && t.IsComplete() {
			o.problem(MissingReference, "IDN table "+t.Tag, "its parts are missing or damaged: %v", err)
		}
	}
	for _, tld := range o.tx.TLDs() {
		if _, err := policy.IDNSet(tld); err != nil {
			o.problem(MissingReference, "TLD "+string(tld.Name), "its IDN tables cannot be used: %v", err)
		}
		o.reservedVariants(tld)
		o.caseVariants(tld)
	}
	o.variantOrigins()
}

// variants checks that a domain has the variant key by which its variants find it. It reports a
// wrong key only for a TLD with loaded IDN tables. A name that was imported without a table may
// have missed a change of tables below registry.LevelIDNTables, but no change since a table was
// loaded.
func (o *objectCheck) variants(object string, d *registry.Domain) {
	tld := o.tlds[d.TLD]
	if tld == nil || d.IDN.Key == "" || d.IDN.Key == policy.VariantKeyOf(tld, d.Name) || o.tx.IsRekeying(d.TLD) {
		return
	}
	if len(tld.LoadedTables) > 0 {
		o.problem(WrongIndex, object, "its variant key is not the one that the IDN tables of its TLD give")
	}
}
