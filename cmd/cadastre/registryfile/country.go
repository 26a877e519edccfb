package registryfile

import (
	_ "embed" // for the table of countries
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"

	"cadastre/registry/idn"
)

//go:embed countries.txt
var countries string

// country holds the values that "init" proposes for a country. A field is empty if there is no
// proposal.
type country struct {
	currency, timeZone, callingCode, language string
	// letters are the language's non-ASCII letters, or the tag of a built-in IDN table.
	letters string
}

func proposalFor(code string) country {
	for line := range strings.Lines(countries) {
		fields := strings.Fields(line)
		if fields[0] != code {
			continue
		}
		for i := range fields {
			fields[i] = strings.TrimPrefix(fields[i], "-")
		}
		c := country{currency: fields[1], timeZone: fields[2], callingCode: fields[3], language: fields[4], letters: fields[5]}
		if _, isBuiltIn := idn.Builtin(c.language); isBuiltIn {
			c.letters = c.language
		}
		return c
	}
	return country{}
}

// idnTable returns an entry of idn_custom_tables that allows the letters, with the digits and the hyphen, and with a
// to z if the letters are Latin.
func idnTable(tag, letters string) string {
	runes := slices.Compact(slices.Sorted(slices.Values([]rune(strings.ToLower(letters)))))
	runes = slices.DeleteFunc(runes, func(r rune) bool { return r <= unicode.MaxASCII })
	script := "Latin"
	if at := slices.IndexFunc(runes, unicode.IsLetter); at >= 0 {
		scripts := slices.Sorted(maps.Keys(unicode.Scripts))
		script = scripts[slices.IndexFunc(scripts, func(name string) bool { return unicode.Is(unicode.Scripts[name], runes[at]) })]
	}
	table := fmt.Sprintf("tag: %s\nscripts: %s\n002D # the hyphen\n0030-0039 # digits\n", tag, script)
	if script == "Latin" {
		table += "0061-007A # a to z\n"
	}
	for len(runes) > 0 {
		count := 1
		for count < len(runes) && runes[count] == runes[count-1]+1 {
			count++
		}
		table += fmt.Sprintf("%04X", runes[0])
		if count > 1 {
			table += fmt.Sprintf("-%04X", runes[count-1])
		}
		table = table + " # " + string(runes[:count]) + "\n"
		runes = runes[count:]
	}
	return table
}
