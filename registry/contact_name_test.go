package registry_test

import (
	"testing"
	"unicode"

	"golang.org/x/text/unicode/norm"
	"golang.org/x/text/unicode/rangetable"

	"cadastre/registry"
)

// TestNamesAreFoundWhateverTheKeyboard: each pair is the same name, typed on two keyboards or in
// another case.
func TestNamesAreFoundWhateverTheKeyboard(t *testing.T) {
	for title, pair := range map[string][2]string{
		"Vietnamese, composed and not":        {"Nguy\u1ec5n V\u0103n Minh", "Nguye\u0302\u0303n Va\u0306n Minh"},
		"capitals with marks":                 {"NGUY\u1ec4N V\u0102N MINH", "Nguyễn Văn Minh"},
		"the sigma at the end of a word":      {"Γιωργος Παπας", "ΓΙΩΡΓΟΣ ΠΑΠΑΣ"},
		"Armenian capitals":                   {"ԱՐԱՄ", "արամ"},
		"a wide blank of a Japanese keyboard": {"山田\u3000太郎", "山田 太郎"},
		"wide letters":                        {"Ｙａｍａｄａ", "yamada"},
		"the apostrophe of a telephone":       {"O\u2019Brien", "O'Brien"},
		"blanks around and between":           {" Anna  Maria ", "anna maria"},
		"a hyphen that does not break":        {"Jean\u2011Luc", "Jean-Luc"},
		"a control character":                 {"Ann\ta", "Ann a"},
	} {
		if a, b := registry.FoldName(pair[0]), registry.FoldName(pair[1]); a != b || a == "" {
			t.Errorf("%s: %q and %q are compared as %q and %q", title, pair[0], pair[1], a, b)
		}
	}
	if a, b := registry.FoldName("Anna Berg"), registry.FoldName("Annab Erg"); a == b {
		t.Errorf("both are %q", a)
	}
	if got := registry.FoldNamePrefix("Anna "); got != "anna " {
		t.Errorf("the beginning of a name loses its blank: %q", got)
	}
}

// TestFoldingIsThatOfUnicode compares with the tables of Go, for all letters of Unicode 15.
func TestFoldingIsThatOfUnicode(t *testing.T) {
	frozen := rangetable.Assigned("15.0.0") // the toolchain may know later letters
	n := 0
	for r := rune('A'); r < 0x20000; r++ {
		if !unicode.Is(frozen, r) || !unicode.Is(unicode.L, r) || !norm.NFC.IsNormalString(string(r)) {
			continue
		}
		other := unicode.SimpleFold(r)
		if other == r || !unicode.Is(frozen, other) || unicode.Is(unicode.M, other) {
			continue
		}
		// Unicode 15.1 began to fold some ligatures of which neither has another case.
		if !hasOtherCase(r) && !hasOtherCase(other) {
			continue
		}
		n++
		if a, b := registry.FoldName(string(r)), registry.FoldName(string(other)); a != b {
			t.Errorf("%q (U+%04[1]X) and %q (U+%04[2]X) are compared as %q and %q", r, other, a, b)
		}
	}
	if n < 2000 {
		t.Errorf("only %d letters have another case", n)
	}
}

func hasOtherCase(r rune) bool { return unicode.ToUpper(r) != r || unicode.ToLower(r) != r }

// TestComposedNamesAreLeftAlone: whatever two characters follow each other, the result is composed.
func TestComposedNamesAreLeftAlone(t *testing.T) {
	for _, mark := range []string{"", "\u0301", "\u0308", "\u3099", "\u11A8", "\u0345"} {
		for r := rune(' '); r < 0xD7FF; r++ {
			if unicode.Is(unicode.L, r) && !norm.NFC.IsNormalString(registry.FoldName(string(r)+mark)) {
				t.Errorf("%U with %+q is compared as what is not composed: %+q", r, mark, registry.FoldName(string(r)+mark))
			}
		}
	}
}
