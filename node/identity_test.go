package node

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/tls"
	"os"
	"strings"
	"testing"
)

// TestDamagedIdentityIsDetected flips bits in a node's certificate, key and authority files:
// none of them starts a node, and the line names the file.
func TestDamagedIdentityIsDetected(t *testing.T) {
	config := preparedNode(t)
	cfg := mustLoad(t, config(nil))
	unread := 0
	for _, file := range []string{cfg.TLS.CA, cfg.TLS.Cert, cfg.TLS.Key} {
		whole, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for at := 3; at < len(whole)-30; at += len(whole)/20 + 1 {
			spoilt := bytes.Clone(whole)
			spoilt[at] ^= 0x04
			if err := os.WriteFile(file, spoilt, 0o600); err != nil {
				t.Fatal(err)
			}
			n := &node{cfg: cfg}
			err := n.loadIdentity()
			if err == nil && file == cfg.TLS.Key && sameKey(t, cfg, whole) {
				unread++ // the public half, of which the file has a copy that nobody reads
			} else if err == nil {
				t.Errorf("%s with octet %d changed from %q to %q is accepted", file, at, whole[at], spoilt[at])
			} else if !strings.Contains(err.Error(), file) {
				t.Errorf("octet %d of %s: the error names another file: %v", at, file, err)
			}
		}
		if err := os.WriteFile(file, whole, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := (&node{cfg: cfg}).loadIdentity(); err != nil {
		t.Fatal(err)
	}
	t.Logf("%d of the flips are in what nobody reads", unread)
}

// sameKey reports whether the key file holds the same private key as the content given.
func sameKey(t *testing.T, cfg *Config, whole []byte) bool {
	t.Helper()
	certificate, err := os.ReadFile(cfg.TLS.Cert)
	if err != nil {
		t.Fatal(err)
	}
	was, err := tls.X509KeyPair(certificate, whole)
	if err != nil {
		t.Fatal(err)
	}
	is, err := tls.LoadX509KeyPair(cfg.TLS.Cert, cfg.TLS.Key)
	if err != nil {
		t.Fatal(err)
	}
	key, ok := was.PrivateKey.(*ecdsa.PrivateKey)
	return ok && key.Equal(is.PrivateKey)
}
