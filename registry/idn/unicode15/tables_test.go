package unicode15_test

import (
	"bytes"
	"crypto/sha256"
	"flag"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"unicode"

	"golang.org/x/net/idna"
	"golang.org/x/text/cases"
	"golang.org/x/text/unicode/bidi"
	"golang.org/x/text/unicode/norm"

	"cadastre/registry/idn/unicode15"
)

func TestMain(m *testing.M) {
	flag.Bool("rewrite", false, "write the tables anew")
	flag.Parse()
	os.Exit(m.Run())
}

const frozenVersion = "15.0.0"

// TestTables wants the tables to stay as they were released. A toolchain that has the frozen version
// of Unicode also makes them anew, which no later one can.
func TestTables(t *testing.T) {
	released := map[string]string{
		"compositions.bin":   "668ef9284e09d09cad56f811f6ebfa094e537a909e95c912ec4c11a467d09b8a",
		"decompositions.bin": "996474ab2e4b2a716a23f7b709ca011aded137b36391d8b8a7715312ae413915",
		"lower.bin":          "3f8630d75c7e80f11e54a376587efc6455214907aa150a51660a1873da350cda",
		"properties.bin":     "eeb1a59f7a4c2ccf887eeeee7952efa682e2f59d10f056a82040033f16441dd3",
		"scripts.txt":        "a20f53e0fd667fbee28c1cd59f0d171428e470e979ba9fbc399dfefa9574025c",
	}
	for file, want := range released {
		content, err := os.ReadFile(file)
		if got := fmt.Sprintf("%x", sha256.Sum256(content)); err != nil || got != want {
			t.Errorf("%s has changed, so this program would judge names differently from earlier releases: %v", file, err)
		}
	}
	versions := []string{unicode.Version, norm.Version, bidi.UnicodeVersion, idna.UnicodeVersion}
	if slices.Equal(slices.Compact(versions), []string{frozenVersion}) {
		compareWithToolchain(t)
	}
}

// compareWithToolchain makes the tables from the toolchain and the libraries, and compares them with
// the ones that are kept.
func compareWithToolchain(t *testing.T) {
	scripts := slices.Sorted(maps.Keys(unicode.Scripts))
	made := map[string][]byte{
		"scripts.txt":    []byte(strings.Join(scripts, "\n") + "\n"),
		"properties.bin": properties(scripts),
		"lower.bin":      lower(),
	}
	made["decompositions.bin"], made["compositions.bin"] = decompositions()
	for file, want := range made {
		if flag.Lookup("rewrite").Value.String() == "true" {
			if err := os.WriteFile(file, want, 0o644); err != nil {
				t.Fatal(err)
			}
		}
		if got, err := os.ReadFile(file); err != nil || !bytes.Equal(got, want) {
			t.Errorf("%s is not what Unicode 15.0 says: %v", file, err)
		}
	}
}

func appendRune(out []byte, r rune) []byte { return append(out, byte(r>>16), byte(r>>8), byte(r)) }

func properties(scripts []string) []byte {
	var out, last []byte
	script := scriptsOf(scripts)
	for r := rune(0); r <= unicode.MaxRune; r++ {
		flags := byte(derived(r))
		if unicode.Is(unicode.M, r) {
			flags |= 0x04
		}
		if strconv.IsPrint(r) {
			flags |= 0x08
		}
		record := []byte{flags, byte(bidiClass(r))<<4 | byte(joining(r)), norm.NFD.PropertiesString(string(r)).CCC(), script[r]}
		if !bytes.Equal(record, last) {
			out, last = append(appendRune(out, r), record...), record
		}
	}
	return out
}

// scriptsOf returns the number of the script of every code point.
func scriptsOf(names []string) []byte {
	out := make([]byte, unicode.MaxRune+1)
	for i, name := range names {
		for _, ranges := range unicode.Scripts[name].R16 {
			for r := int(ranges.Lo); r <= int(ranges.Hi); r += int(ranges.Stride) {
				out[r] = byte(i + 1)
			}
		}
		for _, ranges := range unicode.Scripts[name].R32 {
			for r := int(ranges.Lo); r <= int(ranges.Hi); r += int(ranges.Stride) {
				out[r] = byte(i + 1)
			}
		}
	}
	return out
}

func bidiClass(r rune) unicode15.Bidi {
	switch p, _ := bidi.LookupRune(r); p.Class() {
	case bidi.L:
		return unicode15.BidiL
	case bidi.R:
		return unicode15.BidiR
	case bidi.AL:
		return unicode15.BidiAL
	case bidi.AN:
		return unicode15.BidiAN
	case bidi.EN:
		return unicode15.BidiEN
	case bidi.NSM:
		return unicode15.BidiNSM
	case bidi.ES, bidi.CS, bidi.ET, bidi.ON, bidi.BN:
		return unicode15.BidiNeutral
	default:
		return unicode15.BidiOther
	}
}

// joining finds the joining type, which no library shows, by what may stand beside a zero width
// non-joiner: a dual-joining letter may on both sides.
func joining(r rune) unicode15.Joining {
	const dual, nonJoiner = "\u0628", "\u200c"
	if r < 0x300 || !unicode.In(r, unicode.L, unicode.M, unicode.Cf) {
		return unicode15.JoiningNone
	}
	profile := idna.New(idna.ValidateLabels(true), idna.CheckJoiners(true))
	allows := func(s string) bool { _, err := profile.ToASCII(s); return err == nil }
	if virama := norm.NFD.PropertiesString(string(r)).CCC() == 9; virama { // allows a joiner whatever joins
		return unicode15.JoiningTransparent
	}
	right, left := allows(dual+nonJoiner+string(r)), allows(string(r)+nonJoiner+dual)
	switch {
	case allows(dual+string(r)+nonJoiner+dual) && !left && !right:
		return unicode15.JoiningTransparent
	case right && left:
		return unicode15.JoiningDual
	case right:
		return unicode15.JoiningRight
	case left:
		return unicode15.JoiningLeft
	default:
		return unicode15.JoiningNone
	}
}

// derived computes the property from those of Unicode, in the order of RFC 5892 section 3. There
// are no backward compatible code points (section 2.7).
func derived(r rune) unicode15.Derived {
	unstable := func() bool {
		s := string(r)
		return norm.NFKC.String(cases.Fold().String(norm.NFKC.String(s))) != s
	}
	switch {
	case slices.Contains([]rune{0x00df, 0x03c2, 0x06fd, 0x06fe, 0x0f0b, 0x3007}, r): // section 2.6
		return unicode15.Valid
	case slices.Contains([]rune{0x00b7, 0x0375, 0x05f3, 0x05f4, 0x30fb}, r), r >= 0x0660 && r <= 0x0669, r >= 0x06f0 && r <= 0x06f9:
		return unicode15.ContextO
	case slices.Contains([]rune{0x0640, 0x07fa, 0x302e, 0x302f, 0x3031, 0x3032, 0x3033, 0x3034, 0x3035, 0x303b}, r):
		return unicode15.Disallowed
	case r == '-', r >= '0' && r <= '9', r >= 'a' && r <= 'z':
		return unicode15.Valid
	case r == 0x200c, r == 0x200d:
		return unicode15.ContextJ
	case unicode.In(r, unicode.Other_Default_Ignorable_Code_Point, unicode.Variation_Selector, unicode.White_Space, unicode.Noncharacter_Code_Point),
		r >= 0x20d0 && r <= 0x20ff, r >= 0x1d100 && r <= 0x1d24f: // sections 2.3 and 2.4
		return unicode15.Disallowed
	case r >= 0x1100 && r <= 0x11ff, r >= 0xa960 && r <= 0xa97c, r >= 0xd7b0 && r <= 0xd7fb: // section 2.9
		return unicode15.Disallowed
	case unicode.In(r, unicode.Ll, unicode.Lu, unicode.Lo, unicode.Nd, unicode.Lm, unicode.Mn, unicode.Mc) && !unstable():
		return unicode15.Valid
	default:
		return unicode15.Disallowed
	}
}

func lower() []byte {
	var out []byte
	for r := rune(0x80); r <= unicode.MaxRune; r++ {
		if l := unicode.ToLower(r); l != r {
			out = appendRune(appendRune(appendRune(out, r), l), 0)
		}
	}
	return out
}

// decompositions returns both tables of normalisation. A library shows the whole decomposition of a
// code point; its first part is the code point that decomposes into all but the last.
func decompositions() (apart, together []byte) {
	whole := map[string]rune{}
	var composites []rune
	for r := rune(0x80); r <= unicode.MaxRune; r++ {
		if nfd := norm.NFD.String(string(r)); nfd != string(r) && (r < 0xac00 || r > 0xd7a3) && r != unicode.ReplacementChar && (r < 0xd800 || r > 0xdfff) {
			composites = append(composites, r)
			if whole[nfd] == 0 || norm.NFC.String(string(r)) == string(r) {
				whole[nfd] = r
			}
		}
	}
	var pairs [][3]rune
	for _, r := range composites {
		parts := []rune(norm.NFD.String(string(r)))
		first, last := parts[0], rune(0)
		if len(parts) > 1 {
			last = parts[len(parts)-1]
		}
		if len(parts) > 2 {
			first = whole[string(parts[:len(parts)-1])]
		}
		apart = appendRune(appendRune(appendRune(apart, r), first), last)
		if last != 0 && norm.NFC.String(string(r)) == string(r) {
			pairs = append(pairs, [3]rune{first, last, r})
		}
	}
	slices.SortFunc(pairs, func(a, b [3]rune) int { return slices.Compare(a[:], b[:]) })
	for _, p := range pairs {
		together = appendRune(appendRune(appendRune(together, p[0]), p[1]), p[2])
	}
	return apart, together
}
