package search

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"
)

func TestWords(t *testing.T) {
	texts := [][]byte{[]byte("Zoë O’Brien-Weiß"), []byte("Łódź Bank S.A."), []byte("Z.OBrien+Home@Mail.Example"), []byte("山田太郎"), []byte("İsmail\u00a0Пётр ΟΔΟΣ")}
	for text, want := range map[string]bool{
		"zoe": true, "ZOË": true, "Zoe\u0308": true, "weiss": true, "o'brien": true, "Weiß, Zoë": true, "lodz bank": true, "ban": true, "太郎": true,
		"z.obrien+home@mail.example": true, "@mail.example": true, "mail.example": true, "zoe bank": true,
		"Z. Weiß": true, "bank s.a.": true, "Q. Weiß": false,
		"ismail": true, "петр": true, "οδος": true, "o`brien": true, "ＺＯＥ\u3000bank": true, "\u7c71": false, // it shares its place in letters with 山
		"oe": false, "ank": false, "zoe smith": false, "weisslodz": false, "ail.example": false, "obrien@mail.example": false,
	} {
		if got := newWords(text).areIn(texts); got != want {
			t.Errorf("%q is found: %t, want %t", text, got, want)
		}
	}
}

func TestKeepBestKeepsWhatSortingWould(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	var best []rankedName
	var names []string
	for _, n := range random.Perm(300) {
		name := fmt.Sprint(n*7, ".example")
		best, names = keepBest(best, []byte(name), n%50 == 0), append(names, fmt.Sprintf("%t %02d %s", n%50 != 0, len(name), name))
	}
	slices.Sort(names)
	if len(best) != maxDomains {
		t.Fatalf("%d names are kept", len(best))
	}
	for i, kept := range best {
		if !strings.HasSuffix(names[i], " "+kept.name) {
			t.Errorf("place %d has %s, want %s", i, kept.name, names[i])
		}
	}
}

func TestAddressIsFoundInBothForms(t *testing.T) {
	const stored = "jo@xn--80a1acn3a.xn--j1amh"
	for typed, want := range map[string]bool{stored: true, "jo@пошта.укр": true, "@Пошта.укр": true, "jo@пош": true, "al@пошта.укр": false} {
		if newWords(typed).areIn([][]byte{[]byte(stored)}) != want {
			t.Errorf("%s: want %t", typed, want)
		}
	}
}

func TestPasted(t *testing.T) {
	for text, want := range map[string]string{
		"https://www.mill.example:8443/a?b=c": "www.mill.example", "www.mill.example/contact": "www.mill.example", "mill.example/": "mill.example",
		"hxxp://phish[.]example/x":                "phish.example",
		"Anna van der Berg <Anna.Berg@mail.test>": "Anna.Berg@mail.test", "mailto:anna@mail.test": "anna@mail.test",
		"12.3/2027": "12.3/2027", "Hauptstr. 3/4": "Hauptstr. 3/4", "030/1234567": "030/1234567", "a < b": "a < b", "2001:db8::1": "2001:db8::1",
	} {
		if got := Pasted(text); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

func FuzzPasted(f *testing.F) {
	f.Add("Anna <https://a.example/b>")
	f.Fuzz(func(t *testing.T, text string) {
		if got := Pasted(text); utf8.ValidString(text) && !utf8.ValidString(got) {
			t.Errorf("%q becomes %q", text, got)
		}
	})
}
