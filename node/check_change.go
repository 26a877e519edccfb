package node

import (
	"errors"
	"log/slog"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"cadastre/escrow/courier"
	"cadastre/internal/sftplogin"
	"cadastre/internal/tomlfile"
	"cadastre/raftnode"
)

// CheckSettings is like Check, but skips the data and the seal key, which a reload does not read.
func CheckSettings(cfg *Config) *Checked {
	c := &Checked{Errors: []string{}, Odd: []string{}}
	n := nodeToCheck(cfg)
	c.fail(n.loadIdentity())
	unlock, err := lockDataDir(cfg)
	if err == nil {
		unlock()
	}
	c.Running = err != nil
	c.checkSettings(n)
	return c
}

func nodeToCheck(cfg *Config) *node {
	published := &raftnode.Subscription{Published: make(chan struct{})}
	return &node{cfg: cfg, logger: slog.New(slog.DiscardHandler), published: published}
}

// Changed returns the configuration that would result if its file had the given settings. A
// relative path that is a key of staged is replaced by the value for that key, so that new files
// can be checked before they are in place.
func (c *Config) Changed(settings tomlfile.Settings, staged map[string]string) (*Config, error) {
	next, err := ConfigOf(settings)
	if err != nil {
		return nil, err
	}
	eachText(reflect.ValueOf(next).Elem(), "", func(_ string, tag reflect.StructTag, text *string) {
		if tag.Get("is") == "file" && staged[*text] != "" {
			*text = staged[*text]
		}
	})
	next.file = c.file
	next.resolvePaths(filepath.Dir(c.file))
	return next, nil
}

// Files returns the files and directories that the configuration names, by key.
func (c *Config) Files() map[string][]string {
	files := map[string][]string{}
	eachText(reflect.ValueOf(c).Elem(), "", func(key string, tag reflect.StructTag, text *string) {
		if tag.Get("is") == "file" && *text != "" {
			files[key] = append(files[key], *text)
		}
	})
	return files
}

// NeedsRestart returns the keys that differ in next and that a reload cannot apply. newFiles are
// the keys that name a file with new content.
func (c *Config) NeedsRestart(next *Config, newFiles []string) []string {
	running := *c
	_, keys := takeOver(reflect.ValueOf(&running).Elem(), reflect.ValueOf(next).Elem(), "", false)
	for _, key := range newFiles {
		if !isReadAgain(key) {
			keys = append(keys, key)
		}
	}
	return keys
}

// isReadAgain reports whether the file of a key is read at each use or reload.
func isReadAgain(key string) bool {
	return strings.HasSuffix(key, ".tls_cert") || strings.HasSuffix(key, ".tls_key") ||
		slices.Contains([]string{"dns.tsig.secret_file", "mail.password_file", "mail.template_dir", "backup.login_file"}, key)
}

// DSALogins returns the keys of the configuration whose files hold a DSA login for SFTP.
func (c *Config) DSALogins() (keys []string) {
	if _, err := c.Backup.storage(); errors.Is(err, sftplogin.ErrDSA) {
		keys = append(keys, "backup.login_file")
	}
	if _, err := courier.ReadSSHKey(c.Escrow.SSHKeyFile); errors.Is(err, sftplogin.ErrDSA) {
		keys = append(keys, "escrow.ssh_key_file")
	}
	return keys
}
