package migration_test

import (
	"archive/tar"
	"fmt"
	"strings"
	"testing"

	"cadastre/escrow/migration"
	"cadastre/store"
)

func TestRowThatIsCutOffIsRefused(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	s := w.take(&migration.Tables{
		Domains: writeFile(t, "d.csv", "sponsor,name,expires_at,name_servers,statuses\nacme,whole.example,2028-01-01,ns.b.test,serverHold\n"+
			"acme\nacme,cut.example,2028-01-01,ns.b.te"),
	}, migration.Options{}, "d.csv:4\tdomain cut.example\tthe row has 4 values under 5 headings", "d.csv:3\tdomain\tthe row has 1 values")
	want(t, "1 2", s.Domains.Created, s.Domains.Refused)
	w.View(func(tx *store.ReadTx) {
		_, found := tx.Domain("cut.example")
		want(t, "false", found)
	})
}

func TestTablesAsDatabasesWriteThem(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	source := &migration.Tables{
		Contacts: writeFile(t, "c.tsv", "street\tid\tsponsor\tname\torganization\tcity\tcountry_code\temail\tupdated_at\tRemark\n"+
			"# 12-01 Harbour Road\tc-one\tacme\tJan\tFirma \"Alfa\" s.r.o.\tPlze\xf2\tCZ\ta@b.test\t0000-00-00 00:00:00\tVIP\n"+
			"Weg 1\\\\2\\nHof\tc-two\tacme\t\"Jo\"\t\\N\tBrno\tCZ\ta@b.test\tNULL\t\n"),
		Map: writeFile(t, "map.toml", "ignore = ['remark']\n"),
	}
	_, _, err := w.try(source, migration.Options{})
	wantAll(t, fmt.Sprint(err), "c.tsv: line 2 is not text in UTF-8", "--encoding")
	source.Encoding = "windows-1250"
	w.take(source, migration.Options{}, "contact c-two\tstreet is", "backslashes = 'escapes' or 'text'")
	source.Map = writeFile(t, "map.toml", "ignore = ['remark']\nbackslashes = 'escapes'\n")
	if _, report, err := w.try(source, migration.Options{}); err != nil || strings.Contains(report, "Remark") {
		t.Errorf("%v\n%s", err, report)
	}
	one, two := w.contact("c-one").Postal[0], w.contact("c-two").Postal[0]
	want(t, `[# 12-01 Harbour Road] Firma "Alfa" s.r.o. Plzeň 2 Weg 1\2 "Jo"`, one.Street, one.Organization, one.City, len(two.Street), two.Street[0], two.Name)
}

func TestIDsOfRegistrarsInAnyOrder(t *testing.T) {
	for _, ids := range []string{"new,old\nacme,17\n", "Old ID;New ID;Name\n17;acme;Acme\n", "old,new,\n17,acme,\n"} {
		w := newWorld(t, date("2027-03-01"))
		source := tables(t, "a.example,17,2028-01-01\n", "", "")
		source.Registrars = writeFile(t, "ids.csv", ids)
		w.take(source, migration.Options{})
		want(t, "acme", w.domain("a.example").Sponsor)
	}
}

func TestSecondDepositInAnArchiveIsNamed(t *testing.T) {
	var archive strings.Builder
	out := tar.NewWriter(&archive)
	for _, name := range []string{"full-xml.xml", "diff-xml.xml"} {
		text := contentOf("testdata/" + name)
		if err := out.WriteHeader(&tar.Header{Name: name, Size: int64(len(text))}); err != nil {
			t.Fatal(err)
		}
		must(out.Write([]byte(text)))
	}
	want(t, "<nil>", out.Close())
	_, report, err := newWorld(t, date("2019-10-18")).try(deposits(writeFile(t, "deposits.bin", archive.String())), migration.Options{DryRun: true})
	wantAll(t, fmt.Sprint(report, err), `its second document, "diff-xml.xml", is not read`, "<nil>")
}
