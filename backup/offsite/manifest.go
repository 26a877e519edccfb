package offsite

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"
	"time"

	"filippo.io/age"

	"cadastre/backup"
	"cadastre/backup/storage"
	"cadastre/registry"
)

const (
	manifestFormat = 1
	manifestSuffix = ".manifest"
	pieceSuffix    = ".age"
	// timeLayout begins the names of chains and of manifests, so that they sort by time.
	timeLayout = "20060102T150405.000Z"
)

// Manifest describes one complete copy. Its JSON and that of its blobs are released formats.
type Manifest struct {
	Format int `json:"format"`
	// Name is where the manifest is stored. The name is signed too, so that no copy can pass for
	// another.
	Name string      `json:"name"`
	Info backup.Info `json:"info"`
	// RestoredAt is the time of the state's last restore, zero if it had none. It tells histories apart.
	RestoredAt time.Time `json:"restored_at,omitzero"`
	Members    []Member  `json:"members"`
	// Revoked has, by node, the time before which the node's certificates are revoked.
	Revoked map[string]time.Time `json:"revoked,omitempty"`
	// Parts has the part with all rows, and then the parts with the changes in their order.
	Parts []Blob `json:"parts"`
	// These hold JSON: a list of registry.Erasure, a list of Key, and Settings.
	Erasures Blob `json:"erasures"`
	Keys     Blob `json:"keys"`
	Settings Blob `json:"settings"`

	// signerIssuedAt is when the certificate of its signer was issued.
	signerIssuedAt time.Time
}

// Member is a node of the cluster, with the address of its admin port.
type Member struct {
	ID      string `json:"id"`
	Address string `json:"address"`
	IsVoter bool   `json:"voter"`
}

// Blob is content of any length, stored as a sequence of pieces.
type Blob []Piece

// Piece is one encrypted object.
type Piece struct {
	// Name is the piece's name within the directory of the chain.
	Name   string `json:"name"`
	Bytes  int64  `json:"bytes"`
	SHA256 string `json:"sha256"`
}

// Key is a DNSSEC key. Private is in PKCS #8, and empty if the sender could not read it.
type Key struct {
	TLD       registry.DomainName `json:"tld"`
	ID        string              `json:"id"`
	Tag       uint16              `json:"tag"`
	Role      registry.KeyRole    `json:"role"`
	Algorithm uint8               `json:"algorithm"`
	Public    []byte              `json:"public"`
	Private   []byte              `json:"private,omitempty"`
	InHSM     bool                `json:"in_hsm,omitempty"`
}

// ZoneKey returns the public half.
func (k Key) ZoneKey() *registry.ZoneKey {
	return &registry.ZoneKey{TLD: k.TLD, ID: k.ID, Tag: k.Tag, Role: k.Role, Algorithm: k.Algorithm, PublicKey: k.Public}
}

func (k Key) String() string { return fmt.Sprintf("%s %s %d", k.TLD, k.Role, k.Tag) }

// Settings are a node's configuration file, and the files that it names.
type Settings struct {
	TOML string `json:"toml"`
	// Files are listed by their paths as the configuration has them, which may be absolute.
	Files map[string][]byte `json:"files"`
	// LeftOut says which files could not be taken along, and why.
	LeftOut []string `json:"left_out,omitempty"`
	// Applied is nil if no file of this release or a later one was applied to the node.
	Applied *Applied `json:"applied,omitempty"`
}

// Applied is the configuration that "cadastre setup" last applied to a node. Whatever differs from
// it was edited by hand.
type Applied struct {
	// Written is when the workstation wrote the node's file. Registry is the text of the
	// registry.toml from which it was written.
	Written  time.Time `json:"written"`
	Registry string    `json:"registry,omitempty"`
	// Settings are in TOML, by key. Files are the hashes of the attachments, by name.
	Settings map[string]string `json:"settings"`
	Files    map[string]string `json:"files"`
}

func (m *Manifest) chain() string { return path.Dir(m.Name) }
func (m *Manifest) kit() Blob     { return slices.Concat(m.Erasures, m.Keys, m.Settings) }
func (m *Manifest) pieces() Blob  { return append(m.kit(), slices.Concat(m.Parts...)...) }

// piecePrefix returns the start of the names of the pieces that the copy with the given number adds
// to its chain. content is their kind, such as "rows".
func piecePrefix(number int, content string) string { return fmt.Sprintf("%03d-%s-", number, content) }

// timeInName returns the time with which the last element of a name begins.
func timeInName(name string) (time.Time, bool) {
	text, _, _ := strings.Cut(path.Base(name), "-")
	at, err := time.Parse(timeLayout, text)
	return at, err == nil
}

// nodeOfChain returns the node in the name of a chain, or "" if the name is not that of a chain.
func nodeOfChain(chain string) string {
	words := strings.Split(path.Base(chain), "-")
	if _, hasTime := timeInName(chain); !hasTime || len(words) < 3 || strings.Count(chain, "/") != 1 {
		return ""
	}
	return strings.Join(words[1:len(words)-1], "-")
}

// isOurs reports whether a name has the form that nodes give their objects. All other objects are
// left alone.
func isOurs(name string) bool {
	suffix := path.Ext(strings.TrimSuffix(name, storage.PartialSuffix))
	return nodeOfChain(path.Dir(name)) != "" && (suffix == manifestSuffix || suffix == pieceSuffix)
}

func checksum(content []byte) string {
	sum := sha256.Sum256(content)
	return hex.EncodeToString(sum[:])
}

// CheckRecipient returns an error unless the text is a public key of age.
func CheckRecipient(text string) error {
	//nolint:staticcheck // the nodes' settings have X25519 keys, which were released
	// This error is not passed on, because it would quote a secret key given by mistake.
	if _, err := age.ParseX25519Recipient(text); err != nil {
		return errors.New("it is no public key of the form age1…")
	}
	return nil
}

func encrypt(recipient string, plain []byte) ([]byte, error) {
	key, err := age.ParseX25519Recipient(recipient) //nolint:staticcheck // as in CheckRecipient
	if err != nil {
		return nil, err
	}
	var sealed bytes.Buffer
	sealed.Grow(len(plain) + len(plain)>>10) // age adds less than that
	out, err := age.Encrypt(&sealed, key)
	if err != nil {
		return nil, err
	}
	_, err = out.Write(plain)
	err = errors.Join(err, out.Close())
	return sealed.Bytes(), err
}

func decrypt(sealed []byte, to io.Writer, keys ...age.Identity) error {
	plain, err := age.Decrypt(bytes.NewReader(sealed), keys...)
	if err != nil {
		return err
	}
	_, err = io.Copy(to, plain)
	return err
}
