package migration_test

import (
	"fmt"
	"strings"
	"testing"

	"cadastre/escrow/migration"
)

const localHeadings = "id,sponsor,name,city,email,identity,kind,voice,country_code\n"

func TestMapTranslatesValuesAndCompletesNumbers(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	w.take(&migration.Tables{
		Contacts: writeFile(t, "c.csv", localHeadings+"c-one,acme,A,B,a@b.test,123-4,FE\u0301LAG,555 1234,ísland\n"+
			"c-two,acme,A,B,a@b.test,567-8,person,+49 30 123456,\nc-far,acme,A,B,a@b.test,,,555 9999,DK\n"),
		Map: writeFile(t, "map.toml", "[defaults]\ncountry_code='is'\ncalling_code='+354'\nidentity_type='national'\norganisation_identity_type='company'\n"+
			"[values.kind]\n'félag'='organisation'\n[values.country_code]\n'Ísland'='IS'\n"),
	}, migration.Options{}, `without the number "555 9999"`)
	one, two := w.contact("c-one"), w.contact("c-two")
	want(t, "organisation IS:company:1234 +354.5551234 IS:national:5678 +49.30123456", one.Kind, one.Identity.Key(), one.Voice.Number, two.Identity.Key(), two.Voice.Number)
}

func TestMapDecidesAboutLeadingZeros(t *testing.T) {
	for trunk, number := range map[string]string{"trunk_prefix='0'": "+49.30123456", "trunk_prefix=''": "+49.030123456", "": "+49.30123456"} {
		w := newWorld(t, date("2027-03-01"))
		w.take(&migration.Tables{
			Contacts: writeFile(t, "c.csv", localHeadings+"c-one,acme,A,B,a@b.test,,,(030) 123456,\n"),
			Map:      writeFile(t, "map.toml", "accept='phone'\n[defaults]\ncountry_code='DE'\ncalling_code='49'\n"+trunk),
		}, migration.Options{})
		want(t, number, w.contact("c-one").Voice.Number)
	}
}

func TestMapRefusesBadValues(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	for text, problem := range map[string]string{
		"[values.colour]\na='b'": "named after a field", "[values.kind]\na='b'\nA='c'": "two translations", "[values.kind]\na=1": "in quotes",
		"[defaults]\nphone_digits='7-9'": "lengths of telephone numbers",
		"[defaults]\ncalling_code='354'": "add country_code", "[defaults]\ncalling_code='35'": "calling code of", "[defaults]\nidentity_type='x'": "national",
	} {
		_, _, err := w.try(&migration.Tables{Map: writeFile(t, "map.toml", text)}, migration.Options{})
		wantAll(t, fmt.Sprint(err), problem)
	}
}

func TestDryRunShowsEveryCauseOnce(t *testing.T) {
	rows := localHeadings
	for i := range 30 {
		rows += fmt.Sprintf("c-%d,acme,A,B,a@b.test,12%[1]d,félag,555 12%[1]d,\n", i)
	}
	causes := []string{"[values.kind]", "identity_type", "has no country_code", "without the number"}
	s := newWorld(t, date("2027-03-01")).take(&migration.Tables{Contacts: writeFile(t, "c.csv", rows)}, migration.Options{DryRun: true}, causes...)
	wantAll(t, s.Text("report"), causes...)
	want(t, "30 4", s.Contacts.Refused, strings.Count(s.Text("report"), "and 29 more with this cause"))
}

func TestDoubledCallingCodeIsALoss(t *testing.T) {
	newWorld(t, date("2027-03-01")).take(&migration.Tables{
		Contacts: writeFile(t, "c.csv", localHeadings+"c-one,acme,A,B,a@b.test,,,354.5551234,\n"),
		Map:      writeFile(t, "map.toml", "accept='phone'\n[defaults]\ncountry_code='IS'\ncalling_code='354'\n"),
	}, migration.Options{}, "calling code already [phone]")
}

const ukrainianMap = "[defaults]\ncountry_code='UA'\ncalling_code='380'\ntrunk_prefix='0'\nidentity_type='national'\n"

func TestNumbersAreReadAsTheirCountryDialsThem(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	w.take(&migration.Tables{
		Contacts: writeFile(t, "c.csv", localHeadings+"c-one,acme,A,B,a@b.test,,,0021671200301,\nc-two,acme,A,B,a@b.test,,,06-12345678,NL\n"),
		Map:      writeFile(t, "map.toml", "[defaults]\ncountry_code='TN'\ncalling_code='216'\nphone_digits='8'\ntrunk_prefix=''\n"),
	}, migration.Options{}, `its number "06-12345678" becomes +31.612345678`)
	want(t, "+216.71200301 +31.612345678", w.contact("c-one").Voice.Number, w.contact("c-two").Voice.Number)
}

func TestDoubtfulPhoneIsALoss(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	const nine = "phone_digits='9'"
	for _, c := range []struct{ number, setting, doubt string }{
		{"044 1234567 / 68", "", "second number"}, {"+380 44 1234567/68", "", "second number"}, {"123-45-67", "", "area code"},
		{"380441234562", "", "calling code already"}, {"+380 044 123 45 67", "", "the 0 after"}, {"044 123456", nine, "phone_digits"},
		{"044/1234567", "", ""}, {"441234567", nine, ""}, {"(380) 44 1234567", nine, ""}, {"+39 06 1234567", nine, ""}, {"+380.0441234567", "", ""},
	} {
		_, report, err := w.try(&migration.Tables{
			Contacts: writeFile(t, "c.csv", localHeadings+"c-one,acme,A,B,a@b.test,,,"+c.number+",UA\n"), Map: writeFile(t, "map.toml", ukrainianMap+c.setting),
		}, migration.Options{DryRun: true})
		if err != nil || !strings.Contains(report, c.doubt) || strings.Contains(report, "[phone]") != (c.doubt != "") {
			t.Errorf("%+v: %v\n%s", c, err, report)
		}
	}
}

func TestFindingsSayWhatToTranslate(t *testing.T) {
	s := newWorld(t, date("2027-03-01")).take(&migration.Tables{
		Contacts: writeFile(t, "c.csv", localHeadings+"c-one,acme,A,B,a@b.test,-,особа,,UA\nc-two,acme,A,B,a@b.test,немає,фірма,,UA\n"+
			"c-three,acme,A,B,a@b.test,1234,7654321,044 1234567,Укр.\n"),
		Domains: writeFile(t, "d.csv", "name,sponsor,expires_at\nxn--grn-ioa.example,acme,soon\n"),
		Map:     writeFile(t, "map.toml", ukrainianMap),
	}, migration.Options{DryRun: true}, "[values.identity]", "[values.country_code]", "xn--grn-ioa.example\tgrün.example: ")
	text := s.Text("report")
	wantAll(t, text, `"особа"`, `"фірма"`)
	for _, wrong := range []string{"identity_type", "[phone]", "7654321"} {
		if strings.Contains(text, wrong) {
			t.Errorf("%s is in:\n%s", wrong, text)
		}
	}
}

func TestNumberThatMayBeForeignIsReported(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	source := contactTable(t, "id,sponsor,email,name,city,country_code,voice\nc-one,acme,a@b.test,Jo,Roma,IT,31612345678\n")
	want(t, "map[phone:1]", w.take(source, migration.Options{}, `without the number "31612345678"`).Losses)

	// a number in Granada, and one in Myanmar without its plus
	source = contactTable(t, "id,sponsor,email,name,city,country_code,voice\nc-two,acme,a@b.test,Jo,Granada,ES,958551241\n")
	want(t, "map[phone:1]", w.take(source, migration.Options{}, "give country_code and calling_code under [defaults]").Losses)
}
