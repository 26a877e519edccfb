package identity

import (
	"crypto/tls"
	"crypto/x509"
	"time"
)

// PublicServerTLS returns the configuration of a server for the whole world (RDAP): TLS 1.2 or newer with the cipher
// suites of RFC 9325 section 4.2. A client may show a certificate of this cluster, of a registrar or a requester; one that
// is shown must be valid. getCertificate gives the server's own, nil for the node's.
func (c *Credentials) PublicServerTLS(getCertificate func(*tls.ClientHelloInfo) (*tls.Certificate, error)) *tls.Config {
	return c.webServerTLS(getCertificate, tls.VerifyClientCertIfGiven, AdmitKinds(KindRegistrar, KindRequester))
}

// ConsoleServerTLS is PublicServerTLS for the console, whose clients are people. Only one of its ports asks for their certificates, because
// browsers pass the question on.
func (c *Credentials) ConsoleServerTLS(getCertificate func(*tls.ClientHelloInfo) (*tls.Certificate, error), asksForCertificate bool) *tls.Config {
	clientAuth := tls.NoClientCert
	if asksForCertificate {
		clientAuth = tls.VerifyClientCertIfGiven
	}
	return c.webServerTLS(getCertificate, clientAuth, AdmitKinds(KindOperator, KindRequester))
}

func (c *Credentials) webServerTLS(getCertificate func(*tls.ClientHelloInfo) (*tls.Certificate, error), clientAuth tls.ClientAuthType, admit Admit) *tls.Config {
	cfg := c.serverTLS(nil)
	cfg.MinVersion = tls.VersionTLS12
	cfg.CipherSuites = publicCipherSuites
	cfg.ClientAuth = clientAuth
	cfg.NextProtos = []string{http2Protocol, "http/1.1"}
	cfg.DynamicRecordSizingDisabled = true // answers are short and of no use before they are whole
	cfg.GetCertificate = func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
		return c.material().forBrowsers(time.Now()), nil
	}
	if getCertificate != nil {
		cfg.GetCertificate = getCertificate
	}
	cfg.VerifyConnection = func(cs tls.ConnectionState) error {
		if len(cs.PeerCertificates) == 0 {
			return nil
		}
		return c.checkPeer(cs, x509.ExtKeyUsageClientAuth, admit)
	}
	fixed := cfg.Clone()
	cfg.GetConfigForClient = func(*tls.ClientHelloInfo) (*tls.Config, error) {
		now := fixed.Clone()
		now.ClientCAs = c.roots()
		return now, nil
	}
	return cfg
}

// publicCipherSuites are those of TLS 1.2; those of TLS 1.3 are all good and not configurable.
var publicCipherSuites = []uint16{
	tls.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256,
	tls.TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384,
	tls.TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,
	tls.TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384,
}
