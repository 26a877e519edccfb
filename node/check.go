package node

import (
	"crypto/x509"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"time"

	"cadastre/outbox/mail"
	"cadastre/query/texts"
	"cadastre/registry"
	"cadastre/zone/keystore"
)

// certificateNotice is how long before the end of a certificate it is time to renew it.
const certificateNotice = 30 * 24 * time.Hour

// Checked is the result of checking a configuration without starting the node.
type Checked struct {
	// Running is set if a node runs on the data directory now.
	Running bool `json:"running"`
	// Errors are problems that keep the node from starting. Odd are warnings.
	Errors []string `json:"errors"`
	Odd    []string `json:"odd"`
}

// Check reports whether a node would start with the configuration. It keeps no port open and does
// not change the data directory, so it can be used while the node is running.
func Check(cfg *Config) *Checked {
	c := &Checked{Errors: []string{}, Odd: []string{}}
	n := nodeToCheck(cfg)
	if err := n.loadIdentity(); err != nil {
		c.fail(err)
	} else {
		c.checkCertificate("tls.cert", n.creds.Certificate())
	}
	if c.checkData(cfg) && n.creds != nil {
		c.checkState(&node{cfg: cfg, creds: n.creds})
	}
	c.checkKeys(cfg)
	c.checkSettings(n)
	return c
}

func (c *Checked) checkSettings(n *node) {
	cfg := n.cfg
	c.checkMail(cfg)
	if _, err := cfg.Backup.storage(); err != nil {
		c.note("no backup can be sent: %v", err)
	}
	if err := cfg.Escrow.checkKeys(); err != nil {
		c.note("table %q: no deposit can be sent: %v", "escrow", err)
	}
	c.checkServices(n)
	c.checkPorts(cfg, findUnit(cfg.file))
	c.checkAddresses(cfg)
}

// CheckElsewhere is the part of Check that can run on another machine. It checks the node's ports
// against each other, and the logo and texts of the site unless one of them has an absolute path.
// Relative paths are resolved against dir.
func CheckElsewhere(cfg *Config, dir string) error {
	if err := cfg.checkOwnPorts(); err != nil || filepath.IsAbs(cfg.Portal.Logo) || filepath.IsAbs(cfg.Portal.TextDir) {
		return err
	}
	look := cfg.Portal.look()
	for _, path := range []*string{&look.LogoFile, &look.TextDir} {
		if *path != "" {
			*path = filepath.Join(dir, *path)
		}
	}
	return look.Check()
}

func (c *Checked) fail(err error) {
	if err != nil && !slices.Contains(c.Errors, err.Error()) {
		c.Errors = append(c.Errors, err.Error())
	}
}

func (c *Checked) note(format string, args ...any) {
	c.Odd = append(c.Odd, fmt.Sprintf(format, args...))
}

func (c *Checked) checkCertificate(key string, cert *x509.Certificate) {
	switch left := time.Until(cert.NotAfter); {
	case left <= 0:
		c.note("key %q: the certificate expired on %s, so that nobody connects", key, cert.NotAfter.UTC().Format(time.DateOnly))
	case left < certificateNotice:
		c.note("key %q: the certificate expires on %s", key, cert.NotAfter.UTC().Format(time.DateOnly))
	}
}

func (c *Checked) checkKeys(cfg *Config) {
	if cfg.sealFile() == "" {
		c.note("the node has no seal key (key %q): it can vote, but not keep the keys of signed zones", "keys.seal_file")
	} else if _, err := keystore.Open(cfg.KeysDir(), cfg.sealFile()); err != nil {
		c.fail(fmt.Errorf("key %q: %w", "keys.seal_file", err))
	}
	if cfg.Keys.PKCS11.Module == "" {
		return
	}
	if !keystore.HasTokens {
		c.fail(fmt.Errorf("key %q: this program was built without cgo and cannot use an HSM", "keys.pkcs11"))
	}
	// Only check that the files exist: a login to the HSM could use up one of few tries.
	for _, path := range []string{cfg.Keys.PKCS11.Module, cfg.Keys.PKCS11.PINFile} {
		if _, err := os.Stat(path); err != nil {
			c.fail(fmt.Errorf("key %q: %w", "keys.pkcs11", err))
		}
	}
}

// checkMail only warns, because templates can be added while the node runs.
func (c *Checked) checkMail(cfg *Config) {
	if !cfg.Mail.isOn() {
		return
	}
	if err := mail.CheckTemplates(cfg.Mail.TemplateDir, cfg.Mail.Language); err != nil {
		c.note("table %q: %v", "mail", err)
	}
	if site := (texts.Locale{Language: cfg.Portal.look().UsualLanguage()}); cfg.Mail.Language == "" && site.Language != "" && !site.IsEnglish() {
		c.note("key %q: the site is in %q, but reminders are in English unless a TLD's policy names a language; set this key too", "mail.language", site.Language)
	}
}

// checkServices builds the services as the start does, which needs the node's identity.
func (c *Checked) checkServices(n *node) {
	if n.creds == nil {
		return
	}
	if n.cfg.Gossip.Listen != "" {
		c.fail(n.buildGossip(registry.RoleReplica.String(), func() uint64 { return 0 }))
	}
	for _, step := range n.serviceSteps() {
		c.fail(step())
	}
	for _, files := range n.certificates {
		c.checkCertificate(files.service+".tls_cert", files.loaded.Leaf)
	}
	c.Odd = append(c.Odd, n.cfg.acmeWarnings()...)
	if n.acme == nil {
		return
	}
	for _, state := range n.acme.States() {
		if state.Problem != "" {
			c.note("table %q: the latest order for %s failed: %q", "acme", state.Host, state.Problem)
		}
	}
}

// checkAddresses warns of addresses and paths that work, but are unwise.
func (c *Checked) checkAddresses(cfg *Config) {
	if host, _, _ := net.SplitHostPort(cfg.advertisedRaft()); net.ParseIP(host).IsLoopback() {
		c.note("key %q: %s is a loopback address, so nodes on other machines cannot join", "raft.advertise", cfg.advertisedRaft())
	}
	if host, _, _ := net.SplitHostPort(cfg.Metrics.Listen); cfg.Metrics.Profiles && cfg.Metrics.Listen != "" && !net.ParseIP(host).IsLoopback() {
		c.note("key %q: anyone who can reach %s can run profiles, which slow this node down", "metrics.profiles", cfg.Metrics.Listen)
	}
	if filepath.Dir(cfg.Keys.SealFile) == cfg.DataDir || filepath.Dir(cfg.Keys.SealFile) == cfg.KeysDir() {
		c.note("key %q: the key-encryption key is stored beside the keys that it encrypts; move it out of the data directory", "keys.seal_file")
	}
}
