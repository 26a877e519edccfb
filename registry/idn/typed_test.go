package idn_test

import (
	"testing"

	"golang.org/x/text/unicode/norm"

	"cadastre/registry/idn"
)

func TestTypedNames(t *testing.T) {
	for typed, want := range map[string]string{
		"İZMİR.example":    "izmir.example",
		"ｉｚｍｉｒ．example":    "izmir.example",
		"ＢÜＣＨＥＲ。example":   "xn--bcher-kva.example",
		"ｘｎ－－bcher-kva｡xx": "xn--bcher-kva.xx",
		"ﾄﾞﾒｲﾝ.example":    "xn--eckwd4c7c.example", // ドメイン
		"\u212Aiel.xx":     "kiel.xx",
		"Straße.xx":        "xn--strae-oqa.xx",
	} {
		if got, err := idn.ASCII(typed); err != nil || got != want {
			t.Errorf("%s: %q, %v; want %q", typed, got, err, want)
		}
	}
}

// TestWidths compares the mapping with the compatibility decompositions of Unicode.
func TestWidths(t *testing.T) {
	for r := '\uFF01'; r <= '\uFF9F'; r++ {
		if got, want := idn.MapTyped(string(r)), idn.MapTyped(norm.NFKD.String(string(r))); got != want {
			t.Errorf("%U: %+q, want %+q", r, got, want)
		}
	}
}
