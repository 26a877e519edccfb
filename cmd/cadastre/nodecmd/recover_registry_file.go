package nodecmd

import (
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
	"cadastre/internal/tempdir"
	"cadastre/internal/textfile"
	"cadastre/internal/tomlfile"
)

const (
	// registryFileName is the registry's file that a recovery uses or writes, in the working directory.
	registryFileName = "registry.toml"
	// formerSuffix is appended to the name of the saved original of registry.toml, which still has
	// its comments.
	formerSuffix = ".before-recovery"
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
	// appliedHashes are those of the attachments that were last applied, if the copies tell.
	appliedHashes map[string]string
	// hidden are the files and directories that come back below nodeFilesDir because of a dot.
	hidden []string
	// members are those of the newest copy.
	members []offsite.Member
	// gone are the addresses of old machines that no node has any more.
	gone []netip.Addr
	// copied are the settings that the registry had according to its backups. They differ from
	// settings only if the file is local.
	copied tomlfile.Settings
	voters []*formerVoter
	notes  []string
	// unusedMistake is what a trial has found wrong in the tables that a restore does not use.
	unusedMistake error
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
	r.appliedHashes = map[string]string{}
	maps.Copy(r.attachments, file.Attachments)
	if err := r.takeCopies(found); err != nil {
		return nil, err
	}
	r.moveHiddenFiles(file.Attachments)
	r.copied = maps.Clone(r.settings)
	if err := r.takeLocal(); err != nil {
		return nil, err
	}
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
	if _, err := registryfile.ReadForRestore(r.path(registryFileName)); err != nil {
		return r, err
	}
	r.unusedMistake = registryfile.Check(r.path(registryFileName))
	return r, nil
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
		r.adoptMembers(found.Newest.Members)
	}
	if err := r.inferRecords(applied == nil); err != nil {
		return err
	}
	r.takeAbsoluteFiles()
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
	r.renameHiddenFiles()
	for _, key := range r.copied.With(r.settings).Keys() {
		if (key == "epp_host" || strings.HasPrefix(key, "node.")) && r.overrides(key) {
			r.notes = append(r.notes, fmt.Sprintf("the registry had %s, which this file changes", settingText(key, r.copied[key])))
		}
	}
	return nil
}

// overrides reports whether the local file has another value for a key than the registry had.
func (r *recoveredFile) overrides(key string) bool {
	return settingText(key, r.settings[key]) != settingText(key, r.copied[key])
}

// settingText formats a setting for a message. A nil value means that the key is not set.
func settingText(key string, value any) string {
	if value == nil {
		return "no " + key
	}
	return key + " = " + tomlfile.Format(value)
}

// keepStorage makes the new nodes send their backups to the storage that the recovery file names,
// whatever an older registry.toml or a node says.
func (r *recoveredFile) keepStorage(to storage.Config) error {
	const hostKey = "node.backup.host_key"
	name, _ := r.settings[loginKey].(string)
	if !filepath.IsLocal(name) {
		name = "backup-login"
	}
	delete(r.settings, "node.backup.destination_removed")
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
	delete(r.appliedHashes, filepath.Clean(name))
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

// warnings lists the files and settings that are used, but may be wrong for the restored registry.
func (r *recoveredFile) warnings() (warnings []string) {
	for _, name := range slices.Sorted(maps.Keys(r.attachments)) {
		if r.overridesFile(name) {
			warnings = append(warnings, name+" here is used, although the registry had another")
		} else if r.isOutdated(name) {
			warnings = append(warnings, name+" is not the version that was last applied, which is in no copy: "+
				"\"setup --recover\" needs that version in its working directory")
		}
	}
	return slices.Concat(warnings, r.trafficWarnings(), r.oldAddressWarnings(r.settings))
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
	for _, warning := range r.warnings() {
		a.Printf("  Warning: %s\n", cli.Printable(warning))
	}
	nodes := r.settings.Table("nodes")
	for _, id := range nodes.Keys() {
		a.Printf("  %s\n", cli.Printable("node "+id+" at "+tomlfile.Format(nodes[id])))
	}
}

func (r *recoveredFile) write() error {
	if err := r.writeAttachments(); err != nil {
		return err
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
