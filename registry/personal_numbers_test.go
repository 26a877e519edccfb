package registry_test

import (
	"testing"

	"cadastre/registry"
)

func TestNumbersAreFoundHoweverTheyAreGrouped(t *testing.T) {
	janet := &registry.Contact{
		Voice: registry.Phone{Number: "+31.655544433"}, Fax: registry.Phone{Number: "+31.263334455"},
		Postal: []registry.PostalInfo{{Name: "Janet Roe", PostalCode: "6865 QQ"}, {Name: "Janet Roe", PostalCode: "1210"}, {PostalCode: "24200"}},
	}
	values := registry.NewPersonalValues(registry.LevelSpacedNumbers)
	values.Add(janet, registry.AllFields)
	earlier := registry.NewPersonalValues(registry.LevelSpacedNumbers - 1)
	earlier.Add(janet, registry.AllFields)
	for text, want := range map[string]string{
		"from +31 6 555 444 33.":         "from [erased].",
		"from +31 (0)6 - 555\u00a044433": "from +31 (0)[erased]",
		"fax 026-3334455":                "fax 0[erased]",
		"fax (026) 333.44.55":            "fax (0[erased]",
		"in 6865QQ, or 6865-qq":          "in [erased], or [erased]",
		"our desk has +31 26 777 8899":   "",
		"paid 12.10 for A16865QQ":        "",
		"paid 242.00 in 242 00":          "paid 242.00 in [erased]",
		"655 and then 544433":            "",
	} {
		if got := earlier.Redact(text); got != text {
			t.Errorf("a log of level 12 would turn %q into %q", text, got)
		}
		if want == "" {
			want = text
		}
		kept := registry.ValuesOfTerms(values.TermsIn([]string{text}), registry.LevelSpacedNumbers)
		if got, later := values.Redact(text), kept.Redact(text); got != want || later != want {
			t.Errorf("%q becomes %q, and %q after a case, want %q", text, got, later, want)
		}
	}
	if !values.Identify("call 06 55 54 44 33") || values.Identify("in 6865QQ") {
		t.Error("a telephone number says whom a text is about, and a postal code does not")
	}
}
