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
	"time"

	"cadastre/backup/offsite"
	"cadastre/backup/storage"
	"cadastre/cmd/cadastre/cli"
	"cadastre/cmd/cadastre/registryfile"
	"cadastre/internal/durable"
	"cadastre/internal/tempdir"
	"cadastre/internal/textfile"
	"cadastre/internal/tomlfile"
	"cadastre/node"
)

const (
	// registryFileName is the registry's file that a recovery uses or writes, in the working directory.
	registryFileName = "registry.toml"
	// formerSuffix is appended to the name of the saved original of registry.toml, which still has
	// its comments.
	formerSuffix = ".before-recovery"
	// absoluteFilesDir is the directory for the files that a node had under an absolute path.
	absoluteFilesDir = "node-files"
)

// recoveredFile is the registry.toml with which a registry is restored, together with its
// attachments, the files that its settings name.
type recoveredFile struct {
	dir    string
	target recoveryTarget
	// text is the file as it was found, before holds its parsed settings, and origin says where it
	// was found. isLocal is set if it was found in dir.
	text, origin string
	before       tomlfile.Settings
	isLocal      bool

	settings    tomlfile.Settings
	attachments map[string][]byte
	// copied are the settings that the registry had according to its backups. They differ from
	// settings only if the file is local.
	copied tomlfile.Settings
	voters []*formerVoter
	notes  []string
}

// recoveryTarget says on which machines a registry is to run.
type recoveryTarget struct {
	// nodes is the value of --nodes.
	nodes string
	// workstationOnly is set if the nodes still run.
	workstationOnly bool
}

// recoverRegistryFile plans the files that a restore writes into dir. A registry.toml that is
// already in dir takes precedence over the settings in the backups. found may be nil.
func recoverRegistryFile(dir string, file *offsite.RecoveryFile, found *offsite.Found, target recoveryTarget) (*recoveredFile, error) {
	r := &recoveredFile{dir: dir, target: target, text: file.Registry, origin: "in the recovery file", attachments: map[string][]byte{}}
	maps.Copy(r.attachments, file.Attachments)
	if err := r.takeCopies(found); err != nil {
		return nil, err
	}
	if err := r.takeLocal(); err != nil {
		return nil, err
	}
	r.refuseHiddenFiles(file.Attachments)
	if err := r.moveNodes(); err != nil {
		return nil, &cli.UsageError{Reason: "--nodes: " + err.Error()}
	}
	for _, voter := range r.voters {
		r.planEdits(voter)
	}
	if found != nil && found.Storage.Destination == file.Storage.Destination {
		return r, r.keepStorage(found.Storage) // with the login that has just worked
	}
	return r, r.keepStorage(file.Storage)
}

// tryRecoveredFile writes and checks the files of a restore in a temporary directory below tempDir.
func tryRecoveredFile(tempDir string, file *offsite.RecoveryFile, found *offsite.Found, target recoveryTarget) (r *recoveredFile, err error) {
	dir, remove, err := tempdir.Make(tempDir, "cadastre-verify-")
	if err != nil {
		return nil, fmt.Errorf("make a temporary directory: %w", err)
	}
	defer func() { err = errors.Join(err, remove()) }()
	r, err = recoverRegistryFile(dir, file, found, target)
	if err != nil {
		return nil, err
	}
	if err := r.write(); err != nil {
		return nil, err
	}
	return r, registryfile.Check(r.path(registryFileName))
}

func (r *recoveredFile) path(name string) string { return filepath.Join(r.dir, name) }

// takeCopies takes the settings from the backups: the registry.toml that was applied last, with the
// members of the newest copy.
func (r *recoveredFile) takeCopies(found *offsite.Found) (err error) {
	if found != nil {
		r.voters, err = formerVoters(found)
	}
	if err != nil {
		return err
	}
	applied := lastApplied(r.voters)
	if applied != nil {
		r.text = applied.Registry
		r.origin = "of " + applied.Written.UTC().Format(time.RFC3339) + ", the last that was applied"
		r.takeAppliedFiles(applied)
	}
	r.before, err = tomlfile.ParseSettings(r.text)
	if err != nil {
		return fmt.Errorf("%s %s: %w", registryFileName, r.origin, err)
	}
	r.settings = maps.Clone(r.before)
	// The contents of these files are part of the restored data.
	delete(r.settings, "billing.logo")
	delete(r.settings, "billing.text_dir")
	if found != nil {
		registryfile.AdoptMembers(r.settings, found.Newest.Members)
	}
	if err := r.inferRecords(applied == nil); err != nil {
		return err
	}
	r.takeAbsoluteFiles()
	r.copied = maps.Clone(r.settings)
	return nil
}

// lastApplied returns the newest of the voters' records of an applied node file, or nil if no voter
// has a record.
func lastApplied(voters []*formerVoter) (last *offsite.Applied) {
	for _, voter := range voters {
		if voter.applied != nil && (last == nil || voter.applied.Written.After(last.Written)) {
			last = voter.applied
		}
	}
	return last
}

// takeAppliedFiles takes each attachment from a voter that has not edited it. If there is no such
// voter, the version in the recovery file is kept. If that is missing too, an edited version is
// taken.
func (r *recoveredFile) takeAppliedFiles(applied *offsite.Applied) {
	maps.DeleteFunc(r.attachments, func(name string, _ []byte) bool { return applied.Files[name] == "" })
	for name, hash := range applied.Files {
		for _, voter := range r.voters {
			content, hasFile := voter.files[name]
			_, isTaken := r.attachments[name]
			if hasFile && (!isTaken || contentHash(content) == hash) {
				r.attachments[name] = content
			}
		}
	}
}

// takeAbsoluteFiles turns the files that the settings name by an absolute path into attachments,
// since the new machines do not have them.
func (r *recoveredFile) takeAbsoluteFiles() {
	if r.target.workstationOnly {
		return
	}
	for _, voter := range r.voters {
		for key, value := range r.settings.Table("node") {
			renamed, names := withAttachmentNames(key, value, voter.files)
			r.settings["node."+key] = renamed
			for _, name := range names {
				if filepath.IsAbs(name) {
					r.attachments[attachmentName(name)] = voter.files[name]
				}
			}
		}
	}
}

// takeLocal switches to the registry.toml in dir, if there is one, and notes which node settings it
// changes.
func (r *recoveredFile) takeLocal() error {
	text, err := textfile.ReadFile(r.path(registryFileName))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	r.text = text
	r.origin = "in this directory"
	r.isLocal = true
	r.before, err = tomlfile.ParseSettings(text)
	if err != nil {
		return fmt.Errorf("%s: %w", registryFileName, err)
	}
	r.settings = maps.Clone(r.before)
	r.takeAbsoluteFiles()
	for _, key := range r.copied.With(r.settings).Keys() {
		if (key == "epp_host" || strings.HasPrefix(key, "node.")) && r.overrides(key) {
			r.notes = append(r.notes, fmt.Sprintf("the registry had %s, which this file changes", settingText(key, r.copied[key])))
		}
	}
	return nil
}

// refuseHiddenFiles drops attachments from nodes whose path has a part that begins with a dot. This
// keeps a node from planting a file such as .ssh/config on the workstation.
func (r *recoveredFile) refuseHiddenFiles(ofRecoveryFile map[string][]byte) {
	for _, name := range slices.Sorted(maps.Keys(r.attachments)) {
		_, isKnown := ofRecoveryFile[name]
		if !isKnown && !isWithin(name, absoluteFilesDir) && strings.Contains("/"+name, "/.") {
			delete(r.attachments, name)
			r.notes = append(r.notes, "the file "+name+" is not written, since a node may not choose a name that begins with a dot")
		}
	}
}

// moveNodes applies --nodes, and removes from the table [node] the addresses that no node has any
// more.
func (r *recoveredFile) moveNodes() error {
	if r.target.nodes == "" {
		return nil
	}
	before := registryfile.AddressesIn(r.settings)
	if err := registryfile.MoveNodes(r.settings, r.target.nodes); err != nil {
		return err
	}
	after := registryfile.AddressesIn(r.settings)
	isGone := func(address netip.Addr) bool {
		return slices.Contains(before, address) && !slices.Contains(after, address)
	}
	for key, value := range r.settings.Table("node") {
		kept, dropped := withoutAddresses(key, value, isGone)
		if dropped != "" {
			r.settings = applyEdits(r.settings, tomlfile.Settings{"node." + key: kept})
			r.copied = applyEdits(r.copied, tomlfile.Settings{"node." + key: kept})
		}
	}
	return nil
}

// overrides reports whether the local file has another value for a key than the registry had.
func (r *recoveredFile) overrides(key string) bool {
	return settingText(key, r.settings[key]) != settingText(key, r.copied[key])
}

// overridesFile reports whether the directory has an attachment with other content than the registry had.
func (r *recoveredFile) overridesFile(name string) bool {
	local, err := os.ReadFile(r.path(name))
	return err == nil && !slices.Equal(local, r.attachments[name])
}

// settingText formats a setting for a message. A nil value means that the key is not set.
func settingText(key string, value any) string {
	if value == nil {
		return "no " + key
	}
	return key + " = " + tomlfile.Format(value)
}

func attachmentName(path string) string {
	if filepath.IsAbs(path) {
		return filepath.Join(absoluteFilesDir, path)
	}
	return path
}

// withAttachmentNames returns a copy of a setting's value in which the absolute paths of the given
// files, and of their directories, are replaced by their attachment names. It also returns the
// files that the value names.
func withAttachmentNames(key string, value any, files map[string][]byte) (renamed any, names []string) {
	if node.KeepsFilesOf(key) {
		return value, nil
	}
	rename := func(inner any) any {
		inner, found := withAttachmentNames(key, inner, files)
		names = append(names, found...)
		return inner
	}
	switch value := value.(type) {
	case []any:
		list := make([]any, len(value))
		for i := range value {
			list[i] = rename(value[i])
		}
		return list, names
	case map[string]any:
		table := map[string]any{}
		for inner := range value {
			table[inner] = rename(value[inner])
		}
		return table, names
	case string:
		for name := range files {
			if isWithin(name, value) {
				names = append(names, name)
			}
		}
		if len(names) > 0 {
			return attachmentName(value), names
		}
	}
	return value, nil
}

// keepStorage makes the new nodes send their backups to the storage that the recovery file names,
// whatever an older registry.toml or a node says.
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
	if present, err := textfile.ReadFile(r.path(name)); err == nil && present != to.Login {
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

// missingAttachments returns the names of the attachments that the working directory lacks. Only
// these are written.
func (r *recoveredFile) missingAttachments() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(r.attachments)), func(name string) bool {
		_, err := os.Lstat(r.path(name))
		return err == nil
	})
}

func (r *recoveredFile) print(a *cli.App) {
	a.Printf("The settings are those of %s %s.\n", registryFileName, r.origin)
	for _, note := range r.notes {
		a.Printf("  %s\n", cli.Printable(note))
	}
	for _, change := range r.changes() {
		a.Printf("  changed: %s\n", cli.Printable(change))
	}
	for _, name := range r.missingAttachments() {
		a.Printf("  with the file %s\n", cli.Printable(name))
	}
	for _, name := range slices.Sorted(maps.Keys(r.attachments)) {
		if r.overridesFile(name) {
			a.Printf("  Warning: %s here is used, although the registry had another\n", cli.Printable(name))
		}
	}
	nodes := r.settings.Table("nodes")
	for _, id := range nodes.Keys() {
		a.Printf("  %s\n", cli.Printable("node "+id+" at "+tomlfile.Format(nodes[id])))
	}
}

func (r *recoveredFile) write() error {
	for _, name := range r.missingAttachments() {
		if err := os.MkdirAll(filepath.Dir(r.path(name)), 0o700); err != nil {
			return err
		}
		if err := durable.WriteFile(r.path(name), r.attachments[name], 0o600); err != nil {
			return err
		}
	}
	if len(r.changes()) == 0 {
		if r.isLocal {
			return nil
		}
		return cli.WriteAtomic(r.path(registryFileName), r.text, 0o644)
	}
	if _, err := os.Lstat(r.path(registryFileName + formerSuffix)); err != nil {
		if err := cli.WriteAtomic(r.path(registryFileName+formerSuffix), r.text, 0o644); err != nil {
			return err
		}
	}
	text, err := r.settings.TOML()
	if err != nil {
		return err
	}
	return cli.WriteAtomic(r.path(registryFileName), text, 0o644)
}
