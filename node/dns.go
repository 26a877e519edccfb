package node

import (
	"cmp"
	"crypto/tls"
	"encoding/base64"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"strings"

	"cadastre/dnsedge"
	"cadastre/internal/textfile"
	"cadastre/store"
)

// maxSecretFileOctets bounds the file of a TSIG secret; the longest that makes sense takes a tenth of it.
const maxSecretFileOctets = 4096

// TSIGConfig is a secret shared with secondaries (RFC 8945). It belongs to the node rather than to the replicated state,
// so that secrets are in no log and no backup; nodes that serve the same secondary get the same file.
type TSIGConfig struct {
	Name       string `toml:"name" omitted:"required" doc:"This is the name of the key. The secondary must use the same name."`
	Algorithm  string `toml:"algorithm" omitted:"hmac-sha256" range:"hmac-sha256, hmac-sha384, hmac-sha512" doc:"The key uses this algorithm."`
	SecretFile string `toml:"secret_file" is:"file" omitted:"required" doc:"This file has the secret in base64, as \"openssl rand -base64 32\" writes it. Nodes that serve the same secondary need the same secret."`
}

// TransferConfig admits zone transfers; without any nobody may copy zones. All that is named must hold.
type TransferConfig struct {
	Zones []string       `toml:"zones,omitempty" omitted:"all TLDs" doc:"The entry allows transfers of these TLDs."`
	From  []netip.Prefix `toml:"from,omitempty" omitted:"any address" doc:"The client must be in one of these networks, such as 192.0.2.0/24. An entry needs from, key or both."`
	Key   string         `toml:"key,omitempty" doc:"The client must sign its request with the TSIG key of this name."`
	TLS   bool           `toml:"tls,omitempty" doc:"If true, the client must connect over TLS (RFC 9103)."`
}

// SecondaryConfig is a name server that copies zones from this node and is told of new serials.
type SecondaryConfig struct {
	Name    string                `toml:"name" omitted:"required" doc:"Metrics and the log use this name for the secondary."`
	Address netip.AddrPort        `toml:"address" omitted:"required" doc:"The secondary listens at this IP address and port."`
	Zones   []string              `toml:"zones,omitempty" omitted:"all TLDs" doc:"The secondary serves these TLDs."`
	Key     string                `toml:"key,omitempty" doc:"The node signs its NOTIFY messages and serial queries with the TSIG key of this name."`
	Role    dnsedge.SecondaryRole `toml:"role,omitempty" range:"validator, signer" omitted:"an ordinary secondary" doc:"A validator checks each update before the public servers get it, so it is urgent if it stays behind. A signer has serials of its own, so it counts as current once it has acknowledged the NOTIFY and answers for the zone."`
	Source  netip.Addr            `toml:"source,omitempty" omitted:"chosen by the system" doc:"The node sends its NOTIFY messages and serial queries from this IP address. Set it to the address at which the secondary knows its primary, if the machine has several."`
}

func (c *DNSConfig) validate() error {
	for _, address := range c.Advertise {
		if !address.IsValid() || address.IsUnspecified() {
			return errors.New(`key "dns.advertise": give the IP addresses at which resolvers reach the node`)
		}
	}
	if c.Workers < 0 {
		return errors.New(`key "dns.workers" must not be negative`)
	}
	if len(c.ListenTLS) > 0 && (c.TLSCert == "" || c.TLSKey == "") {
		return errors.New(`keys "dns.tls_cert" and "dns.tls_key" are required while "dns.tls_listen" is set`)
	}
	for _, k := range c.TSIG {
		if k.Name == "" || k.SecretFile == "" {
			return errors.New(`each of "dns.tsig" needs "name" and "secret_file"`)
		}
	}
	for _, t := range c.Transfers {
		if len(t.From) == 0 && t.Key == "" {
			return errors.New(`each of "dns.transfer" needs "from" or "key": it would admit everyone`)
		}
	}
	for _, s := range c.Secondaries {
		if s.Role != "" && s.Role != dnsedge.RoleValidator && s.Role != dnsedge.RoleSigner {
			return fmt.Errorf(`"dns.secondary" %q: "role" is %q: give "validator" or "signer", or leave it out`, s.Name, s.Role)
		}
		if s.Name == "" || !s.Address.IsValid() || s.Address.Port() == 0 {
			return errors.New(`each of "dns.secondary" needs "name", and "address" as IP address and port`)
		}
		if s.Source.IsValid() && s.Source.Unmap().Is4() != s.Address.Addr().Unmap().Is4() {
			return fmt.Errorf(`"dns.secondary" %q: "address" and "source" must both be IPv4 or both IPv6`, s.Name)
		}
	}
	return nil
}

// transferConfig reads the keys and says who may copy zones.
func transferConfig(c *DNSConfig, st *store.Store) (*dnsedge.TransferConfig, error) {
	out := &dnsedge.TransferConfig{Source: &zoneTransferSource{store: st}, MaxTransfers: c.MaxTransfers, MaxTransfersPerClient: c.MaxTransfersPerClient}
	for _, k := range c.TSIG {
		secret, err := readSecret(k.SecretFile)
		if err != nil {
			return nil, fmt.Errorf("TSIG key %q: %w", k.Name, err)
		}
		out.Keys = append(out.Keys, dnsedge.TSIGKey{Name: k.Name, Algorithm: cmp.Or(k.Algorithm, "hmac-sha256"), Secret: secret})
	}
	for _, t := range c.Transfers {
		out.Allow = append(out.Allow, dnsedge.TransferRule{Zones: t.Zones, From: t.From, Key: t.Key, TLSOnly: t.TLS})
	}
	for _, s := range c.Secondaries {
		out.Secondaries = append(out.Secondaries, dnsedge.Secondary{Name: s.Name, Address: s.Address, Zones: s.Zones, Key: s.Key, Source: s.Source, Role: s.Role})
	}
	return out, nil
}

// readSecret reads a secret in base64. No error shows any of it.
func readSecret(path string) ([]byte, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, fmt.Errorf("read the secret: %w", err)
	}
	if info.Size() > maxSecretFileOctets {
		return nil, fmt.Errorf("read the secret: %s has more than %d bytes", path, maxSecretFileOctets)
	}
	text, err := textfile.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("read the secret: %w", err)
	}
	secret, err := base64.StdEncoding.DecodeString(strings.TrimSpace(text))
	if err != nil {
		return nil, fmt.Errorf("read the secret: %s does not hold base64", path)
	}
	return secret, nil
}

// newDNS makes the DNS edge.
func (n *node) newDNS() (*dnsedge.Server, error) {
	c := &n.cfg.DNS
	transfers, err := transferConfig(c, n.store)
	if err != nil {
		return nil, err
	}
	secrets, err := readCookieSecrets(c.CookieSecretFile)
	if err != nil {
		return nil, err
	}
	source := &zoneSource{store: n.store, watchDisk: n.raft.WatchDisk}
	cfg := dnsedge.Config{
		Identity: dnsedge.Identity{NSID: c.NSID, Version: c.Version}, CookieSecrets: secrets, RateLimit: c.limit(), Proxies: c.Proxies,
		Tap: dnsedge.TapConfig{Socket: c.TapSocket}, MaxTCPConns: n.cfg.DerivePortLimits().DNS,
		Listen: c.Listen, ListenTLS: c.ListenTLS, Workers: c.Workers, PinWorkers: c.PinWorkers, Source: source, Save: n.saveConfig(source),
		Published: n.published.Published, Transfers: transfers, ChildNotified: n.notices.Add, Logger: n.logger.With("service", "dns"),
	}
	if len(c.ListenTLS) > 0 {
		getCertificate, err := n.ownCertificate("dns", c.TLSCert, c.TLSKey)
		if err != nil {
			return nil, err
		}
		// RFC 9103 section 7.1 wants TLS 1.3 and names the protocol.
		cfg.TLS = &tls.Config{GetCertificate: getCertificate, MinVersion: tls.VersionTLS13, NextProtos: []string{"dot"}}
	}
	return dnsedge.New(cfg)
}
