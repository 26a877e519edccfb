package nodecmd

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"cadastre/backup/offsite"
	"cadastre/backup/storage"
	"cadastre/cmd/cadastre/cli"
	"cadastre/cmd/cadastre/registryfile"
	"cadastre/internal/durable"
	"cadastre/internal/textfile"
	"cadastre/internal/tomlfile"
)

const (
	// registryFileName is the registry's file that a recovery uses or writes, in the working directory.
	registryFileName = "registry.toml"
	// formerSuffix ends the name of that file as it was before, with its comments.
	formerSuffix = ".before-recovery"
	// absoluteFilesDir takes the files that a node had under an absolute path.
	absoluteFilesDir = "node-files"
)

// recoveredFile is the registry's file with which a registry comes back.
type recoveredFile struct {
	// text and before are the file as it was found, and isLocal says that this was in the working directory.
	text    string
	before  tomlfile.Settings
	isLocal bool

	settings    tomlfile.Settings
	attachments map[string][]byte
}

// recoverRegistryFile takes the file of the working directory as it is. Without one it takes that of the
// recovery file, which may be years old, with the nodes and settings of the newest copy. found may be nil.
func recoverRegistryFile(file *offsite.RecoveryFile, found *offsite.Found) (*recoveredFile, error) {
	r := &recoveredFile{text: file.Registry, attachments: map[string][]byte{}}
	local, err := textfile.ReadFile(registryFileName)
	if err == nil {
		r.text = local
		r.isLocal = true
	} else if !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	if r.before, err = tomlfile.ParseSettings(r.text); err != nil {
		return nil, fmt.Errorf("%s: %w", registryFileName, err)
	}
	r.settings = maps.Clone(r.before)
	maps.Copy(r.attachments, file.Attachments)
	if found != nil {
		for name, content := range found.Settings.Files {
			// A node must not be able to plant something like .ssh/config on the workstation.
			if name = attachmentName(name); filepath.IsLocal(name) && !strings.Contains("/"+name, "/.") {
				r.attachments[name] = content
			}
		}
	}
	if r.isLocal {
		return r, nil
	}
	// The restored data has what these files held.
	delete(r.settings, "billing.logo")
	delete(r.settings, "billing.text_dir")
	if found == nil {
		return r, nil
	}
	return r, r.adopt(found)
}

func (r *recoveredFile) adopt(found *offsite.Found) error {
	registryfile.AdoptMembers(r.settings, found.Newest.Members)
	ran, err := tomlfile.ParseSettings(found.Settings.TOML)
	if err != nil || len(ran) == 0 {
		return err
	}
	for key, value := range ran {
		ran[key] = withAttachmentNames(value, found.Settings.Files)
	}
	anyNode := &setup{address: netip.IPv4Unspecified(), backupDir: "backups"}
	usual, err := tomlfile.ParseSettings(anyNode.usualConfig(nil))
	if err != nil {
		return err
	}
	registryfile.AdoptNodeSettings(r.settings, ran, usual)
	return nil
}

func attachmentName(path string) string {
	if filepath.IsAbs(path) {
		return filepath.Join(absoluteFilesDir, path)
	}
	return path
}

// withAttachmentNames replaces the absolute paths of the files, and of their directories, in a value.
func withAttachmentNames(value any, files map[string][]byte) any {
	switch value := value.(type) {
	case []any:
		for i := range value {
			value[i] = withAttachmentNames(value[i], files)
		}
	case map[string]any:
		for key := range value {
			value[key] = withAttachmentNames(value[key], files)
		}
	case string:
		for name := range files {
			if strings.HasPrefix(name+"/", filepath.Clean(value)+"/") {
				return attachmentName(value)
			}
		}
	}
	return value
}

// keepStorage has the new nodes send to the storage of the recovery file, whatever an older registry's
// file or a node says.
func (r *recoveredFile) keepStorage(to storage.Config) error {
	const loginKey, hostKey = "node.backup.login_file", "node.backup.host_key"
	name, _ := r.settings[loginKey].(string)
	name = cmp.Or(name, "backup-login")
	delete(r.settings, loginKey)
	delete(r.settings, hostKey)
	r.settings["node.backup.destination"] = to.Destination
	if to.HostKey != "" {
		r.settings[hostKey] = to.HostKey
	}
	if to.Login == "" {
		return nil
	}
	r.settings[loginKey] = name
	r.attachments[filepath.Clean(name)] = []byte(to.Login)
	if present, err := textfile.ReadFile(name); err == nil && present != to.Login {
		return fmt.Errorf("%s here has another login than the recovery file: move it away, or name it with --storage-login", name)
	}
	return nil
}

// changes lists how the settings differ from the file as it was found.
func (r *recoveredFile) changes() (lines []string) {
	for _, key := range r.before.With(r.settings).Keys() {
		if r.settings[key] == nil {
			lines = append(lines, key+" is left out")
		} else if now := tomlfile.Format(r.settings[key]); r.before[key] == nil || now != tomlfile.Format(r.before[key]) {
			lines = append(lines, key+" = "+now)
		}
	}
	return lines
}

// missingAttachments returns those that the working directory lacks. No other is written.
func (r *recoveredFile) missingAttachments() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(r.attachments)), func(name string) bool {
		_, err := os.Lstat(name)
		return err == nil
	})
}

func (r *recoveredFile) print(a *cli.App) {
	origin := "the recovery file"
	if r.isLocal {
		origin = "this directory"
	}
	a.Printf("The settings are those of %s in %s.\n", registryFileName, origin)
	for _, change := range r.changes() {
		a.Printf("  changed: %s\n", cli.Printable(change))
	}
	for _, name := range r.missingAttachments() {
		a.Printf("  with the file %s\n", cli.Printable(name))
	}
	nodes := r.settings.Table("nodes")
	for _, id := range nodes.Keys() {
		a.Printf("  %s\n", cli.Printable("node "+id+" at "+tomlfile.Format(nodes[id])))
	}
	if len(nodes) < 3 {
		a.Printf("Warning: with fewer than three nodes, registrations stop if one fails. --nodes takes more addresses.\n")
	}
}

func (r *recoveredFile) write() error {
	for _, name := range r.missingAttachments() {
		if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
			return err
		}
		if err := durable.WriteFile(name, r.attachments[name], 0o600); err != nil {
			return err
		}
	}
	if len(r.changes()) == 0 {
		if r.isLocal {
			return nil
		}
		return cli.WriteAtomic(registryFileName, r.text, 0o644)
	}
	if _, err := os.Lstat(registryFileName + formerSuffix); err != nil {
		if err := cli.WriteAtomic(registryFileName+formerSuffix, r.text, 0o644); err != nil {
			return err
		}
	}
	text, err := r.settings.TOML()
	if err != nil {
		return err
	}
	return cli.WriteAtomic(registryFileName, text, 0o644)
}
