// Package sftplogin logs in to an SFTP server with a key, if the server shows a known host key.
package sftplogin

import (
	"bytes"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"

	"github.com/pkg/sftp"
	"golang.org/x/crypto/ssh"
)

// ErrDSA is wrapped by the errors about a DSA key, which the SSH library does not read.
var ErrDSA = errors.New("a DSA key, which is not supported")

// ParseKey reads the private key of a login. It must have no passphrase.
func ParseKey(text string) (ssh.Signer, error) {
	signer, err := ssh.ParsePrivateKey([]byte(text))
	if err == nil {
		return signer, nil
	}
	// In the format of OpenSSH, the key's type stands in the block's bytes.
	block, _ := pem.Decode([]byte(text))
	if block != nil && (block.Type == "DSA PRIVATE KEY" || bytes.Contains(block.Bytes, []byte("ssh-dss"))) {
		return nil, fmt.Errorf("this is %w", ErrDSA)
	}
	return nil, err
}

// HostKeyError says that the server has shown another key than those expected.
type HostKeyError struct{ Fingerprint string }

func (e *HostKeyError) Error() string {
	return fmt.Sprintf("the server has the key %s, which is not the host_key", e.Fingerprint)
}

// ParseHostKeys reads host keys from lines of a .pub file, of known_hosts or of ssh-keyscan. There
// are two keys while a server changes its key. A DSA key, which the library cannot read, is
// skipped, so that a list of all the keys of an old server still works.
func ParseHostKeys(text string) (keys []ssh.PublicKey, _ error) {
	hasDSA := false
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
			continue
		}
		key, _, _, _, err := ssh.ParseAuthorizedKey([]byte(line)) // a host before the key reads as an option
		if err != nil && slices.Contains(strings.Fields(line), "ssh-dss") {
			hasDSA = true
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("host_key is not a whole public key such as 'ssh-ed25519 AAAA...': %w", err)
		}
		keys = append(keys, key)
	}
	if len(keys) == 0 && hasDSA {
		return nil, fmt.Errorf("host_key has only %w: give the server's Ed25519, ECDSA or RSA key", ErrDSA)
	}
	if len(keys) == 0 {
		return nil, errors.New("host_key has no key")
	}
	return keys, nil
}

// HasOnlyDSA reports whether the only keys in a list of host keys are DSA keys.
func HasOnlyDSA(hostKeys string) bool {
	_, err := ParseHostKeys(hostKeys)
	return errors.Is(err, ErrDSA)
}

// Begin starts SFTP on a connection. Closing the connection ends the client.
func Begin(conn net.Conn, hostPort, user string, own ssh.Signer, hostKeys []ssh.PublicKey) (*sftp.Client, error) {
	config := &ssh.ClientConfig{User: user, Auth: []ssh.AuthMethod{ssh.PublicKeys(own)}}
	pinHostKeys(config, hostKeys)
	session, channels, requests, err := ssh.NewClientConn(conn, hostPort, config)
	if err != nil {
		return nil, fmt.Errorf("log in to %s as %s: %w", hostPort, user, err)
	}
	client, err := sftp.NewClient(ssh.NewClient(session, channels, requests))
	if err != nil {
		return nil, fmt.Errorf("begin SFTP with %s: %w", hostPort, err)
	}
	return client, nil
}

// pinHostKeys makes config accept only the given host keys. It also asks for their algorithms, so
// that a server with several keys presents one of them.
func pinHostKeys(config *ssh.ClientConfig, keys []ssh.PublicKey) {
	for _, key := range keys {
		if key.Type() == ssh.KeyAlgoRSA {
			config.HostKeyAlgorithms = append(config.HostKeyAlgorithms, ssh.KeyAlgoRSASHA512, ssh.KeyAlgoRSASHA256)
		}
		config.HostKeyAlgorithms = append(config.HostKeyAlgorithms, key.Type())
	}
	config.HostKeyCallback = func(_ string, _ net.Addr, presented ssh.PublicKey) error {
		isPresented := func(key ssh.PublicKey) bool { return bytes.Equal(key.Marshal(), presented.Marshal()) }
		if slices.ContainsFunc(keys, isPresented) {
			return nil
		}
		return &HostKeyError{Fingerprint: ssh.FingerprintSHA256(presented)}
	}
}
