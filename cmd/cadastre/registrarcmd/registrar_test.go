package registrarcmd

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"math/big"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"cadastre/cluster/identity"
	"cadastre/test/clitest"
)

// TestCertificatesThatNoRegistrarCouldUse are refused when they are registered, not in every handshake later.
func TestCertificatesThatNoRegistrarCouldUse(t *testing.T) {
	dir := t.TempDir()
	ca, err := identity.InitCA(filepath.Join(dir, "ca"), "")
	if err != nil {
		t.Fatal(err)
	}
	issued := func(kind identity.Kind, name string) string {
		b, err := ca.Issue(kind, name, nil, time.Hour)
		if err != nil {
			t.Fatal(err)
		}
		if err := b.Write(filepath.Join(dir, string(kind))); err != nil {
			t.Fatal(err)
		}
		return identity.PathsIn(filepath.Join(dir, string(kind)), name).Certificate
	}
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{SerialNumber: big.NewInt(1), NotAfter: time.Now().Add(time.Hour)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	if err != nil {
		t.Fatal(err)
	}
	for name, test := range map[string]struct{ file, want string }{
		"its own":              {issued(identity.KindRegistrar, "acme"), ""},
		"another registrar's":  {issued(identity.KindRegistrar, "other"), "of the registrar other, not of the registrar acme"},
		"an operator's":        {issued(identity.KindOperator, "acme"), "of the operator acme"},
		"one of another world": {clitest.TempFile(t, "own.crt", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))), "was not issued by the cluster's authority"},
	} {
		fingerprints, _, err := readIssuedCertificates([]string{test.file}, "acme")
		switch {
		case test.want == "" && (err != nil || len(fingerprints) != 1):
			t.Errorf("%s: %v", name, err)
		case test.want != "" && (err == nil || !strings.Contains(err.Error(), test.want)):
			t.Errorf("%s: %v, want %q", name, err, test.want)
		}
	}
}
