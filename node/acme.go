package node

import (
	"context"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"fmt"
	"net/url"
	"path/filepath"
	"slices"
	"strings"

	"cadastre/cluster/acme"
	"cadastre/cluster/clusterpb"
	"cadastre/internal/smallfile"
	"cadastre/internal/textfile"
	"cadastre/registry"
)

// ACMEConfig names the CA from which the web services get their certificates.
type ACMEConfig struct {
	Directory    string `toml:"directory,omitempty" doc:"This is the HTTPS URL of the CA's ACME directory. Use the same on all nodes. Without it, ACME is off."`
	AgreeToTerms bool   `toml:"agree_to_terms,omitempty" doc:"This must be true, and says that you accept the CA's terms of service."`
	Email        string `toml:"email,omitempty" doc:"The CA gets this contact address when the account is created."`
	CAFile       string `toml:"ca_file,omitempty" is:"file" omitted:"the system's CAs" doc:"This PEM file has the CAs that verify the ACME server itself."`
	EABKeyID     string `toml:"eab_key_id,omitempty" doc:"This is the key identifier from a CA that requires an external account binding."`
	EABKeyFile   string `toml:"eab_key_file,omitempty" is:"file" doc:"This file has the HMAC key for eab_key_id, in base64url. Set both or neither."`
}

func (c *ACMEConfig) validate() error {
	directory, err := url.Parse(c.Directory)
	switch {
	case *c == ACMEConfig{}:
		return nil
	case err != nil || directory.Scheme != "https" || directory.Hostname() == "":
		return errors.New(`key "acme.directory": give the URL of the CA's ACME directory, which begins with https://`)
	case !c.AgreeToTerms:
		return errors.New(`key "acme.agree_to_terms": read the CA's terms of service, and set it to true if you accept them`)
	case (c.EABKeyID == "") != (c.EABKeyFile == ""):
		return errors.New(`keys "acme.eab_key_id" and "acme.eab_key_file" must be set together`)
	case c.Email == "":
		return nil
	}
	address, err := registry.ParseTypedMailAddress(c.Email)
	if err != nil {
		return fmt.Errorf(`key "acme.email": %w`, err)
	}
	c.Email = address
	return nil
}

// read returns the settings with the contents of their files.
func (c *ACMEConfig) read() (acme.Config, error) {
	cfg := acme.Config{Directory: c.Directory, Email: c.Email, BindingID: c.EABKeyID}
	if c.CAFile != "" {
		content, err := smallfile.Read(c.CAFile)
		if err != nil {
			return cfg, fmt.Errorf(`key "acme.ca_file": %w`, err)
		}
		if cfg.Roots = x509.NewCertPool(); !cfg.Roots.AppendCertsFromPEM(content) {
			return cfg, fmt.Errorf(`key "acme.ca_file": %s has no certificate in PEM form`, c.CAFile)
		}
	}
	if c.EABKeyFile != "" {
		text, err := textfile.ReadFile(c.EABKeyFile)
		if err != nil {
			return cfg, fmt.Errorf(`key "acme.eab_key_file": %w`, err)
		}
		cfg.BindingKey = strings.TrimRight(strings.TrimSpace(text), "=")
		if key, err := base64.RawURLEncoding.DecodeString(cfg.BindingKey); err != nil || len(key) == 0 {
			return cfg, fmt.Errorf(`key "acme.eab_key_file": %s must hold only the key, in base64url`, c.EABKeyFile)
		}
	}
	return cfg, nil
}

// hasPublicHost reports whether a CA could certify the service's host name.
func (s *webService) hasPublicHost() bool {
	return strings.Contains(s.host, ".") && !strings.HasSuffix(s.host, ".localhost")
}

// acmeWarnings returns warnings about settings with which [acme] may not do what the operator
// expects.
func (c *Config) acmeWarnings() (warnings []string) {
	if c.ACME.Directory == "" {
		return nil
	}
	services := c.webServices()
	for _, s := range services {
		if s.cert != "" {
			warnings = append(warnings, fmt.Sprintf(`key "%s.tls_cert": ACME does not renew this file; remove the key to use ACME`, s.name))
		} else if !s.hasPublicHost() {
			warnings = append(warnings, fmt.Sprintf(`key "%s.base_url": without a public host name here, the service gets no certificate by ACME`, s.name))
		}
	}
	if !slices.ContainsFunc(services, func(s webService) bool { return strings.HasSuffix(s.address, ":443") }) {
		warnings = append(warnings, `table "acme": the CA connects to port 443, on which no service listens; move one there, or forward the port`)
	}
	return warnings
}

func (n *node) openACME() error {
	if n.cfg.ACME.Directory == "" {
		return nil
	}
	cfg, err := n.cfg.ACME.read()
	if err != nil {
		return err
	}
	cfg.NodeID, cfg.Dir, cfg.Log = n.cfg.NodeID, filepath.Join(n.cfg.DataDir, "acme"), n.logger.With("part", "acme")
	cfg.Ask = func(ctx context.Context, req *clusterpb.PublicCertificateRequest) []*clusterpb.PublicCertificateResponse {
		others := slices.DeleteFunc(n.memberIDs(), func(id string) bool { return id == n.cfg.NodeID })
		return n.peers.PublicCertificates(ctx, others, req)
	}
	for _, s := range n.cfg.webServices() {
		if !s.hasPublicHost() {
			continue
		}
		cfg.ServedHosts = append(cfg.ServedHosts, s.host)
		if s.cert == "" {
			cfg.Hosts = append(cfg.Hosts, s.host)
		}
	}
	for _, warning := range n.cfg.acmeWarnings() {
		cfg.Log.Warn("check the settings of ACME", "reason", warning)
	}
	n.acme = acme.New(cfg)
	return nil
}

func (n *node) runACME(ctx context.Context) error {
	n.keepAt(ctx, "acme", n.acme.Run)
	return nil
}

func (n *node) publicCertificate(req *clusterpb.PublicCertificateRequest) (*clusterpb.PublicCertificateResponse, error) {
	if n.acme == nil {
		return &clusterpb.PublicCertificateResponse{}, nil
	}
	return n.acme.Answer(req)
}
