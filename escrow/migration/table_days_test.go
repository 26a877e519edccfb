package migration_test

import (
	"testing"
	"time"

	"cadastre/escrow/migration"
)

func inZone(source *migration.Tables, name string) *migration.Tables {
	source.TimeZone = must(time.LoadLocation(name))
	return source
}

func TestADateIsThatDayInUTCAndInTheRegistrysZone(t *testing.T) {
	for _, c := range []struct{ zone, cell, mapping, expiry string }{
		{"America/Guyana", "2029-06-01", "", "2029-06-01 04:00:00"},
		{"America/Guyana", "01.06.2029", "date_format = 'DD.MM.YYYY'", "2029-06-01 04:00:00"},
		{"America/Guyana", "", "[defaults]\nexpires_at = '2029-06-01'", "2029-06-01 04:00:00"},
		{"America/Guyana", "2029-06-01 00:00", "", "2029-06-01 00:00:00"},
		{"America/Guyana", "2029-06-01", "time_zone = 'UTC'", "2029-06-01 00:00:00"},
		{"America/Guyana", "2029-06-01", "time_zone = 'Asia/Tokyo'", "2029-05-31 15:00:00"},
		{"Asia/Tokyo", "2029-06-01", "", "2029-06-01 00:00:00"},
		{"America/Sao_Paulo", "2018-11-04", "", "2018-11-04 03:00:00"}, // the clocks went from 00:00 to 01:00
	} {
		w := newWorld(t, date("2018-03-01"))
		w.enable("acme")
		source := inZone(domainRows(t, "name,expires_at\none.example,"+c.cell+"\n"), c.zone)
		w.take(withMap(t, source, c.mapping), migration.Options{})
		want(t, c.expiry, w.domain("one.example").ExpiresAt)
	}
}

func TestANameOfTodayIsNotFromTheFuture(t *testing.T) {
	w := worldOfAcme(t, false)
	w.take(inZone(domainRows(t, "name,created_at,expires_at\none.example,2027-03-01,2029-06-01\n"), "America/Guyana"), migration.Options{})
	want(t, "2027-03-01 00:00:00", w.domain("one.example").CreatedAt)
}

// Without a time zone, the first import has the dates of release 0.6.0.
func TestRepeatingAnImportWithDatesInUTCLosesNothing(t *testing.T) {
	const dates = ".example,2020-05-01,2029-06-01,"
	w := worldOfAcme(t, false)
	source := domainRows(t, "name,created_at,expires_at,statuses\nplain"+dates+"\nchanged"+dates+"\ndeleted"+dates+"\nlocked"+dates+"serverUpdateProhibited\n")
	w.take(source, migration.Options{})
	w.do("acme", "domain_update", `"name": "changed.example", "add_statuses": ["clientHold"]`)
	w.do("acme", "domain_delete", `"name": "deleted.example"`)
	w.pass(date("2027-05-01"))
	for _, corrected := range []string{"1", "0"} {
		s := w.takeAsForecast(inZone(source, "America/Guyana"), migration.Options{})
		want(t, "0 0 "+corrected, s.Misfits, s.Domains.Created, s.Domains.Corrected)
	}
	want(t, "2029-06-01 04:00:00 2029-06-01 00:00:00", w.domain("plain.example").ExpiresAt, w.domain("locked.example").ExpiresAt)

	other := domainRows(t, "name,created_at,expires_at\nchanged.example,2020-05-01,2029-06-02\n")
	w.take(inZone(other, "America/Guyana"), migration.Options{}, "[other_data]")
}

func TestContactsAndRenewedNamesWithDatesInUTCAreRecognised(t *testing.T) {
	for _, w := range []*world{worldOfAcme(t, false), followerOfAcme(t)} {
		source := domainRows(t, "name,created_at,expires_at,registrant\none.example,2020-05-01,2027-03-20,ada\n")
		source.Contacts = writeFile(t, "contacts.csv", "id,created_at,name,email,city,country_code\nada,2020-05-01,Ada,ada@mail.test,Oslo,NO\n")
		w.take(source, migration.Options{})
		w.pass(date("2027-03-10"))
		w.Apply(command("acme", "contact_update", `"id": "ada", "email": "new@mail.test"`)) // a following TLD refuses both
		w.Apply(command("acme", "domain_renew", `"name": "one.example", "current_expiry_date": "2027-03-20", "period_years": 1`))
		s := w.takeAsForecast(inZone(source, "America/Guyana"), migration.Options{})
		want(t, "0 0 0 ada", s.Misfits, s.Domains.Created, s.Contacts.Created, w.domain("one.example").Registrant)
	}
}

func TestAFollowingTLDKeepsTheDaysOfItsNewNames(t *testing.T) {
	w := followerOfAcme(t)
	source := inZone(domainRows(t, "name,created_at,expires_at\none.example,2020-05-01,2029-06-01\n"), "America/Guyana")
	for _, created := range []string{"1", "0"} {
		s := w.takeAsForecast(source, migration.Options{})
		want(t, created+" 0 2020-05-01 04:00:00", s.Domains.Created, s.Domains.Corrected, w.domain("one.example").CreatedAt)
	}
}
