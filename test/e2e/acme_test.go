package e2e

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/pelletier/go-toml/v2"

	"cadastre/internal/devcluster"
	"cadastre/test/acmetest"
	"cadastre/test/devtest"
	"cadastre/test/freeport"
)

// sharedServices has a page that tells each service from the others.
var sharedServices = []struct {
	name, path, text   string
	asksForCertificate bool
}{
	{"rdap", "/help", "rdapConformance", true}, {"api", "/v1/openapi.json", `"openapi"`, true},
	{"console", "/login", "passkey", false}, {"portal", "/login", "Shared Registry", false},
}

// shareWithACME moves all web services of a node to RDAP's address, and returns that.
func shareWithACME(t *testing.T, n devcluster.Node, ca *acmetest.Server, redirect string) string {
	t.Helper()
	content, err := os.ReadFile(n.Config)
	noError(t, err)
	var config map[string]any
	noError(t, toml.Unmarshal(content, &config))
	table := func(name string) map[string]any { return config[name].(map[string]any) }
	for _, s := range sharedServices {
		table(s.name)["listen"], table(s.name)["base_url"] = table("rdap")["listen"], "https://"+s.name+".nic.example/"
		delete(table(s.name), "tls_cert")
		delete(table(s.name), "tls_key")
	}
	table("portal")["name"], table("rdap")["redirect_listen"] = "Shared Registry", redirect
	keyFile := filepath.Join(t.TempDir(), "eab")
	noError(t, os.WriteFile(keyFile, []byte(acmetest.BindingKey+"\n"), 0o600))
	config["acme"] = map[string]any{
		"directory": ca.Directory, "agree_to_terms": true, "ca_file": ca.CAFile, "email": "ops@nic.example",
		"eab_key_id": acmetest.BindingID, "eab_key_file": keyFile,
	}
	content, err = toml.Marshal(config)
	noError(t, err)
	noError(t, os.WriteFile(n.Config, content, 0o600))
	return table("rdap")["listen"].(string)
}

type sharedAnswer struct {
	text                string
	leaf                *x509.Certificate
	wasAskedCertificate bool
}

// askShared connects to one service and asks for a page of another, or of the same.
func askShared(t *testing.T, ca *acmetest.Server, url, connected, asked string) (a sharedAnswer, err error) {
	t.Helper()
	transport := &http.Transport{ForceAttemptHTTP2: true, TLSClientConfig: &tls.Config{
		RootCAs: ca.Roots, ServerName: connected + ".nic.example",
		GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
			a.wasAskedCertificate = true
			return &tls.Certificate{}, nil
		},
	}}
	defer transport.CloseIdleConnections()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil)
	noError(t, err)
	request.Host = asked + ".nic.example"
	response, err := transport.RoundTrip(request)
	if err != nil {
		return a, err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	a.text = response.Status + " " + response.Header.Get("Location") + string(body)
	if response.TLS != nil {
		a.leaf = response.TLS.PeerCertificates[0]
	}
	return a, err
}

// awaitCertificates waits until the nodes serve each service with the same certificate, issued since then.
func awaitCertificates(t *testing.T, c *devtest.Cluster, ca *acmetest.Server, since time.Time, addresses ...string) {
	t.Helper()
	for _, s := range sharedServices {
		c.Eventually(2*time.Minute, "the certificate of "+s.name, func() error {
			var last *x509.Certificate
			for _, address := range addresses {
				a, err := askShared(t, ca, "https://"+address+s.path, s.name, s.name)
				switch {
				case err != nil:
					return err
				case !strings.Contains(a.text, s.text) || a.wasAskedCertificate != s.asksForCertificate:
					return fmt.Errorf("another service answers: %+v", a)
				case a.leaf.NotBefore.Before(since) || (last != nil && !last.Equal(a.leaf)):
					return fmt.Errorf("%s has the one of %s", address, a.leaf.NotBefore)
				}
				last = a.leaf
			}
			return nil
		})
	}
}

// TestStoryACME has three nodes serve four host names on one port each, with certificates that
// live for half a minute. Each challenge reaches all nodes that run.
func TestStoryACME(t *testing.T) {
	t.Parallel()
	ca, c := acmetest.Start(t, 30*time.Second), devtest.Start(t, program(t))
	nodes, redirect := c.Info().Nodes, freeport.Address(t)
	addresses := []string{shareWithACME(t, nodes[0], ca, redirect), shareWithACME(t, nodes[1], ca, ""), shareWithACME(t, nodes[2], ca, "")}
	check := func(n devcluster.Node) string {
		r := devtest.Run(t, program(t), "server", "--check", "--config", n.Config)
		return r.Stdout + r.Stderr
	}
	if runtime.GOOS == "linux" {
		taken, err := net.Listen("tcp", redirect)
		noError(t, err)
		requireLines(t, "the check of a port that another program has", check(nodes[0]), redirect+` (key "rdap.redirect_listen") is in use`)
		noError(t, taken.Close())
	}
	requireLines(t, "the check", check(nodes[0]), "would start again", "the CA connects to port 443")
	for i, n := range nodes {
		c.KillNode(n.ID)
		ca.SendChallengesTo(addresses[:max(i, 1)]...)
		noError(t, c.Running().StartNode(t.Context(), n.ID))
	}
	ca.SendChallengesTo(addresses...)
	awaitCertificates(t, c, ca, time.Time{}, addresses...)
	for _, ask := range [][4]string{
		{"https://" + addresses[0], "rdap", "portal", "421 "}, {"https://" + addresses[0], "console", "rdap", "421 "},
		{"http://" + redirect + "/help?a=b", "", "portal", "https://portal.nic.example" + strings.TrimPrefix(addresses[0], "127.0.0.1") + "/help?a=b"},
	} {
		a, err := askShared(t, ca, ask[0], ask[1], ask[2])
		noError(t, err)
		requireLines(t, "a request for "+ask[2], a.text, ask[3])
	}

	ca.SendChallengesTo(addresses[1:]...)
	c.KillNode("n1")
	awaitCertificates(t, c, ca, time.Now(), addresses[1:]...)
	if ca.Replacements.Load() < int64(len(sharedServices)) {
		t.Errorf("only %d renewals named their predecessor", ca.Replacements.Load())
	}

	ca.SendChallengesTo()
	noError(t, c.Running().StartNode(t.Context(), "n1"))
	awaitFinding := func(isWanted bool) {
		c.Eventually(2*time.Minute, fmt.Sprint("a finding: ", isWanted), func() error {
			if out := c.CLI("status").Stdout; out == "" || strings.Contains(out, "could not be obtained or renewed") != isWanted {
				return fmt.Errorf("status says %s", out)
			}
			return nil
		})
	}
	awaitFinding(true)
	ca.SendChallengesTo(addresses...)
	awaitCertificates(t, c, ca, time.Time{}, addresses...)
	awaitFinding(false)
	c.KillAll()
	requireKeysOnlyInACME(t, c.Dir, nodes[0].Data)
}

// requireKeysOnlyInACME searches the logs, Raft logs and databases for the keys that a node has.
func requireKeysOnlyInACME(t *testing.T, dir, data string) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(data, "acme", "*.json"))
	if err != nil || len(files) != len(sharedServices) {
		t.Fatalf("stored certificates: %q, %v", files, err)
	}
	content, err := os.ReadFile(files[0])
	noError(t, err)
	var record struct {
		PEM     string
		Account string `json:"account_key"`
	}
	noError(t, json.Unmarshal(content, &record))
	key, _ := pem.Decode([]byte(record.PEM))
	noError(t, filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() || filepath.Base(filepath.Dir(path)) == "acme" {
			return err
		}
		content, err := os.ReadFile(path)
		for _, secret := range []string{string(key.Bytes), strings.Split(record.PEM, "\n")[1], record.Account, acmetest.BindingKey} {
			if bytes.Contains(content, []byte(secret)) {
				t.Errorf("%s has a private key", path)
			}
		}
		return err
	}))
}
