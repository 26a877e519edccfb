package nodecmd

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"cadastre/backup/offsite"
	"cadastre/internal/durable"
	"cadastre/internal/tomlfile"
	"cadastre/node"
)

const (
	// nodeFilesDir is the directory for the files that cannot come back under their own names: those
	// with an absolute path, and those below a dot.
	nodeFilesDir = "node-files"
	loginKey     = "node.backup.login_file"
)

// takeAppliedFiles takes each attachment from a voter that has not edited it. If there is no such
// voter, the version in the recovery file is kept. If that is missing too, an edited version is
// taken.
func (r *recoveredFile) takeAppliedFiles(applied *offsite.Applied) {
	maps.Copy(r.appliedHashes, applied.Files)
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

// moveHiddenFiles moves what the copies would write below a dot into nodeFilesDir, so that a node
// cannot plant a file such as .ssh/config on the workstation. A directory moves as a whole. Names
// that the recovery file or the working directory already has are the operator's own, and stay.
func (r *recoveredFile) moveHiddenFiles(ofRecoveryFile map[string][]byte) {
	login, _ := r.settings[loginKey].(string)
	names := slices.Concat(slices.Collect(maps.Keys(r.attachments)), r.directories(), []string{login})
	for _, name := range names {
		_, isOwn := ofRecoveryFile[name]
		if isHidden(name) && !isOwn && !r.hasLocal(name) {
			r.hidden = append(r.hidden, filepath.Clean(name))
		}
	}
	for _, value := range r.settings.Table("node") {
		for _, text := range textsOf(value) {
			if slices.ContainsFunc(r.hidden, func(name string) bool { return isWithin(name, text) }) {
				r.hidden = append(r.hidden, filepath.Clean(text))
			}
		}
	}
	r.attachments = withKeys(r.attachments, r.placeOf)
	r.appliedHashes = withKeys(r.appliedHashes, r.placeOf)
	r.renameHiddenFiles()
}

// isHidden reports whether a part of a relative path outside nodeFilesDir begins with a dot.
func isHidden(name string) bool {
	name = filepath.Clean(name)
	return name != "." && filepath.IsLocal(name) && !isWithin(name, nodeFilesDir) && strings.Contains("/"+name, "/.")
}

// renameHiddenFiles makes the settings name the hidden files at their new places.
func (r *recoveredFile) renameHiddenFiles() {
	for key, value := range r.settings.Table("node") {
		r.settings["node."+key] = withTexts(value, func(text string) string {
			if !slices.Contains(r.hidden, filepath.Clean(text)) {
				return text
			}
			return r.placeOf(text)
		})
	}
}

// placeOf returns the name under which a file of the old registry comes back.
func (r *recoveredFile) placeOf(name string) string {
	if slices.ContainsFunc(r.hidden, func(hidden string) bool { return isWithin(filepath.Clean(name), hidden) }) {
		return filepath.Join(nodeFilesDir, name)
	}
	return attachmentName(name)
}

func attachmentName(path string) string {
	if filepath.IsAbs(path) {
		return filepath.Join(nodeFilesDir, path)
	}
	return path
}

// directories returns those that the settings name beside registry.toml. They must exist even if
// they have no file.
func (r *recoveredFile) directories() (names []string) {
	for _, key := range []string{"node.mail.template_dir", "node.portal.text_dir"} {
		if name, _ := r.settings[key].(string); filepath.IsLocal(name) {
			names = append(names, filepath.Clean(name))
		}
	}
	return names
}

func (r *recoveredFile) hasLocal(name string) bool {
	_, err := os.Lstat(r.path(name))
	return err == nil
}

// overridesFile reports whether the directory has an attachment with other content than the registry had.
func (r *recoveredFile) overridesFile(name string) bool {
	local, err := os.ReadFile(r.path(name))
	return err == nil && !slices.Equal(local, r.attachments[name]) && contentHash(local) != r.appliedHashes[name]
}

// isOutdated reports whether the nodes would get another version of an attachment than the one that
// was last applied, because no copy has that one.
func (r *recoveredFile) isOutdated(name string) bool {
	content, err := os.ReadFile(r.path(name))
	if err != nil {
		content = r.attachments[name]
	}
	hash, isKnown := r.appliedHashes[name]
	return isKnown && contentHash(content) != hash
}

// missingAttachments returns the names of the attachments that the working directory lacks. Only
// these are written.
func (r *recoveredFile) missingAttachments() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(r.attachments)), r.hasLocal)
}

func (r *recoveredFile) writeAttachments() error {
	for _, name := range r.missingAttachments() {
		if err := os.MkdirAll(filepath.Dir(r.path(name)), 0o700); err != nil {
			return err
		}
		if err := durable.WriteFile(r.path(name), r.attachments[name], 0o600); err != nil {
			return err
		}
	}
	for _, name := range slices.DeleteFunc(r.directories(), r.hasLocal) {
		if err := os.MkdirAll(r.path(name), 0o700); err != nil {
			return err
		}
	}
	return nil
}

// withAttachmentNames returns a copy of a setting's value in which the absolute paths of the given
// files, and of their directories, are replaced by their attachment names. It also returns the
// files that the value names.
func withAttachmentNames(key string, value any, files map[string][]byte) (renamed any, names []string) {
	if node.KeepsFilesOf(key) {
		return value, nil
	}
	renamed = withTexts(value, func(text string) string {
		before := len(names)
		for name := range files {
			if isWithin(name, text) {
				names = append(names, name)
			}
		}
		if len(names) == before {
			return text
		}
		return attachmentName(text)
	})
	return renamed, names
}

// withTexts returns a copy of a setting's value in which each string, also in lists and tables, has
// passed through change.
func withTexts(value any, change func(string) string) any {
	switch value := value.(type) {
	case []any:
		list := make([]any, len(value))
		for i := range value {
			list[i] = withTexts(value[i], change)
		}
		return list
	case map[string]any:
		table := map[string]any{}
		for _, key := range tomlfile.Settings(value).Keys() {
			table[key] = withTexts(value[key], change)
		}
		return table
	case string:
		return change(value)
	default:
		return value
	}
}

func textsOf(value any) (texts []string) {
	withTexts(value, func(text string) string {
		texts = append(texts, text)
		return text
	})
	return texts
}

func withKeys[V any](values map[string]V, change func(string) string) map[string]V {
	changed := map[string]V{}
	for key, value := range values {
		changed[change(key)] = value
	}
	return changed
}
