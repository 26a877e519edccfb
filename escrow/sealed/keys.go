// Package sealed packs deposits as escrow agents want them: in a tar archive, compressed and
// encrypted to their key (OpenPGP), with a signature beside it.
package sealed

import (
	"bytes"
	"cmp"
	"crypto"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/ProtonMail/go-crypto/openpgp"
	"github.com/ProtonMail/go-crypto/openpgp/packet"

	"cadastre/internal/textfile"
)

// maxKeyFileBytes is far more than a file with some keys has.
const maxKeyFileBytes = 1 << 20

// config has what every agent's program reads: no AEAD packets (RFC 9580), and an
// integrity-protected packet of version 1.
func config() *packet.Config {
	return &packet.Config{DefaultHash: crypto.SHA256, DefaultCipher: packet.CipherAES256, DefaultCompressionAlgo: packet.CompressionZIP}
}

// Keys holds the keys of a key file.
type Keys = openpgp.EntityList

// ReadKeys reads the keys of a file, armoured or binary.
func ReadKeys(file string) (Keys, error) {
	info, err := os.Stat(file)
	if err == nil && info.Size() > maxKeyFileBytes {
		return nil, fmt.Errorf("%s has %d octets, which is more than keys take", file, info.Size())
	}
	data, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("read the key: %w", err)
	}
	return parseKeys(data, file)
}

func parseKeys(data []byte, source string) (Keys, error) {
	read := openpgp.ReadKeyRing
	if text, err := textfile.Text(data); err == nil && strings.Contains(text, "-----BEGIN PGP") {
		read, data = openpgp.ReadArmoredKeyRing, []byte(text)
	}
	keys, err := read(bytes.NewReader(data))
	if err != nil || len(keys) == 0 {
		return nil, fmt.Errorf("%s has no OpenPGP key: %w", source, cmp.Or(err, io.ErrUnexpectedEOF))
	}
	return keys, nil
}

// ParseRecipient reads keys to which deposits can be encrypted now; source is for messages.
func ParseRecipient(data []byte, source string) (Keys, error) {
	keys, err := parseKeys(data, source)
	for _, key := range keys {
		if _, can := key.EncryptionKey(time.Now()); !can {
			return nil, fmt.Errorf("the key %s in %s has expired, is revoked or is not for encryption", key.PrimaryKey.KeyIdString(), source)
		}
	}
	return keys, err
}

// Public returns the public halves of keys, as ParseRecipient reads them.
func Public(keys Keys) ([]byte, error) {
	var out bytes.Buffer
	for _, key := range keys {
		if err := key.Serialize(&out); err != nil {
			return nil, fmt.Errorf("write the key: %w", err)
		}
	}
	return out.Bytes(), nil
}

// ReadSigner reads a file whose first key can sign now.
func ReadSigner(file string) (Keys, error) {
	keys, err := ReadPrivateKeys(file)
	if err != nil {
		return nil, err
	}
	if _, can := keys[0].SigningKey(time.Now()); !can {
		return nil, fmt.Errorf("the key in %s has expired, is revoked or is not for signing", file)
	}
	return keys, nil
}

// ReadPrivateKeys reads a file with private keys, which must not want a passphrase: nobody is there
// to type it at midnight.
func ReadPrivateKeys(file string) (Keys, error) {
	keys, err := ReadKeys(file)
	if err != nil {
		return nil, err
	}
	for _, key := range keys {
		switch {
		case key.PrivateKey == nil:
			return nil, fmt.Errorf("%s has a public key, and the private one is needed (gpg --export-secret-keys)", file)
		case key.PrivateKey.Encrypted:
			return nil, fmt.Errorf("the key in %s has a passphrase: take it off (gpg --edit-key, passwd) and guard the file", file)
		}
	}
	return keys, nil
}
