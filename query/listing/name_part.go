package listing

import (
	"bytes"
	"strings"
	"unicode/utf8"

	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/store"
)

// namesPerRow is the number of names that are compared in the time that reading one row takes.
const namesPerRow = 10

// NamePart is a text whose words domain names may contain.
type NamePart struct {
	words [][]byte
	// hasDot is set if the text has a dot, and is therefore looked for in the whole name. Any other text
	// is looked for in the first label only, since every name contains its TLD.
	hasDot bool
	// isPlain is set for ASCII, which also finds letters with accents. isEncoded is set for a part of
	// an A-label, which is looked for in names as they are stored.
	isPlain, isEncoded bool
}

// ParseNamePart reads a part of a name as people type it, and reports whether any name can contain it.
func ParseNamePart(typed string) (*NamePart, bool) {
	text := strings.TrimSuffix(idn.MapTyped(strings.TrimSpace(typed)), ".")
	part := &NamePart{
		words:     bytes.Fields([]byte(text)),
		hasDot:    strings.Contains(text, "."),
		isPlain:   isASCII(text),
		isEncoded: strings.Contains(text, idn.Prefix),
	}
	isValid := len(part.words) > 0 && !bytes.ContainsFunc(bytes.Join(part.words, nil), isForbiddenInNames)
	return part, isValid
}

// isForbiddenInNames reports whether r is an ASCII character that no stored name has.
func isForbiddenInNames(r rune) bool {
	isLetter := r >= 'a' && r <= 'z'
	isDigit := r >= '0' && r <= '9'
	return r < utf8.RuneSelf && !isLetter && !isDigit && r != '-' && r != '.'
}

// Index returns the position of the first word in the form of the name that is compared, or -1 if
// the name lacks one of the words.
func (p *NamePart) Index(name []byte) int {
	if dot := bytes.IndexByte(name, '.'); dot >= 0 && !p.hasDot {
		name = name[:dot]
	}
	isEncoded := bytes.HasPrefix(name, []byte(idn.Prefix)) || (p.hasDot && bytes.Contains(name, []byte("."+idn.Prefix)))
	if isEncoded && !p.isEncoded {
		written := idn.DisplayValid(string(name))
		if p.isPlain {
			written = WithoutAccents(written)
		}
		name = []byte(written)
	}
	at := bytes.Index(name, p.words[0])
	for _, word := range p.words[1:] {
		if at < 0 || !bytes.Contains(name, word) {
			return -1
		}
	}
	return at
}

// isIn reports whether the name contains the part. Every name contains the nil part.
func (p *NamePart) isIn(name []byte) bool { return p == nil || p.Index(name) >= 0 }

// eachName calls fn, in order, for the names that contain the part and have the walk's prefix. It reads
// only keys, so one page gets ten times as far as with other filters.
func (p *NamePart) eachName(tx *store.ReadTx, w *walk, fn func(registry.DomainName) bool) {
	skipped := 0
	tx.EachDomainName(w.start(), func(name []byte) bool {
		if p.isIn(name) && w.Prefix.matchesKey(name) {
			return fn(registry.DomainName(name))
		}
		skipped++
		if skipped%namesPerRow != 0 { // only every few skipped names count as a row that was read
			return true
		}
		return w.advanceToName(name)
	})
}
