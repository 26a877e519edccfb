package search

import (
	"bytes"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"cadastre/registry"
	"cadastre/registry/idn"
)

// words matches texts in which each word of a search begins a word, whatever the case and accents.
type words struct {
	words [][]byte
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
	w.words = bytes.FieldsFunc(w.appendFolded(nil, []byte(text)), func(r rune) bool { return r <= ' ' || r == ',' })
	return w
}

func (w *words) areIn(texts [][]byte) bool {
	w.folded = w.folded[:0]
	for _, text := range texts {
		w.folded = append(w.appendFolded(w.folded, text), ' ')
	}
	if bytes.Contains(w.folded, []byte(idn.Prefix)) { // the domain of an e-mail address is found in both forms
		w.folded = w.appendFolded(w.folded, []byte(idn.DisplayText(string(w.folded))))
	}
	for _, word := range w.words {
		if !beginsWord(w.folded, word) {
			return false
		}
	}
	return true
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
	for at := 0; at < len(text); {
		if c := text[at]; c < utf8.RuneSelf && c != '`' {
			if c >= 'A' && c <= 'Z' {
				c += 'a' - 'A'
			}
			folded = append(folded, c)
			at = at + 1
			continue
		}
		r, size := utf8.DecodeRune(text[at:])
		known := &w.letters[int(r)%len(w.letters)]
		if known.typed != r {
			*known = letter{r, foldLetter(r)}
		}
		folded = append(folded, known.folded...)
		at = at + size
	}
	return folded
}

// plainLetters maps the Latin letters that Unicode does not decompose to what people type for them
// in other countries.
var plainLetters = map[rune]string{'ß': "ss", 'æ': "ae", 'œ': "oe", 'ø': "o", 'ł': "l", 'đ': "d", 'ð': "d", 'þ': "th", 'ı': "i", 'ħ': "h"}

func foldLetter(typed rune) string {
	const firstAccent, lastAccent = 0x300, 0x36f
	var folded []byte
	// the zeros protect a blank, which FoldName keeps only between other characters
	text := registry.FoldName("0" + string(typed) + "0")
	for _, r := range norm.NFD.String(text[1 : len(text)-1]) {
		switch {
		case r < utf8.RuneSelf:
			folded = append(folded, byte(r))
		case r >= firstAccent && r <= lastAccent:
		case plainLetters[r] != "":
			folded = append(folded, plainLetters[r]...)
		default:
			folded = utf8.AppendRune(folded, r)
		}
	}
	return string(folded)
}
