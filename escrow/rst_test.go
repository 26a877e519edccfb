package escrow_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"cadastre/epp"
	"cadastre/escrow"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

func verifyBy(t *testing.T, deposit string, p *registry.TLDPolicy) *escrow.Report {
	t.Helper()
	report, err := escrow.Check{Dir: t.TempDir(), TLD: &registry.TLD{Name: "example", Policy: *p}}.Verify(strings.NewReader(deposit))
	if err != nil {
		t.Fatal(err)
	}
	return report
}

// TestCasesOfICANN has, with TestVerifyFinds, a fault for the codes of rde-04 to rde-15. rde-01 is
// there, rde-02 and rde-03 in package sealed.
func TestCasesOfICANN(t *testing.T) {
	const ns = "urn:ietf:params:xml:ns:"
	good := strings.Replace(small, "<e:dcp/>", "<e:objURI>"+ns+"host-1.0</e:objURI><e:objURI>"+ns+`contact-1.0</e:objURI><e:svcExtension xmlns="`+ns+`epp-1.0">`+
		"<extURI>"+ns+"secDNS-1.1</extURI><extURI>"+ns+"rgp-1.0</extURI></e:svcExtension><e:dcp/>", 1)
	if report := verifyBy(t, good, policyOf("example")); len(report.Findings) > 0 {
		t.Fatal(report.Text())
	}
	inCSV := func(attribute string) string {
		return `<contents xmlns="` + ns + `csvDomain-1.0"><csv xmlns="` + ns + `rdeCsv-1.0" name="domain"><fields><fRegistrant ` + attribute + `/></fields></csv></contents>$0`
	}
	const strangers = "<$1:upRr>who</$1:upRr><$1:trnData><$1:reRr>whom</$1:reRr><$1:acRr>whose</$1:acRr></$1:trnData>$0"
	want := func(test int, deposit string, p *registry.TLDPolicy, all string) {
		found := codes(verifyBy(t, deposit, p))
		for code := range strings.FieldsSeq(all) {
			if !slices.Contains(found, code) {
				t.Errorf("rde-%02d: %v, not %s", test, found, code)
			}
		}
	}
	for _, c := range []struct {
		test             int
		old, with, codes string
	}{
		{4, "<h:host>", inCSV(""), "OBJECT_HAS_MIXED_TYPES"},
		{4, `"FULL"`, `"DIFF"`, "SCHEMA_VALIDATION_ERROR"},
		{4, `(?s)<rde:rdeMenu>.*</rde:rdeMenu>`, "", "SCHEMA_VALIDATION_ERROR"},
		{5, "<rde:objURI>" + ns + "rdeHost-1.0</rde:objURI>", "", "MISSING_OBJECT_URI"},
		{6, `">1</x:count>`, `">0</x:count>`, "OBJECT_COUNT_MISMATCH DOMAIN_OBJECT_MISSING HOST_OBJECT_MISSING CONTACT_OBJECT_MISSING REGISTRAR_OBJECT_MISSING"},
		{7, "<d:domain>.*", "$0$0", "DOMAIN_HAS_NON_UNIQUE_NAME"},
		{7, "<d:roid>.*</d:crDate>", "", "DOMAIN_HAS_MISSING_ROID DOMAIN_HAS_MISSING_STATUS DOMAIN_HAS_MISSING_REGISTRANT DOMAIN_HAS_MISSING_CLID DOMAIN_HAS_MISSING_CRDATE"},
		{7, `s="ok"`, `s="fine"`, "DOMAIN_HAS_INVALID_STATUS HOST_HAS_INVALID_STATUS"},
		{7, "</(d):domain>", strangers, "DOMAIN_HAS_INVALID_UPRR DOMAIN_HAS_INVALID_RERR DOMAIN_HAS_INVALID_ACRR"},
		{7, "hostObj", "hostAttr", "DOMAIN_HAS_UNEXPECTED_HOST_ATTRIBUTES"},
		{8, "<h:host>.*", "$0$0", "HOST_HAS_NON_UNIQUE_NAME HOST_HAS_NON_UNIQUE_ROID"},
		{8, "<h:roid>.*</h:clID>", "", "HOST_HAS_MISSING_ROID HOST_HAS_MISSING_STATUS HOST_HAS_MISSING_IP_ADDRESS HOST_HAS_MISSING_CLID"},
		{8, "<h:(name|roid|clID)>", "$0-", "HOST_HAS_INVALID_NAME HOST_HAS_INVALID_ROID HOST_HAS_INVALID_CLID"},
		{8, `"v4"`, `"v6"`, "HOST_HAS_INVALID_IP_ADDRESS"},
		{9, "<c:contact>.*", "$0$0", "CONTACT_HAS_NON_UNIQUE_ID CONTACT_HAS_NON_UNIQUE_ROID"},
		{9, "<c:(roid|email)>", "$0@", "CONTACT_HAS_INVALID_ROID CONTACT_HAS_INVALID_EMAIL"},
		{9, ">US<", ">UK<", "CONTACT_HAS_INVALID_CC"},
		{9, "<c:postalInfo.*</c:postalInfo>", "$0$0", "CONTACT_HAS_MULTIPLE_POSTALINFO_TYPES"},
		{9, "</(c):contact>", "<c:crRr>what</c:crRr>" + strangers, "CONTACT_HAS_UNKNOWN_CRRR CONTACT_HAS_UNKNOWN_UPRR CONTACT_HAS_UNKNOWN_RERR CONTACT_HAS_UNKNOWN_ACRR"},
		{10, "<r:registrar>.*", "$0$0", "REGISTRAR_HAS_NON_UNIQUE_ID"},
		{10, "<r:id>.*</r:name>", "", "REGISTRAR_HAS_MISSING_ID REGISTRAR_HAS_MISSING_NAME"},
		{10, "<r:id>.*</r:name>", "<r:id>x</r:id><r:name/>", "REGISTRAR_HAS_INVALID_ID REGISTRAR_HAS_INVALID_NAME"},
		{11, `([">])de(["<])`, "${1}fr$2", "IDN_OBJECT_UNEXPECTED IDN_OBJECT_MISSING"},
		{12, "<n:NNDN>.*", "$0$0", "NNDN_HAS_NON_UNIQUE_NAME"},
		{13, "<e:eppParams>.*", "", "MISSING_EPP_PARAMS_OBJECT"},
		{13, "<e:eppParams>.*", "$0$0", "MULTIPLE_EPP_PARAMS_OBJECTS"},
		{13, ns + "(host|rgp)-", "urn:own:", "EPP_PARAMS_MISSING_OBJURI EPP_PARAMS_UNEXPECTED_OBJURI EPP_PARAMS_MISSING_EXTURI EPP_PARAMS_UNEXPECTED_EXTURI"},
		{14, "<p:policy.*", "", "POLICY_OBJECT_MISSING"},
		{14, "rdeDomain:registrant", "rdeDomain:ns", "POLICY_OBJECT_MISSING_OBJECTS"},
		{15, "<h:host>", inCSV(""), "ISREQUIRED_ATTRIBUTE_IS_ABSENT"},
		{15, "<h:host>", inCSV(`isRequired="false"`), "ISREQUIRED_ATTRIBUTE_IS_FALSE"},
	} {
		want(c.test, regexp.MustCompile(c.old).ReplaceAllString(good, c.with), policyOf("example"), c.codes)
	}
	minimum := &registry.TLDPolicy{DataModel: registry.DataModelThin, HostAttributes: true}
	want(5, good, minimum, "UNEXPECTED_OBJECT_URI DOMAIN_HAS_UNEXPECTED_HOST_OBJECTS")
	want(15, regexp.MustCompile("<h:host>").ReplaceAllString(good, inCSV(`isRequired="true"`)), minimum, "ISREQUIRED_ATTRIBUTE_IS_TRUE")
}

func TestVerifyAsksNoCountryForIANANumbers(t *testing.T) {
	for _, all := range []bool{false, true} {
		p := policyOf("example")
		p.Escrow = []registry.EscrowRecipient{{AllRegistrars: true}, {AllRegistrars: all}}
		if text := verifyBy(t, strings.Replace(small, "<r:gurid>8</r:gurid>", "", 1), p).Text(); strings.Contains(text, "MISSING_GURID") == all {
			t.Errorf("all_registrars = %v: %s", all, text)
		}
	}
}

// livelyDeposit returns one of a registry with the policy after some days, with what the EPP server
// really offers.
func livelyDeposit(t *testing.T, p *registry.TLDPolicy) string {
	t.Helper()
	w := newWorld(t, 3, "example")
	put := &fsmpb.Command{Body: &fsmpb.Command_TldPut{TldPut: &fsmpb.TLDPut{Name: "example", Roid: "again", Policy: core.PolicyToProto(p)}}}
	w.must("", put)
	w.must("", &fsmpb.Command{Body: &fsmpb.Command_RegistrarUpdate{RegistrarUpdate: &fsmpb.RegistrarUpdate{
		Id: "reg-a", Public: &fsmpb.RegistrarPublic{PostalCode: new("longer than the schema allows"), City: new("\u00a0")},
	}}})
	_ = w.send("reg-a", &fsmpb.Command{Body: &fsmpb.Command_DomainCreate{DomainCreate: &fsmpb.DomainCreate{Name: "thin.example", Roid: w.roid(), PeriodYears: 1}}})
	for range 3 {
		w.day(100)
	}
	request := escrow.Request{TLD: "example", Type: escrow.Full, Dir: t.TempDir()}
	request.EPP.Objects, request.EPP.Extensions = epp.Services()
	var out strings.Builder
	if err := w.Store.View(func(tx *store.ReadTx) error { _, err := escrow.Write(t.Context(), tx, &request, &out); return err }); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func TestOwnDepositsPassTheCasesOfICANN(t *testing.T) {
	minimum := policyOf("example")
	minimum.DataModel, minimum.RegistrantRequired, minimum.IDNTables = registry.DataModelThin, false, nil
	for _, p := range []*registry.TLDPolicy{policyOf("example"), minimum} {
		deposit := livelyDeposit(t, p)
		if report := verifyBy(t, deposit, p); len(report.Findings) > 0 {
			t.Error(report.Text())
		}
		checkSchema(t, deposit)
	}
}

// TestSchemaAgreesWithXmllint drops, doubles, empties and overfills each kind of element that has a
// text, and spoils each kind of attribute.
func TestSchemaAgreesWithXmllint(t *testing.T) {
	schema := filepath.Join(vectors, "xsd/all-rde.xsd")
	if _, err := os.Stat(schema); err != nil {
		t.Skip("SKIPPED: this checkout lacks the schemas and examples of deposits (../shared/reference/vectors)")
	}
	if _, err := exec.LookPath("xmllint"); err != nil {
		t.Skip("SKIPPED: xmllint is not installed (Debian: libxml2-utils)")
	}
	deposit, dir, seen := livelyDeposit(t, policyOf("example")), t.TempDir(), map[string]bool{}
	args, changes := []string{"--noout", "--schema", schema}, map[string]string{}
	isValid := map[string]bool{}
	change := func(old, with string) {
		file, text := filepath.Join(dir, fmt.Sprint(len(args))), strings.Replace(deposit, old, with, 1)
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		args, changes[file] = append(args, file), fmt.Sprintf("%.80q for %q", with, old)
		isValid[file] = !slices.Contains(codes(verify(t, text, escrow.FileName{})), "SCHEMA_VALIDATION_ERROR")
	}
	for _, m := range regexp.MustCompile(`(<\w+:\w+[^<>/]*>)[^<\n]+(</\w+:\w+>)|(<\w+:\w+ \w+=)"\w+"`).FindAllStringSubmatch(deposit, -1) {
		if seen[m[2]+m[3]] {
			continue
		}
		if seen[m[2]+m[3]] = true; m[3] != "" {
			change(m[0], m[3]+`"other"`)
			continue
		}
		for _, with := range []string{"", m[0] + m[0], m[1] + m[2], m[1] + strings.Repeat("x", 256) + m[2]} {
			change(m[0], with)
		}
	}
	out, _ := exec.CommandContext(t.Context(), "xmllint", args...).CombinedOutput() // most are invalid
	for file, what := range changes {
		if strings.Contains(string(out), file+" validates") != isValid[file] {
			t.Errorf("%s: valid for us: %t, for xmllint the opposite", what, isValid[file])
		}
	}
	if len(changes) < 200 {
		t.Errorf("only %d changes", len(changes))
	}
}

func FuzzVerify(f *testing.F) {
	f.Add(small)
	dir, tld := f.TempDir(), &registry.TLD{Name: "example"}
	f.Fuzz(func(_ *testing.T, deposit string) {
		_, _ = escrow.Check{Dir: dir, TLD: tld}.Verify(strings.NewReader(deposit))
	})
}
