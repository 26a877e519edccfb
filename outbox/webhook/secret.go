package webhook

import (
	"bytes"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"fmt"

	"cadastre/internal/smallfile"
	"cadastre/registry"
)

// minKeyBytes is the minimum size of a key file, and equals the size of a signing secret.
const minKeyBytes = 32

// Key is the content of the nodes' key file, nil without one. A signing secret is derived from it
// and from the salt that the state has, so the log and the backups alone do not give the secret.
type Key []byte

// ReadKey reads a key file. Line ends after the key do not count, since editors add them.
func ReadKey(path string) (Key, error) {
	content, err := smallfile.Read(path)
	if err != nil {
		return nil, err
	}
	if len(content) < minKeyBytes {
		return nil, fmt.Errorf("%s has fewer than %d bytes; make one with: openssl rand -hex 32", path, minKeyBytes)
	}
	return bytes.TrimRight(content, "\r\n"), nil
}

func mac(key []byte, parts ...[]byte) []byte {
	h := hmac.New(sha256.New, key)
	for _, part := range parts {
		h.Write(part)
	}
	return h.Sum(nil)
}

func (k Key) id() string {
	if len(k) == 0 {
		return ""
	}
	return hex.EncodeToString(mac(k, []byte("id"))[:8])
}

// NewSecret creates a signing secret, and returns the part that the state stores: the salt and the
// id of the key.
func (k Key) NewSecret() registry.WebhookSecret {
	salt := make([]byte, registry.WebhookSaltBytes)
	_, _ = rand.Read(salt) // never fails: crypto/rand ends the process instead
	return registry.WebhookSecret{Salt: salt, KeyID: k.id()}
}

// secret returns the bytes that sign, or nil if the secret was made with another key.
func (k Key) secret(s registry.WebhookSecret) []byte {
	switch s.KeyID {
	case "":
		return mac(s.Salt, []byte("secret"))
	case k.id():
		return mac(k, []byte("secret"), s.Salt)
	default:
		return nil
	}
}

// Text returns a secret as receivers take it, or "" if it was made with another key.
func (k Key) Text(s registry.WebhookSecret) string {
	secret := k.secret(s)
	if secret == nil {
		return ""
	}
	return "whsec_" + base64.StdEncoding.EncodeToString(secret)
}

// signature signs a request as the Standard Webhooks specification says.
func signature(secret []byte, id, timestamp string, body []byte) string {
	return "v1," + base64.StdEncoding.EncodeToString(mac(secret, []byte(id+"."+timestamp+"."), body))
}
