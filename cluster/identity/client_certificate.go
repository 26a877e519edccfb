package identity

import (
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"time"

	"cadastre/internal/textfile"
)

// AdmitRegistrar admits the certificates of one registrar.
func AdmitRegistrar(registrarID string) Admit {
	return func(id Identity) error {
		if id.Kind != KindRegistrar || id.Name != registrarID {
			return fmt.Errorf("it is of the %s %s, not of the registrar %s", id.Kind, id.Name, registrarID)
		}
		return nil
	}
}

// ReadClientCertificate parses the content of a PEM file with the certificate by which somebody is
// to be recognised, and checks its identity with suits. It does not verify the signature; TLS
// handshakes do that.
func ReadClientCertificate(file string, content []byte, suits Admit) (*x509.Certificate, error) {
	cert, err := readCertificate(file, content)
	if err != nil {
		return nil, err
	}
	id, err := ParseIdentity(cert)
	if err != nil {
		return nil, fmt.Errorf("%s was not issued by the cluster's authority (\"cadastre ca\" does that, with --request for a key that others keep; a registrar's own certificate for EPP is pinned with --own-cert or --add-own-cert): %w", file, err)
	}
	if err := suits(id); err != nil {
		return nil, fmt.Errorf("%s cannot be used: %w", file, err)
	}
	return cert, nil
}

// readCertificate reads the first certificate of a PEM file, unless it has expired.
func readCertificate(file string, content []byte) (*x509.Certificate, error) {
	text, _ := textfile.Text(content) // Content that is not text fails as PEM below.
	block, _ := pem.Decode([]byte(text))
	if block == nil {
		return nil, fmt.Errorf("%s holds no PEM certificate", file)
	}
	cert, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", file, err)
	}
	if time.Now().After(cert.NotAfter) {
		return nil, fmt.Errorf("%s expired on %s", file, cert.NotAfter.UTC().Format(time.DateOnly))
	}
	return cert, nil
}
