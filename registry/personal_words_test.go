package registry_test

import (
	"testing"

	"cadastre/registry"
)

func valuesOfName(level uint32, name string) *registry.PersonalValues {
	values := registry.NewPersonalValues(level)
	values.Add(&registry.Contact{Postal: []registry.PostalInfo{{Name: name}}}, registry.AllFields)
	return values
}

func TestRedactInEveryScript(t *testing.T) {
	for _, c := range []struct {
		name, text, redacted           string
		identifies, identifiedAtLevel6 bool
	}{
		{"Иван Петров", "Иванова, Петровский", "Иванова, Петровский", false, false},
		{"Иван Петров", "Иван Петровский", "[erased]ский", false, true},
		{"Иван Петров", "«ИВАН ПЕТРОВ»", "«[erased]»", true, true},
		{"Geschäftsführung", "der Geschäftsführung", "der [erased]", false, true},
		{"ΝΙΚΟΣ ΠΑΠΠΑΣ", "ο Νίκος Παππάς.", "ο [erased].", true, false},
		{"Işık Yılmaz", "IŞIK YILMAZ aradı", "[erased] aradı", true, false},
		{"山田太郎", "は山田太郎です", "は[erased]です", true, true},
		{"홍길동", "홍길동에게", "[erased]에게", true, true},
		{"דוד כהן", "לדוד כהן", "ל[erased]", true, true},
	} {
		values := valuesOfName(registry.LevelAllScripts, c.name)
		for _, v := range []*registry.PersonalValues{values, registry.ValuesOfTerms(values.TermsIn([]string{c.text}), registry.MaxFeatureLevel)} {
			if got := v.RedactWithoutFragments(c.text); got != c.redacted || v.Identify(c.text) != c.identifies {
				t.Errorf("%+v: got %q, identifies: %v", c, got, v.Identify(c.text))
			}
		}
		if valuesOfName(6, c.name).Identify(c.text) != c.identifiedAtLevel6 {
			t.Errorf("%+v: level 6 has changed", c)
		}
	}
}

func TestNamesakeKeepsItsOwnSpelling(t *testing.T) {
	values := valuesOfName(registry.LevelAllScripts, "IŞIK YILMAZ")
	values.Share(func(name string, _ bool) bool { return name == "işık yılmaz" })
	if values.Identify("Sayın Işık Yılmaz") || !values.Identify("Sayın IŞIK YILMAZ") {
		t.Error("only the spelling that no other contact has says whom a text is about")
	}
}
