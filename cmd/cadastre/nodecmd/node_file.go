package nodecmd

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"time"

	"cadastre/backup/offsite"
	"cadastre/cmd/cadastre/cli"
	"cadastre/cmd/cadastre/registryfile"
	"cadastre/internal/durable"
	"cadastre/internal/textfile"
)

const (
	// nodeFileSuffix ends the name of a node's file.
	nodeFileSuffix = ".node"
	// nodeFileLifetime is how long a node's file can set up a node.
	nodeFileLifetime = 24 * time.Hour
	// foundingLifetime is the lifetime of the file that founds a registry. Peers that are down
	// cannot report that the registry exists already, so the file must expire before anybody
	// depends on the registry.
	foundingLifetime = time.Hour
	// maxNodeFileBytes leaves room for the attachments and the node's own files in base64, and for the policy.
	maxNodeFileBytes = 4 * registryfile.MaxAttachmentBytes
)

// nodeFile is the file NAME.node, which carries all that a node needs from the operator's
// workstation to the node's machine. It has Commands for the node that founds the cluster, a Token
// for a node that joins, and neither for a node that is already a member.
type nodeFile struct {
	ClusterID string     `json:"cluster_id"`
	Node      string     `json:"node"`
	Address   netip.Addr `json:"address"`
	TLD       string     `json:"tld"`
	IsSigned  bool       `json:"signed"`
	Expires   time.Time  `json:"expires"`
	// Settings, in TOML, override the configuration that a setup by flags would write.
	Settings    string            `json:"settings"`
	Attachments map[string][]byte `json:"attachments,omitempty"`
	// Registry is the text of registry.toml, which the node includes in its backups.
	Registry string `json:"registry,omitempty"`
	// Hosts are the names and addresses that the node's certificate should have.
	Hosts []string `json:"hosts"`
	// Credentials are the files of "cadastre ca node".
	Credentials []durable.File `json:"credentials,omitempty"`
	// Peers are admin addresses. A node joins at the first, and founds a cluster only if none answers.
	Peers    []string `json:"peers,omitempty"`
	Token    string   `json:"token,omitempty"`
	Commands [][]byte `json:"commands,omitempty"`
	// IsRecovery marks the files that "setup --recover" writes. In the first node's file, Restore
	// names the backup to restore before the Commands are applied.
	IsRecovery bool          `json:"recovery,omitempty"`
	Restore    *offsite.Plan `json:"restore,omitempty"`
	// Edits are the changes that had been made by hand on the node before the recovery.
	Edits *ownEdits `json:"edits,omitempty"`
}

func (f *nodeFile) isFounding() bool { return len(f.Commands) > 0 || f.Restore != nil }

// write saves the file in the working directory.
func (f *nodeFile) write() error {
	content, err := json.MarshalIndent(f, "", "  ")
	if err != nil {
		return err
	}
	return cli.WriteAtomic(f.Node+nodeFileSuffix, string(content)+"\n", 0o600)
}

func readNodeFile(a *cli.App, path string) (*nodeFile, error) {
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		return nil, &cli.UsageError{Reason: "--join ADDR and --from DIR must be used together"}
	}
	input, closeInput, err := a.OpenInput(path)
	if err != nil {
		return nil, err
	}
	defer closeInput()
	f := &nodeFile{}
	decoder := json.NewDecoder(textfile.Reader(textfile.Limit(input, maxNodeFileBytes)))
	decoder.DisallowUnknownFields()
	if err = decoder.Decode(f); err == nil && (f.ClusterID == "" || f.Node == "" || !f.Address.IsValid() || (f.Token != "" && len(f.Peers) == 0)) {
		err = errors.New("a part is missing")
	}
	names := slices.Collect(maps.Keys(f.Attachments))
	if f.Edits != nil {
		names = slices.AppendSeq(names, maps.Keys(f.Edits.Files))
	}
	for _, name := range names {
		if !filepath.IsLocal(name) {
			err = fmt.Errorf("%q is outside the directory of the configuration", name)
		}
	}
	if err != nil {
		return nil, fmt.Errorf("%s is not a whole file NAME%s from \"cadastre setup -f\" of this release: %w", cli.InputName(path), nodeFileSuffix, err)
	}
	return f, nil
}
