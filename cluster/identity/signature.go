package identity

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/rand"
	"crypto/sha256"
	"crypto/x509"
	"errors"
	"fmt"
)

// signedPrefix precedes a document when it is signed. It keeps the signature from passing for a TLS
// signature, which is made with the same key.
const signedPrefix = "Cadastre signed document 1\x00"

// Signed is a document with its signature, and with the certificates of the signer and its CA in DER.
type Signed struct {
	Document    []byte `json:"document"`
	Signature   []byte `json:"signature"`
	Certificate []byte `json:"certificate"`
	Issuer      []byte `json:"issuer"`
}

func signedDigest(document []byte) []byte {
	sum := sha256.Sum256(append([]byte(signedPrefix), document...))
	return sum[:]
}

// SignDocument signs with the holder's own key.
func (c *Credentials) SignDocument(document []byte) (*Signed, error) {
	own := c.material().certificate
	key, isECDSA := own.PrivateKey.(*ecdsa.PrivateKey)
	if !isECDSA {
		return nil, errors.New("sign a document: the certificate has no ECDSA key")
	}
	_, issuer := c.Authorities()
	if issuer == nil || own.Leaf.CheckSignatureFrom(issuer) != nil {
		return nil, errors.New("sign a document: the CA of the certificate is not known")
	}
	signature, err := key.Sign(rand.Reader, signedDigest(document), crypto.SHA256)
	if err != nil {
		return nil, fmt.Errorf("sign a document: %w", err)
	}
	return &Signed{Document: document, Signature: signature, Certificate: own.Leaf.Raw, Issuer: issuer.Raw}, nil
}

// Verify checks both signatures and returns the certificates. The caller must still decide whether it
// trusts the issuer, and whether the signer was entitled at the time.
func (s *Signed) Verify() (signer, issuer *x509.Certificate, err error) {
	if signer, err = x509.ParseCertificate(s.Certificate); err != nil {
		return nil, nil, err
	}
	if issuer, err = x509.ParseCertificate(s.Issuer); err != nil {
		return nil, nil, err
	}
	if err := signer.CheckSignatureFrom(issuer); err != nil {
		return nil, nil, err
	}
	key, isECDSA := signer.PublicKey.(*ecdsa.PublicKey)
	if !isECDSA || !ecdsa.VerifyASN1(key, signedDigest(s.Document), s.Signature) {
		return nil, nil, errors.New("its signature is wrong")
	}
	return signer, issuer, nil
}
