package identity

import (
	"bytes"
	"crypto/x509"
	"slices"
)

// maxTrusted is the largest number of CAs in the state: the old and the new CA during a rotation.
const maxTrusted = 2

// IsTrusted reports whether this holder's own certificate is from one of the trusted CAs. If it is
// not, nobody who trusts those CAs accepts the holder, and the holder accepts nobody else.
func (c *Credentials) IsTrusted() bool {
	trusted, issuer := c.Authorities()
	for _, ca := range trusted {
		if issuer != nil && bytes.Equal(ca.Raw, issuer.Raw) {
			return true
		}
	}
	return false
}

// FittingTrust returns the CAs that a state must name to fit this holder's files, if none of the
// state's CAs has issued the holder's certificate. They are the CAs of the holder's CA file,
// beginning with the issuer of its certificate. A nil result means that the state may stay as it
// is.
func (c *Credentials) FittingTrust(state [][]byte) (authorities [][]byte) {
	if len(state) == 0 {
		return nil // While the state names no CA, the CA file counts.
	}
	m := c.material()
	for _, der := range state {
		ca, err := x509.ParseCertificate(der)
		if err == nil && m.certificate.Leaf.CheckSignatureFrom(ca) == nil {
			return nil
		}
	}
	for _, ca := range m.authorities {
		if m.certificate.Leaf.CheckSignatureFrom(ca) == nil {
			authorities = slices.Insert(authorities, 0, ca.Raw)
		} else {
			authorities = append(authorities, ca.Raw)
		}
	}
	return authorities[:min(len(authorities), maxTrusted)]
}
