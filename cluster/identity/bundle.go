package identity

import (
	"crypto/ecdsa"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"cadastre/internal/durable"
	"cadastre/registry"
)

// Bundle is what the holder of a new certificate needs.
type Bundle struct {
	Identity    Identity
	Certificate *x509.Certificate
	caPEM       []byte
	certPEM     []byte
	keyPEM      []byte // nil if the holder made its own key
	gossipKey   []byte // nodes only
}

// Write puts the bundle into dir: ca.crt, NAME.crt, NAME.key (readable by its owner only) if
// the authority made it and, for a node, gossip.key. Files of the same names are replaced, each as a whole.
func (b *Bundle) Write(dir string) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return fmt.Errorf("create the bundle's directory: %w", err)
	}
	if err := durable.WriteFiles(dir, b.Files()); err != nil {
		return fmt.Errorf("write bundle of %s: %w", b.Identity, err)
	}
	return nil
}

// Files returns what Write writes, in its order.
func (b *Bundle) Files() []durable.File {
	files := []durable.File{
		{Name: CACertFile, Content: b.caPEM, Mode: 0o644},
	}
	if b.keyPEM != nil { // before the certificate that it is for
		files = append(files, durable.File{Name: b.Identity.Name + ".key", Content: b.keyPEM, Mode: 0o600})
	}
	files = append(files, durable.File{Name: b.Identity.Name + ".crt", Content: b.certPEM, Mode: 0o644})
	if b.gossipKey != nil {
		files = append(files, durable.File{Name: GossipKeyFile, Content: b.gossipKey, Mode: 0o600})
	}
	return files
}

// CertificatePEM returns the content of NAME.crt.
func (b *Bundle) CertificatePEM() []byte { return b.certPEM }

// Credentials returns those of a bundle with a key, before it is written. They follow no files.
func (b *Bundle) Credentials() (*Credentials, error) {
	pair, err := tls.X509KeyPair(b.certPEM, b.keyPEM)
	if err != nil {
		return nil, err
	}
	m := &material{certificate: pair, roots: x509.NewCertPool()}
	m.roots.AppendCertsFromPEM(b.caPEM)
	m.authorities, err = decodeCertificates(b.caPEM)
	return &Credentials{identity: b.Identity, current: m}, err
}

// ReplaceFiles writes a bundle with a key over its holder's files, whatever their names are.
func (b *Bundle) ReplaceFiles(paths Paths) error {
	if err := os.MkdirAll(filepath.Dir(paths.Key), 0o700); err != nil {
		return err
	}
	return replaceFiles(paths, b.caPEM, b.certPEM, b.keyPEM, nil)
}

// PathsIn returns where Write puts the files of a holder of the name in dir.
func PathsIn(dir, name string) Paths {
	return Paths{
		CA:          filepath.Join(dir, CACertFile),
		Certificate: filepath.Join(dir, name+".crt"),
		Key:         filepath.Join(dir, name+".key"),
	}
}

// PEM block types.
const (
	pemCertificate = "CERTIFICATE"
	pemKey         = "PRIVATE KEY"
)

func encodeCertificate(der []byte) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: pemCertificate, Bytes: der})
}

// decodeCertificates returns at least one certificate or an error.
func decodeCertificates(data []byte) ([]*x509.Certificate, error) {
	var certs []*x509.Certificate
	for {
		var block *pem.Block
		block, data = pem.Decode(data)
		if block == nil {
			break
		}
		if block.Type != pemCertificate {
			return nil, fmt.Errorf("unexpected PEM block %q", block.Type)
		}
		cert, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			return nil, err
		}
		certs = append(certs, cert)
	}
	if len(certs) == 0 {
		return nil, errors.New("no PEM certificate in it")
	}
	return certs, nil
}

func encodeKey(key *ecdsa.PrivateKey) ([]byte, error) {
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return nil, fmt.Errorf("encode private key: %w", err)
	}
	return pem.EncodeToMemory(&pem.Block{Type: pemKey, Bytes: der}), nil
}

func decodeKey(data []byte) (*ecdsa.PrivateKey, error) {
	block, _ := pem.Decode(data)
	if block == nil || block.Type != pemKey {
		return nil, errors.New("no PEM private key in it")
	}
	key, err := x509.ParsePKCS8PrivateKey(block.Bytes)
	if err != nil {
		return nil, err
	}
	ecKey, ok := key.(*ecdsa.PrivateKey)
	if !ok {
		return nil, errors.New("not an ECDSA key")
	}
	return ecKey, nil
}

func isHostName(host string) bool {
	_, err := registry.ParseDomainName(host)
	return err == nil
}
