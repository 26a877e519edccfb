package node

import (
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"cadastre/test/filled"
)

// TestKeysOfARunningNode: a node that runs takes over what docs/reference/node-settings.md says, and
// tells of every other key.
func TestKeysOfARunningNode(t *testing.T) {
	var running, next Config
	filled.Fill(&next)
	changed, waiting := takeOver(reflect.ValueOf(&running).Elem(), reflect.ValueOf(&next).Elem(), "", false)
	want := strings.Fields(`site disk.low_water_mb seed.send_mb_per_second seed.receive_mb_per_second backup.destination_removed
		leader.priority leader.move_after leader.stay epp.host
		dns.rate_limit.per_second dns.rate_limit.burst dns.rate_limit.slip dns.rate_limit.exempt dns.tsig dns.transfer dns.secondary
		dns.max_transfers dns.max_transfers_per_client whois.rate_limit.per_second whois.rate_limit.burst whois.rate_limit.exempt
		rdap.rate_limit.per_second rdap.rate_limit.burst rdap.rate_limit.exempt
		mail.relay mail.tls mail.ca_file mail.user mail.password_file mail.dir mail.operators monitor.heartbeat_url log.level`)
	if !slices.Equal(changed, want) {
		t.Errorf("taken over: %q\nwant %q", changed, want)
	}
	if !slices.Contains(waiting, "node_id") || !slices.Contains(waiting, "rdap.openid") {
		t.Errorf("needs a restart: %q", waiting)
	}
	if !reflect.DeepEqual(running.DNS.TSIG, next.DNS.TSIG) || running.NodeID != "" {
		t.Error("the configuration in use is not what was told")
	}
}

// TestFilesOfAConfiguration: every key that names a file, by its name or its comment, is relative
// to the configuration.
func TestFilesOfAConfiguration(t *testing.T) {
	var c Config
	filled.Fill(&c)
	c.resolvePaths("/etc/cadastre")
	eachText(reflect.ValueOf(&c).Elem(), "", func(key string, _ reflect.StructTag, text *string) {
		last := key[strings.LastIndex(key, ".")+1:]
		isFile := slices.Contains([]string{"data_dir", "dir", "icann_password_dir", "login_dir", "logo", "text_dir", "template_dir", "ca", "cert", "folder", "module", "tls_cert", "tls_key", "dnstap_socket"}, last) ||
			strings.HasSuffix(last, "_file") || key == "tls.key"
		if filepath.IsAbs(*text) != isFile {
			t.Errorf("%s becomes %s", key, *text)
		}
	})
}
