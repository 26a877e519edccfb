package registry

import (
	"strings"

	"cadastre/registry/idn/unicode15"
)

// This file has the code that only clusters at feature level 4 reach, and those that are still
// rewriting their rows after a raise from it.

// SearchNamesBelow5 is SearchNames as it was below LevelContactNames.
func (c *Contact) SearchNamesBelow5() []SearchName {
	name, consent := c.ShownName()
	if name = FoldNameBelow5(name); name == "" {
		return nil
	}
	return []SearchName{{name, consent}}
}

// lastFoldedRune ends the Latin, Greek and Cyrillic blocks, whose case searches ignored below
// LevelContactNames.
const lastFoldedRune = 0x52F

// FoldNameBelow5 returns a name as searches compared it below LevelContactNames: in lower case,
// without control characters.
func FoldNameBelow5(name string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r < ' ':
			return -1
		case r <= lastFoldedRune:
			return unicode15.ToLower(r)
		default:
			return r
		}
	}, name)
}
