package portal

import (
	"cmp"
	"slices"

	"cadastre/query/listing"
	"cadastre/registry"
)

// alphabeticalPage sorts the names by the visitor's alphabet, and returns the page that follows the
// name after. next is the value of after for the following page, or "" on the last page.
func (v *visit) alphabeticalPage(names []registry.DomainName, after string) (listed []registry.DomainName, next registry.DomainName) {
	alphabet := listing.NewAlphabet(v.language)
	keys := map[registry.DomainName]string{}
	last := registry.DomainName(after)
	for _, name := range append(names, last) {
		keys[name] = alphabet.Key(string(name))
	}
	compare := func(a, b registry.DomainName) int { return cmp.Compare(keys[a], keys[b]) }
	names = slices.DeleteFunc(names, func(name registry.DomainName) bool { return compare(name, last) <= 0 })
	slices.SortFunc(names, compare)
	if names = slices.Compact(names); len(names) > namesOfPage {
		return names[:namesOfPage], names[namesOfPage-1]
	}
	return names, ""
}
