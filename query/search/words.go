package search

import (
	"bytes"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"cadastre/registry"
)

// words matches texts in which each word of a search begins a word, whatever the case and accents.
type words struct {
	words [][]byte
	// folded is the buffer for the texts of one contact.
	folded []byte
}

func newWords(text string) *words {
	return &words{words: bytes.FieldsFunc(appendFolded(nil, []byte(text)), func(r rune) bool { return r <= ' ' || r == ',' })}
}

func (w *words) areIn(texts [][]byte) bool {
	w.folded = w.folded[:0]
	for _, text := range texts {
		w.folded = append(appendFolded(w.folded, text), ' ')
	}
	for _, word := range w.words {
		if !beginsWord(w.folded, word) {
			return false
		}
	}
	return true
}

// beginsWord reports whether the word occurs where no ASCII letter or digit precedes one. So it is
// found anywhere in scripts that put no spaces between names.
func beginsWord(text, word []byte) bool {
	isInWord := func(c byte) bool { return c >= 'a' && c <= 'z' || c >= '0' && c <= '9' }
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
func appendFolded(folded, text []byte) []byte {
	start := len(folded)
	folded = append(folded, text...)
	for i, c := range folded[start:] {
		switch {
		case c >= utf8.RuneSelf || c == '`':
			return appendPlain(folded[:start], registry.FoldName(string(text)))
		case c >= 'A' && c <= 'Z':
			folded[start+i] = c + 'a' - 'A'
		}
	}
	return folded
}

// plainLetters has the Latin letters that Unicode does not decompose, as people type them elsewhere.
var plainLetters = map[rune]string{'ß': "ss", 'æ': "ae", 'œ': "oe", 'ø': "o", 'ł': "l", 'đ': "d", 'ð': "d", 'þ': "th", 'ı': "i", 'ħ': "h"}

func appendPlain(folded []byte, text string) []byte {
	const firstAccent, lastAccent = 0x300, 0x36f
	for _, r := range norm.NFD.String(text) {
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
	return folded
}
