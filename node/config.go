package node

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"cadastre/internal/tomlfile"
	"cadastre/raftnode"
	"cadastre/registry"
)

// Config is the configuration of one node. Whatever decides behaviour cluster-wide, such as the
// policy of a TLD, is replicated state and not here. File names are relative to the directory of
// the configuration file. Every listen address may be "" to switch the service off, except those of
// Raft and gRPC, without which a node is none.
//
// What holds for a key is listed with it: package internal/settingsdoc defines the tags that
// describe it in docs/reference/node-settings.md; is:"file" and is:"address" say what the text
// names, required:"yes" that it cannot be left out, and reload:"yes" that a running node takes over
// a change on SIGHUP.
type Config struct {
	NodeID  string `toml:"node_id" required:"yes" doc:"This is the node's name in the cluster. It must match the name in the node's certificate and cannot be changed later."`
	DataDir string `toml:"data_dir" is:"file" required:"yes" doc:"This directory holds the database and the Raft log. It must be on a single file system and belong to this node alone."`
	Site    string `toml:"site,omitempty" reload:"yes" doc:"This names the place where the node runs, such as \"Frankfurt\". The command line and the console show it. It has no other effect."`

	MemoryMB uint32 `toml:"memory_mb,omitempty" omitted:"half of the memory of the machine or control group" range:"at least 512" doc:"The node sizes its caches and paces its garbage collector to stay within this many MiB. If its zones need more, it takes more and logs a warning."`

	TLS       TLSConfig       `toml:"tls" doc:"These files identify the node to the rest of the cluster. \"cadastre setup\" or \"cadastre ca node\" creates them. Renewed files are used from the next connection on, without a reload."`
	Raft      RaftConfig      `toml:"raft" doc:"Nodes replicate the log to each other with Raft."`
	GRPC      GRPCConfig      `toml:"grpc" doc:"The admin port serves the command line and calls between nodes."`
	Gossip    GossipConfig    `toml:"gossip" doc:"Nodes use gossip to tell each other their addresses and health."`
	Disk      DiskConfig      `toml:"disk" reload:"yes" doc:"These settings protect the file system of the data directory."`
	Seed      SeedConfig      `toml:"seed" reload:"yes" doc:"A node that joins or has fallen far behind copies the database from other nodes."`
	Backup    BackupConfig    `toml:"backup,omitempty" doc:"A node can save a backup of the registry once a day. A voter can also send encrypted backups to a storage every few minutes."`
	Rehearsal RehearsalConfig `toml:"rehearsal,omitempty" doc:"A node can run a copy of the registry forward, to find trouble before its day."`
	Escrow    EscrowConfig    `toml:"escrow,omitempty" doc:"A node needs these secrets to send escrow deposits and ICANN reports. A node without them sends none."`
	TMCH      TMCHConfig      `toml:"tmch,omitempty" doc:"One node at a time fetches the lists of the Trademark Clearinghouse and reports registrations to it. A node without these settings never contacts it."`
	Webhooks  WebhooksConfig  `toml:"webhooks,omitempty" doc:"One node at a time delivers events to the webhooks of staff and registrars."`
	Keys      KeysConfig      `toml:"keys" doc:"These settings protect the private DNSSEC keys. Only voters hold such keys."`
	Autopilot AutopilotConfig `toml:"autopilot" doc:"The leader promotes a node that joined as a voter once that node is healthy."`
	Leader    LeaderConfig    `toml:"leader,omitempty" reload:"yes" doc:"The leader hands over to a voter that has a higher priority, or the same priority and a clearly shorter round trip to a majority."`
	EPP       EPPConfig       `toml:"epp" doc:"Registrars connect to the EPP service."`
	DNS       DNSConfig       `toml:"dns" doc:"The authoritative name server serves the zones of all TLDs."`
	WHOIS     WHOISConfig     `toml:"whois" doc:"The WHOIS service answers public queries on port 43."`
	RDAP      RDAPConfig      `toml:"rdap" doc:"The RDAP service answers queries for registration data over HTTPS."`
	Console   ConsoleConfig   `toml:"console,omitempty" doc:"The web console is for staff and registrars."`
	Portal    PortalConfig    `toml:"portal,omitempty" doc:"The site for registrants is for them and for the public."`
	API       APIConfig       `toml:"api,omitempty" doc:"Programs of staff and registrars call the HTTP API."`
	ACME      ACMEConfig      `toml:"acme,omitempty" doc:"The nodes can get and renew the certificates of RDAP, the site, the console and the API from a public CA. A service with tls_cert keeps its file."`
	Prober    ProberConfig    `toml:"prober,omitempty" doc:"A node with a prober asks the name servers of registered domains, as far as the policies of their TLDs say under [automation]."`
	Mail      MailConfig      `toml:"mail,omitempty" doc:"A node can send mail to operators, staff, registrars and registrants."`
	Monitor   MonitorConfig   `toml:"monitor,omitempty" doc:"A node can call an outside monitor, which raises the alarm when the calls stop."`
	Metrics   MetricsConfig   `toml:"metrics" doc:"The metrics port serves Prometheus metrics and health checks over plain HTTP, without authentication."`
	Log       LogConfig       `toml:"log" doc:"The node writes its log to standard error."`

	// file is the path from which it was read.
	file string
}

// TLSConfig names the PEM files that `cadastre ca node` made. Renewed files are used by the
// next handshake.
type TLSConfig struct {
	CA   string `toml:"ca" is:"file" required:"yes" doc:"This PEM file has the certificates of the cluster's CA."`
	Cert string `toml:"cert" is:"file" required:"yes" doc:"This PEM file has the node's certificate."`
	Key  string `toml:"key" is:"file" required:"yes" doc:"This PEM file has the node's private key."`
}

// defaultLogAge lets a node that was away over a weekend catch up from the log.
const defaultLogAge = 72 * time.Hour

// RaftConfig is about the replication of the log.
type RaftConfig struct {
	Listen    string   `toml:"listen" is:"address" required:"yes" doc:"The node accepts Raft connections at this address."`
	Advertise string   `toml:"advertise" is:"address" omitted:"same as listen" doc:"Other nodes connect to this address. It is required if listen has no specific IP address."`
	Heartbeat Duration `toml:"heartbeat" zero:"1s" doc:"A follower starts an election if it hears nothing from the leader for this long."`
	Election  Duration `toml:"election" zero:"1s" range:"at least heartbeat" doc:"A candidate waits this long for votes."`
	Lease     Duration `toml:"lease" zero:"1s" range:"at most heartbeat" doc:"A leader steps down if it hears nothing from a majority for this long."`
	RetainMB  uint32   `toml:"retain_mb" zero:"1024" doc:"The node keeps up to this many MiB of log entries for nodes that lag behind. A node that lags further copies the whole database."`
	Retain    Duration `toml:"retain" zero:"72h" doc:"Within retain_mb, the node keeps the log entries of this long a time, and the latest 100,000 whatever their age. Entries that hold erased data go sooner if they must."`
}

// DiskConfig is about the file system of the data directory.
type DiskConfig struct {
	LowWaterMB uint32 `toml:"low_water_mb" omitted:"512, or 5% of a small file system" doc:"If fewer MiB than this are free, the node accepts no changes as leader until a quarter more than this is free again."`
}

func (c DiskConfig) lowWaterBytes() uint64 { return uint64(c.LowWaterMB) << 20 }

// SeedConfig is about giving the state to other nodes and fetching it from them.
type SeedConfig struct {
	SendMBPerSecond    uint32 `toml:"send_mb_per_second" doc:"The node sends at most this many MiB per second to all other nodes together. With 0, there is no limit."`
	ReceiveMBPerSecond uint32 `toml:"receive_mb_per_second" doc:"The node receives at most this many MiB per second while it copies the database. With 0, there is no limit."`
}

func (c SeedConfig) sendBytes() int64    { return int64(c.SendMBPerSecond) << 20 }
func (c SeedConfig) receiveBytes() int64 { return int64(c.ReceiveMBPerSecond) << 20 }

// KeysConfig is about the private parts of the keys that zones are signed with. Only voters have
// them.
type KeysConfig struct {
	SealFile string       `toml:"seal_file" is:"file" doc:"This file has the seal key, the key-encryption key that protects DNSSEC keys on this node's disk. Create it with \"cadastre key new-seal\", outside the data directory. If the setting is empty or the node may not read the file, the node uses the systemd credential cadastre-seal-key. Without either, it holds no keys and cannot sign."`
	PKCS11   PKCS11Config `toml:"pkcs11" doc:"With a hardware security module (HSM), new keys are created in the HSM and never leave it. All voters need an HSM with the same keys. Set all three settings or none."`

	ResignKBPerSecond uint32 `toml:"resign_kb_per_second,omitempty" zero:"128" doc:"While the node leads, renewals of signatures and planned key rollovers publish about this many KiB of records a second in each zone at most. Changes by registrars, emergency rollovers and renewals that are six hours late do not wait."`
}

// PKCS11Config names a token behind PKCS #11, such as a hardware security module. All voters need
// one with the same keys.
type PKCS11Config struct {
	Module  string `toml:"module" is:"file" doc:"This is the vendor's PKCS #11 library. If it is empty, no HSM is used."`
	Token   string `toml:"token" doc:"This is the label of the PKCS #11 token in the HSM."`
	PINFile string `toml:"pin_file" is:"file" doc:"This file has the user PIN. Only its owner may be able to read it."`
}

func (c *PKCS11Config) validate() error {
	if (c.Module == "") != (c.Token == "") || (c.Module == "") != (c.PINFile == "") {
		return errors.New(`keys "keys.pkcs11.module", "keys.pkcs11.token" and "keys.pkcs11.pin_file" are set together or not at all`)
	}
	return nil
}

// GRPCConfig is about the port for operators and the other nodes.
type GRPCConfig struct {
	Listen    string `toml:"listen" is:"address" required:"yes" doc:"The node accepts admin and peer calls at this address."`
	Advertise string `toml:"advertise" is:"address" omitted:"same as listen" doc:"Other nodes connect to this address. It is required if listen has no specific IP address."`
}

// GossipConfig is about hints between nodes, over UDP and TCP.
type GossipConfig struct {
	Listen    string   `toml:"listen" is:"address" doc:"The node gossips at this address, over UDP and TCP. An empty value turns gossip off."`
	Advertise string   `toml:"advertise" is:"address" omitted:"same as listen" doc:"Other nodes connect to this address. A host name is looked up once, at the start. If it is omitted and listen has no specific IP address, the node uses its advertised Raft host; with 0.0.0.0 it prefers a private address of the machine."`
	KeyFile   string   `toml:"key_file" is:"file" doc:"This file has the cluster's gossip key, which \"cadastre ca node\" writes. It is required unless gossip is off."`
	Seeds     []string `toml:"seeds" is:"address" doc:"The node contacts these gossip addresses of other nodes when it starts. Those nodes need not be running."`
}

// AutopilotConfig is about giving votes to nodes that joined.
type AutopilotConfig struct {
	StableFor Duration `toml:"stable_for" zero:"30s" doc:"A new node must be healthy for this long before it gets a vote."`
	Interval  Duration `toml:"interval" zero:"1s" doc:"The leader checks new nodes at this interval."`
}

// EPPConfig is about the registrars' protocol.
type EPPConfig struct {
	Listen  string `toml:"listen" is:"address" doc:"The node accepts EPP connections at this address. An empty value turns EPP off."`
	Host    string `toml:"host,omitempty" reload:"yes" doc:"Registrars connect to this host name. Status warns if the certificate lacks it, or if it is missing from one of the registry's zones. \"cadastre setup\" sets it to epp_host."`
	TLSCert string `toml:"tls_cert,omitempty" is:"file" doc:"This PEM file has the certificate chain that registrars see. If it is empty, they see the node's own certificate. A renewed file is used from the next connection on."`
	TLSKey  string `toml:"tls_key,omitempty" is:"file" doc:"This PEM file has the private key for tls_cert. Set both or neither."`
}

func (c *EPPConfig) validate() error {
	if (c.TLSCert == "") != (c.TLSKey == "") {
		return errors.New(`keys "epp.tls_cert" and "epp.tls_key" must be set together`)
	}
	if c.Host == "" {
		return nil
	}
	name, err := registry.ParseTypedName(c.Host)
	if err != nil {
		return fmt.Errorf(`key "epp.host": %w`, err)
	}
	c.Host = string(name)
	return nil
}

// DNSConfig is about the authoritative name server.
type DNSConfig struct {
	Listen                []string          `toml:"listen" is:"address" doc:"The node answers DNS queries at these addresses, over UDP and TCP. An empty list turns the name server off. On a kernel without IPv6, the default has only the first address."`
	Advertise             []netip.Addr      `toml:"advertise,omitempty" omitted:"the specific addresses of listen" doc:"Resolvers reach the node at these public IP addresses. Once the node is removed, status reports the name servers that still have them."`
	Workers               int               `toml:"workers" omitted:"one per processor" range:"at least 0" doc:"The node opens this many UDP sockets for each address."`
	PinWorkers            bool              `toml:"pin_workers,omitempty" doc:"If true, each UDP worker stays on its own processor. This helps only on machines that do little besides DNS."`
	ListenTLS             []string          `toml:"tls_listen,omitempty" is:"address" doc:"The node serves DNS over TLS at these addresses. This needs tls_cert and tls_key."`
	TLSCert               string            `toml:"tls_cert,omitempty" is:"file" doc:"This PEM file has the certificate chain for DNS over TLS. A renewed file is used from the next connection on."`
	TLSKey                string            `toml:"tls_key,omitempty" is:"file" doc:"This PEM file has the private key for tls_cert."`
	MaxAge                Duration          `toml:"max_age,omitempty" omitted:"no limit" doc:"The health check /dnsz fails once the node's data is older than this. Use it with care: without a leader, the data of all sites ages together, and all of them fail the check at once."`
	NSID                  string            `toml:"nsid,omitempty" doc:"The node gives this name to clients that ask for its NSID (RFC 5001), id.server or hostname.bind. If it is empty, the node gives no name."`
	Version               string            `toml:"version,omitempty" doc:"The node gives this text to clients that ask for its software version. If it is empty, the node gives no version."`
	CookieSecretFile      string            `toml:"cookie_secret_file,omitempty" is:"file" doc:"This file has the secrets for DNS cookies (RFC 9018), with 32 hexadecimal digits on each line and the current secret first. All servers behind one address need the same file. Without it, the node makes a new secret at each start."`
	RateLimit             RateLimitConfig   `toml:"rate_limit,omitempty" reload:"yes" doc:"Response rate limiting restricts the UDP replies to each client and its network. Clients with a valid DNS cookie are not limited."`
	Proxies               []netip.Prefix    `toml:"proxies,omitempty" doc:"Load balancers in these networks must send a PROXY protocol version 2 header. The node drops their queries if the header is missing."`
	TapSocket             string            `toml:"dnstap_socket,omitempty" is:"file" doc:"The node sends copies of queries and replies to the dnstap collector at this Unix socket. If it is empty, dnstap is off."`
	TSIG                  []TSIGConfig      `toml:"tsig,omitempty" reload:"yes" doc:"Each entry is a TSIG key (RFC 8945). Refer to it by name in [[dns.transfer]] and [[dns.secondary]]."`
	Transfers             []TransferConfig  `toml:"transfer,omitempty" reload:"yes" doc:"Each entry allows zone transfers to clients that meet all of its conditions. Without any entry, nobody may transfer a zone."`
	Secondaries           []SecondaryConfig `toml:"secondary,omitempty" reload:"yes" doc:"Each entry is a secondary name server. The node sends it NOTIFY messages and monitors its serial."`
	MaxTransfers          int               `toml:"max_transfers,omitempty" reload:"yes" zero:"8" doc:"The node serves at most this many zone transfers at a time."`
	MaxTransfersPerClient int               `toml:"max_transfers_per_client,omitempty" reload:"yes" zero:"4" doc:"The node serves at most this many zone transfers at a time to one client."`
}

// LogConfig is about the log, which goes to standard error.
type LogConfig struct {
	Level  string `toml:"level" reload:"yes" range:"debug, info, warn, error" doc:"The node logs messages of this level and above."`
	Format string `toml:"format" range:"text, json" doc:"The node writes each log line in this format."`
}

// Duration is a time span in Go's notation, such as "500ms" or "10s".
type Duration time.Duration

// UnmarshalText reads a duration.
func (d *Duration) UnmarshalText(text []byte) error {
	v, err := time.ParseDuration(string(text))
	if err != nil || v < 0 {
		return fmt.Errorf("%q is not a duration such as 500ms or 10s", text)
	}
	*d = Duration(v)
	return nil
}

// MarshalText writes a duration.
func (d Duration) MarshalText() ([]byte, error) { return []byte(time.Duration(d).String()), nil }

// defaultConfig returns the settings that stand for absent keys.
func defaultConfig() Config {
	return Config{
		Raft:    RaftConfig{Listen: ":7946"},
		GRPC:    GRPCConfig{Listen: ":7947"},
		Gossip:  GossipConfig{Listen: "0.0.0.0:7948"},
		EPP:     EPPConfig{Listen: ":700"},
		DNS:     DNSConfig{Listen: []string{"0.0.0.0:53", "[::]:53"}},
		WHOIS:   WHOISConfig{Listen: ":43"},
		Metrics: MetricsConfig{Listen: "127.0.0.1:9153"},
		Log:     LogConfig{Level: "info", Format: "text"},
	}
}

// defaultsHere returns the defaults without an address that this machine's kernel cannot have.
func defaultsHere() Config {
	cfg := defaultConfig()
	socket, err := syscall.Socket(syscall.AF_INET6, syscall.SOCK_DGRAM, 0)
	if err == nil {
		_ = syscall.Close(socket) // it was only a question
	} else if errors.Is(err, syscall.EAFNOSUPPORT) {
		cfg.DNS.Listen = []string{"0.0.0.0:53"}
	}
	return cfg
}

// LoadConfig reads and checks a configuration file. Its errors name the file and the key.
func LoadConfig(path string) (*Config, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("read the configuration: %w", err)
	}
	defer func() { _ = f.Close() }() // only read
	cfg := defaultsHere()
	if err := tomlfile.Decode(f, path, &cfg); err != nil {
		return nil, err
	}
	cfg.resolvePaths(filepath.Dir(path))
	cfg.convertHosts()
	if err := cmp.Or(cfg.validate(), cfg.Backup.validateRecipient()); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	cfg.file = path
	return &cfg, nil
}

// ConfigOf checks settings as LoadConfig checks a file, and leaves the names of files as they are.
func ConfigOf(settings tomlfile.Settings) (*Config, error) {
	cfg := defaultsHere()
	if err := settings.Decode(&cfg); err != nil {
		return nil, err
	}
	cfg.convertHosts()
	return &cfg, cfg.validate()
}

func (c *Config) validate() error {
	if err := c.validateTexts(); err != nil {
		return err
	}
	if c.Gossip.Listen != "" && c.Gossip.KeyFile == "" {
		return errors.New(`key "gossip.key_file" is required while "gossip.listen" is set`)
	}
	if err := errors.Join(c.validateMemory(), c.Keys.PKCS11.validate(), c.Prober.validate(), c.Backup.validate(), c.Escrow.validate(), c.TMCH.validate(), c.Mail.validate(),
		c.Monitor.validate(), c.Webhooks.validate()); err != nil {
		return err
	}
	for _, a := range []addressKey{{"raft.advertise", c.advertisedRaft()}, {"grpc.advertise", c.advertisedGRPC()}} {
		host, _, _ := net.SplitHostPort(a.address) // checked above
		if ip := net.ParseIP(host); host == "" || (ip != nil && ip.IsUnspecified()) {
			return fmt.Errorf("key %q is required: %q is no address at which other nodes could reach this one", a.key, a.address)
		}
	}
	if err := errors.Join(c.EPP.validate(), c.DNS.validate(), c.RDAP.validate(), c.Console.validate(), c.Console.validateTests(), c.API.validate(), c.Portal.validate(c.Console.baseURL()), c.WHOIS.RateLimit.validate("whois")); err != nil {
		return err
	}
	if err := errors.Join(c.validateSharing(), c.ACME.validate()); err != nil {
		return err
	}
	if _, err := c.Log.level(); err != nil {
		return err
	}
	if c.Log.Format != "text" && c.Log.Format != "json" {
		return fmt.Errorf(`key "log.format": %q is neither text nor json`, c.Log.Format)
	}
	if err := c.validatePlacement(); err != nil {
		return err
	}
	return c.validateTimeouts()
}

func (c *Config) validateTimeouts() error {
	r := c.Raft
	if r.Election != 0 && r.Election < r.Heartbeat {
		return errors.New(`key "raft.election" must not be below "raft.heartbeat"`)
	}
	if r.Lease != 0 && r.Heartbeat != 0 && r.Lease > r.Heartbeat {
		return errors.New(`key "raft.lease" must not be above "raft.heartbeat"`)
	}
	if err := raftnode.CheckTimeouts(c.NodeID, r.timeouts()); err != nil {
		return fmt.Errorf(`keys "raft.heartbeat", "raft.election" and "raft.lease": %w`, err)
	}
	return nil
}

func (c *RaftConfig) timeouts() raftnode.Timeouts {
	return raftnode.Timeouts{Heartbeat: time.Duration(c.Heartbeat), Election: time.Duration(c.Election), LeaderLease: time.Duration(c.Lease)}
}

// addressKey is an address with the key that it comes from.
type addressKey struct{ key, address string }

func (c *Config) advertisedRaft() string { return cmp.Or(c.Raft.Advertise, c.Raft.Listen) }
func (c *Config) advertisedGRPC() string { return cmp.Or(c.GRPC.Advertise, c.GRPC.Listen) }

// storeDir and raftDir lie in one directory, because received states are renamed into place.
func (c *Config) storeDir() string { return filepath.Join(c.DataDir, "store") }
func (c *Config) raftDir() string  { return filepath.Join(c.DataDir, "raft") }

// HasStarted reports whether a node has run on the data directory, and was not removed from its cluster since.
func (c *Config) HasStarted() bool {
	_, removed := os.Stat(c.RemovedFile())
	entries, _ := os.ReadDir(c.raftDir()) // a missing directory has none
	return len(entries) > 0 && removed != nil
}

// KeysDir returns the directory of the zones' private keys.
func (c *Config) KeysDir() string { return filepath.Join(c.DataDir, "keys") }

// RemovedFile is the note of a node that was removed from its cluster.
func (c *Config) RemovedFile() string { return filepath.Join(c.DataDir, "REMOVED") }

func (l *LogConfig) level() (slog.Level, error) {
	var level slog.Level
	if err := level.UnmarshalText([]byte(l.Level)); err != nil {
		return 0, fmt.Errorf(`key "log.level": %q is none of debug, info, warn and error`, l.Level)
	}
	return level, nil
}
