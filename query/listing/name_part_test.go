package listing_test

import (
	"testing"

	"cadastre/query/listing"
)

func TestNamePartReadsInternationalisedNames(t *testing.T) {
	const books, russian = "xn--bcher-kva.example", "xn--e1afmkfd.xn--p1ai" // bücher.example, пример.рф
	for _, c := range []struct {
		name, typed string
		at          int
	}{
		{books, "BÜCH", 0}, {books, "cher", 2}, {books, "er.exam", 4}, {books, "xn--bch", 0}, {books, "bcher", -1}, {books, "kva", -1}, {books, "example", -1},
		{russian, "рим", 2}, {russian, "ер.рф", 8}, {russian, "рф", -1}, {russian, ".xn--p1ai", 12}, {"24.xn--p1ai", "4.рф", 1},
		{books, "bucher", 0}, {"xn--caf-dma.example", "cafe", 0}, {"xn--caf-dma.example", "cafe.example", 0}, {"cafe.example", "café", -1},
		{"mueller-bau.example", "Mueller Bau", 0}, {"mueller-bau.example", "bau mueller", 8}, {"mueller-bau.example", "mueller holz", -1},
	} {
		if part, isValid := listing.ParseNamePart(c.typed); !isValid || part.Index([]byte(c.name)) != c.at {
			t.Errorf("%q is at %d of %s, want %d; valid: %t", c.typed, part.Index([]byte(c.name)), c.name, c.at, isValid)
		}
	}
}

func TestLoosePrefixIgnoresAccents(t *testing.T) {
	const school = "xn--cole-9oa.example" // école.example
	for _, c := range []struct {
		typed, name string
		want        bool
	}{
		{"ecole", school, true}, {"Éco", school, true}, {"ecole", "ecoles.example", true}, {"cole", school, false},
		{"école", "ecole.example", false}, {"x", school, false}, {"xn--co", school, true},
	} {
		if got := listing.LooseNamePrefix(c.typed).Matches(c.name); got != c.want {
			t.Errorf("%q begins %s: %t, want %t", c.typed, c.name, got, c.want)
		}
	}
}
