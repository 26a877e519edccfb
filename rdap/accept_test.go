package rdap_test

import (
	"bufio"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"io"
	"log/slog"
	"math/big"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"cadastre/rdap"
)

// line is a connection over which requests are written by hand.
type line struct {
	t    *testing.T
	conn *tls.Conn
	in   *bufio.Reader
}

func dialLine(t *testing.T, w *world, config *tls.Config) *line {
	t.Helper()
	conn, err := tls.Dial("tcp", w.Addr().String(), config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	if err := conn.SetDeadline(time.Now().Add(20 * time.Second)); err != nil {
		t.Fatal(err)
	}
	return &line{t: t, conn: conn, in: bufio.NewReader(conn)}
}

func (l *line) write(text string) {
	l.t.Helper()
	if _, err := io.WriteString(l.conn, text); err != nil {
		l.t.Fatal(err)
	}
}

// read returns the next answer without its date.
func (l *line) read(method string) (*http.Response, string) {
	l.t.Helper()
	response, err := http.ReadResponse(l.in, &http.Request{Method: method})
	if err != nil {
		l.t.Fatal(err)
	}
	body, err := io.ReadAll(response.Body)
	if err != nil {
		l.t.Fatal(err)
	}
	if date, err := http.ParseTime(response.Header.Get("Date")); response.StatusCode == http.StatusOK && (err != nil || time.Since(date) > time.Minute) {
		l.t.Errorf("the date is %q", response.Header.Get("Date"))
	}
	response.Header.Del("Date")
	return response, string(body)
}

// TestRequestsShareAConnection mixes plain lookups with other requests over one connection.
func TestRequestsShareAConnection(t *testing.T) {
	config, pool := serverTLS(t)
	w := newWorld(t, func(cfg *rdap.Config) { cfg.TLS = config })
	w.run(t)
	const plain = "GET /domain/one.example HTTP/1.1\r\nHost: x\r\n\r\n"
	for _, test := range []struct {
		other, method string
		status        int
	}{
		{"HEAD /domain/one.example HTTP/1.1\r\nHost: x\r\n\r\n", http.MethodHead, 200},
		{"GET /domain/%6fne.example HTTP/1.1\r\nHost: x\r\n\r\n", http.MethodGet, 200},
		{"GET /domains?name=one* HTTP/1.1\r\nHost: x\r\n\r\n", http.MethodGet, 200},
		{"GET /domain/one.example HTTP/1.1\r\nHost: x\r\nContent-Length: 4\r\n\r\nbody", http.MethodGet, 200},
		{"GET /domain/one.example HTTP/1.1\r\nHost: x\r\nX-Long: " + strings.Repeat("x", 8000) + "\r\n\r\n", http.MethodGet, 200},
		{"GET /domain/one.example HTTP/1.1\r\nHost: x\r\nX-Long: " + strings.Repeat("x", 24<<10) + "\r\n\r\n", http.MethodGet, 431},
		{"POST /domain/one.example HTTP/1.1\r\nHost: x\r\nContent-Length: 0\r\n\r\n", http.MethodPost, 405},
		{"GET /domain/one.example HTTP/1.1\r\nHost: x\r\nHost: y\r\n\r\n", http.MethodGet, 400},
		{"GET /domain/one.example HTTP/1.1\r\n\r\n", http.MethodGet, 400},
	} {
		l := dialLine(t, w, &tls.Config{RootCAs: pool})
		l.write(plain[:20]) // in pieces
		l.write(plain[20:] + plain + test.other)
		for range 2 {
			if got, body := l.read(http.MethodGet); got.StatusCode != 200 || !strings.Contains(body, `"ldhName":"one.example"`) {
				t.Errorf("before %.60q a lookup is answered %d %s", test.other, got.StatusCode, body)
			}
		}
		if got, _ := l.read(test.method); got.StatusCode != test.status {
			t.Errorf("%.60q is answered %d, want %d", test.other, got.StatusCode, test.status)
		}
		if test.status == 200 {
			l.write(plain)
			if got, _ := l.read(http.MethodGet); got.StatusCode != 200 {
				t.Errorf("after %.60q a lookup is answered %d", test.other, got.StatusCode)
			}
		}
	}
}

func TestClientsWithCertificatesAreKnown(t *testing.T) {
	config, pool := serverTLS(t)
	config.ClientAuth = tls.RequestClientCert
	seen := make(chan string, 4)
	w := newWorld(t, func(cfg *rdap.Config) {
		cfg.TLS = config
		cfg.Identify = func(state tls.ConnectionState) (string, []byte) {
			seen <- state.PeerCertificates[0].Subject.CommonName
			return "reg-a", registrarFingerprint
		}
	})
	w.run(t)
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{SerialNumber: big.NewInt(2), Subject: pkix.Name{CommonName: "client"}, NotAfter: time.Now().Add(time.Hour)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	if err != nil {
		t.Fatal(err)
	}
	l := dialLine(t, w, &tls.Config{RootCAs: pool, Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}}})
	l.write("GET /domain/one.example HTTP/1.1\r\nHost: x\r\n\r\n")
	if got, body := l.read(http.MethodGet); got.StatusCode != 200 || !strings.Contains(body, "Secret Person") || <-seen != "client" {
		t.Errorf("the sponsor is answered %d %s", got.StatusCode, body)
	}
}

// TestRefusedCertificatesAreLogged, as TLS tells the client nothing.
func TestRefusedCertificatesAreLogged(t *testing.T) {
	config, pool := serverTLS(t)
	config.ClientAuth = tls.VerifyClientCertIfGiven
	config.ClientCAs = pool
	log := make(logLines, 16)
	w := newWorld(t, func(cfg *rdap.Config) { cfg.TLS, cfg.Logger = config, slog.New(slog.NewTextHandler(log, nil)) })
	w.run(t)
	own, _ := serverTLS(t) // of another authority
	conn, err := tls.Dial("tcp", w.Addr().String(), &tls.Config{RootCAs: pool, GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
		return &own.Certificates[0], nil
	}})
	if err == nil { // with TLS 1.3 the client hears of it only when it reads
		defer conn.Close()
	}
	select {
	case said := <-log:
		if !strings.Contains(said, "client certificate refused") || !strings.Contains(said, "CN=test") {
			t.Errorf("the log says %q", said)
		}
	case <-time.After(20 * time.Second):
		t.Error("the log says nothing")
	}
}

type logLines chan string

func (l logLines) Write(p []byte) (int, error) {
	l <- string(p)
	return len(p), nil
}

func TestPlainHTTPIsTurnedAway(t *testing.T) {
	config, _ := serverTLS(t)
	w := newWorld(t, func(cfg *rdap.Config) { cfg.TLS = config })
	w.run(t)
	conn, err := net.Dial("tcp", w.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close() }()
	if _, err := io.WriteString(conn, "GET / HTTP/1.1\r\nHost: x\r\n\r\n"); err != nil {
		t.Fatal(err)
	}
	if answer, err := io.ReadAll(conn); err != nil || !strings.HasPrefix(string(answer), "HTTP/1.0 400 ") {
		t.Errorf("plain HTTP is answered %q, %v", answer, err)
	}
}
