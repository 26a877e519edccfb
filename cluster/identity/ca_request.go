package identity

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/rsa"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"time"
)

const (
	pemCertificateRequest = "CERTIFICATE REQUEST"
	// minRSABits is what RFC 9325 section 4.5 asks of RSA keys.
	minRSABits = 2048
)

// IssueFor issues a certificate to a registrar, a requester or an operator for a key that its holder made and keeps. Of
// the request (PKCS #10, PEM or DER) only that key is taken: who the holder is, the authority says.
func (ca *CA) IssueFor(kind Kind, name string, request []byte, lifetime time.Duration) (*Bundle, error) {
	if kind == KindNode {
		return nil, errors.New("a node's certificate is issued with its key, or by a rotation")
	}
	if block, _ := pem.Decode(bytes.TrimSpace(request)); block != nil {
		if block.Type != pemCertificateRequest && block.Type != "NEW "+pemCertificateRequest {
			return nil, fmt.Errorf("the request for %s %s is PEM of a %q, not of a certificate request", kind, name, block.Type)
		}
		request = block.Bytes
	}
	csr, err := x509.ParseCertificateRequest(request)
	if err != nil {
		return nil, fmt.Errorf("read the certificate request for %s %s: %w", kind, name, err)
	}
	if err := csr.CheckSignature(); err != nil {
		return nil, fmt.Errorf("the certificate request for %s %s: %w", kind, name, err)
	}
	switch key := csr.PublicKey.(type) {
	case *ecdsa.PublicKey, ed25519.PublicKey:
	case *rsa.PublicKey:
		if bits := key.N.BitLen(); bits < minRSABits {
			return nil, fmt.Errorf("the certificate request for %s %s: an RSA key of %d bits, want %d at least", kind, name, bits, minRSABits)
		}
	default:
		return nil, fmt.Errorf("the certificate request for %s %s: the key is neither ECDSA, Ed25519 nor RSA", kind, name)
	}
	return ca.sign(Identity{ClusterID: ca.clusterID, Kind: kind, Name: name}, nil, lifetime, csr.PublicKey)
}
