package check_test

import (
	"testing"

	"cadastre/registry"
	"cadastre/store"
)

func TestLinksOfVariantsAreChecked(t *testing.T) {
	w := newWorld(t, registry.MaxFeatureLevel)
	w.do("operator", "tld_put", policyJSON, "example", `"auto_renew": true, "no_sacrificial_domain": true, "idn_tables": ["de"], "idn_variants_for_registrar": true`)
	w.do("operator", "reserved_load", `{"tld": "example", "labels": ["xn--bcher-kva", "xn--mller-kva"]}`)
	w.do("reg-a", "domain_create", `{"name": "strasse.example"}`)
	w.do("reg-a", "domain_create", `{"name": "xn--strae-oqa.example"}`)
	w.settle()
	w.expect()
	w.write(func(tx *store.Tx) {
		tx.PutReservedVariantKey("example", "xn--bcher-kva", "")
		tx.PutReservedVariantKey("example", "xn--mller-kva", "other")
		tx.PutReservedVariantKey("example", "xn--kln-sna", "unlisted")
		tx.PutCaseVariantKey("xn--kln-sna.example", "uncased")
		tx.PutVariantOrigin(&registry.Domain{Provenance: registry.Provenance{ROID: "GONE-EX"}}, "D1-EX")
	})
	w.expect("wrong-index: reserved name xn--bcher-kva.example", "wrong-index: reserved name xn--mller-kva.example",
		"wrong-index: reserved name xn--kln-sna.example", "wrong-index: name in a case xn--kln-sna.example", "missing-reference: domain GONE-EX")
}
