package node

import (
	"crypto/x509"
	"fmt"
	"net/netip"

	"cadastre/internal/smallfile"
	"cadastre/outbox/webhook"
	"cadastre/registry"
	"cadastre/store"
)

// WebhooksConfig says how this node sends webhooks.
type WebhooksConfig struct {
	Off           bool     `toml:"off" doc:"If true, this node never sends webhooks. Set it on nodes that cannot reach the receivers."`
	AllowNetworks []string `toml:"allow_networks" doc:"Webhooks may connect to these private, loopback or link-local networks, such as \"10.1.2.0/24\". Registrars' webhooks may too, so list no more than the receivers."`
	CAFile        string   `toml:"ca_file" is:"file" doc:"This PEM file has CAs that are trusted for receivers, in addition to those of the system."`
	KeyFile       string   `toml:"key_file" is:"file" doc:"New signing secrets depend on this file of at least 32 random bytes, so that they cannot be computed from the log or a backup. It must be the same on all nodes."`
}

func (c *WebhooksConfig) validate() error {
	_, err := c.networks()
	return err
}

func (c *WebhooksConfig) networks() (networks []netip.Prefix, _ error) {
	for _, text := range c.AllowNetworks {
		network, err := netip.ParsePrefix(text)
		if err != nil {
			return nil, fmt.Errorf(`key "webhooks.allow_networks": %q is not a network such as 10.1.2.0/24`, text)
		}
		networks = append(networks, network)
	}
	return networks, nil
}

// read returns the settings with the content of their files.
func (c *WebhooksConfig) read() (cfg webhook.Config, err error) {
	if cfg.Allowed, err = c.networks(); err != nil {
		return cfg, err
	}
	if c.KeyFile != "" {
		if cfg.Key, err = webhook.ReadKey(c.KeyFile); err != nil {
			return cfg, fmt.Errorf(`key "webhooks.key_file": %w`, err)
		}
	}
	if c.CAFile == "" {
		return cfg, nil
	}
	pem, err := smallfile.Read(c.CAFile)
	if err != nil {
		return cfg, fmt.Errorf(`key "webhooks.ca_file": %w`, err)
	}
	if cfg.Roots, err = x509.SystemCertPool(); err != nil {
		cfg.Roots = x509.NewCertPool()
	}
	if !cfg.Roots.AppendCertsFromPEM(pem) {
		return cfg, fmt.Errorf(`key "webhooks.ca_file": %s has no certificate in PEM form`, c.CAFile)
	}
	return cfg, nil
}

func (n *node) startWebhooks(s *stage) {
	if !n.cfg.Webhooks.Off {
		n.startOutboxJob(s, webhook.Job(n.outboxSender(), n.webhooks, n.panics))
	}
}

func lacksWebhookSender(tx *store.ReadTx) bool {
	return !tx.LeaderNow().Before(tx.OutboxLease(registry.WebhooksJob).Until) && webhook.Wanted(tx)
}
