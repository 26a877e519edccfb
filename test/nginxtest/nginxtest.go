// Package nginxtest runs Debian's nginx on loopback as a reverse proxy for a test. Its configuration
// is the example of the manual, with other addresses and files.
package nginxtest

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"math/big"
	"net"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"cadastre/test/await"
	"cadastre/test/freeport"
)

const (
	program = "/usr/sbin/nginx"
	// manualPage is the page with the example, as a path from the root of the repository.
	manualPage = "docs/reference/cluster.md"
)

// frame is the part of Debian's nginx.conf that surrounds the example. It makes nginx run as one
// process in the foreground, and write only below its prefix.
const frame = `daemon off;
master_process off;
pid nginx.pid;
events { worker_connections 1024; }
http {
    access_log off;
    client_body_temp_path body;
    proxy_temp_path proxy;
    fastcgi_temp_path fastcgi;
    uwsgi_temp_path uwsgi;
    scgi_temp_path scgi;
%s
}
`

// Proxy is a running nginx. It connects to its target from 127.0.0.1.
type Proxy struct {
	// URL is https://127.0.0.1:PORT, without a slash at the end.
	URL string
	// CAFile has the proxy's own certificate, which is for 127.0.0.1 and localhost.
	CAFile string
	// AccessLog is the file in which it lists the requests.
	AccessLog string
}

// Start starts a proxy that ends with the test, and skips the test where there is no nginx. target is
// the URL of a service on loopback, whose certificate is for localhost and from the CA in targetCAFile,
// as those of a dev cluster are.
func Start(t testing.TB, target, targetCAFile string) *Proxy {
	t.Helper()
	if _, err := os.Stat(program); err != nil {
		t.Skip("SKIPPED: nginx is not installed (apt-get install nginx)")
	}
	service, err := url.Parse(target)
	check(t, err)
	dir := t.TempDir()
	address := freeport.Address(t)
	p := &Proxy{URL: "https://" + address, CAFile: filepath.Join(dir, "proxy.crt"), AccessLog: filepath.Join(dir, "access.log")}
	keyFile := filepath.Join(dir, "proxy.key")
	configFile := filepath.Join(dir, "nginx.conf")
	check(t, writeCertificate(p.CAFile, keyFile))
	config := example(t, map[string]string{
		"listen 443": "listen " + address, "192.0.2.10:443": "127.0.0.1:" + service.Port(), "my.nic.example": "localhost",
		"/etc/nginx/portal.crt": p.CAFile, "/etc/nginx/portal.key": keyFile, "/var/log/nginx/cadastre.log": p.AccessLog,
		"/etc/ssl/certs/ca-certificates.crt": targetCAFile,
	})
	check(t, os.WriteFile(configFile, fmt.Appendf(nil, frame, config), 0o600))
	cmd := exec.CommandContext(t.Context(), program, "-p", dir, "-c", configFile, "-e", "stderr")
	cmd.Stderr = os.Stderr
	check(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Wait() }) // the end of the test has killed it
	await.NoError(t, time.Minute, "nginx listens", func() error {
		conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", address)
		if err != nil {
			return err
		}
		return conn.Close()
	})
	return p
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatalf("nginx: %v", err)
	}
}

// example returns the manual's configuration with the replacements applied. It fails the test if a
// text to be replaced is missing.
func example(t testing.TB, replacements map[string]string) string {
	t.Helper()
	dir, err := os.Getwd()
	check(t, err)
	page, err := os.ReadFile(filepath.Join(dir, manualPage))
	for err != nil && dir != filepath.Dir(dir) {
		dir = filepath.Dir(dir)
		page, err = os.ReadFile(filepath.Join(dir, manualPage))
	}
	check(t, err)
	_, config, _ := strings.Cut(string(page), "```nginx\n")
	config, _, _ = strings.Cut(config, "```")
	for old, next := range replacements {
		if !strings.Contains(config, old) {
			t.Fatalf("the example in %s no longer has %q", manualPage, old)
		}
		config = strings.ReplaceAll(config, old, next)
	}
	return config
}

// writeCertificate writes a self-signed certificate and its key. It uses ECDSA, because browsers do
// not accept Ed25519.
func writeCertificate(certificateFile, keyFile string) error {
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return err
	}
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(24 * time.Hour),
		DNSNames: []string{"localhost"}, IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
	}
	template.Subject.CommonName = "proxy.test"
	certificate, err := x509.CreateCertificate(rand.Reader, template, template, private.Public(), private)
	key, keyErr := x509.MarshalPKCS8PrivateKey(private)
	return errors.Join(err, keyErr,
		os.WriteFile(certificateFile, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate}), 0o600),
		os.WriteFile(keyFile, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}), 0o600))
}
