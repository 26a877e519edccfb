// Package sealed packs deposits as escrow agents want them: in a tar archive, compressed and
// encrypted to their key (OpenPGP), with a signature beside it.
//
// Start with sealed.go.
package sealed

import (
	"bytes"
	"crypto"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/ProtonMail/go-crypto/openpgp"
	"github.com/ProtonMail/go-crypto/openpgp/armor"
	"github.com/ProtonMail/go-crypto/openpgp/packet"

	"cadastre/internal/smallfile"
	"cadastre/internal/textfile"
)

// maxKeyFileBytes is far more than a file with some keys has.
const maxKeyFileBytes = 1 << 20

var errMixed = errors.New("binary and armoured data are mixed; export all keys in one form")

// config returns OpenPGP settings whose output every escrow agent's software can read: no AEAD
// packets (RFC 9580), and an integrity-protected packet of version 1.
func config() *packet.Config {
	return &packet.Config{DefaultHash: crypto.SHA256, DefaultCipher: packet.CipherAES256, DefaultCompressionAlgo: packet.CompressionZIP}
}

// Keys holds the keys of a key file.
type Keys = openpgp.EntityList

// ReadKeys reads the keys of a file, armoured or binary.
func ReadKeys(file string) (Keys, error) {
	data, err := smallfile.ReadUpTo(file, maxKeyFileBytes)
	if err != nil {
		return nil, fmt.Errorf("read the key: %w", err)
	}
	return parseKeys(data, file)
}

// withoutArmour returns the packets of all ASCII-armoured blocks in data, or data itself if it is
// binary. The OpenPGP library alone would read only the first block.
func withoutArmour(data []byte) ([]byte, error) {
	if !isArmoured(data) { // perhaps it is in UTF-16
		text, _ := textfile.Text(data)
		if !isArmoured([]byte(text)) {
			return data, nil
		}
		data = []byte(text)
	} else if data[0] >= 0x80 && data[0] < 0xe0 && !utf8.Valid(data) {
		return nil, errMixed
	}
	var packets bytes.Buffer
	for i, text := range strings.Split(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(string(data)), armorStart)[1:] {
		block, err := armor.Decode(strings.NewReader(armorStart + text))
		if err == nil {
			_, err = packets.ReadFrom(block.Body)
		}
		if err != nil {
			return nil, fmt.Errorf("block %d is damaged: %w", i+1, err)
		}
		if _, after, _ := strings.Cut(text, "-----END PGP"); strings.ContainsRune(after, 0) {
			return nil, errMixed
		}
	}
	return packets.Bytes(), nil
}

// parseKeys parses all keys in data. It fails on a key that it cannot read, whereas
// openpgp.ReadKeyRing would skip that key.
func parseKeys(data []byte, source string) (keys Keys, err error) {
	if data, err = withoutArmour(data); err != nil {
		return nil, fmt.Errorf("%s has no OpenPGP key: %w", source, err)
	}
	for packets := packet.NewReader(bytes.NewReader(data)); ; {
		key, err := openpgp.ReadEntity(packets)
		switch {
		case err != nil && len(keys) == 0:
			return nil, fmt.Errorf("%s has no OpenPGP key: %w", source, err)
		case errors.Is(err, io.EOF):
			return keys, nil
		case err != nil:
			return nil, fmt.Errorf("key %d in %s cannot be read; export it again, or remove it: %w", len(keys)+1, source, err)
		}
		// Deposits must be compressed (Specification 2 of ICANN's agreement), and the library
		// compresses only for keys that list the algorithm.
		if preferences, _ := key.PrimarySelfSignature(); preferences != nil {
			preferences.PreferredCompression = append(slices.Clip(preferences.PreferredCompression), uint8(packet.CompressionZIP))
		}
		keys = append(keys, key)
	}
}

// ParseRecipient parses keys and checks that deposits can be encrypted to each of them at present.
// source names the origin of data in error messages.
func ParseRecipient(data []byte, source string) (Keys, error) {
	keys, err := parseKeys(data, source)
	for _, key := range keys {
		if _, can := key.EncryptionKey(time.Now()); !can {
			return nil, fmt.Errorf("the key %s in %s has expired, is revoked or is not for encryption", key.PrimaryKey.KeyIdString(), source)
		}
	}
	return keys, err
}

// Public returns the public halves of keys, in a form that ParseRecipient reads.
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
	// A file may have the public block beside the private one.
	if keys = slices.DeleteFunc(keys, func(key *openpgp.Entity) bool { return key.PrivateKey == nil }); len(keys) == 0 {
		return nil, fmt.Errorf("%s has a public key, and the private one is needed (gpg --export-secret-keys)", file)
	}
	if slices.ContainsFunc(keys, func(key *openpgp.Entity) bool { return key.PrivateKey.Encrypted }) {
		return nil, fmt.Errorf("the key in %s has a passphrase: take it off (gpg --edit-key, passwd) and guard the file", file)
	}
	return keys, nil
}
