package history

import (
	"slices"
	"strings"

	"cadastre/registry"
)

// The disclosure log records a search in the place of an object's key, with one of these suffixes.
const (
	searchEnding        = " (search)"
	reverseSearchEnding = " (reverse search)"
)

// KeyOfSearch returns what a search over RDAP is recorded under.
func KeyOfSearch(property, pattern string) string { return property + "=" + pattern + searchEnding }

// KeyOfReverseSearch returns what a search for the names of a contact is recorded under.
func KeyOfReverseSearch(handle string) string { return handle + reverseSearchEnding }

// HandleOfReverseSearch is the inverse of KeyOfReverseSearch.
func HandleOfReverseSearch(key string) (handle string, isReverse bool) {
	return strings.CutSuffix(key, reverseSearchEnding)
}

// IsSearch reports whether the key is one of KeyOfSearch.
func IsSearch(key string) bool { return strings.HasSuffix(key, searchEnding) }

// SearchMatches reports whether the key is that of a search for entities whose pattern matches the contact.
func SearchMatches(key string, c *registry.Contact) bool {
	search, isSearch := strings.CutSuffix(key, searchEnding)
	property, pattern, _ := strings.Cut(search, "=")
	text, isPrefix := strings.CutSuffix(pattern, "*")
	switch {
	case isSearch && property == "fn":
		return slices.ContainsFunc(c.SearchNames(), func(n registry.SearchName) bool {
			return (isPrefix && strings.HasPrefix(n.Name, registry.FoldNamePrefix(text))) || (!isPrefix && n.Name == registry.FoldName(text))
		})
	case isSearch && property == "handle" && isPrefix:
		return strings.HasPrefix(c.ID.Key(), registry.ContactID(text).Key())
	case isSearch && property == "handle":
		return strings.EqualFold(text, string(c.ID)) || strings.EqualFold(text, string(c.ROID))
	default:
		return false
	}
}
