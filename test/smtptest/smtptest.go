// Package smtptest runs a real SMTP server, Debian's python3-aiosmtpd, on loopback for a test. It
// demands TLS and a login, keeps what it gets and relays nothing.
//
// It refuses recipients that begin with "unknown" with 550, those that begin with "later" once with
// 451, and the text of mail to those that begin with "spam" with 554.
package smtptest

import (
	"bufio"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	_ "embed" // for the server
	"encoding/json"
	"encoding/pem"
	"errors"
	"math/big"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

//go:embed server.py
var script string

// python is the interpreter that sees Debian's packages.
const python = "/usr/bin/python3"

// Option changes what the server offers.
type Option string

// The options.
const (
	ImplicitTLS Option = "implicit-tls"
	NoTLS       Option = "no-tls"
	NoSMTPUTF8  Option = "no-smtputf8"
	LoginOnly   Option = "login-only"
	// Local takes mail without TLS and without a login.
	Local Option = "local"
	// ThreeMails answers 421 to the fourth MAIL command of a session, and Busy answers 421 to every
	// MAIL command.
	ThreeMails Option = "three-mails"
	Busy       Option = "busy"
)

// Server is a running SMTP server. Its fields are the values for the table [mail] of a node's
// configuration.
type Server struct {
	Address, CAFile, User, PasswordFile string

	t   testing.TB
	dir string
}

// Mail is a mail as Python's parser has decoded it.
type Mail struct {
	// From, To and SMTPUTF8 come from the SMTP envelope.
	From        string
	To          []string
	SMTPUTF8    bool
	Raw         string
	Header      map[string]string
	Body        string
	Attachments map[string][]byte
}

// Start starts a server that ends with the test. It skips the test if aiosmtpd is not installed.
func Start(t testing.TB, options ...Option) *Server {
	t.Helper()
	if _, err := os.Stat("/usr/lib/python3/dist-packages/aiosmtpd"); err != nil {
		t.Skip("SKIPPED: aiosmtpd is not installed (apt-get install python3-aiosmtpd)")
	}
	const password = "canary-relay-password"
	dir := t.TempDir()
	s := &Server{CAFile: filepath.Join(dir, "cert.pem"), User: "cadastre", PasswordFile: filepath.Join(dir, "password"), t: t, dir: dir}
	s.check(errors.Join(os.WriteFile(s.PasswordFile, []byte(password+"\n"), 0o600), s.writeCertificate()))
	cmd := exec.Command(python, "-c", script, dir, s.User, password)
	for _, option := range options {
		cmd.Args = append(cmd.Args, string(option))
	}
	cmd.Stderr = os.Stderr
	stdin, err := cmd.StdinPipe()
	s.check(err)
	stdout, err := cmd.StdoutPipe()
	s.check(err)
	s.check(cmd.Start())
	t.Cleanup(func() {
		_ = stdin.Close()
		_ = cmd.Wait() // what it had to say is on standard error
	})
	port, err := bufio.NewReader(stdout).ReadString('\n')
	s.check(err)
	s.Address = "127.0.0.1:" + strings.TrimSpace(port)
	return s
}

func (s *Server) check(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatalf("SMTP server: %v", err)
	}
}

func (s *Server) writeCertificate() error {
	public, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		return err
	}
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(24 * time.Hour), IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
	}
	template.Subject.CommonName = "relay.test"
	certificate, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	key, keyErr := x509.MarshalPKCS8PrivateKey(private)
	return errors.Join(err, keyErr,
		os.WriteFile(s.CAFile, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate}), 0o600),
		os.WriteFile(filepath.Join(s.dir, "key.pem"), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}), 0o600))
}

// Take returns the mails that were accepted since the last call, in their order.
func (s *Server) Take() (mails []Mail) {
	s.t.Helper()
	files, err := filepath.Glob(filepath.Join(s.dir, "*.json"))
	s.check(err)
	for _, file := range files {
		var m Mail
		content, err := os.ReadFile(file)
		s.check(errors.Join(err, json.Unmarshal(content, &m), os.Remove(file)))
		mails = append(mails, m)
	}
	return mails
}
