package escrow_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"cadastre/escrow"
)

func verify(t *testing.T, deposit string, name escrow.FileName) *escrow.Report {
	t.Helper()
	report, err := escrow.Verify(strings.NewReader(deposit), name, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	return report
}

func codes(report *escrow.Report) (all []string) {
	for _, finding := range report.Findings {
		all = append(all, finding.Code)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// small is a deposit with an object of each kind.
const small = `<?xml version="1.0"?>
<rde:deposit type="FULL" id="20270301" xmlns:rde="urn:ietf:params:xml:ns:rde-1.0" xmlns:d="urn:ietf:params:xml:ns:rdeDomain-1.0" xmlns:h="urn:ietf:params:xml:ns:rdeHost-1.0"
 xmlns:c="urn:ietf:params:xml:ns:rdeContact-1.0" xmlns:r="urn:ietf:params:xml:ns:rdeRegistrar-1.0" xmlns:i="urn:ietf:params:xml:ns:rdeIDN-1.0" xmlns:n="urn:ietf:params:xml:ns:rdeNNDN-1.0"
 xmlns:e="urn:ietf:params:xml:ns:rdeEppParams-1.0" xmlns:p="urn:ietf:params:xml:ns:rdePolicy-1.0" xmlns:x="urn:ietf:params:xml:ns:rdeHeader-1.0" xmlns:domain="urn:ietf:params:xml:ns:domain-1.0" xmlns:contact="urn:ietf:params:xml:ns:contact-1.0">
<rde:watermark>2027-03-01T00:00:00Z</rde:watermark>
<rde:rdeMenu><rde:version>1.0</rde:version><rde:objURI>urn:ietf:params:xml:ns:rdeDomain-1.0</rde:objURI><rde:objURI>urn:ietf:params:xml:ns:rdeHost-1.0</rde:objURI>
<rde:objURI>urn:ietf:params:xml:ns:rdeContact-1.0</rde:objURI><rde:objURI>urn:ietf:params:xml:ns:rdeRegistrar-1.0</rde:objURI><rde:objURI>urn:ietf:params:xml:ns:rdeIDN-1.0</rde:objURI>
<rde:objURI>urn:ietf:params:xml:ns:rdeNNDN-1.0</rde:objURI><rde:objURI>urn:ietf:params:xml:ns:rdeEppParams-1.0</rde:objURI></rde:rdeMenu>
<rde:contents>
<d:domain><d:name>one.example</d:name><d:roid>D1-EX</d:roid><d:idnTableId>de</d:idnTableId><d:status s="ok"/><d:registrant>jd1</d:registrant><d:contact type="tech">jd1</d:contact><d:ns><domain:hostObj>ns.one.example</domain:hostObj></d:ns><d:clID>regx</d:clID><d:crRr>regx</d:crRr><d:crDate>2026-01-01T00:00:00Z</d:crDate><d:exDate>2028-01-01T00:00:00Z</d:exDate></d:domain>
<h:host><h:name>ns.one.example</h:name><h:roid>H1-EX</h:roid><h:status s="ok"/><h:addr ip="v4">192.0.2.1</h:addr><h:clID>regx</h:clID></h:host>
<c:contact><c:id>jd1</c:id><c:roid>C1-EX</c:roid><c:status s="ok"/><c:postalInfo type="int"><contact:name>J</contact:name><contact:addr><contact:city>D</contact:city><contact:cc>US</contact:cc></contact:addr></c:postalInfo><c:email>j@example.com</c:email><c:clID>regx</c:clID></c:contact>
<r:registrar><r:id>regx</r:id><r:name>X</r:name><r:gurid>8</r:gurid></r:registrar>
<i:idnTableRef id="de"><i:url>https://example.com/t</i:url><i:urlPolicy>https://example.com/p</i:urlPolicy></i:idnTableRef>
<n:NNDN><n:aName>www.example</n:aName><n:nameState>blocked</n:nameState></n:NNDN>
<e:eppParams><e:version>1.0</e:version><e:lang>en</e:lang><e:objURI>urn:ietf:params:xml:ns:domain-1.0</e:objURI><e:dcp/></e:eppParams>
<p:policy scope="//rde:deposit/rde:contents/rdeDomain:domain" element="rdeDomain:registrant"/>
<x:header><x:tld>example</x:tld><x:count uri="urn:ietf:params:xml:ns:rdeDomain-1.0">1</x:count><x:count uri="urn:ietf:params:xml:ns:rdeHost-1.0">1</x:count><x:count uri="urn:ietf:params:xml:ns:rdeContact-1.0">1</x:count><x:count uri="urn:ietf:params:xml:ns:rdeRegistrar-1.0">1</x:count><x:count uri="urn:ietf:params:xml:ns:rdeIDN-1.0">1</x:count><x:count uri="urn:ietf:params:xml:ns:rdeNNDN-1.0">1</x:count><x:count uri="urn:ietf:params:xml:ns:rdeEppParams-1.0">1</x:count></x:header>
</rde:contents></rde:deposit>`

// TestVerifyFinds changes a deposit in one place and asks for the code that ICANN's tests have for
// it.
func TestVerifyFinds(t *testing.T) {
	name := func(s string) escrow.FileName {
		parsed, err := escrow.ParseFileName(s)
		if err != nil {
			t.Fatal(err)
		}
		return parsed
	}
	usual := name("example_2027-03-01_full_S1_R0.xml")
	if found := codes(verify(t, small, usual)); len(found) > 0 {
		t.Fatalf("the deposit itself: %v", found)
	}
	for _, c := range []struct{ old, with, code string }{
		{"</rde:deposit>", "", "XML_PARSE_ERROR"},
		{`<c:email>j@example.com</c:email>`, "", "SCHEMA_VALIDATION_ERROR"},
		{`<d:roid>D1-EX</d:roid><d:idnTableId>de</d:idnTableId>`, `<d:idnTableId>de</d:idnTableId><d:roid>D1-EX</d:roid>`, "SCHEMA_VALIDATION_ERROR"},
		{`<rde:objURI>urn:ietf:params:xml:ns:rdeNNDN-1.0</rde:objURI>`, "", "MENU_AND_HEADER_URIS_DIFFER"},
		{`<x:count uri="urn:ietf:params:xml:ns:rdeNNDN-1.0">1</x:count>`, "", "UNEXPECTED_OBJECT"},
		{`rdeHost-1.0">1<`, `rdeHost-1.0">2<`, "OBJECT_COUNT_MISMATCH"},
		{"one.example</d:name>", "One.example</d:name>", "DOMAIN_HAS_INVALID_NAME"},
		{"one.example</d:name>", "one.other</d:name>", "DOMAIN_HAS_INVALID_NAME"},
		{"D1-EX", "D1", "DOMAIN_HAS_INVALID_ROID"},
		{"H1-EX", "D1-EX", "DOMAIN_HAS_NON_UNIQUE_ROID"},
		{"<d:registrant>jd1", "<d:registrant>jd2", "DOMAIN_HAS_INVALID_REGISTRANT"},
		{`type="tech">jd1`, `type="tech">jd2`, "DOMAIN_HAS_MISSING_CONTACT"},
		{"hostObj>ns.one", "hostObj>ns.two", "DOMAIN_HAS_MISSING_NAMESERVER"},
		{"<d:clID>regx", "<d:clID>regy", "DOMAIN_HAS_INVALID_CLID"},
		{"<d:crRr>regx", "<d:crRr>regy", "DOMAIN_HAS_INVALID_CRRR"},
		{"2026-01-01", "2027-03-02", "DOMAIN_HAS_INVALID_CRDATE"},
		{"2028-01-01", "2027-02-28", "DOMAIN_HAS_INVALID_EXDATE"},
		{"<d:exDate>2028-01-01T00:00:00Z</d:exDate>", "", "DOMAIN_HAS_MISSING_EXDATE"},
		{"192.0.2.1", "192.0.2.300", "HOST_HAS_INVALID_IP_ADDRESS"},
		{">US<", ">USA<", "CONTACT_HAS_INVALID_CC"},
		{"j@example.com", "j", "CONTACT_HAS_INVALID_EMAIL"},
		{"<c:clID>regx", "<c:clID>regy", "CONTACT_HAS_UNKNOWN_CLID"},
		{"<r:gurid>8</r:gurid>", "", "REGISTRAR_HAS_MISSING_GURID"},
		{"<r:gurid>8", "<r:gurid>0", "REGISTRAR_HAS_INVALID_GURID"},
		{"https://example.com/t", "t", "IDN_OBJECT_INVALID"},
		{`id="de"`, `id="fr"`, "IDN_OBJECT_MISSING"},
		{"www.example", "one.example", "NNDN_CONFLICTS_WITH_DOMAIN"},
		{"<d:registrant>jd1</d:registrant>", "", "POLICY_OBJECT_INVALID"},
	} {
		changed := strings.Replace(small, c.old, c.with, 1)
		if found := codes(verify(t, changed, usual)); changed == small || !slices.Contains(found, c.code) {
			t.Errorf("%q for %q: %v, not %s", c.with, c.old, found, c.code)
		}
	}
	for _, other := range []string{"example_2027-03-02_full_S1_R0.xml", "test_2027-03-01_full_S1_R0.xml", "example_2027-03-01_diff_S1_R0.xml"} {
		if found := codes(verify(t, small, name(other))); !slices.Contains(found, "INVALID_FILENAME") {
			t.Errorf("%s: %v", other, found)
		}
	}
	for _, wrong := range []string{"example.xml", "example_2027-02-30_full_S1_R0.xml", "example_2027-03-01_half_S1_R0.xml", "example_2027-03-01_full_S0_R0.xml"} {
		if _, err := escrow.ParseFileName(wrong); err == nil {
			t.Errorf("%s is taken for the name of a deposit", wrong)
		}
	}
}

// TestVerifyReadsDepositsOfAnotherRegistry reads the deposits of the import's tests. The comment
// in each file says what it lacks, and none has EPP parameters.
func TestVerifyReadsDepositsOfAnotherRegistry(t *testing.T) {
	for file, want := range map[string][]string{
		"full-xml.xml": {"DOMAIN_HAS_INVALID_REGISTRANT", "DOMAIN_HAS_MISSING_NAMESERVER", "MISSING_EPP_PARAMS_OBJECT"},
		"diff-xml.xml": nil,
		"full-csv.xml": {"MISSING_EPP_PARAMS_OBJECT", "MISSING_FILES", "OBJECT_COUNT_MISMATCH"},
		"diff-csv.xml": {"MISSING_FILES"},
	} {
		data, err := os.ReadFile(filepath.Join("migration/testdata", file))
		if err != nil {
			t.Fatal(err)
		}
		report := verify(t, string(data), escrow.FileName{})
		if found := codes(report); !slices.Equal(found, want) {
			t.Errorf("%s: %v, not %v:\n%s", file, found, want, report.Text())
		}
		checkSchema(t, string(data))
	}
}

// TestVerifyReadsForeignDeposits reads the examples of RFC 9022. The full one is of another TLD
// than its names, and lacks a host and a contact.
func TestVerifyReadsForeignDeposits(t *testing.T) {
	for file, want := range map[string][]string{
		"rfc9022-full-xml.xml": {"DOMAIN_HAS_INVALID_NAME", "DOMAIN_HAS_INVALID_REGISTRANT", "DOMAIN_HAS_MISSING_NAMESERVER"},
		"rfc9022-diff-xml.xml": nil,
		"rfc9022-full-csv.xml": {"MISSING_FILES", "OBJECT_COUNT_MISMATCH"},       // they come without their tables
		"rfc9022-diff-csv.xml": {"MENU_AND_HEADER_URIS_DIFFER", "MISSING_FILES"}, // its menu lacks reserved names and EPP parameters
	} {
		data, err := os.ReadFile(filepath.Join(vectors, "rde", file))
		if err != nil {
			t.Skip("SKIPPED: this checkout lacks the schemas and examples of deposits (../shared/reference/vectors)")
		}
		report := verify(t, string(data), escrow.FileName{})
		if found := codes(report); !slices.Equal(found, want) {
			t.Errorf("%s: %v, not %v:\n%s", file, found, want, report.Text())
		}
	}
}

func BenchmarkVerify(b *testing.B) {
	before, rest, _ := strings.Cut(small, "<d:domain>")
	domain, after, _ := strings.Cut(rest, "</d:domain>")
	var deposit strings.Builder
	deposit.WriteString(before)
	const domains = 20_000
	for i := range domains {
		one := strings.Replace(strings.Replace(domain, "one.example</d:name>", fmt.Sprint(i, ".example</d:name>"), 1), "D1-EX", fmt.Sprint("D", i, "-EX"), 1)
		deposit.WriteString("<d:domain>" + one + "</d:domain>")
	}
	deposit.WriteString(strings.Replace(after, `rdeDomain-1.0">1<`, fmt.Sprint(`rdeDomain-1.0">`, domains, "<"), 1))
	b.SetBytes(int64(deposit.Len()))
	for b.Loop() {
		report, err := escrow.Verify(strings.NewReader(deposit.String()), escrow.FileName{}, b.TempDir())
		if err != nil || len(report.Findings) > 0 {
			b.Fatal(report, err)
		}
	}
}
