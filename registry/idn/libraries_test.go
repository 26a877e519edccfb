package idn_test

import (
	"math/rand/v2"
	"strings"
	"testing"
	"unicode"

	"golang.org/x/net/idna"
	"golang.org/x/text/secure/bidirule"
	"golang.org/x/text/unicode/norm"
	"golang.org/x/text/unicode/rangetable"

	"cadastre/registry/idn"
)

// random labels: letters of one block and some characters that rules are about.
func randomLabel(random *rand.Rand) string {
	blocks := [][2]rune{{'a', 'z'}, {'0', '9'}, {0xdf, 0x17f}, {0x370, 0x3ff}, {0x430, 0x52f}, {0x5d0, 0x5f4}, {0x620, 0x6ff}, {0x905, 0x94d},
		{0x3040, 0x30ff}, {0x4e00, 0x4eff}, {0xac00, 0xacff}, {0x10a00, 0x10a40}, {0x1e900, 0x1e94a}, {0x300, 0x345}}
	special := []rune("-·\u0375\u05f3\u30fb\u0660\u06f0\u200c\u200c\u200c\u200d\u200d\u094d\u094d\u0628\u0300")
	var out []rune
	block := blocks[random.IntN(len(blocks))]
	for range 1 + random.IntN(7) {
		switch random.IntN(6) {
		case 0:
			out = append(out, special[random.IntN(len(special))])
		case 1:
			other := blocks[random.IntN(len(blocks))]
			out = append(out, other[0]+random.Int32N(other[1]-other[0]+1))
		default:
			out = append(out, block[0]+random.Int32N(block[1]-block[0]+1))
		}
	}
	return norm.NFC.String(string(out))
}

// TestAgainstLibraries: what the tables of Unicode 15 say of joiners, directions and Punycode is
// what the libraries say of the characters of that version.
func TestAgainstLibraries(t *testing.T) {
	frozen := rangetable.Assigned("15.0.0")
	random := rand.New(rand.NewPCG(5891, 0))
	joiners := idna.New(idna.ValidateLabels(true), idna.CheckJoiners(true))
	accepted, joined := 0, 0
	for range 60000 {
		u := randomLabel(random)
		got := idn.CheckULabel(u)
		if strings.ContainsFunc(u, func(r rune) bool { return !unicode.Is(frozen, r) }) {
			if got == nil {
				t.Fatalf("%+q is taken, although Unicode 15 lacks one of its characters", u)
			}
			continue
		}
		text := ""
		if got != nil {
			text = got.Error()
		}
		_, err := joiners.ToASCII(u)
		isRightToLeft := bidirule.DirectionString(u) != 0
		switch {
		case strings.Contains(text, "A.1"):
			if err == nil {
				t.Fatalf("%+q: %s, the library takes it", u, text)
			}
		case strings.Contains(text, "Bidi"):
			if !isRightToLeft || bidirule.ValidString(u) {
				t.Fatalf("%+q: %s, the library takes it", u, text)
			}
		case got == nil:
			if (err != nil && strings.ContainsAny(u, "\u200c\u200d")) || (isRightToLeft && !bidirule.ValidString(u)) {
				t.Fatalf("%+q is taken, the library says %v", u, err)
			}
			if accepted++; strings.ContainsAny(u, "\u200c\u200d") {
				joined++
			}
			checkEncoding(t, u)
		}
	}
	if accepted < 3000 || joined < 30 {
		t.Errorf("only %d labels were taken, %d with joiners", accepted, joined)
	}
}

func checkEncoding(t *testing.T, u string) {
	t.Helper()
	want, err := idna.Punycode.ToASCII(u)
	got, tooLong := idn.ALabel(u)
	if err != nil || (tooLong == nil && got != want) || (tooLong != nil) != (len(want) > 63) {
		t.Fatalf("%+q is encoded as %q, %v, want %q", u, got, tooLong, want)
	}
	if tooLong != nil {
		return
	}
	if back, err := idn.ULabel(want); err != nil || back != u {
		t.Fatalf("%s is decoded as %+q, %v, want %+q", want, back, err, u)
	}
}

// TestPunycodeAtRandom: what is no Punycode for the library is none here, and what is one ends
// alike.
func TestPunycodeAtRandom(t *testing.T) {
	random := rand.New(rand.NewPCG(3492, 0))
	const letters = "abcdefghijklmnopqrstuvwxyz0123456789-abcdeABZ"
	for range 60000 {
		b := []byte(idn.Prefix)
		for range 1 + random.IntN(12) {
			b = append(b, letters[random.IntN(len(letters))])
		}
		_, got := idn.ULabel(string(b))
		u, err := idna.Punycode.ToUnicode(string(b))
		// The library returns what it cannot decode as it is. It also refuses some labels that it has decoded.
		isNone := !strings.ContainsFunc(u, func(r rune) bool { return r > unicode.MaxASCII })
		if saysNone := got != nil && strings.Contains(got.Error(), "RFC 3492"); saysNone != isNone {
			t.Fatalf("%s: %v, the library says %+q, %v", b, got, u, err)
		}
	}
}
