package search

import (
	"bytes"
	"slices"
	"strings"
	"unicode/utf8"

	"cadastre/query/listing"
	"cadastre/registry"
	"cadastre/registry/idn"
)

// words matches texts in which each word of a search begins a word, whatever the case and accents.
type words struct {
	words [][]byte
	// joined has the words without spaces.
	joined []byte
	// folded is the buffer for the texts of one contact.
	folded []byte
	// letters caches how characters are folded, each at the index of its code point modulo the
	// length. Folding a character takes a hundred times as long as looking it up, and the names of
	// one country use few characters.
	letters [1 << 13]letter
}

type letter struct {
	typed  rune
	folded string
}

func newWords(text string) *words {
	w := &words{}
	for word := range bytes.FieldsFuncSeq(w.appendFolded(nil, []byte(text)), func(r rune) bool { return r <= ' ' || r == ',' }) {
		if word = bytes.TrimRight(word, "."); len(word) > 0 { // as after an initial
			w.words = append(w.words, word)
		}
	}
	w.joined = bytes.Join(w.words, nil)
	return w
}

// Matcher returns a function that reports whether each word of the search begins a word of the
// texts, whatever the case and accents. The function is not safe for concurrent use.
func Matcher(search string) func(texts ...string) bool {
	w := newWords(search)
	return func(texts ...string) bool {
		return len(w.words) > 0 && w.areIn([][]byte{[]byte(strings.Join(texts, " "))})
	}
}

func (w *words) areIn(texts [][]byte) bool {
	w.setNames(texts)
	return w.areInFolded()
}

func (w *words) setNames(texts [][]byte) {
	w.folded = w.folded[:0]
	w.add(texts)
	if bytes.Contains(w.folded, []byte(idn.Prefix)) { // the domain of an e-mail address is found in both forms
		w.add([][]byte{[]byte(idn.DisplayText(string(w.folded)))})
	}
}

// areInWith is areIn for the texts of its last call together with the parts of an address.
func (w *words) areInWith(places [][]byte) bool {
	w.add(places)
	return w.areInFolded() || slices.ContainsFunc(places, w.spell)
}

func (w *words) add(texts [][]byte) {
	for _, text := range texts {
		w.folded = append(w.appendFolded(w.folded, text), ' ')
	}
}

func (w *words) areInFolded() bool {
	for _, word := range w.words {
		if !beginsWord(w.folded, word) {
			return false
		}
	}
	return true
}

// spell reports whether the words are the text but for spaces and case, as "6811AB" is "6811 ab".
func (w *words) spell(text []byte) bool {
	rest := w.joined
	for _, c := range text {
		if c == ' ' {
			continue
		}
		if len(rest) == 0 || rest[0] != lower(c) {
			return false
		}
		rest = rest[1:]
	}
	return len(rest) == 0
}

func lower(c byte) byte {
	if c >= 'A' && c <= 'Z' {
		return c + 'a' - 'A'
	}
	return c
}

// beginsWord reports whether word occurs in text other than in the middle of a run of ASCII letters
// and digits. So a word is found anywhere in scripts that put no spaces between names.
func beginsWord(text, word []byte) bool {
	isInWord := func(c byte) bool { return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') }
	for from := 0; ; from++ {
		at := bytes.Index(text[from:], word)
		if at < 0 {
			return false
		}
		if from += at; from == 0 || !isInWord(text[from-1]) || !isInWord(word[0]) {
			return true
		}
	}
}

// appendFolded appends the text in lower case and without accents.
func (w *words) appendFolded(folded, text []byte) []byte {
	for len(text) > 0 {
		// Most texts are ASCII, and so are copied at once and changed in place.
		start, plain := len(folded), 0
		folded = append(folded, text...)
		for copied := folded[start:]; plain < len(copied) && copied[plain] < utf8.RuneSelf && copied[plain] != '`'; plain++ {
			copied[plain] = lower(copied[plain])
		}
		folded, text = folded[:start+plain], text[plain:]
		for len(text) > 0 && (text[0] >= utf8.RuneSelf || text[0] == '`') {
			r, size := utf8.DecodeRune(text)
			known := &w.letters[int(r)%len(w.letters)]
			if known.typed != r {
				*known = letter{r, foldLetter(r)}
			}
			folded, text = append(folded, known.folded...), text[size:]
		}
	}
	return folded
}

func foldLetter(typed rune) string {
	// the zeros protect a blank, which FoldName keeps only between other characters
	text := registry.FoldName("0" + string(typed) + "0")
	return listing.WithoutAccents(text[1 : len(text)-1])
}
