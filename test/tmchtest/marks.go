// Package tmchtest stands in for the Trademark Clearinghouse in tests: it has a CA, signs marks and
// lists, and runs a database on loopback that checks the reports it gets.
package tmchtest

import (
	"crypto"
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha256"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"hash/crc32"
	"math/big"
	"strings"
	"time"
)

// The serial numbers of validators' certificates. Authority.CRL revokes RevokedSigner, and the
// certificate of ExpiredSigner has expired.
const (
	GoodSigner    = 0xa1
	RevokedSigner = 0xb2
	ExpiredSigner = 0xc3
)

const year = 365 * 24 * time.Hour

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// Authority is a CA that is valid for years around a time.
type Authority struct {
	Certificate *x509.Certificate
	now         time.Time
	// key is the key of the validators too, since generating an RSA key takes long.
	key *rsa.PrivateKey
}

// NewAuthority makes a CA.
func NewAuthority(now time.Time) *Authority {
	a := &Authority{now: now, key: must(rsa.GenerateKey(rand.Reader, 2048))}
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "Test clearinghouse"}, NotBefore: now.Add(-3 * year), NotAfter: now.Add(9 * year),
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign | x509.KeyUsageCRLSign,
	}
	a.Certificate = must(x509.ParseCertificate(must(x509.CreateCertificate(rand.Reader, template, template, a.key.Public(), a.key))))
	return a
}

// PEM returns the CA's certificate.
func (a *Authority) PEM() []byte {
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: a.Certificate.Raw})
}

// CRL returns the CA's CRL in PEM.
func (a *Authority) CRL() []byte {
	list := &x509.RevocationList{
		Number: big.NewInt(1), ThisUpdate: a.now.Add(-time.Hour), NextUpdate: a.now.Add(year),
		RevokedCertificateEntries: []x509.RevocationListEntry{{SerialNumber: big.NewInt(RevokedSigner), RevocationTime: a.now.Add(-time.Hour)}},
	}
	return pem.EncodeToMemory(&pem.Block{Type: "X509 CRL", Bytes: must(x509.CreateRevocationList(rand.Reader, list, a.Certificate, a.key))})
}

// Mark describes a mark to sign. It is valid from a year before the CA's time to a year after, moved
// by Shift.
type Mark struct {
	ID     string
	Labels []string
	Signer int64
	Shift  time.Duration
}

// Sign returns a signedMark in the clearinghouse's layout, with references to the mark and to the
// key. Each part is written in its canonical form, so that no XML library is involved.
func (a *Authority) Sign(m Mark) string {
	const ds, exclusive = `xmlns:ds="http://www.w3.org/2000/09/xmldsig#"`, "http://www.w3.org/2001/10/xml-exc-c14n#"
	validator := &x509.Certificate{
		SerialNumber: big.NewInt(m.Signer), Subject: pkix.Name{CommonName: "Test validator"},
		NotBefore: a.now.Add(-2 * year), NotAfter: a.now.Add(3 * year), KeyUsage: x509.KeyUsageDigitalSignature,
	}
	if m.Signer == ExpiredSigner {
		validator.NotAfter = a.now.Add(-time.Hour)
	}
	labels := ""
	for _, label := range m.Labels {
		labels += "<mark:label>" + label + "</mark:label>"
	}
	const end = "</smd:signedMark>"
	mark := fmt.Sprintf(`<smd:signedMark xmlns:smd="urn:ietf:params:xml:ns:signedMark-1.0" id="_m%s"><smd:id>%[1]s</smd:id>`+
		`<smd:issuerInfo issuerID="1"><smd:org>Test validator</smd:org><smd:email>validator@example.net</smd:email></smd:issuerInfo>`+
		`<smd:notBefore>%s</smd:notBefore><smd:notAfter>%s</smd:notAfter>`+"\n"+
		`<mark:mark xmlns:mark="urn:ietf:params:xml:ns:mark-1.0"><mark:trademark><mark:id>1-1</mark:id>`+
		`<mark:markName>Salt &amp; Stone</mark:markName><mark:holder entitlement="owner"><mark:name>Test Holder</mark:name><mark:org>Quarry Ltd</mark:org>`+
		`<mark:addr><mark:street>1 Test Road</mark:street><mark:city>Bern</mark:city><mark:cc>CH</mark:cc></mark:addr></mark:holder><mark:jurisdiction>CH</mark:jurisdiction>%s`+
		`<mark:goodsAndServices>tiles</mark:goodsAndServices><mark:regNum>77</mark:regNum><mark:regDate>2020-01-01T00:00:00Z</mark:regDate></mark:trademark></mark:mark>`,
		m.ID, Time(a.now.Add(m.Shift-year)), Time(a.now.Add(m.Shift+year)), labels)
	keyInfo := fmt.Sprintf(`<ds:KeyInfo %s Id="_key"><ds:X509Data><ds:X509Certificate>%s</ds:X509Certificate></ds:X509Data></ds:KeyInfo>`,
		ds, base64.StdEncoding.EncodeToString(must(x509.CreateCertificate(rand.Reader, validator, a.Certificate, a.key.Public(), a.key))))
	method := func(name, algorithm string) string {
		return fmt.Sprintf(`<ds:%s Algorithm="%s"></ds:%[1]s>`, name, algorithm)
	}
	reference := func(id, transforms, content string) string {
		digest := sha256.Sum256([]byte(content))
		return fmt.Sprintf(`<ds:Reference URI="#%s"><ds:Transforms>%s</ds:Transforms>%s<ds:DigestValue>%s</ds:DigestValue></ds:Reference>`,
			id, transforms+method("Transform", exclusive),
			method("DigestMethod", "http://www.w3.org/2001/04/xmlenc#sha256"), base64.StdEncoding.EncodeToString(digest[:]))
	}
	info := "<ds:SignedInfo " + ds + ">" + method("CanonicalizationMethod", exclusive) +
		method("SignatureMethod", "http://www.w3.org/2001/04/xmldsig-more#rsa-sha256") +
		reference("_m"+m.ID, method("Transform", "http://www.w3.org/2000/09/xmldsig#enveloped-signature"), mark+end) +
		reference("_key", "", keyInfo) + "</ds:SignedInfo>"
	digest := sha256.Sum256([]byte(info))
	value := base64.StdEncoding.EncodeToString(must(rsa.SignPKCS1v15(nil, a.key, crypto.SHA256, digest[:])))
	return mark + "<ds:Signature " + ds + ">" +
		strings.ReplaceAll(info+"<ds:SignatureValue>"+value+"</ds:SignatureValue>"+keyInfo, " "+ds, "") + "</ds:Signature>" + end
}

// MarkFile returns a signed mark as its holder gets it.
func MarkFile(document string) string {
	return "Marks: this line does not count\n" + string(pem.EncodeToMemory(&pem.Block{Type: "ENCODED SMD", Bytes: []byte(document)}))
}

// NoticeID returns the id of a claims notice with its checksum.
func NoticeID(label string, notAfter time.Time) string {
	const number = "0000000000000004711"
	return fmt.Sprintf("%08x%s", crc32.ChecksumIEEE(fmt.Appendf(nil, "%s%d%s", label, notAfter.Unix(), number)), number)
}

// Time writes a time as the clearinghouse does.
func Time(at time.Time) string { return at.UTC().Format("2006-01-02T15:04:05.0Z") }

// ClaimsList returns a claims list in which each label has the lookup key key/LABEL.
func ClaimsList(created, listed time.Time, labels ...string) string {
	var list strings.Builder
	fmt.Fprintf(&list, "1,%s\nDNL,lookup-key,insertion-datetime\n", Time(created))
	for _, label := range labels {
		fmt.Fprintf(&list, "%s,key/%[1]s,%s\n", label, Time(listed))
	}
	return list.String()
}

// KeyList returns a sunrise list if the column is DNL, and a list of revoked marks if it is smd-id.
func KeyList(column string, created time.Time, keys ...string) string {
	list := fmt.Sprintf("1,%s\n%s,insertion-datetime\n", Time(created), column)
	for _, key := range keys {
		list += key + "," + Time(created) + "\n"
	}
	return list
}
