package offsite

import (
	"bytes"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"filippo.io/age"

	"cadastre/backup/storage"
	"cadastre/cluster/identity"
	"cadastre/internal/durable"
	"cadastre/internal/smallfile"
	"cadastre/internal/textfile"
)

const (
	// RecoveryFileName is the usual name of a recovery file.
	RecoveryFileName = "registry.recovery"
	recoveryFormat   = 1
	// maxRecoveryFileBytes leaves room for the files that the settings name, in base64.
	maxRecoveryFileBytes = 64 << 20
)

var errLaterRelease = errors.New("a later release has written this recovery file, so use the newest program")

// RecoveryFile has all that is needed to restore a registry from its storage. No node has its
// secrets.
//
// It is a released format that operators keep for years. A member keeps its name and its meaning,
// and the zero value of a new member must mean what held before.
type RecoveryFile struct {
	Format    int    `json:"cadastre_recovery_file"`
	ClusterID string `json:"cluster_id"`
	// Secrets are private keys of age. Nodes encrypt for the last key, and the other keys decrypt
	// older copies.
	Secrets []string       `json:"secrets"`
	Storage storage.Config `json:"storage"`
	// CA has the files of the CA's directory.
	CA map[string]string `json:"ca"`
	// Authorities are the CAs that the cluster has had, the present one last.
	Authorities []Authority `json:"authorities"`
	// Registry is the text of registry.toml, and Attachments are the files that it names.
	Registry    string            `json:"registry"`
	Attachments map[string][]byte `json:"attachments,omitempty"`
	// SHA256 is the checksum of the stored JSON, without its white space and with this member empty.
	SHA256 string `json:"sha256"`

	keys      []age.Identity
	recipient string
}

// Authority is a CA whose nodes may sign copies.
type Authority struct {
	Certificate []byte `json:"certificate"`
	// Until is when the CA was replaced. Whoever has stolen the CA cannot sign a copy of a later
	// time.
	Until time.Time `json:"until,omitzero"`
}

// caFiles are the files of a CA's directory. The certificate comes last, because a directory
// without it does not count as a CA yet.
var caFiles = []string{identity.CAKeyFile, identity.GossipKeyFile, identity.CACertFile}

// NewRecoveryFile returns a recovery file with a new secret, for the CA in a directory.
func NewRecoveryFile(caDir string) (*RecoveryFile, error) {
	f := &RecoveryFile{Format: recoveryFormat}
	return f, errors.Join(f.NewSecret(), f.TakeCA(caDir))
}

// NewSecret adds a secret for the copies to come.
func (f *RecoveryFile) NewSecret() error {
	key, err := age.GenerateX25519Identity() //nolint:staticcheck // CheckRecipient takes no other kind of key
	if err != nil {
		return err
	}
	f.Secrets = append(f.Secrets, key.String())
	f.useKey(key)
	return nil
}

func (f *RecoveryFile) useKey(key *age.X25519Identity) {
	f.keys = append(f.keys, key)
	f.recipient = key.Recipient().String()
}

// CanReplace reports whether f can decrypt all copies that other can.
func (f *RecoveryFile) CanReplace(other *RecoveryFile) bool {
	return !slices.ContainsFunc(other.Secrets, func(secret string) bool { return !slices.Contains(f.Secrets, secret) })
}

// HasReplaced reports whether the file knows the given CA and has a later one.
func (f *RecoveryFile) HasReplaced(ca *identity.CA) bool {
	_, isKnown := f.authority(ca.Certificate())
	return isKnown && !bytes.Equal(f.Authorities[len(f.Authorities)-1].Certificate, ca.Certificate().Raw)
}

// TakeCA puts the CA of a directory into the file. Copies from the time of an earlier CA stay
// valid.
func (f *RecoveryFile) TakeCA(dir string) error {
	ca, err := identity.LoadCA(dir)
	if err != nil {
		return err
	}
	if f.ClusterID != "" && f.ClusterID != ca.ClusterID() {
		return fmt.Errorf("it is of cluster %s, but the CA is of cluster %s", f.ClusterID, ca.ClusterID())
	}
	if f.HasReplaced(ca) {
		return fmt.Errorf("it has a newer CA than %s", dir)
	}
	f.ClusterID = ca.ClusterID()
	f.CA = map[string]string{}
	for _, name := range caFiles {
		content, err := smallfile.Read(filepath.Join(dir, name))
		if err != nil {
			return err
		}
		f.CA[name] = string(content)
	}
	trusted, err := ca.Trusted() // two during a rotation, the newer first
	if err != nil {
		return err
	}
	for _, certificate := range slices.Backward(trusted) {
		if _, isKnown := f.authority(certificate); !isKnown {
			f.Authorities = append(f.Authorities, Authority{Certificate: certificate.Raw})
		}
	}
	for i := range len(f.Authorities) - len(trusted) {
		if f.Authorities[i].Until.IsZero() {
			f.Authorities[i].Until = time.Now().Add(identity.ClockSkewAllowance).UTC()
		}
	}
	return nil
}

func (f *RecoveryFile) authority(ca *x509.Certificate) (Authority, bool) {
	for _, known := range f.Authorities {
		if bytes.Equal(known.Certificate, ca.Raw) {
			return known, true
		}
	}
	return Authority{}, false
}

// WriteCA writes the CA's files into a directory, and the recovery file with them. A recovery file
// that is already there stays if it has a secret that f lacks.
func (f *RecoveryFile) WriteCA(dir string) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	kept := filepath.Join(dir, RecoveryFileName)
	present, err := ReadRecoveryFile(kept)
	if errors.Is(err, errLaterRelease) {
		return err
	}
	if err != nil || f.CanReplace(present) {
		if err := f.Write(kept); err != nil {
			return err
		}
	}
	var files []durable.File
	for _, name := range caFiles {
		files = append(files, durable.File{Name: name, Content: []byte(f.CA[name]), Mode: 0o600})
	}
	return durable.WriteFiles(dir, files)
}

// Recipient returns the public key for which nodes encrypt.
func (f *RecoveryFile) Recipient() string { return f.recipient }

// Fingerprint changes whenever the kept copies of the file have to be replaced.
func (f *RecoveryFile) Fingerprint() string {
	var trusted [][]byte
	for _, ca := range f.Authorities {
		if ca.Until.IsZero() {
			trusted = append(trusted, ca.Certificate)
		}
	}
	return Fingerprint(trusted, f.Recipient(), f.Storage)
}

// Fingerprint returns the fingerprint of the recovery file that fits a node with these CAs and
// settings.
func Fingerprint(trusted [][]byte, recipient string, s storage.Config) string {
	trusted = slices.SortedFunc(slices.Values(trusted), bytes.Compare)
	login := strings.Fields(s.Login) // Splitting at white space makes the line endings irrelevant.
	return checksum(fmt.Appendf(nil, "%x %q %q %q %q", trusted, recipient, s.Destination, login, s.HostKey))
}

// Write saves the file so that only its owner can read it.
func (f *RecoveryFile) Write(path string) error {
	f.SHA256 = ""
	compact, err := json.Marshal(f)
	if err != nil {
		return err
	}
	f.SHA256 = checksum(compact)
	content, err := json.MarshalIndent(f, "", "  ")
	if err != nil {
		return err
	}
	return durable.WriteFile(path, append(content, '\n'), 0o600)
}

// ReadRecoveryFile reads and checks a file. The error matches fs.ErrNotExist if there is none.
func ReadRecoveryFile(path string) (*RecoveryFile, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("read the recovery file: %w", err)
	}
	defer func() { _ = file.Close() }() // only read
	f, err := decodeRecoveryFile(file)
	if errors.Is(err, errLaterRelease) {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	if err != nil {
		return nil, fmt.Errorf("%s is not a valid recovery file (%w): use your other copy of %s", path, err, RecoveryFileName)
	}
	return f, nil
}

// matchesChecksum reports whether the stored JSON has the sum that its member sha256 states.
func matchesChecksum(stored []byte, sum string) bool {
	var compact bytes.Buffer
	if err := json.Compact(&compact, stored); err != nil {
		return false
	}
	withoutSum := bytes.Replace(compact.Bytes(), []byte(`"sha256":"`+sum+`"`), []byte(`"sha256":""`), 1)
	return checksum(withoutSum) == sum
}

// readVerified returns the JSON of a recovery file that is not damaged.
func readVerified(from io.Reader) ([]byte, error) {
	var stored json.RawMessage
	if err := json.NewDecoder(textfile.Reader(textfile.Limit(from, maxRecoveryFileBytes))).Decode(&stored); err != nil {
		return nil, err
	}
	var head struct {
		Format int    `json:"cadastre_recovery_file"`
		SHA256 string `json:"sha256"`
	}
	if err := json.Unmarshal(stored, &head); err != nil {
		return nil, err
	}
	if head.Format > recoveryFormat {
		return nil, fmt.Errorf("%w: it has format %d, and this release reads format %d", errLaterRelease, head.Format, recoveryFormat)
	}
	if head.Format != recoveryFormat {
		return nil, errors.New("it lacks the member cadastre_recovery_file")
	}
	if matchesChecksum(stored, head.SHA256) {
		return stored, nil
	}
	original, err := asLevel9Wrote(stored)
	if err != nil || !matchesChecksum(original, head.SHA256) {
		return nil, errors.New("it does not match its checksum")
	}
	return original, nil
}

func decodeRecoveryFile(from io.Reader) (*RecoveryFile, error) {
	stored, err := readVerified(from)
	if err != nil {
		return nil, err
	}
	f := &RecoveryFile{}
	decoder := json.NewDecoder(bytes.NewReader(stored))
	decoder.DisallowUnknownFields() // Unknown fields are refused because the next Write would lose them.
	if err := decoder.Decode(f); err != nil {
		return nil, fmt.Errorf("%w: %w", errLaterRelease, err)
	}
	if len(f.Authorities) == 0 {
		return nil, errors.New("it has no CA")
	}
	for _, secret := range f.Secrets {
		key, err := age.ParseX25519Identity(secret)
		if err != nil {
			return nil, err
		}
		f.useKey(key)
	}
	return f, nil
}
