package nodecmd

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/internal/durable"
	"cadastre/internal/textfile"
	"cadastre/internal/tomlfile"
	"cadastre/node"
)

// previousConfigFile is the configuration before the last change by --apply, with its comments.
const previousConfigFile = setupConfigFile + ".previous"

// comparison describes how a node's settings relate to its node file after a run of setup.
type comparison struct {
	differences, changed, needsRestart []string
}

// settingsChange is one run of "setup --from FILE --apply".
type settingsChange struct {
	*setup
	comparison
	cfg      *node.Config      // before the change
	settings tomlfile.Settings // after the change
	// files are the attachments to write, or to delete if the node file no longer has them.
	files          []string
	hasNewSettings bool
}

func readSettings(path string) (tomlfile.Settings, error) {
	text, err := textfile.ReadFile(path)
	if err != nil {
		return nil, err
	}
	return tomlfile.ParseSettings(text)
}

// applyFile changes the node's settings and attachments to those of the node file, and reloads a
// running node. It writes the setup record last, so that an interrupted run can be repeated.
func (s *setup) applyFile(ctx context.Context, cfg *node.Config, wanted tomlfile.Settings) (comparison, error) {
	c := &settingsChange{setup: s, cfg: cfg}
	record := s.recordOf(wanted)
	if err := c.plan(wanted, record); err != nil {
		return comparison{}, fmt.Errorf("%w; nothing was changed", err)
	}
	isRunning, err := c.validate()
	if err != nil {
		return comparison{}, fmt.Errorf("the node would not work with these settings: %w; nothing was changed", err)
	}
	if isRunning {
		c.noteRestart(ctx, record)
	} else {
		c.needsRestart = nil
	}
	c.spareFilesInUse(record)
	if err := c.write(record); err != nil {
		return comparison{}, fmt.Errorf("%w; run the same command again to continue", err)
	}
	if isRunning {
		err = s.reloadNode(ctx)
	}
	return c.comparison, err
}

// plan decides for each differing setting and attachment whether to take the node file's version.
// It fails if the operator must choose with --overwrite or --keep.
func (c *settingsChange) plan(wanted tomlfile.Settings, next *setupRecord) (err error) {
	if err := c.file.checkExpiry(); err != nil {
		return err
	}
	if next.Written.Before(c.record.Written) {
		return fmt.Errorf("the file is older than the one of %s that %s records: %s",
			c.record.Written.Format(time.RFC3339), c.path(setupRecordFile), newFileAdvice)
	}
	c.settings, err = readSettings(c.path(setupConfigFile))
	if err != nil {
		return err
	}
	files, err := c.presentFiles(next)
	if err != nil {
		return err
	}
	all := slices.Concat(
		findDifferences(c.record.Settings, formatSettings(c.settings), next.Settings, false),
		findDifferences(c.record.Files, files, next.Files, true),
	)
	for _, name := range slices.Concat(c.apply.overwrite, c.apply.keep) {
		if !slices.ContainsFunc(all, func(d difference) bool { return d.name == name }) {
			c.app.Printf("Warning: %s is no setting or file that differs on this node.\n", name)
		}
	}
	var undecided []string
	for _, d := range all {
		switch c.apply.judge(d) {
		case takeFromFile:
			c.take(d, wanted)
		case keepEdit:
			c.differences = append(c.differences, d.String()+" (edited by hand)")
		case keepFixed:
			c.differences = append(c.differences, d.String()+" (setup never changes this)")
		case askOperator:
			c.app.Printf("%s\n", cli.Printable(d.String()))
			undecided = append(undecided, d.name)
		}
	}
	if len(undecided) > 0 {
		return fmt.Errorf("the file would replace what may have been edited on this node: "+
			"add --overwrite %[1]s for the file's version, or --keep %[1]s for the node's", strings.Join(undecided, ","))
	}
	return nil
}

// presentFiles returns the hashes of the attachments that are on the node's disk, both those of the
// last applied node file and those of the new file.
func (c *settingsChange) presentFiles(next *setupRecord) (map[string]string, error) {
	own := []string{c.path(setupConfigFile), c.path(setupRecordFile), c.cfg.DataDir, c.cfg.Keys.SealFile,
		c.cfg.Gossip.KeyFile, c.cfg.TLS.CA, c.cfg.TLS.Cert, c.cfg.TLS.Key}
	hashes := map[string]string{}
	for _, name := range slices.AppendSeq(slices.Collect(maps.Keys(c.record.Files)), maps.Keys(next.Files)) {
		if slices.ContainsFunc(own, func(path string) bool { return isWithin(c.path(name), path) }) {
			return nil, fmt.Errorf("%s is one of the node's own files: give the workstation's another name", name)
		}
		content, err := os.ReadFile(c.path(name))
		if err == nil {
			hashes[name] = contentHash(content)
		} else if !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
	}
	return hashes, nil
}

// isWithin reports whether file is path itself or lies below it.
func isWithin(file, path string) bool {
	return strings.HasPrefix(file+"/", filepath.Clean(path)+"/")
}

// take plans to adopt the node file's version of one setting or attachment. It must be called for
// all settings before the first attachment.
func (c *settingsChange) take(d difference, wanted tomlfile.Settings) {
	switch {
	case d.isFile && d.wanted == "" && c.isNamedByEdit(d.name, wanted):
		c.differences = append(c.differences, d.String()+" (a setting still names it)")
		return
	case d.isFile:
		c.files = append(c.files, d.name)
	case d.wanted == "":
		delete(c.settings, d.name)
		c.hasNewSettings = true
	default:
		c.settings[d.name] = wanted[d.name]
		c.hasNewSettings = true
	}
	c.changed = append(c.changed, d.name)
}

// isNamedByEdit reports whether an attachment is named by more of the node's settings than of the
// wanted settings, so that an edit by hand still needs it.
func (c *settingsChange) isNamedByEdit(name string, wanted tomlfile.Settings) bool {
	return len(c.keysNaming(c.settings, name)) > len(c.keysNaming(wanted, name))
}

// keysNaming returns the keys of the settings that name an attachment or a directory that contains
// it.
func (c *settingsChange) keysNaming(settings tomlfile.Settings, name string) (keys []string) {
	cfg, err := c.cfg.Changed(settings, nil)
	if err != nil {
		return nil // validate reports it
	}
	for key, paths := range cfg.Files() {
		if slices.ContainsFunc(paths, func(path string) bool { return isWithin(c.path(name), path) }) {
			keys = append(keys, key)
		}
	}
	return keys
}

// validate tries the new settings with copies of the new files, and finds what needs a restart.
func (c *settingsChange) validate() (isRunning bool, err error) {
	next, err := c.cfg.Changed(c.settings, nil)
	if err != nil {
		return false, err
	}
	var newFiles []string
	for _, name := range c.files {
		newFiles = append(newFiles, c.keysNaming(c.settings, name)...)
	}
	c.needsRestart = c.cfg.NeedsRestart(next, newFiles)
	c.backupDir = next.Backup.Folder

	dir, err := os.MkdirTemp("", "cadastre-setup-")
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	trial, err := c.stage(dir)
	if err != nil {
		return false, err
	}
	checked := node.CheckSettings(trial)
	asOnWorkstation := strings.NewReplacer(dir+"/", "")
	for _, warning := range checked.Odd {
		c.app.Printf("Warning: %s.\n", asOnWorkstation.Replace(warning))
	}
	if len(checked.Errors) > 0 {
		return false, errors.New(asOnWorkstation.Replace(strings.Join(checked.Errors, "; ")))
	}
	return checked.Running, nil
}

// stage applies the changes of attachments in the temporary directory dir, and returns a
// configuration that points to the files there.
func (c *settingsChange) stage(dir string) (*node.Config, error) {
	relative, err := node.ConfigOf(c.settings)
	if err != nil {
		return nil, err
	}
	paths := slices.Concat(slices.Collect(maps.Values(relative.RelativeFiles()))...)
	slices.Sort(paths) // a directory comes before those within it
	staged := map[string]string{}
	for _, path := range paths {
		if !slices.ContainsFunc(c.files, func(name string) bool { return isWithin(name, path) }) {
			continue
		}
		staged[path] = filepath.Join(dir, path)
		info, err := os.Stat(c.path(path))
		if err != nil || !info.IsDir() {
			continue
		}
		err = os.CopyFS(staged[path], os.DirFS(c.path(path)))
		if err != nil && !errors.Is(err, fs.ErrExist) {
			return nil, err
		}
	}
	for _, name := range c.files {
		if err := c.putAttachment(dir, name); err != nil {
			return nil, err
		}
	}
	return c.cfg.Changed(c.settings, staged)
}

// putAttachment writes an attachment into dir, readable only by the node's user. If s.file has no
// attachment of that name, it deletes the file.
func (s *setup) putAttachment(dir, name string) error {
	path := filepath.Join(dir, name)
	content, isAttached := s.file.Attachments[name]
	if !isAttached {
		return os.RemoveAll(path)
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	return replaceFile(path, content, 0o600, s.chown)
}

// replaceFile replaces a file atomically. It sets the new file's owner before the rename, because a
// running node may read the file at any time.
func replaceFile(path string, content []byte, mode fs.FileMode, chown func(path string) error) error {
	next := path + ".next"
	if err := durable.WriteFile(next, content, mode); err != nil {
		return err
	}
	if err := chown(next); err != nil {
		return err
	}
	if err := os.Rename(next, path); err != nil {
		return err
	}
	return durable.SyncDir(filepath.Dir(path))
}

// spareFilesInUse postpones the deletion of attachments while a restart is pending, because the
// running node may still use them under its earlier settings. The first run after the restart
// deletes them.
func (c *settingsChange) spareFilesInUse(record *setupRecord) {
	if len(c.needsRestart) == 0 {
		return
	}
	for _, name := range slices.Clone(c.files) {
		if record.Files[name] != "" || len(c.keysNaming(c.settings, name)) > 0 {
			continue
		}
		record.Files[name] = c.record.Files[name]
		isSpared := func(other string) bool { return other == name }
		c.files = slices.DeleteFunc(c.files, isSpared)
		c.changed = slices.DeleteFunc(c.changed, isSpared)
		c.differences = append(c.differences, name+": the first --apply after the restart deletes this file")
	}
}

func (c *settingsChange) write(record *setupRecord) error {
	if err := c.makeBackupDir(); err != nil {
		return err
	}
	var dropped []string // the old configuration needs them until it is replaced
	for _, name := range c.files {
		if record.Files[name] == "" {
			dropped = append(dropped, name)
		} else if err := c.putAttachment(c.dir, name); err != nil {
			return err
		}
	}
	if c.hasNewSettings {
		if err := c.writeConfig(); err != nil {
			return err
		}
	}
	for _, name := range dropped {
		if err := c.putAttachment(c.dir, name); err != nil {
			return err
		}
	}
	return c.writeRecord(record)
}

// writeConfig rewrites node.toml and saves the previous version. It keeps the file's owner, its
// mode and the comment at its top.
func (c *settingsChange) writeConfig() error {
	path := c.path(setupConfigFile)
	previous, err := textfile.ReadFile(path)
	if err != nil {
		return err
	}
	var info syscall.Stat_t
	if err := syscall.Stat(path, &info); err != nil {
		return err
	}
	text, err := c.settings.TOML()
	if err != nil {
		return err
	}
	top := ""
	for line := range strings.Lines(previous) {
		if !strings.HasPrefix(line, "#") {
			break
		}
		top += line
	}
	mode := fs.FileMode(info.Mode).Perm()
	chown := func(path string) error { return os.Chown(path, int(info.Uid), int(info.Gid)) }
	if err := replaceFile(c.path(previousConfigFile), []byte(previous), mode, chown); err != nil {
		return err
	}
	c.app.Printf("The earlier settings, with any comments, are in %s.\n", c.path(previousConfigFile))
	return replaceFile(path, []byte(top+text), mode, chown)
}

// noteRestart records which settings need a restart. It includes those of earlier runs if the node
// has not restarted since.
func (c *settingsChange) noteRestart(ctx context.Context, record *setupRecord) {
	status, err := ownStatus(ctx, c.cfg)
	record.BootEpoch = c.record.BootEpoch
	if err == nil {
		record.BootEpoch = status.GetBootEpoch()
	}
	if record.BootEpoch == c.record.BootEpoch {
		c.needsRestart = append(c.needsRestart, c.record.NeedsRestart...)
	}
	if status.GetVersion() != node.BuildVersion() { // another release may refuse what this one has checked
		c.needsRestart = append(c.needsRestart, c.changed...)
	}
	slices.Sort(c.needsRestart)
	c.needsRestart = slices.Compact(c.needsRestart)
	record.NeedsRestart = c.needsRestart
}

func ownStatus(ctx context.Context, cfg *node.Config) (*clusterpb.StatusResponse, error) {
	self, err := node.DialSelf(cfg)
	if err != nil {
		return nil, err
	}
	defer self.Close()
	return self.Status(ctx)
}

func (s *setup) reloadNode(ctx context.Context) error {
	if !isService(UnitDirs(), s.path(setupConfigFile)) {
		s.app.Printf("The package's unit does not run this node. Send it SIGHUP, so that it reads its settings again.\n")
		return nil
	}
	if err := s.runCommand(ctx, "systemctl reload cadastre"); err != nil {
		return fmt.Errorf("the settings are written, but the reload failed: %w; do not restart the node: "+
			"correct what \"journalctl -u cadastre\" shows, and apply the file again", err)
	}
	return nil
}

// describe says what a run did to a node that existed.
func (s *setup) describe(c comparison) (text string) {
	list := func(title string, lines []string) {
		if len(lines) > 0 {
			text += title + "\n  " + strings.Join(lines, "\n  ") + "\n"
		}
	}
	list("Changed on "+s.node+":", c.changed)
	if s.apply == nil {
		list("The node keeps its own settings. To take those of the file, add --apply:", c.differences)
	} else {
		list("Kept as the node has them:", c.differences)
	}
	list("These need a restart. Run \"sudo systemctl restart cadastre\" on one node at a time:", c.needsRestart)
	if slices.Contains(c.needsRestart, "backup.folder") {
		text += s.backupNote()
	}
	if text == "" && s.join == nil {
		return "This machine has the node already, with the values that the file sets.\n"
	}
	return text
}
