package smd

import (
	"bytes"
	"crypto/sha256"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"

	"github.com/beevik/etree"
	dsig "github.com/russellhaering/goxmldsig"
	"github.com/russellhaering/goxmldsig/etreeutils"
)

const sha256Method = "http://www.w3.org/2001/04/xmlenc#sha256"

var errWrongSignature = errors.New("the signature of the mark is wrong; send the mark exactly as the clearinghouse issued it, also in its white space")

// verifySignature returns the mark as its signature covers it, and the certificate that signed it.
// The library would accept any signature anywhere in the document, so the layout is checked first.
func verifySignature(document []byte) (signed []byte, signer *x509.Certificate, err error) {
	parsed := etree.NewDocument()
	if err := parsed.ReadFromBytes(document); err != nil || parsed.Root() == nil {
		return nil, nil, fmt.Errorf("%w: it is not XML in UTF-8", ErrUnreadable)
	}
	root := parsed.Root()
	info, keyInfo, err := partsOfSignature(root)
	if err != nil {
		return nil, nil, err
	}
	if err := checkReferences(root, info, keyInfo); err != nil {
		return nil, nil, err
	}
	certificate, err := fromBase64(textAt(keyInfo, "X509Data/X509Certificate"))
	if err == nil {
		signer, err = x509.ParseCertificate(certificate)
	}
	if err != nil {
		return nil, nil, fmt.Errorf("%w: it has no certificate", ErrUnreadable)
	}
	validation := &dsig.ValidationContext{
		CertificateStore: &dsig.MemoryX509CertificateStore{Roots: []*x509.Certificate{signer}},
		IdAttribute:      "id",
		// the dates are checked later, against the time of the log
		Clock: dsig.NewFakeClockAt(signer.NotBefore),
	}
	verified, err := validation.Validate(root)
	if err != nil {
		return nil, nil, errWrongSignature
	}
	signed, err = canonical(verified)
	return signed, signer, err
}

// partsOfSignature returns the SignedInfo and KeyInfo elements of the mark's signature. It requires
// that the document has exactly one signature, that this is a child of the root, and that nothing
// in it could hide another mark.
func partsOfSignature(root *etree.Element) (info, keyInfo *etree.Element, err error) {
	signatures := root.FindElements(".//Signature")
	if len(signatures) != 1 || signatures[0].Parent() != root || len(root.FindElements(".//signedMark")) > 0 {
		return nil, nil, errors.New("a signed mark has exactly one mark and one signature")
	}
	parts := signatures[0].ChildElements()
	isPart := func(e *etree.Element, name string) bool { return e.Tag == name && e.NamespaceURI() == dsig.Namespace }
	if !slices.EqualFunc(parts, []string{dsig.SignedInfoTag, dsig.SignatureValueTag, dsig.KeyInfoTag}, isPart) {
		return nil, nil, errors.New("the signature of a mark consists of SignedInfo, SignatureValue and KeyInfo")
	}
	if attributeAt(parts[0], "SignatureMethod", "Algorithm") != dsig.RSASHA256SignatureMethod {
		return nil, nil, errors.New("a mark is signed with RSA and SHA-256 (RFC 7848)")
	}
	return parts[0], parts[2], nil
}

// checkReferences requires exactly one reference to the root, which the library verifies. The
// clearinghouse adds a reference to KeyInfo. The library would ignore that reference, so its digest
// is verified here.
func checkReferences(root, info, keyInfo *etree.Element) error {
	toRoot := 0
	toKey := 0
	for _, reference := range info.SelectElements("Reference") {
		if attributeAt(reference, "DigestMethod", "Algorithm") != sha256Method {
			return errors.New("the digests of a signed mark are SHA-256 (RFC 7848)")
		}
		switch reference.SelectAttrValue("URI", "") {
		case "#" + root.SelectAttrValue("id", ""):
			toRoot++
		case "#" + keyInfo.SelectAttrValue("Id", ""):
			toKey++
			content, err := canonical(keyInfo)
			got := sha256.Sum256(content)
			if want, _ := fromBase64(textAt(reference, "DigestValue")); err != nil || !bytes.Equal(got[:], want) {
				return errWrongSignature
			}
		default:
			return errors.New("the signature refers to something else than the mark and its key")
		}
		if toKey > 1 {
			return errors.New("the signature refers to its key twice")
		}
	}
	if toRoot != 1 {
		return errors.New("the signature must refer to the whole mark, once")
	}
	return nil
}

// canonical returns an element in exclusive canonical form, without modifying the element.
func canonical(e *etree.Element) ([]byte, error) {
	around, err := etreeutils.NSBuildParentContext(e)
	if err == nil {
		e, err = etreeutils.NSDetatch(around, e)
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrUnreadable, err)
	}
	return dsig.MakeC14N10ExclusiveCanonicalizerWithPrefixList("").Canonicalize(e)
}

func textAt(e *etree.Element, path string) string {
	if found := e.FindElement(path); found != nil {
		return found.Text()
	}
	return ""
}

func attributeAt(e *etree.Element, child, name string) string {
	if found := e.SelectElement(child); found != nil {
		return found.SelectAttrValue(name, "")
	}
	return ""
}
