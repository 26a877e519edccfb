package identity

import (
	"crypto/tls"
	"crypto/x509"
	"testing"
	"time"
)

func TestCertificatesEndWithTheCA(t *testing.T) {
	ca := newCA(t)
	bundle, err := ca.Issue(KindNode, "n1", nil, 2*CALifetime)
	if err != nil {
		t.Fatal(err)
	}
	if end := bundle.Certificate.NotAfter; !end.Equal(ca.cert.NotAfter) {
		t.Errorf("it ends at %s, and the CA at %s", end, ca.cert.NotAfter)
	}
	if ca.CheckLifetime(2*CALifetime) == nil || ca.CheckLifetime(0) == nil || ca.CheckLifetime(time.Hour) != nil {
		t.Error("exactly the lifetimes within the CA's may be chosen")
	}
}

func TestBrowsersGetAShortCertificateOnEveryDay(t *testing.T) {
	const day = 24 * time.Hour
	ca := newCA(t)
	node := credentialsOf(t, ca, KindNode, "n1")
	request, err := node.RenewalRequest()
	if err != nil {
		t.Fatal(err)
	}
	for _, lifetime := range []time.Duration{824 * day, 825 * day, 1470 * day, DefaultNodeLifetime} {
		bundle, err := ca.RenewNode("n1", request, nil, lifetime)
		if err != nil {
			t.Fatal(err)
		}
		if err := node.Renew(bundle.CertificatePEM()); err != nil {
			t.Fatal(err)
		}
		for at := time.Now(); at.Before(bundle.Certificate.NotAfter); at = at.Add(5 * day) {
			cert := node.material().forBrowsers(at).Leaf
			_, err := cert.Verify(x509.VerifyOptions{Roots: node.roots(), DNSName: "localhost", CurrentTime: at})
			if err != nil || cert.NotAfter.Sub(cert.NotBefore) > 825*day {
				t.Fatalf("%s, at %s: from %s to %s: %v", lifetime, at, cert.NotBefore, cert.NotAfter, err)
			}
		}
	}
	if chain := node.material().certificate.Certificate; len(chain) != 1 {
		t.Errorf("nodes and registrars are sent %d certificates", len(chain))
	}
	console := node.ConsoleServerTLS(nil, false)
	if _, err := handshake(t, console, &tls.Config{RootCAs: node.roots(), ServerName: "localhost"}); err != nil {
		t.Errorf("a browser refuses the console: %v", err)
	}
	if _, err := handshake(t, console, credentialsOf(t, ca, KindNode, "n2").PeerClientTLS("n1")); err == nil {
		t.Error("the certificate for browsers passes for the node's")
	}
}
