// Package smd verifies signed marks (RFC 7848): that a validator whom the clearinghouse's CA has
// certified signed exactly this mark. Dates, revocation and labels depend on the time and the state,
// and are judged where the command is applied.
//
// Start with smd.go.
package smd

import (
	"crypto/sha256"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"fmt"
	"strings"

	"cadastre/epp/eppxml"
	"cadastre/registry"
)

// ErrUnreadable is wrapped by the errors for input that is not a signed mark at all.
var ErrUnreadable = errors.New("the signed mark cannot be read")

// Verify checks an element signedMark or encodedSignedMark, and returns what its signature covers.
// authority is the CA's certificate in DER.
func Verify(element, authority []byte) (*registry.SignedMark, error) {
	ca, err := x509.ParseCertificate(authority)
	if err != nil {
		return nil, fmt.Errorf("the registry cannot read the certificate of the clearinghouse's CA: %w", err)
	}
	document, err := decode(element)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrUnreadable, err)
	}
	signed, signer, err := verifySignature(document)
	if err != nil {
		return nil, err
	}
	if err := signer.CheckSignatureFrom(ca); err != nil {
		return nil, errors.New("the clearinghouse's CA has not issued the certificate that signed the mark")
	}
	content, err := eppxml.ReadSignedMark(signed)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrUnreadable, err)
	}
	digest := sha256.Sum256(authority)
	mark := &registry.SignedMark{
		ID: content.ID, NotBefore: content.NotBefore, NotAfter: content.NotAfter,
		SignerSerial: signer.SerialNumber.Text(16), SignerNotBefore: signer.NotBefore, SignerNotAfter: signer.NotAfter, AuthoritySHA256: digest[:],
		Content: registry.MarkContent{Document: content.Mark},
	}
	if ca.NotBefore.After(signer.NotBefore) {
		mark.SignerNotBefore = ca.NotBefore
	}
	if ca.NotAfter.Before(signer.NotAfter) {
		mark.SignerNotAfter = ca.NotAfter
	}
	var names []string
	for _, right := range eppxml.DescribeMark(content.Mark) {
		names = append(names, right.Name)
		mark.Labels = append(mark.Labels, right.Labels...)
	}
	mark.Content.Name = strings.Join(names, "; ")
	return mark, nil
}

// decode returns the XML of the signed mark, decoding it first if the element is an
// encodedSignedMark. It has the EPP codec parse the mark, which refuses a DTD, limits the size, and
// requires one signedMark as the root with one signature.
func decode(element []byte) ([]byte, error) {
	e, err := eppxml.ParseElement(element)
	if err != nil {
		return nil, err
	}
	if e.NS == eppxml.NSSignedMark && e.Name == "encodedSignedMark" {
		if encoding, isGiven := e.Attr("encoding"); isGiven && strings.TrimSpace(encoding) != "base64" {
			return nil, errors.New("the only encoding is base64")
		}
		if element, err = fromBase64(e.Text); err != nil {
			return nil, errors.New("it is not base64; send only what stands between the BEGIN and END lines of the file")
		}
		if e, err = eppxml.ParseElement(element); err != nil {
			return nil, err
		}
	}
	return element, eppxml.CheckSignedMark(&e)
}

func fromBase64(text string) ([]byte, error) {
	return base64.StdEncoding.DecodeString(strings.Join(strings.Fields(text), ""))
}
