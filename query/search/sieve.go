package search

import (
	"bytes"
	"context"
	"strings"

	"cadastre/registry"
	"cadastre/store"
)

// Prepare reads into memory what the next search would otherwise have to read first.
func Prepare(ctx context.Context, st *store.Store) error {
	return st.PrepareSearches(ctx, new(words).summarize)
}

// newSieve returns a sieve that lets through at least the contacts that the text finds in any of
// their versions. Their addresses count as long as wantsPlaces is true.
func newSieve(sponsor registry.RegistrarID, text string, wantsPlaces func() bool) *store.ContactSieve {
	wanted := newWords(text)
	spelled := []byte(" " + string(wanted.joined) + " ")
	var endings [][]byte // of a summary's numbers, as isNumberOf compares them
	if number := typedNumber(text); number != "" {
		endings = append(endings, []byte(" "+number+" "))
		if dialled := strings.TrimLeft(number, "0"); len(dialled) >= minNumberDigits {
			endings = append(endings, []byte(dialled+" "))
		}
	}
	mayFit := func(s *store.ContactSummary) bool {
		for _, ending := range endings {
			if bytes.Contains(s.Numbers, ending) {
				return true
			}
		}
		hasPlaces := wantsPlaces()
		for _, word := range wanted.words {
			if !beginsWord(s.Names, word) && (!hasPlaces || !beginsWord(s.Places, word)) {
				return hasPlaces && len(wanted.words) > 1 && bytes.Contains(s.Places, spelled)
			}
		}
		return true
	}
	return &store.ContactSieve{Sponsor: sponsor, Summarize: new(words).summarize, MayFit: mayFit}
}

// summarize returns the texts of a contact as they are compared. A place with spaces is there without
// them too, for spell.
func (w *words) summarize(texts *store.ContactTexts) store.ContactSummary {
	w.setNames(texts.Names)
	namesEnd := len(w.folded)
	w.add(texts.Places)
	for _, place := range texts.Places {
		if bytes.IndexByte(place, ' ') < 0 {
			continue
		}
		for _, c := range place {
			if c != ' ' {
				w.folded = append(w.folded, lower(c))
			}
		}
		w.folded = append(w.folded, ' ')
	}
	placesEnd := len(w.folded)
	w.folded = append(append(w.folded, plainNumber(string(texts.Identity))...), ' ')
	w.folded = append(w.folded, plainNumber(string(texts.Phone))...)
	return store.ContactSummary{Names: bytes.TrimSuffix(w.folded[:namesEnd], []byte(" ")), Places: bytes.TrimSuffix(w.folded[namesEnd:placesEnd], []byte(" ")),
		Numbers: w.folded[placesEnd:]}
}
