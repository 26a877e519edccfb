package sftplogin_test

import (
	"crypto/ed25519"
	"encoding/pem"
	"errors"
	"strings"
	"testing"

	"golang.org/x/crypto/ssh"

	"cadastre/internal/sftplogin"
)

// TestDSAHostKeyIsPassedOver: a list with a DSA key among others stays valid, and one with no other
// key is refused with the reason.
func TestDSAHostKeyIsPassedOver(t *testing.T) {
	const dsa = "sftp.example ssh-dss AAAAB3NzaC1kc3M=\n" // the type is all that is read of it
	key, err := ssh.NewPublicKey(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)).Public())
	if err != nil {
		t.Fatal(err)
	}
	usable := "sftp.example " + string(ssh.MarshalAuthorizedKey(key))
	if keys, err := sftplogin.ParseHostKeys(dsa + usable); err != nil || len(keys) != 1 || keys[0].Type() != ssh.KeyAlgoED25519 {
		t.Errorf("DSA and Ed25519 give %v, %v, want the Ed25519 key", keys, err)
	}
	if _, err := sftplogin.ParseHostKeys(dsa); err == nil || !strings.Contains(err.Error(), "only a DSA key") {
		t.Errorf("DSA alone gives %v, want a refusal that names it", err)
	}
	if _, err := sftplogin.ParseHostKeys("ssh-ed25519 AAAA\n" + usable); err == nil {
		t.Error("a key that is cut short is passed over")
	}
}

func TestDSALoginIsNamed(t *testing.T) {
	for kind, content := range map[string]string{
		"DSA PRIVATE KEY":     "numbers",
		"OPENSSH PRIVATE KEY": "openssh-key-v1\x00\x00\x00\x00\x07ssh-dss",
	} {
		text := pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: []byte(content)})
		if _, err := sftplogin.ParseKey(string(text)); !errors.Is(err, sftplogin.ErrDSA) {
			t.Errorf("%s: %v", kind, err)
		}
	}
	if _, err := sftplogin.ParseKey("no key"); err == nil || errors.Is(err, sftplogin.ErrDSA) {
		t.Errorf("another mistake: %v", err)
	}
}
