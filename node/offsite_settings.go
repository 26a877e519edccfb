package node

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"cadastre/backup/offsite"
	"cadastre/internal/textfile"
	"cadastre/internal/tomlfile"
)

// maxSettingsBytes bounds the total size of the files that are backed up with the settings. Setup
// has the same limit on what it copies to a node.
const maxSettingsBytes = 16 << 20

// SetupRecordFile is the name of a file beside the configuration. It records what setup last asked
// of the node.
const SetupRecordFile = "setup.json"

// unsentFiles lists the configuration keys and tables whose files are left out of backups: the
// node's own secrets, and the files that it writes.
var unsentFiles = []string{
	"data_dir", "tls", "gossip", "keys", "backup.folder", "escrow.dir", "mail.dir", "dns.dnstap_socket",
}

// KeepsFilesOf reports whether the files that a key names stay out of the backups.
func KeepsFilesOf(key string) bool {
	table, _, _ := strings.Cut(key, ".")
	return slices.Contains(unsentFiles, key) || slices.Contains(unsentFiles, table)
}

// settingsReader reads a node's configuration, with the files that it names, for its backups.
type settingsReader struct {
	file string
	last offsite.Settings
}

func newSettingsReader(file string) *settingsReader {
	r := &settingsReader{file: file}
	r.read()
	return r
}

// read reads the settings again. While the file has a mistake, it returns the last good settings.
func (r *settingsReader) read() offsite.Settings {
	text, err := textfile.ReadFile(r.file)
	if err != nil {
		return r.last
	}
	settings, err := tomlfile.ParseSettings(text)
	if err != nil {
		return r.last
	}
	cfg, err := ConfigOf(settings)
	if err != nil {
		return r.last
	}
	r.last = offsite.Settings{TOML: text, Files: map[string][]byte{}, Applied: r.readApplied()}
	room := int64(maxSettingsBytes)
	eachText(reflect.ValueOf(cfg).Elem(), "", func(key string, tag reflect.StructTag, name *string) {
		if tag.Get("is") != "file" || *name == "" || KeepsFilesOf(key) {
			return
		}
		if err := r.add(cfg, filepath.Clean(*name), &room); err != nil {
			r.last.LeftOut = append(r.last.LeftOut, fmt.Sprintf("%s: %v", key, err))
		}
	})
	return r.last
}

// readApplied returns nil unless setup has recorded the registry's file.
func (r *settingsReader) readApplied() *offsite.Applied {
	content, err := os.ReadFile(r.path(SetupRecordFile))
	if err != nil {
		return nil
	}
	applied := &offsite.Applied{}
	if json.Unmarshal(content, applied) != nil || applied.Registry == "" {
		return nil
	}
	return applied
}

func (r *settingsReader) path(name string) string {
	if filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(filepath.Dir(r.file), name)
}

// add adds a file, or all files below a directory.
func (r *settingsReader) add(cfg *Config, name string, room *int64) error {
	info, err := os.Stat(r.path(name))
	if err != nil {
		return err
	}
	if r.isOwnSecret(cfg, info) {
		return fmt.Errorf("%s is a secret of the node itself", name)
	}
	size := info.Size() + int64(len(name)) // so that a loop of links ends too
	if size > *room {
		return fmt.Errorf("only %d MiB of files are sent", maxSettingsBytes>>20)
	}
	*room -= size
	if info.Mode().IsRegular() {
		content, err := os.ReadFile(r.path(name))
		if err == nil {
			r.last.Files[name] = content
		}
		return err
	}
	entries, err := os.ReadDir(r.path(name))
	for _, entry := range entries {
		if !strings.HasPrefix(entry.Name(), ".") {
			err = errors.Join(err, r.add(cfg, filepath.Join(name, entry.Name()), room))
		}
	}
	return err
}

// isOwnSecret reports whether file is the node's TLS key, seal key or PIN file, even if another
// configuration key names it.
func (r *settingsReader) isOwnSecret(cfg *Config, file fs.FileInfo) bool {
	return slices.ContainsFunc([]string{cfg.TLS.Key, cfg.Keys.SealFile, cfg.Keys.PKCS11.PINFile}, func(name string) bool {
		secret, err := os.Stat(r.path(name))
		return name != "" && err == nil && os.SameFile(secret, file)
	})
}
