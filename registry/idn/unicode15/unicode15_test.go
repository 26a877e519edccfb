package unicode15_test

import (
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"
	"unicode"

	"golang.org/x/text/unicode/norm"
	"golang.org/x/text/unicode/rangetable"

	"cadastre/registry/idn/unicode15"
)

// text is random: mostly letters and marks that have to do with each other.
func text(random *rand.Rand) string {
	blocks := [][2]rune{{'a', 'z'}, {0xc0, 0x24f}, {0x300, 0x345}, {0x300, 0x345}, {0x370, 0x52f}, {0x590, 0x6ff}, {0x900, 0xdff}, {0x1100, 0x11ff},
		{0x1e00, 0x1fff}, {0x3040, 0x30ff}, {0xac00, 0xd7a3}, {0xf900, 0xfb4f}, {0x11000, 0x119ff}, {0x1d150, 0x1d1c0}, {0x1e000, 0x1efff}, {0, 0x10ffff}}
	var b strings.Builder
	for range 1 + random.IntN(9) {
		block := blocks[random.IntN(len(blocks))]
		for range 1 + random.IntN(3) {
			b.WriteRune(block[0] + random.Int32N(block[1]-block[0]+1))
		}
	}
	if random.IntN(50) == 0 {
		b.WriteString("a" + strings.Repeat("\u0316", 28+random.IntN(5)))
	}
	return b.String()
}

// withoutLaterCharacters leaves out the characters that only the toolchain's version of Unicode has.
func withoutLaterCharacters(s string) string {
	frozen := rangetable.Assigned(frozenVersion)
	present := rangetable.Assigned(norm.Version)
	return strings.Map(func(r rune) rune {
		if unicode.Is(present, r) && !unicode.Is(frozen, r) {
			return -1
		}
		return r
	}, s)
}

// TestAgainstLibraries compares what is computed from the tables with the libraries. Later versions of
// Unicode normalise the earlier characters in the same way.
func TestAgainstLibraries(t *testing.T) {
	random := rand.New(rand.NewPCG(15, 0))
	normal := 0
	for range 40000 {
		s := withoutLaterCharacters(text(random))
		if random.IntN(2) == 0 {
			s = norm.NFC.String(s)
		}
		if got, want := unicode15.IsNFC(s), norm.NFC.IsNormalString(s); got != want {
			t.Fatalf("%+q in Normalization Form C: %v, want %v", s, got, want)
		} else if got {
			normal++
		}
		if got, want := unicode15.NFC(s), norm.NFC.String(s); got != want && !strings.Contains(want, "\u034f") { // which the library puts between marks
			t.Fatalf("%+q normalised: %+q, want %+q", s, got, want)
		}
		if got, want := unicode15.Lower(s), strings.ToLower(s); got != want {
			t.Fatalf("%+q in lower case: %+q, want %+q", s, got, want)
		}
		if got, want := unicode15.Quote(s), strconv.Quote(s); got != want {
			t.Fatalf("quoted: %s, want %s", got, want)
		}
	}
	if normal < 5000 {
		t.Errorf("only %d texts were normal", normal)
	}
}

func TestSpaces(t *testing.T) {
	for r := rune(0); r <= unicode.MaxRune; r++ {
		if got, want := unicode15.IsSpace(r), unicode.IsSpace(r); got != want {
			t.Errorf("%U is white space: %v, want %v", r, got, want)
		}
	}
}

func TestKnownProperties(t *testing.T) {
	for r, want := range map[rune]unicode15.Derived{
		'a': unicode15.Valid, 'A': unicode15.Disallowed, 'ß': unicode15.Valid, '€': unicode15.Disallowed, 0x200d: unicode15.ContextJ, '·': unicode15.ContextO,
		0x1c89: unicode15.Disallowed, // assigned by Unicode 16
		0:      unicode15.Disallowed, 0x10ffff: unicode15.Disallowed,
	} {
		if got := unicode15.Of(r).Derived; got != want {
			t.Errorf("%U: %d, want %d", r, got, want)
		}
	}
	if p := unicode15.Of('ж'); !p.IsIn("Latin", "Cyrillic") || p.IsIn("Latin") || p.IsMark || !p.IsPrintable {
		t.Errorf("ж: %+v", p)
	}
	if !unicode15.HasScript("Old_Italic") || unicode15.HasScript("Klingon") || unicode15.HasScript("") {
		t.Error("the names of scripts")
	}
	if got := unicode15.Quote("a\u1c89\n"); got != `"a\u1c89\n"` {
		t.Errorf("a character of Unicode 16 is quoted as %s", got)
	}
}
