package console

import (
	"slices"
	"strings"
	"unicode"

	"cadastre/registry"
)

// formNames has the names that forms give to fields of commands and of EPP, where they differ in
// more than a hyphen.
var formNames = map[string][]string{
	"addr": {"addresses"}, "authInfo": {"code"}, "case": {"id"}, "country_code": {"country"}, "dsData": {"ds"}, "hostAttr": {"ns"}, "hostObj": {"ns"},
	"keyData": {"ds"}, "name": {"names"}, "names": {"name"}, "period": {"years"}, "postal_code": {"pc"}, "source": {"networks"}, "types": {"type"},
	"allocationToken": {"token"}, "valid_from": {"from"}, "valid_until": {"until"},
}

// atField returns a refusal of the state machine with the name of the form's field that has caused
// it, or with none if that cannot be told. The refused value counts for more than the name: to the
// command that creates a host, a name server is the "name".
func atField(err error, fields []field) *registry.Error {
	refused := inPlainWords(err)
	names := append([]string{refused.Field, strings.ReplaceAll(refused.Field, "_", "-")}, formNames[refused.Field]...)
	var named, holding, both []string
	for _, f := range fields {
		if f.Kind == fieldHidden {
			continue
		}
		isNamed, holds := slices.Contains(names, f.Name), hasWord(&f, refused.Value)
		switch {
		case isNamed && holds:
			both = append(both, f.Name)
		case isNamed:
			named = append(named, f.Name)
		case holds:
			holding = append(holding, f.Name)
		}
	}
	switch {
	case len(both) > 0:
		refused.Field = both[0]
	case len(holding) == 1:
		refused.Field = holding[0]
	case len(named) > 0:
		refused.Field = named[0]
	case refused.Field != "reason":
		refused.Field = ""
	}
	return refused
}

// hasWord reports whether the text is the value of the field, or one of those that it lists.
func hasWord(f *field, text string) bool {
	words := strings.FieldsFunc(strings.Join(f.Values, " "), func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(",;:", r) })
	return text != "" && slices.ContainsFunc(append(words, f.Value), func(word string) bool { return strings.EqualFold(word, text) })
}
