package escrow_test

import (
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"cadastre/escrow"
)

// smallTables has on each line a kind, a table, its fields and its rows, which end with ";".
const smallTables = `Domain domain Domain:fName,fRoid,fIdnTableId,fRegistrant,fClID,fCrDate,fExDate one.example,D1-EX,de,jd1,regx,2026-01-01T00:00:00Z,2028-01-01T00:00:00Z;
Domain domainStatuses Domain:fName,Domain:fStatus,Domain:fRgpStatus one.example,clientHold,;
Domain domainContacts Domain:fName,Contact:fId,Domain:fContactType one.example,jd1,tech;
Domain domainNameServers Domain:fName,fRoid one.example,H1-EX;
Host host Host:fName,fRoid,Registrar:fGurid ns.one.example,H1-EX,8;
Host hostStatuses fRoid,Host:fStatus H1-EX,ok;
Host hostAddresses fRoid,Host:fAddr,Host:fAddrVersion H1-EX,192.0.2.1,v4;
Contact contact Contact:fId,fRoid,Contact:fEmail,fClID jd1,C1-EX,j@example.com,regx;
Contact contactStatuses Contact:fId,Contact:fStatus jd1,ok;
Contact contactPostal Contact:fId,Contact:fPostalType,Contact:fName,Contact:fCity,Contact:fCc jd1,int,"Doe,J",Dulles,US;
Registrar registrar Registrar:fId,Registrar:fName,Registrar:fGurid regx,X,8;
IDN idnLanguage fIdnTableId,fUrl de,https://example.com/t;
NNDN NNDN NNDN:fAName,NNDN:fNameState www.example,blocked;`

// inTables returns the deposit small in the CSV model.
func inTables(tables string) (document string, files map[string]string) {
	const ns = ` xmlns="urn:ietf:params:xml:ns:`
	contents, files := "", map[string]string{}
	for line := range strings.Lines(tables) {
		words, fields := append(strings.Fields(line), "", "", "", ""), ""
		for field := range strings.SplitSeq(words[2], ",") {
			if kind, name, found := strings.Cut(field, ":"); found {
				field = name + ns + "csv" + kind + `-1.0"`
			}
			fields += "<" + field + "/>"
		}
		rows := strings.ReplaceAll(words[3], ";", "\r\n")
		files[words[1]+".csv"] = rows
		contents += fmt.Sprintf(`<contents`+ns+`csv%s-1.0"><csv`+ns+`rdeCsv-1.0" name="%s"><fields>%s</fields><files><file cksum="%08X">%[2]s.csv</file></files></csv></contents>`,
			words[0], words[1], fields, crc32.ChecksumIEEE([]byte(rows)))
	}
	document = regexp.MustCompile(`(?s)<d:domain>.*</n:NNDN>`).ReplaceAllLiteralString(small, contents)
	return regexp.MustCompile(`ns:rde(Domain|Host|Contact|Registrar|IDN|NNDN)`).ReplaceAllString(document, "ns:csv$1"), files
}

func verifyTables(t *testing.T, tables string) (*escrow.Report, error) {
	document, files := inTables(tables)
	files["deposit.xml"] = document
	return escrow.Check{Dir: t.TempDir()}.VerifyArchive(func(member func(string, io.Reader) error) error {
		for name, content := range files { // in any order
			if err := member(name, strings.NewReader(content)); err != nil {
				return err
			}
		}
		return nil
	})
}

func TestVerifyTables(t *testing.T) {
	for _, c := range []struct{ old, with, codes string }{
		{"", "", ""},
		{"jd1,tech", "jd1,tech,more", "INVALID_CSV"},
		{"jd1,tech", `"jd1,tech`, "INVALID_CSV"},
		{"jd1,tech", "jd1,owner", "INVALID_CSV"},
		{"Dulles", "", "INVALID_CSV"},
		{"Dulles", "K\xf6ln", "INVALID_CSV"},
		{"one.example,jd1", "two.example,jd1", "INVALID_CSV"},
		{"jd1,tech", "jd2,tech", "DOMAIN_HAS_MISSING_CONTACT"},
		{"H1-EX;", "C1-EX;", "DOMAIN_HAS_MISSING_NAMESERVER"},
		{"fRoid one.example,H1-EX;", "Host:fName one.example,ns.one.example;", ""},
		{"clientHold", "asleep", "DOMAIN_HAS_INVALID_STATUS"},
		{"2028", "2026", "DOMAIN_HAS_INVALID_EXDATE"},
		{",de,", ",fr,", "IDN_OBJECT_MISSING"},
		{"H1-EX,ok;", "", "HOST_HAS_MISSING_STATUS"},
		{"H1-EX,8", "H1-EX,9", "HOST_HAS_INVALID_CLID"},
		{",v4", ",v6", "HOST_HAS_INVALID_IP_ADDRESS"},
		{",US", ",ZZ", "CONTACT_HAS_INVALID_CC"},
		{"www.example", "one.example", "NNDN_CONFLICTS_WITH_DOMAIN"},
		{"regx,X,8;", "regx,X,8;regy,Y,8;", "OBJECT_COUNT_MISMATCH"},
		{"regx,X,8;", "regx,X,8;regx,Y,9;", "OBJECT_COUNT_MISMATCH REGISTRAR_HAS_NON_UNIQUE_ID"},
	} {
		report, err := verifyTables(t, strings.Replace(smallTables, c.old, c.with, 1))
		if err != nil || strings.Join(codes(report), " ") != c.codes {
			t.Errorf("%q for %q: not %q but %+v, %v", c.with, c.old, c.codes, report, err)
		}
	}
}

func TestVerifyTablesInAFolder(t *testing.T) {
	dir := t.TempDir()
	document, files := inTables(smallTables)
	files["changed.csv"] = "ftp.example,blocked\r\n"
	for name, content := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	missing := []string{"MISSING_FILES", "OBJECT_COUNT_MISMATCH"}
	for name, want := range map[string][]string{"NNDN.csv": nil, "changed.csv": {"INVALID_CSV"}, "none.csv": missing, filepath.Join("..", filepath.Base(dir), "NNDN.csv"): missing} {
		report, err := escrow.Check{FilesDir: dir}.Verify(strings.NewReader(strings.Replace(document, "NNDN.csv", name, 1)))
		if err != nil || !slices.Equal(codes(report), want) {
			t.Errorf("%s: not %v but %+v, %v", name, want, report, err)
		}
	}
}

func TestVerifyArchiveWithoutDocument(t *testing.T) {
	report, err := escrow.Check{}.VerifyArchive(func(member func(string, io.Reader) error) error { return member("a.txt", strings.NewReader("a")) })
	if err != nil || report.Text() != "no deposit could be read\nMISSING_FILES: the archive has no XML document\n" {
		t.Errorf("%+v, %v", report, err)
	}
}

func FuzzVerifyTables(f *testing.F) {
	f.Add(smallTables)
	f.Fuzz(func(t *testing.T, tables string) { _, _ = verifyTables(t, tables) })
}
