package node

import (
	"crypto/x509"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/miekg/dns"

	"cadastre/backup/offsite"
	"cadastre/registry"
	"cadastre/zone/dnssec"
)

func TestOffsiteMistakesNameTheirKeyAndNoSecret(t *testing.T) {
	for key, mistakes := range map[string][]BackupConfig{
		"destination": {
			{LoginFile: "login"}, {Destination: "backups"}, {Destination: "s3://bucket/"}, {Destination: "https://s3.test/"},
			{Destination: "https://me:hunter2@s3.test/bucket"}, {Destination: "sftp://me:hunter2@host.test/dir"},
			{Destination: "https://s3.test/bucket?key=hunter2"}, {Destination: "sftp://host.test/dir"},
		},
		"login_file": {{Destination: "https://s3.test/bucket?region=eu-1"}, {Destination: "/mnt", LoginFile: "login"}},
		"host_key": {
			{Destination: "sftp://me@host.test/", LoginFile: "login"},
			{Destination: "sftp://me@host.test/", LoginFile: "login", HostKey: "SHA256:abc"},
		},
		"interval":  {{Destination: "/mnt", Interval: Duration(time.Hour)}},
		"retain":    {{Destination: "/mnt", Retain: Duration(14 * time.Minute)}},
		"recipient": {{Destination: "/mnt"}, {Destination: "/mnt", Recipient: "AGE-SECRET-KEY-hunter2"}},
	} {
		for _, cfg := range mistakes {
			err := cfg.validate()
			if err == nil {
				err = cfg.validateRecipient()
			}
			if err == nil || !strings.Contains(err.Error(), `"backup.`+key+`"`) || strings.Contains(err.Error(), "hunter2") {
				t.Errorf("%+v: got %v, want an error about %s", cfg, err, key)
			}
		}
	}
}

func TestOffsiteSettingsLeaveTheNodesSecretsBehind(t *testing.T) {
	dir := t.TempDir()
	write := func(name, content string) {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, name := range []string{"ca.crt", "n1.crt", "n1.key", "gossip.key", "seal.key", "hsm.so", "pin", "hook.key"} {
		write(name, name)
	}
	const text = `node_id = 'n1'
data_dir = '.'
tls = { ca = 'ca.crt', cert = 'n1.crt', key = 'n1.key' }
raft.listen = '127.0.0.1:1'
grpc.listen = '127.0.0.1:2'
gossip.key_file = 'gossip.key'
keys = { seal_file = 'seal.key', pkcs11 = { module = 'hsm.so', token = 't', pin_file = 'pin' } }
epp = { tls_cert = 'n1.crt', tls_key = 'n1.key' }
webhooks.key_file = 'hook.key'
`
	write("node.toml", text)
	reader := newSettingsReader(filepath.Join(dir, "node.toml"))
	write("node.toml", "half an edit")
	got := reader.read()
	if names := slices.Sorted(maps.Keys(got.Files)); !slices.Equal(names, []string{"hook.key", "n1.crt"}) {
		t.Errorf("the files are %q", names)
	}
	if got.TOML != text || len(got.LeftOut) != 1 || !strings.HasPrefix(got.LeftOut[0], "epp.tls_key") {
		t.Errorf("left out %q of the settings %q", got.LeftOut, got.TOML)
	}
}

func TestDrillSignsOnlyWithTheRightKey(t *testing.T) {
	var other []byte
	for _, algorithm := range []uint8{dns.ECDSAP256SHA256, dns.ED25519, dns.RSASHA256} {
		made, signer, err := dnssec.NewZoneKey("example", registry.KeyKSK, algorithm)
		if err != nil {
			t.Fatal(err)
		}
		key := offsite.Key{TLD: made.TLD, Role: made.Role, Algorithm: algorithm, Public: made.PublicKey, Private: other}
		if trySigning(key) == nil {
			t.Errorf("algorithm %d passes without its private key", algorithm)
		}
		if key.Private, err = x509.MarshalPKCS8PrivateKey(signer); err != nil {
			t.Fatal(err)
		}
		if err := trySigning(key); err != nil {
			t.Errorf("algorithm %d: %v", algorithm, err)
		}
		other = key.Private
	}
}
