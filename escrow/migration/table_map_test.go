package migration_test

import (
	"fmt"
	"testing"

	"cadastre/escrow/migration"
)

func TestKeysThatCanNeverApplyAreRefused(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	for text, problem := range map[string]string{
		"class = 'Class'":                            "no such fact",
		"[hosts]\nexpires_at = 'Until'":              "no such fact",
		"[domains]\nregistrant_expires_at = 'Until'": "no such fact",
		"[values.class]\na = 'b'":                    "named after a field",
		"colour = []":                                "the list is empty",
		"date_format = ['DD.MM.YY', 'DD/MM/YY']":     "takes one value",
		"[defaults]\ncity = ['Oslo', 'Bergen']":      "takes one value",
		"[defaults]\nemail = ''":                     "stands in for nothing",
		"[defaults]\ntrunk_prefix = '0'":             "add calling_code",
		"[status_names]\n'late, held' = 'ok'":        "a line of its own",
	} {
		_, _, err := w.try(&migration.Tables{Map: writeFile(t, "map.toml", text)}, migration.Options{})
		wantAll(t, fmt.Sprint(err), problem)
	}
}

func TestKeysThatOnlyThisRunDoesNotNeedAreAllowed(t *testing.T) {
	const text = "ignore = ['Remark']\n[hosts]\nname = 'Server'\n[values.kind]\nFirma = 'organisation'\n[status_names]\nheld = 'serverHold'\n"
	worldOfAcme(t, false).take(withMap(t, domainRows(t, "name,expires_at\none.example,2029-06-01\n"), text), migration.Options{})
}

func TestValuesOfAHolderAreTranslatedByEitherName(t *testing.T) {
	const text = "[values.registrant_country_code]\nHolland = 'NL'\n[values.country_code]\nHolland = 'DE'\n[values.city]\n'-' = 'Arnhem'\n"
	w := worldOfAcme(t, false)
	w.take(withMap(t, domainRows(t, sheetHead+"one.example,2029-06-01,Ada,ada@mail.test,-,Holland\n"), text), migration.Options{})
	postal := w.contact(w.domain("one.example").Registrant).Postal[0]
	want(t, "Arnhem NL", postal.City, postal.CountryCode)
}
