package identity

import (
	"crypto/rsa"
	"crypto/tls"
	"fmt"
	"strings"
	"time"

	"cadastre/registry"
)

// A registrar's own certificate comes from a public CA or is self-signed. It is known by its
// fingerprint alone, and only the EPP ports accept it.

// maxSubjectRunes bounds the subject that is kept of a certificate. It is enough to recognise the
// certificate.
const maxSubjectRunes = 200

// certificateError is an error that can be a constant.
type certificateError string

func (e certificateError) Error() string { return string(e) }

// ErrIssuedByRegistry is the error for a certificate that has an identity in a cluster.
const ErrIssuedByRegistry certificateError = "was issued by a registry and is not a registrar's own; pin it with --epp-cert or --add-epp-cert"

// ReadOwnCertificate reads the content of a PEM file with a certificate that the cluster did not issue.
func ReadOwnCertificate(file string, content []byte) (*registry.PinnedCertificate, error) {
	cert, err := readCertificate(file, content)
	if err != nil {
		return nil, err
	}
	if id, err := ParseIdentity(cert); err == nil {
		return nil, fmt.Errorf("%s, of the %s %s, %w", file, id.Kind, id.Name, ErrIssuedByRegistry)
	}
	if key, isRSA := cert.PublicKey.(*rsa.PublicKey); isRSA && key.N.BitLen() < minRSABits {
		return nil, fmt.Errorf("%s has an RSA key of %d bits; EPP needs at least %d", file, key.N.BitLen(), minRSABits)
	}
	subject := []rune(strings.Map(func(r rune) rune {
		if r < ' ' || registry.IsDeceptive(r) {
			return '?'
		}
		return r
	}, cert.Subject.String()))
	expires := cert.NotAfter
	if last := time.Date(9000, 1, 1, 0, 0, 0, 0, time.UTC); expires.After(last) { // RFC 5280 writes "never" as the year 9999
		expires = last
	}
	return &registry.PinnedCertificate{SHA256: Fingerprint(cert), Subject: string(subject[:min(len(subject), maxSubjectRunes)]), ExpiresAt: expires}, nil
}

// AdmitOwnCertificates extends a configuration from RegistrarServerTLS so that it also accepts the
// pinned certificates that owners returns, by fingerprint. While there are none, handshakes are
// unchanged.
func (c *Credentials) AdmitOwnCertificates(cfg *tls.Config, owners func() map[string]registry.RegistrarID) *tls.Config {
	usual := cfg.GetConfigForClient
	cfg.GetConfigForClient = func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
		now, err := usual(hello)
		pinned := owners()
		if err != nil || len(pinned) == 0 {
			return now, err
		}
		// If the server names the issuers that it accepts, clients send no certificate from another
		// issuer. So the server names none.
		now.ClientAuth = tls.RequireAnyClientCert
		now.ClientCAs = nil
		verifyIssued := now.VerifyConnection
		now.VerifyConnection = func(cs tls.ConnectionState) error {
			err := verifyIssued(cs)
			if err == nil || len(cs.PeerCertificates) == 0 {
				return err
			}
			leaf := cs.PeerCertificates[0]
			at := time.Now()
			owner, isPinned := pinned[string(Fingerprint(leaf))]
			// A certificate with an identity must be verified by the CA, even if it is pinned.
			if _, noIdentity := ParseIdentity(leaf); !isPinned || noIdentity == nil {
				return err
			}
			if at.Before(leaf.NotBefore) || at.After(leaf.NotAfter) {
				return fmt.Errorf("the pinned certificate of %s has expired or is not valid yet", owner)
			}
			c.seen.record(Identity{Kind: KindRegistrar, Name: string(owner)}, leaf, at)
			return nil
		}
		return now, nil
	}
	return cfg
}
