package node

import (
	"context"
	"io"
	"net"
	"net/netip"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/test/freeport"
)

func TestCheckRefusesWhatTheStartRefuses(t *testing.T) {
	path := lonelyNode(t)(nil)
	base, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	_, port, _ := net.SplitHostPort(freeport.Address(t))
	const (
		site = "[portal];base_url='https://my.nic.example/';listen='127.0.0.2:PORT';"
		acme = "[acme];directory='https://127.0.0.1:PORT/';"
	)
	for _, c := range [][2]string{
		{site + "[rdap];listen=':PORT'", "need the same port"},
		{site + "[rdap];listen='[::]:PORT'", "need the same port"},
		{site + "[console];listen='127.0.0.1:0';cert_listen='127.0.0.2:PORT'", "need the same port"},
		{site + "[api];listen='127.0.0.2:PORT'", `"api.base_url": the service shares`},
		{site + "[api];listen='127.0.0.2:PORT';base_url='https://127.0.0.2/'", `"api.base_url": the service shares`},
		{site + "[api];listen='127.0.0.2:PORT';base_url='https://MY.nic.example/'", "both services are my.nic.example"},
		{site + "logo='missing.png'", "missing.png"},
		{"[api];listen='127.0.0.1:70000'", "invalid port"},
		{"[rdap];listen='127.0.0.1:0';base_url='https://a b/'", "address of the RDAP service"},
		{"[acme];agree_to_terms=true", "acme.directory"},
		{acme, "acme.agree_to_terms"},
		{acme + "agree_to_terms=true;email='ops'", "acme.email"},
		{acme + "agree_to_terms=true;ca_file='node.toml'", "no certificate in PEM"},
		{acme + "agree_to_terms=true;eab_key_id='a';eab_key_file='node.toml'", "base64url"},
	} {
		if err := os.WriteFile(path, []byte(string(base)+strings.NewReplacer(";", "\n", "PORT", port).Replace(c[0])), 0o600); err != nil {
			t.Fatal(err)
		}
		cfg, err := LoadConfig(path)
		if err == nil {
			checked := Check(cfg)
			ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
			if err = Run(ctx, cfg, io.Discard, nil); err != nil && !slices.Contains(checked.Errors, err.Error()) {
				t.Errorf("%s: the start says %q, the check %q", c[0], err, checked.Errors)
			}
			cancel()
		}
		if err == nil || !strings.Contains(err.Error(), c[1]) {
			t.Errorf("%s: %v, want %q", c[0], err, c[1])
		}
	}
}

func TestElectionBelowTheDefaultHeartbeat(t *testing.T) {
	cfg := Config{NodeID: "n1", Raft: RaftConfig{Election: Duration(100 * time.Millisecond)}}
	if cfg.validateTimeouts() == nil {
		t.Error("timeouts that Raft refuses are accepted")
	}
}

func TestServerNameIsWhatClientsSend(t *testing.T) {
	if got := serverName("https://Bücher.example.:8443/"); got != "xn--bcher-kva.example" {
		t.Errorf("got %q", got)
	}
}

func TestCheckRefusesEmptyStateDirectories(t *testing.T) {
	cfg, checked := &Config{DataDir: t.TempDir()}, &Checked{}
	for _, dir := range []string{cfg.storeDir(), cfg.raftDir()} {
		if err := os.Mkdir(dir, 0o700); err != nil {
			t.Fatal(err)
		}
	}
	if checked.checkData(cfg); !slices.Contains(checked.Errors, emptyDirError(cfg).Error()) {
		t.Errorf("the check says %q", checked.Errors)
	}
}

func TestPortOnAllOfIPv6MayCollide(t *testing.T) {
	wanted := socket{address: netip.MustParseAddrPort("127.0.0.1:443")}
	for taken, want := range map[string]bool{"[::]:443": true, "[::1]:443": false, "[::]:444": false} {
		if got := wanted.mayCollide(socket{address: netip.MustParseAddrPort(taken)}); got != want {
			t.Errorf("%s: got %t", taken, got)
		}
	}
}

func TestCheckWarnsOfMailLanguageAndTemplates(t *testing.T) {
	for _, c := range []struct{ dir, language, site, want string }{
		{dir: t.TempDir() + "/missing", want: "mail.template_dir"},
		{language: "ua", want: `no templates in "ua"`},
		{site: "de", want: "reminders are in English"},
		{language: "de-ch", site: "de"}, {language: "en", site: "de"}, {site: "en-gb"}, {},
	} {
		var checked Checked
		checked.checkMail(&Config{Mail: MailConfig{Dir: "out", TemplateDir: c.dir, Language: c.language}, Portal: PortalConfig{Language: c.site}})
		if got := strings.Join(checked.Odd, "\n"); !strings.Contains(got, c.want) || (c.want == "" && got != "") {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
