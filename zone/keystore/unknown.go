package keystore

import (
	"bytes"
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/miekg/dns"
	"golang.org/x/crypto/chacha20"
	"golang.org/x/crypto/chacha20poly1305"

	"cadastre/internal/durable"
	"cadastre/registry"
	"cadastre/zone/dnssec"
)

// noteSuffix ends the name of the file beside a private key that says what the key is for.
const noteSuffix = ".json"

// note is the content of the file beside a private key. It has what a restore must know about a key
// that is newer than the backup, and holds nothing secret.
type note struct {
	Role      string    `json:"role"`
	WrittenAt time.Time `json:"written_at"`
}

func (s *Store) notePath(k *registry.ZoneKey) string {
	return strings.TrimSuffix(s.path(k), suffix) + noteSuffix
}

func (s *Store) writeNote(k *registry.ZoneKey) error {
	text, err := json.Marshal(note{Role: k.Role.String(), WrittenAt: time.Now().UTC()})
	if err != nil {
		return err
	}
	return durable.WriteFile(s.notePath(k), append(text, '\n'), 0o600)
}

// Found is a private key in the directory or the token.
type Found struct {
	// Key has the zone, the id and the public key. CreatedAt is when the file was written. Role is 0
	// if the key has no note, like those that releases up to 0.2.0 wrote; such a key in a token has no
	// CreatedAt either.
	Key registry.ZoneKey
	// Err says why the file cannot be used; then only the zone and the id are known.
	Err error
}

// Unknown returns the private keys whose ids are not known, the oldest first.
func (k *Keys) Unknown(isKnown func(tld registry.DomainName, id string) bool) ([]Found, error) {
	found, err := k.files.unknown(isKnown)
	if err != nil {
		return nil, err
	}
	if k.token != nil {
		inToken, err := k.token.unknown(isKnown)
		if err != nil {
			return nil, err
		}
		for _, f := range inToken {
			if f.Err == nil && f.Key.CreatedAt.IsZero() { // an operator may have written a note
				if err := k.files.readNote(&f.Key); !errors.Is(err, fs.ErrNotExist) {
					f.Err = err
				}
			}
			found = append(found, f)
		}
	}
	slices.SortStableFunc(found, func(a, b Found) int { return a.Key.CreatedAt.Compare(b.Key.CreatedAt) })
	return found, nil
}

// Exists reports whether the directory or the token has the key, usable or not.
func (k *Keys) Exists(key *registry.ZoneKey) bool {
	_, err := os.Stat(k.files.path(key))
	return !errors.Is(err, fs.ErrNotExist) || (k.token != nil && k.token.exists(key))
}

// Lacks reports whether the directory has no usable copy of the key and the token, if there is one,
// has answered that it has none either.
func (k *Keys) Lacks(key *registry.ZoneKey) bool {
	return !k.files.Has(key) && (k.token == nil || !k.token.exists(key))
}

func (s *Store) unknown(isKnown func(tld registry.DomainName, id string) bool) ([]Found, error) {
	paths, err := fs.Glob(os.DirFS(s.dir), "*/*"+suffix)
	if err != nil {
		return nil, err
	}
	var found []Found
	for _, path := range paths {
		f := Found{Key: registry.ZoneKey{TLD: registry.DomainName(filepath.Dir(path)), ID: strings.TrimSuffix(filepath.Base(path), suffix)}}
		if !isKnown(f.Key.TLD, f.Key.ID) {
			f.Err = errors.Join(s.readPublic(&f.Key), s.readNote(&f.Key))
			found = append(found, f)
		}
	}
	return found, nil
}

func (s *Store) readNote(k *registry.ZoneKey) error {
	text, err := readBounded(s.notePath(k))
	if errors.Is(err, fs.ErrNotExist) {
		info, err := os.Stat(s.path(k))
		if err == nil {
			k.CreatedAt = info.ModTime()
		}
		return err
	}
	var n note
	if err == nil {
		err = json.Unmarshal(text, &n)
	}
	if err != nil {
		return fmt.Errorf("read %s: %w", s.notePath(k), err)
	}
	if k.CreatedAt, k.Role = n.WrittenAt, parseRole(n.Role); k.Role == 0 || n.WrittenAt.IsZero() {
		return fmt.Errorf(`%s needs "role" with KSK, ZSK or CSK, and "written_at"`, s.notePath(k))
	}
	return nil
}

// parseRole returns 0 for a word that is no role.
func parseRole(word string) registry.KeyRole {
	for _, role := range []registry.KeyRole{registry.KeyKSK, registry.KeyZSK, registry.KeyCSK} {
		if strings.EqualFold(word, role.String()) {
			return role
		}
	}
	return 0
}

// readPublic fills in the algorithm and the public key from the sealed file. The seal authenticates
// both, so they are needed to open the file. The file is therefore first decrypted without
// authentication, and then opened in the usual way.
func (s *Store) readPublic(k *registry.ZoneKey) error {
	if !s.Enabled() {
		return ErrDisabled
	}
	sealed, err := readBounded(s.path(k))
	if err != nil {
		return err
	}
	parsed, _ := x509.ParsePKCS8PrivateKey(peek(s.sealKey, sealed)) // its error might quote the key
	signer, isKey := parsed.(crypto.Signer)
	if !isKey {
		return errors.New("it was sealed with a different key-encryption key, or the file was changed")
	}
	switch signer.(type) {
	case *ecdsa.PrivateKey:
		k.Algorithm = dns.ECDSAP256SHA256
	case ed25519.PrivateKey:
		k.Algorithm = dns.ED25519
	default:
		k.Algorithm = dns.RSASHA256
	}
	if k.PublicKey, err = dnssec.PublicKey(signer.Public()); err != nil {
		return err
	}
	_, err = s.Private(k)
	return err
}

// peek decrypts a sealed file without authenticating it, and returns nil if the file is not sealed.
// The text begins at block 1 of the key stream (RFC 8439 section 2.8).
func peek(key, sealed []byte) []byte {
	rest, isSealed := bytes.CutPrefix(sealed, []byte(sealMagic))
	if !isSealed || len(rest) < chacha20poly1305.NonceSizeX+chacha20poly1305.Overhead {
		return nil
	}
	stream, err := chacha20.NewUnauthenticatedCipher(key, rest[:chacha20poly1305.NonceSizeX])
	if err != nil {
		return nil
	}
	stream.SetCounter(1)
	plain := bytes.Clone(rest[chacha20poly1305.NonceSizeX : len(rest)-chacha20poly1305.Overhead])
	stream.XORKeyStream(plain, plain)
	return plain
}

func readBounded(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }() // only read
	return io.ReadAll(io.LimitReader(f, maxFileOctets))
}
