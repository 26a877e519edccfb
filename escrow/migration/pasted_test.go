package migration_test

import (
	"strings"
	"testing"

	"cadastre/escrow/migration"
)

func TestTablesHaveValuesAsPeoplePastedThem(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	source := contactTable(t, contactHeadings+"named,acme,Jo Doe <jo@b.test>,Jo,Prishtina,XK\nrouted,acme,a%c.test@b.test,Jo,Town,US\n")
	record := " 3600 IN DS 7 13 2 " + strings.Repeat("ab", 32)
	source.Domains = writeFile(t, "d.csv", "name,sponsor,registrant,expires_at,ds\n"+
		"own.example,acme,named,2028-01-01,own.example."+record+"\nother.example,acme,named,2028-01-01,own.example."+record+"\n")
	s := w.take(source, migration.Options{}, "becomes jo@b.test", "sends no mail there", "a record of the domain whose name")
	want(t, "jo@b.test 7 {2 1 0 1 0}", w.contact("named").Email, w.domain("own.example").DS[0].KeyTag, s.Domains)
}
