package listing

import (
	"cmp"
	"slices"
	"strings"

	"golang.org/x/text/collate"
	"golang.org/x/text/language"

	"cadastre/registry"
	"cadastre/registry/idn"
)

// writtenForm returns a stored name in Unicode, for comparing it.
func writtenForm(name string) string {
	if !strings.Contains(name, idn.Prefix) {
		return name
	}
	return idn.DisplayValid(name)
}

// WithWrittenNames gives each word of a text that is an internationalised name in both forms, as in
// "bücher.example (xn--bcher-kva.example)", because one name may look like another. It leaves alone
// what people copy: addresses, quoted values, DNS records, and the rest of a line from where a command begins.
func WithWrittenNames(text string) string {
	if !strings.Contains(text, idn.Prefix) {
		return text
	}
	lines := strings.Split(text, "\n")
	for n, line := range lines {
		if isRecord(line) {
			continue
		}
		words := strings.Split(line, " ")
		for i, word := range words {
			if beginsCommand(word) {
				break
			}
			items := strings.Split(word, ",")
			for j, item := range items {
				items[j] = inBothForms(item)
			}
			words[i] = strings.Join(items, ",")
		}
		lines[n] = strings.Join(words, " ")
	}
	return strings.Join(lines, "\n")
}

// inBothForms returns an internationalised name in both forms, and keeps any punctuation behind it. Any
// other word is returned as it is.
func inBothForms(word string) string {
	name := strings.TrimRight(word, ".:;?")
	if _, err := registry.ParseDomainName(strings.TrimPrefix(name, ".")); err != nil {
		return word
	}
	if written := idn.Display(name); written != name {
		return written + " (" + name + ")" + word[len(name):]
	}
	return word
}

func beginsCommand(word string) bool {
	return slices.Contains([]string{"cadastre", "dig", "delv", "whois"}, strings.TrimLeft(word, "`\"("))
}

// isRecord reports whether a line looks like a DNS record: a name with a final dot, perhaps a TTL, and then
// the class IN or the type DS.
func isRecord(line string) bool {
	words := slices.DeleteFunc(strings.Fields(line), func(word string) bool { return strings.Trim(word, "0123456789") == "" })
	at := slices.IndexFunc(words, func(word string) bool { return word == "IN" || word == "DS" })
	followsName := at > 0 && strings.HasSuffix(words[at-1], ".")
	return followsName || strings.Contains(line, " IN DS ")
}

// RefusalWithWrittenNames gives the internationalised names in the text of an error in both forms. Unlike
// WithWrittenNames it also does so for a name in quotes, since an error quotes the name at fault.
func RefusalWithWrittenNames(text string) string {
	parts := strings.Split(WithWrittenNames(text), `"`)
	for i := 1; i+1 < len(parts); i += 2 {
		name := parts[i]
		if _, err := registry.ParseDomainName(name); err == nil && idn.Display(name) != name {
			parts[i] = idn.Display(name)
			parts[i+1] = " (" + name + ")" + parts[i+1]
		}
	}
	return strings.Join(parts, `"`)
}

// Alphabet sorts names and other texts as a dictionary does. It is not safe for concurrent use.
type Alphabet struct {
	collator *collate.Collator
	buffer   collate.Buffer
	// isByteOrder is the result of followsBytes, nil until that is first called.
	isByteOrder *bool
}

// NewAlphabet returns the alphabet of a language such as "sv". An empty or unknown language gets
// Unicode's default order.
func NewAlphabet(tag string) *Alphabet {
	return &Alphabet{collator: collate.New(language.Make(tag))}
}

// Key returns bytes that sort as the written form of the text does. No two texts have the same key.
func (a *Alphabet) Key(text string) string {
	a.buffer.Reset()
	return string(a.collator.KeyFromString(&a.buffer, writtenForm(text))) + "\x00\x00" + text
}

// SortAsWritten sorts items by the written forms of their names. Items with the same name keep their order.
func SortAsWritten[T any](a *Alphabet, items []T, name func(T) string) {
	type keyed struct {
		key   string
		place int
	}
	unsorted := slices.Clone(items)
	keys := make([]keyed, len(items))
	for i, item := range items {
		keys[i] = keyed{a.Key(name(item)), i}
	}
	slices.SortFunc(keys, func(x, y keyed) int { return cmp.Or(strings.Compare(x.key, y.key), x.place-y.place) })
	for i, k := range keys {
		items[i] = unsorted[k.place]
	}
}
