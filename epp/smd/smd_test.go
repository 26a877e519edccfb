package smd_test

import (
	"encoding/base64"
	"encoding/pem"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"cadastre/epp/eppxml"
	"cadastre/epp/smd"
	"cadastre/outbox/tmch"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/test/tmchtest"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// clearinghouse is the state that the rules read.
type clearinghouse struct {
	authority []byte
	lists     []*tmch.List
	now       time.Time
}

func newClearinghouse(ca, crl, revoked []byte, now time.Time) *clearinghouse {
	certificate := must(tmch.ParseAuthority(ca))
	return &clearinghouse{certificate.Raw, []*tmch.List{must(tmch.ParseCRL(crl, certificate)), must(tmch.ParseList(registry.RevokedMarks, revoked))}, now}
}

func (c *clearinghouse) TrademarkAuthority() []byte { return c.authority }

func (c *clearinghouse) TrademarkEntry(list registry.TrademarkList, key string) (registry.TrademarkEntry, bool) {
	for _, l := range c.lists {
		for _, e := range l.Entries {
			if l.Name == list && e.GetKey() == key {
				return registry.TrademarkEntry{Key: key}, true
			}
		}
	}
	return registry.TrademarkEntry{}, false
}

// judge makes all checks of a sunrise. With the label "", it is the mark's first.
func (c *clearinghouse) judge(element []byte, label string) error {
	mark, err := smd.Verify(element, c.authority)
	if err != nil {
		return err
	}
	if label == "" {
		label = append(mark.Labels, "any")[0]
	}
	_, err = policy.CheckTrademarks(c, &policy.TrademarkRequest{
		TLD: &registry.TLD{}, Phase: &registry.LaunchPhase{Phase: registry.Phase{Type: registry.PhaseSunrise}}, Name: registry.DomainName(label + ".example"), Mark: mark, At: c.now,
	})
	return err
}

func encoded(document string) []byte {
	return []byte(`<encodedSignedMark xmlns="` + eppxml.NSSignedMark + `">` + base64.StdEncoding.EncodeToString([]byte(document)) + `</encodedSignedMark>`)
}

// inCommand returns a mark as the server gets it from a create that has it unencoded. The frame
// declares the mark's prefix.
func inCommand(document string) ([]byte, error) {
	const declaration = ` xmlns:smd="` + eppxml.NSSignedMark + `"`
	document = strings.Replace(document[strings.Index(document, "<smd:signedMark"):], declaration, "", 1)
	request, err := new(eppxml.Decoder).Decode([]byte(`<epp xmlns="` + eppxml.NSEPP + `"` + declaration + `><command><logout/><extension><l:create xmlns:l="` + eppxml.NSLaunch + `">` +
		"<l:phase>sunrise</l:phase>\n" + document + "</l:create></extension></command></epp>"))
	if err != nil {
		return nil, err
	}
	create, bad := eppxml.DecodeLaunchCreate(&request.Command.Extensions[0])
	if bad != nil {
		return nil, bad
	}
	return create.Signed[0], nil
}

// check wants a refusal with the words, or none for "", in both forms of a mark.
func (c *clearinghouse) check(t *testing.T, document, label, want string) {
	t.Helper()
	if err := c.judge(encoded(document), label); (err == nil) != (want == "") || (err != nil && !strings.Contains(err.Error(), want)) {
		t.Errorf("encoded: got %v, want %q", err, want)
	}
	if strings.Contains(document, "<!DOCTYPE") {
		return // it has no place in a frame
	}
	element, err := inCommand(document)
	if err == nil {
		err = c.judge(element, label)
	}
	if (err == nil) != (want == "") {
		t.Errorf("within the command: got %v, want %q", err, want)
	}
}

// xmlsecAccepts reports whether xmlsec1 finds the signature and its certificate right at a time.
func xmlsecAccepts(t *testing.T, ca []byte, document string, at time.Time) bool {
	t.Helper()
	if _, err := exec.LookPath("xmlsec1"); err != nil {
		t.Skip("SKIPPED: the comparison with xmlsec1: it is not installed")
	}
	dir := t.TempDir()
	must(0, errors.Join(os.WriteFile(dir+"/ca.pem", ca, 0o600), os.WriteFile(dir+"/mark.xml", []byte(document), 0o600)))
	command := exec.CommandContext(t.Context(), "xmlsec1", "--verify", "--enabled-reference-uris", "same-doc", "--trusted-pem", dir+"/ca.pem",
		"--verification-time", at.UTC().Format(time.DateTime), "--id-attr:id", eppxml.NSSignedMark+":signedMark", dir+"/mark.xml")
	command.Env = append(os.Environ(), "TZ=UTC")
	out, err := command.CombinedOutput()
	t.Logf("xmlsec1: %s", out)
	return err == nil
}

func TestICANNsMarks(t *testing.T) {
	dir := tmchtest.Vectors(t)
	read := func(name string) []byte { return must(os.ReadFile(filepath.Join(dir, name))) }
	c := newClearinghouse(read("icann-tmch-pilot.crt"), read("icann-tmch-pilot.crl"), read("smdrl-test.csv"), time.Date(2022, 12, 1, 0, 0, 0, 0, time.UTC))
	refusals := map[string]string{
		"Court-Agent-Arab-Active.smd":                   "does not have the label",
		"Trademark-Agent-English-Revoked.smd":           "has revoked the signed mark",
		"TMVRevoked-Trademark-Agent-English-Active.smd": "signed the mark is revoked",
		"bad-signature.smd":                             "signature of the mark is wrong",
	}
	files := must(os.ReadDir(filepath.Join(dir, "smd")))
	if len(files) < 11 {
		t.Errorf("there are only %d marks", len(files))
	}
	for _, file := range files {
		t.Run(file.Name(), func(t *testing.T) {
			block, _ := pem.Decode(read("smd/" + file.Name()))
			document, want := string(block.Bytes), refusals[file.Name()]
			c.check(t, document, "", want)
			if mark, _ := smd.Verify(encoded(document), c.authority); want == "" {
				until := map[bool]string{false: "2027-10-18", true: "2027-10-21"}[strings.Contains(file.Name(), "-Holder-")]
				if mark == nil || mark.NotBefore.Format(time.DateOnly) != "2022-11-22" || mark.NotAfter.Format(time.DateOnly) != until {
					t.Errorf("want it valid from 2022-11-22 to %s: %+v", until, mark)
				}
			}
			if accepts := xmlsecAccepts(t, read("icann-tmch-pilot.crt"), document, c.now); accepts != (file.Name() != "bad-signature.smd") {
				t.Errorf("xmlsec1 accepts the signature: %t", accepts)
			}
		})
	}
}

func TestOwnMarks(t *testing.T) {
	const year = 366 * 24 * time.Hour
	now := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
	ca := tmchtest.NewAuthority(now)
	c := newClearinghouse(ca.PEM(), ca.CRL(), []byte(tmchtest.KeyList("smd-id", now, "2-1")), now)
	sign := func(id string, signer int64, shift time.Duration, labels ...string) string {
		return ca.Sign(tmchtest.Mark{ID: id, Signer: signer, Shift: shift, Labels: labels})
	}
	good, other := sign("1-1", tmchtest.GoodSigner, 0, "first", "Shop"), sign("3-1", tmchtest.GoodSigner, 0, "other")
	const end = "</smd:signedMark>"
	signature := func(document string) string {
		return strings.TrimSuffix(document[strings.Index(document, "<ds:Signature "):], end)
	}
	forged := strings.Replace(other, ">other<", ">shop<", 1)
	// The signed mark hides in the signature of a forged one, where a verifier finds it by its id.
	hidden := "<ds:Object>" + strings.Replace(other, signature(other), "", 1) + "</ds:Object></ds:Signature>"
	wrapped := strings.Replace(strings.Replace(forged, `id="_m3-1"`, `id="_forged"`, 1), "</ds:Signature>", hidden, 1)
	for name, test := range map[string]struct {
		document, want string
		// isSigned is whether xmlsec1 finds a right signature, whatever that covers.
		isSigned bool
	}{
		"good":                {good, "", true},
		"with a comment":      {strings.Replace(good, ">Shop<", ">Sh<!-- -->op<", 1), "", true},
		"cut by a comment":    {strings.Replace(sign("1-1", tmchtest.GoodSigner, 0, "shopping"), ">shopping<", ">shop<!-- -->ping<", 1), "does not have the label", true},
		"other label":         {other, "does not have the label", true},
		"no label":            {sign("1-1", tmchtest.GoodSigner, 0), "does not have the label", true},
		"revoked":             {sign("2-1", tmchtest.GoodSigner, 0, "shop"), "has revoked the signed mark", true},
		"revoked signer":      {sign("1-1", tmchtest.RevokedSigner, 0, "shop"), "signed the mark is revoked", true},
		"expired signer":      {sign("1-1", tmchtest.ExpiredSigner, 0, "shop"), "signed the mark is valid from", false},
		"expired":             {sign("1-1", tmchtest.GoodSigner, -year, "shop"), "the mark is valid from", true},
		"not yet valid":       {sign("1-1", tmchtest.GoodSigner, year, "shop"), "the mark is valid from", true},
		"other CA":            {tmchtest.NewAuthority(now).Sign(tmchtest.Mark{ID: "1-1", Signer: tmchtest.GoodSigner, Labels: []string{"shop"}}), "has not issued", false},
		"changed":             {forged, "signature of the mark is wrong", false},
		"unsigned":            {strings.Replace(good, signature(good), "", 1), "cannot be read", false},
		"another's signature": {strings.Replace(good, signature(good), signature(other), 1), "refers to something else", false},
		"wrapped":             {wrapped, "exactly one mark", false},
		"wrapped in the key":  {strings.Replace(good, "</ds:KeyInfo>", other+"</ds:KeyInfo>", 1), "exactly one mark", false},
		"within another":      {strings.Replace(forged, signature(forged), other, 1), "cannot be read", false},
		"with an object":      {strings.Replace(good, "</ds:Signature>", "<ds:Object/></ds:Signature>", 1), "consists of", true},
		"doubled signature":   {strings.Replace(good, end, signature(good)+end, 1), "cannot be read", false},
		"doubled SignedInfo":  {strings.Replace(good, "<ds:SignatureValue>", "<ds:SignedInfo/><ds:SignatureValue>", 1), "consists of", false},
		"re-indented":         {strings.ReplaceAll(good, "><mark:", ">\n  <mark:"), "signature of the mark is wrong", false},
		"re-indented info":    {strings.ReplaceAll(good, "><ds:Reference", ">\n  <ds:Reference"), "signature of the mark is wrong", false},
		"re-indented key":     {strings.Replace(good, "<ds:X509Data>", "\n  <ds:X509Data>", 1), "signature of the mark is wrong", false},
		"without line break":  {strings.Replace(good, "\n", "", 1), "signature of the mark is wrong", false},
		"SHA-1":               {strings.Replace(good, "2001/04/xmldsig-more#rsa-sha256", "2000/09/xmldsig#rsa-sha1", 1), "RSA and SHA-256", false},
		"with a DTD":          {`<!DOCTYPE smd:signedMark [<!ENTITY a "b">]>` + good, "cannot be read", true},
	} {
		t.Run(name, func(t *testing.T) {
			c.check(t, test.document, "shop", test.want)
			if accepts := xmlsecAccepts(t, ca.PEM(), test.document, now); accepts != test.isSigned {
				t.Errorf("xmlsec1 accepts the signature: %t", accepts)
			}
		})
	}
	mark := must(smd.Verify(encoded(good), c.authority))
	if rights := eppxml.DescribeMark(mark.Content.Document); mark.Content.Name != "Salt & Stone" || len(rights) != 1 || rights[0].Organisations[0] != "Quarry Ltd" {
		t.Errorf("the content is %s: %+v", mark.Content.Name, rights)
	}
}

// FuzzVerify demands that no change of a mark yields other facts than those that were signed.
func FuzzVerify(f *testing.F) {
	ca := tmchtest.NewAuthority(time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC))
	good := ca.Sign(tmchtest.Mark{ID: "1-1", Signer: tmchtest.GoodSigner, Labels: []string{"shop"}})
	f.Add(uint16(0), uint8(0), "")
	f.Add(uint16(strings.Index(good, "shop")), uint8(4), "bank")
	f.Fuzz(func(t *testing.T, at uint16, cut uint8, text string) {
		from := int(at) % len(good)
		mark, err := smd.Verify([]byte(good[:from]+text+good[min(len(good), from+int(cut)):]), ca.Certificate.Raw)
		if err == nil && (mark.ID != "1-1" || strings.Join(mark.Labels, " ") != "shop") {
			t.Errorf("accepted: %+v", mark)
		}
	})
}

func (*clearinghouse) UsesClearinghouse() bool { return true }

func (*clearinghouse) HasTrademarkList(registry.TrademarkList) bool { return true }
