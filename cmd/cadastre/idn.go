package main

import (
	"unicode/utf8"

	"cadastre/query/listing"
)

// typedName returns the canonical form of a domain or host name that somebody typed: labels
// that are not ASCII become A-labels.
func typedName(text string) (string, error) {
	name, err := listing.TypedName(text)
	return string(name), err
}

// typedKey is typedName for an argument that may also be the id of a contact, which is ASCII.
func typedKey(text string) (string, error) {
	for i := range len(text) {
		if text[i] >= utf8.RuneSelf {
			return typedName(text)
		}
	}
	return text, nil
}
