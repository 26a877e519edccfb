package migration_test

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/ProtonMail/go-crypto/openpgp"
	"github.com/ProtonMail/go-crypto/openpgp/packet"

	"cadastre/escrow/migration"
	"cadastre/escrow/sealed"
	"cadastre/store"
)

func needVectors(t *testing.T) {
	if _, err := os.Stat(vectors); err != nil {
		t.Skip("SKIPPED: this checkout lacks the schemas and examples of deposits (../shared/reference/vectors)")
	}
}

func TestExamplesOfTheRFC(t *testing.T) {
	needVectors(t)
	w, example := newWorld(t, date("2019-10-18")), vectors+"rde/rfc9022-"
	misfits := []string{"without its registrant contact jd1234", "host ns1.example.com\tdomains name it"}
	s := w.take(deposits(example+"full-xml.xml"), migration.Options{DryRun: true}, misfits...)
	want(t, "{2 2 0 0 0} {1 2 0 0 0} {1 1 0 0 0} {1 1 0 0 0} {1 1 0 0 0} 0", s.Domains, s.Hosts, s.Contacts, s.Registrars, s.Reserved, w.calls)
	for _, file := range []string{"full-csv.xml", "diff-csv.xml"} { // they come without their tables
		_, report, err := w.try(deposits(example+file), migration.Options{DryRun: true})
		wantAll(t, fmt.Sprint(report, err), "its file domain-YYYYMMDD.csv", "its file NNDN-YYYYMMDD.csv", "domains, and there are 0", "<nil>")
	}
	source := deposits(example+"diff-xml.xml", example+"full-xml.xml")
	source.RegistrarIDs = writeFile(t, "ids.csv", "old,new\r\nRegistrarX,acme\r\n")
	want(t, "{1 1 0 0 0}", w.take(source, migration.Options{}, misfits...).Domains)
	d, c := w.domain("example1.example"), w.contact("sh8013")
	want(t, "Dexample1-TEST acme 1999-04-03 22:00:00 2025-04-03 22:00:00 [{admin sh8013} {tech sh8013}] [ns1.example.com ns1.example1.example]",
		d.ROID, d.Sponsor, d.CreatedAt, d.ExpiresAt, d.Contacts, d.NameServers)
	want(t, "[{int John Doe Example Inc. [123 Example Dr. Suite 100] Dulles VA 20166-6503 US}] {+1.7035555555 1234} &{false [voice email]} [clientDeleteProhibited] 2009-12-03 09:05:00",
		c.Postal, c.Voice, c.Disclose, c.Statuses, c.TransferredAt)
	want(t, "[192.0.2.2 192.0.2.29 2001:db8:1::1]", w.addresses("ns1.example1.example"))
	w.View(func(tx *store.ReadTx) { want(t, "true", tx.IsReserved("example", "xn--exampl-gva")) })
}

// TestDepositsOfAnotherRegistry takes its expected values from the files in testdata.
func TestDepositsOfAnotherRegistry(t *testing.T) {
	w := newWorld(t, date("2019-10-18"))
	misfits := []string{"without its registrant contact nobody", "host ns.elsewhere.test\tdomains name it"}
	s := w.take(deposits("testdata/full-xml.xml"), migration.Options{DryRun: true}, misfits...)
	want(t, "{2 2 0 0 0} {1 2 0 0 0} {1 1 0 0 0} {1 1 0 0 0} {1 1 0 0 0} 0", s.Domains, s.Hosts, s.Contacts, s.Registrars, s.Reserved, w.calls)
	for _, file := range []string{"testdata/full-csv.xml", "testdata/diff-csv.xml"} { // without their tables
		_, report, err := w.try(deposits(file), migration.Options{DryRun: true})
		wantAll(t, fmt.Sprint(report, err), "its file domain-YYYYMMDD.csv", "its file host-YYYYMMDD.csv", "domains, and there are 0", "<nil>")
	}
	source := deposits("testdata/diff-xml.xml", "testdata/full-xml.xml")
	source.RegistrarIDs = writeFile(t, "ids.csv", "old,new\r\noldreg,acme\r\nM\xfcller,mueller\r\n")
	_, _, err := w.try(source, migration.Options{DryRun: true})
	wantAll(t, fmt.Sprint(err), "ids.csv", "line 3", "--encoding")
	source.Encoding = "windows-1252"
	want(t, "{1 1 0 0 0}", w.take(source, migration.Options{}, misfits...).Domains)
	d, c := w.domain("birch.example"), w.contact("mara")
	want(t, "D1-OLD acme 2012-06-01 08:30:00 2022-06-01 08:30:00 [{admin mara} {tech mara}] [ns.birch.example ns.elsewhere.test]",
		d.ROID, d.Sponsor, d.CreatedAt, d.ExpiresAt, d.Contacts, d.NameServers)
	want(t, "[{int Mara Holm Birch Ltd [1 Mill Lane Back Yard] Town North 1234 NO}] {+47.5550100 7} &{false [voice email]} [clientUpdateProhibited] 2018-03-04 05:06:00",
		c.Postal, c.Voice, c.Disclose, c.Statuses, c.TransferredAt)
	want(t, "[192.0.2.53 2001:db8::53]", w.addresses("ns.birch.example"))
	w.View(func(tx *store.ReadTx) { want(t, "true", tx.IsReserved("example", "oak")) })
}

// withTables gives a deposit of the CSV model tables; those that are not named are empty. That of
// domains is compressed.
func withTables(t *testing.T, example string, tables map[string]string) string {
	dir := t.TempDir()
	document := strings.Replace(string(must(os.ReadFile(example))), `id="20191017001" prevId="20191010001"`, `id="2" prevId="20191017001"`, 1)
	document = regexp.MustCompile(`cksum="\w+">[^<]*`).ReplaceAllStringFunc(document, func(match string) string {
		_, name, _ := strings.Cut(match, ">")
		rows := tables[strings.TrimSuffix(name, "-YYYYMMDD.csv")]
		attributes := fmt.Sprintf(`cksum="%08X"`, crc32.ChecksumIEEE([]byte(rows)))
		if name == "domain-YYYYMMDD.csv" {
			var b bytes.Buffer
			packer := gzip.NewWriter(&b)
			must(must(packer.Write([]byte(rows))), packer.Close())
			rows, attributes = b.String(), fmt.Sprintf(`compression="gzip" cksumAlg="SHA256" cksum="%x"`, sha256.Sum256(b.Bytes()))
		}
		writeFile(t, filepath.Join(dir, name), rows)
		return attributes + ">" + name
	})
	return writeFile(t, filepath.Join(dir, "deposit.xml"), document)
}

// seal packs a directory into two parts.
func seal(t *testing.T, dir string, keys sealed.Keys) (parts []string) {
	var b bytes.Buffer
	message := must(openpgp.Encrypt(&b, keys, nil, &openpgp.FileHints{IsBinary: true}, nil))
	archive := tar.NewWriter(message)
	for _, err := range []error{archive.AddFS(os.DirFS(dir)), archive.Close(), message.Close()} {
		must(0, err)
	}
	for i, part := range []string{b.String()[:999], b.String()[999:]} {
		var signature bytes.Buffer
		must(0, openpgp.DetachSign(&signature, keys[0], strings.NewReader(part), nil))
		name := filepath.Join(dir, fmt.Sprintf("example_2019-10-18_full_S%d_R0", i+1))
		parts = append(parts, writeFile(t, name+".ryde", part), writeFile(t, name+".sig", signature.String()))
	}
	return parts
}

func TestCSVModel(t *testing.T) {
	t.Run("own deposits", func(t *testing.T) { testCSVModel(t, "testdata/") })
	t.Run("examples of RFC 9022", func(t *testing.T) {
		needVectors(t)
		testCSVModel(t, vectors+"rde/rfc9022-")
	})
}

func testCSVModel(t *testing.T, prefix string) {
	const by = "regX,regX,jo,2009-04-03T22:00:00.0Z,regY,jo,2019-10-15T00:00:00Z"
	domain := func(label string) string {
		return label + ".example,D" + label + "-T,,,holder," + by + ",2020-10-01T00:00:00Z\n"
	}
	full := withTables(t, prefix+"full-csv.xml", map[string]string{
		"domain":                 domain("a") + domain("b") + domain("c") + domain("d"),
		"domainContacts":         "a.example,HOLDER,tech\n",
		"domainStatuses":         "a.example,pendingTransfer,,,autoRenewPeriod\nb.example,clientHold,\"unpaid, twice\",en,\nd.example,pendingDelete,,,redemptionPeriod\n",
		"domainNameServers-name": "d.example,ns1.a.example\n",
		"domainNameServers-roid": "a.example,H1-T\n",
		"dnssec-ds":              "a.example,604800,7,8,1," + strings.Repeat("AB", 20) + "\n",
		"dnssec-key":             "d.example,,257,3,8,AQID\n",
		"domainTransfer":         "a.example,pending,regY,jo,2019-10-16T00:00:00Z,regX,,2019-10-21T00:00:00Z,2021-10-01T00:00:00Z\n",
		"host":                   "ns1.a.example,H1-T," + by + ",\nns.old.test,H2-T," + by + ",\n",
		"hostAddresses":          "H1-T,192.0.2.1,v4\n",
		"contact":                "holder,C1-T,+1.5,12,,,a@b.test," + by + "\n",
		"contactPostal":          "holder,int,Jo,,One,Two,,Town,,,US\nholder,loc,Jö,,,,,Köln,,,DE\n",
		"contactDisclose":        "holder,0,1,0,0,0,0,0,1,0,0\n",
		"registrar":              "regX,\"X, Inc.\",8,ok,One,,,Town,,,US,+1.5,,,,x@b.test,,,2005-01-01T00:00:00Z,\n",
		"NNDN":                   "kept.example,,,withheld,,\nfreed.example,,,blocked,,\n",
	})
	diff := withTables(t, prefix+"diff-csv.xml", map[string]string{
		"domain-delete": "c.example\n", "host-delete": "H2-T\n", "NNDN-delete": "freed.example\n", "domain": domain("b"),
		"host": "ns2.a.example,H1-T," + by + ",\n", "hostAddresses": "H1-T,192.0.2.2,v4\n",
	})
	key := func() sealed.Keys {
		return sealed.Keys{must(openpgp.NewEntity("agent", "", "", &packet.Config{Algorithm: packet.PubKeyAlgoEdDSA}))}
	}
	keys, w := key(), newWorld(t, date("2019-10-18"))
	parts := seal(t, filepath.Dir(full), keys)
	writeFile(t, filepath.Join(filepath.Dir(full), "hostAddresses-YYYYMMDD.csv"), "H1-T,192.0.2.9,v4\n")
	for text, source := range map[string]*migration.Deposits{
		"its checksum is": deposits(full), "--pgp-key": deposits(parts...), "DECRYPTION_FAILED": {Files: parts[:1], Key: keys},
		"INVALID_SIGNATURE": {Files: parts, Key: keys, Signer: key()},
	} {
		_, _, err := w.try(source, migration.Options{})
		wantAll(t, fmt.Sprint(err), text)
	}
	want(t, "4 0", w.take(&migration.Deposits{Files: parts, Key: keys, Signer: keys}, migration.Options{DryRun: true}, "the header").Domains.Created, w.calls)
	s := w.take(&migration.Deposits{Files: append(parts, diff), Key: keys}, migration.Options{}, "the header", "although SHA-1 digests")
	want(t, "{3 3 0 0 0} {1 1 0 0 0} {1 1 0 0 0} {1 2 0 0 0}", s.Domains, s.Hosts, s.Reserved, s.Registrars)
	a, d, c := w.domain("a.example"), w.domain("d.example"), w.contact("holder")
	want(t, "[ns2.a.example] [{tech holder}] [{autoRenewPeriod 2019-11-15 00:00:00}] 2020-10-01 00:00:00 7 604800", a.NameServers, a.Contacts, a.RGPPeriods(w.now()),
		a.ExpiresAt, a.DS[0].KeyTag, a.MaxSigLifeSeconds)
	want(t, "[ns2.a.example] [{redemptionPeriod 2019-10-25 00:00:00}] [{257 3 8 [1 2 3]}]", d.NameServers, d.RGPPeriods(w.now()), d.Keys)
	want(t, "[] [192.0.2.2]", w.domain("b.example").Statuses, w.addresses("ns2.a.example"))
	want(t, "[{int Jo  [One Two] Town   US} {loc Jö  [] Köln   DE}] {+1.5 12} &{false [name.loc voice]}", c.Postal, c.Voice, c.Disclose)

	// Alone, the differential deposit deletes and renames hosts by their ROIDs, and does not list their users.
	if prefix == "testdata/" { // the RFC's headers name another TLD
		follower := newFollower(t, w.now())
		follower.saysYes = true // the header counts more than these tables have
		follower.take(&migration.Deposits{Files: parts, Key: keys}, migration.Options{}, "the header")
		follower.saysYes = false
		follower.take(deposits(diff), migration.Options{Accept: []string{"policy"}}, "earlier imports still counts (1)")
		sameLines(t, "the objects", w.objects(), follower.objects())
		follower.View(func(tx *store.ReadTx) {
			want(t, "true false", tx.IsReserved("example", "kept"), tx.IsReserved("example", "freed"))
		})
	}

	w.enable("regY")
	w.pass(date("2019-10-22"))
	a = w.domain("a.example")
	want(t, "regY 2021-10-01 00:00:00", a.Sponsor, a.ExpiresAt)
}

func document(attributes, day, body string) string {
	const ns = `="urn:ietf:params:xml:ns:`
	return `<deposit xmlns` + ns + `rde-1.0" xmlns:d` + ns + `rdeDomain-1.0" xmlns:e` + ns + `domain-1.0" xmlns:c` + ns + `csvDomain-1.0" ` + attributes +
		`><watermark>2026-01-0` + day + `T00:00:00Z</watermark><contents>` + body + `</contents></deposit>`
}

func domainElement(label, more string) string {
	return `<d:domain><d:name>` + label + `.example</d:name><d:clID>acme</d:clID><d:exDate>2030-01-01T00:00:00Z</d:exDate>` + more + `</d:domain>`
}

const attributes = `<d:ns><e:hostAttr><e:hostName>ns.a.example</e:hostName><e:hostAddr>192.0.2.1</e:hostAddr></e:hostAttr></d:ns>`

func TestDepositsThatCount(t *testing.T) {
	for _, hasAttributes := range []bool{false, true} {
		w := newWorldWith(t, date("2026-01-09"), hasAttributes)
		file := func(attributes, day, body string) string {
			return writeFile(t, "d.xml", document(attributes, day, body))
		}
		s := w.take(deposits(
			file(`type="DIFF" id="5" prevId="4" resend="1"`, "5", domainElement("c", `<x:fee xmlns:x="urn:other"/>`)),
			file(`type="DIFF" id="5" prevId="4"`, "5", domainElement("mistake", "")),
			file(`type="FULL" id="1"`, "1", domainElement("older", "")),
			file(`type="FULL" id="2"`, "2", domainElement("a", attributes)),
			file(`type="INCR" id="3"`, "3", domainElement("brief", "")),
			file(`type="INCR" id="4"`, "4", domainElement("b", "")),
		), migration.Options{}, "<fee> of urn:other")
		want(t, "3 b.example c.example", s.Domains.Created, w.domain("b.example").Name, w.domain("c.example").Name)
		wantAll(t, w.zone(), "192.0.2.1")
	}
}

func TestBadDepositsChangeNothing(t *testing.T) {
	w := newWorld(t, date("2026-01-09"))
	full := func(body string) string { return document(`type="FULL" id="1"`, "1", domainElement("a", "")+body) }
	for text, content := range map[string]string{
		"unexpected EOF":             strings.TrimSuffix(full(""), "</deposit>"),
		"no deposit":                 "",
		"found <html>":               "<html/>",
		"has more than 1048576":      full(domainElement("b", strings.Repeat(" ", 2<<20))),
		"deep":                       full(domainElement("b", strings.Repeat("<d:ns>", 50))),
		"invalid character entity":   `<!DOCTYPE d [<!ENTITY e "x">]>` + full("&e;"),
		"escapes":                    full(`<c:contents><csv name="domain"><files><file>../other.csv</file></files></csv></c:contents>`),
		"is no TLD of this registry": strings.ReplaceAll(full(""), ".example", ".other"),
		"in a different letter case": full(strings.Replace(domainElement("b", ""), "acme", "ACME", 1)),
		"needs an id":                strings.ReplaceAll(full(""), "acme", "7"),
	} {
		_, _, err := w.try(deposits(writeFile(t, "d.xml", content)), migration.Options{})
		wantAll(t, fmt.Sprint(err), text)
	}
	want(t, "0", w.calls)
}

// FuzzFiles reads the same bytes as a deposit with a table, and as tables of every kind.
func FuzzFiles(f *testing.F) {
	f.Add(document(`type="FULL" id="1"`, "1", domainElement("a", attributes+`<d:rgpStatus s="pendingRestore"/><?cadastre ttl_NS 300?>`)+
		`<c:contents><csv name="domainNameServers"><fields><c:fName/><fRoid/></fields><files><file>t.csv</file></files></csv></c:contents>`), "a.example,H1-T\n")
	f.Add("", "id,name,sponsor,expires_at,email,address,ds,transfer,statuses,voice\nabc,a.example,acme,2030-01-01,a@b,\"Town, DE\",1 2 9 AB,pending acme to abc,ok,+1 2\n")
	w := newWorld(f, date("2026-01-09"))
	f.Fuzz(func(t *testing.T, deposit, table string) {
		w.T = t
		file := writeFile(t, "t.csv", table)
		_, _, _ = w.try(deposits(writeFile(t, file+".xml", deposit)), migration.Options{})
		_, _, _ = w.try(&migration.Tables{Domains: file, Contacts: file, Hosts: file, Registrars: file}, migration.Options{})
	})
}

func TestAnIncrementalDepositLeadsBackToTheFullOne(t *testing.T) {
	body := domainElement("a", "") + domainElement("b", "")
	full, second, third := depositOfDay(t, "FULL", 1, 0, body), depositOfDay(t, "INCR", 2, 0, ""), depositOfDay(t, "INCR", 3, 0, "")
	w := newWorld(t, date("2026-01-09"))
	w.take(deposits(full, second, third), migration.Options{})
	w.take(deposits(full, third), migration.Options{}, "builds on the deposit 2")
	w.take(deposits(full, third, depositOfDay(t, "INCR", 4, 0, "")), migration.Options{}, "builds on the deposit 2")
	w.take(deposits(full, second, depositOfDay(t, "FULL", 3, 0, body), writeFile(t, "late.xml", strings.Replace(
		string(must(os.ReadFile(depositOfDay(t, "INCR", 4, 0, "")))), `prevId="3"`, `prevId="1"`, 1))), migration.Options{}, "the full deposit 3 came later: leave out")
}
