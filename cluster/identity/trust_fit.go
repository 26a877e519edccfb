package identity

import (
	"bytes"
	"crypto/x509"
	"slices"
)

// maxTrusted is the largest number of authorities in the state: the old and the new one of a
// rotation.
const maxTrusted = 2

// IsTrusted reports whether this holder's own certificate is from one of the authorities that
// count. If it is not, nobody who trusts them lets it in, nor does it let in others.
func (c *Credentials) IsTrusted() bool {
	trusted, issuer := c.Authorities()
	for _, ca := range trusted {
		if issuer != nil && bytes.Equal(ca.Raw, issuer.Raw) {
			return true
		}
	}
	return false
}

// FittingTrust returns the authorities that a state has to name in the place of those that it
// names, so that it fits this holder's files: those of the CA file, the one that issued the
// holder's certificate first, if that is none of the state's. nil: the state may stay as it is.
func (c *Credentials) FittingTrust(state [][]byte) (authorities [][]byte) {
	if len(state) == 0 {
		return nil // the CA file counts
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
