package migration_test

import (
	"fmt"
	"testing"
	"time"

	"cadastre/escrow/migration"
)

func TestUnknownAndAmbiguousKeysAreRefused(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	for text, problem := range map[string]string{
		"colour = 'Colour'":                          "no such fact",
		"[values.colour]\na = 'b'":                   "named after a field",
		"date_format = ['DD.MM.YY', 'soon']":         "want the date alone",
		"class = 'Class'":                            "no such fact",
		"[hosts]\nexpires_at = 'Until'":              "no such fact",
		"[domains]\nregistrant_expires_at = 'Until'": "no such fact",
		"[values.class]\na = 'b'":                    "named after a field",
		"date_format = ['DD.MM.YY', 'MM.DD.YY']":     "read the same dates differently",
		"[defaults]\ncity = ['Oslo', 'Bergen']":      "takes one value",
	} {
		_, _, err := w.try(&migration.Tables{Map: writeFile(t, "map.toml", text)}, migration.Options{})
		wantAll(t, fmt.Sprint(err), problem)
	}
}

func TestKeysWithoutEffectAreReportedAndStopNothing(t *testing.T) {
	for text, problem := range map[string]string{
		"colour = []":                         "the list is empty",
		"[defaults]\nemail = ''":              "an empty default",
		"[defaults]\ntrunk_prefix = '0'":      "add calling_code",
		"[status_names]\n'late, held' = 'ok'": "a line of its own",
	} {
		w := worldOfAcme(t, false)
		summary, report, err := w.try(withMap(t, domainRows(t, "name,expires_at\none.example,2029-06-01\n"), text), migration.Options{})
		if err != nil || summary.Misfits > 0 {
			t.Fatalf("%s: %v\n%s", text, err, report)
		}
		wantAll(t, report, problem)
		want(t, "2029-06-01", w.domain("one.example").ExpiresAt.Format(time.DateOnly))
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
