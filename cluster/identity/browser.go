package identity

import (
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"slices"
	"time"
)

// Apple's browsers refuse a certificate that is valid for more than 825 days. So a node's
// certificate with a longer lifetime is followed, in its file, by a series of shorter certificates
// for the same key and hosts, which together last as long. The shorter ones carry no identity. So
// no node and no command accepts them, and their later dates cannot be used to get round a
// revocation.
const (
	maxBrowserLifetime = 825 * 24 * time.Hour
	// browserTurn is how long each certificate of the series is presented.
	browserTurn = 730 * 24 * time.Hour
	// browserMargin is how long each certificate is valid before and after its turn, for browsers
	// with wrong clocks.
	browserMargin = 30 * 24 * time.Hour
)

// signForBrowsers returns, in PEM, the series of shorter certificates for a certificate, or nothing
// if it needs none.
func (ca *CA) signForBrowsers(own *x509.Certificate) (series []byte, err error) {
	isServer := slices.Contains(own.ExtKeyUsage, x509.ExtKeyUsageServerAuth)
	if !isServer || own.NotAfter.Sub(own.NotBefore) < maxBrowserLifetime {
		return nil, nil
	}
	for start := own.NotBefore; start.Add(browserMargin).Before(own.NotAfter); start = start.Add(browserTurn) {
		template := &x509.Certificate{
			SerialNumber: newSerial(),
			Subject:      own.Subject,
			NotBefore:    start.Add(-browserMargin),
			NotAfter:     start.Add(browserTurn + browserMargin),
			KeyUsage:     x509.KeyUsageDigitalSignature,
			ExtKeyUsage:  []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
			DNSNames:     own.DNSNames,
			IPAddresses:  own.IPAddresses,
		}
		if template.NotAfter.After(own.NotAfter) {
			template.NotAfter = own.NotAfter
		}
		der, err := x509.CreateCertificate(rand.Reader, template, ca.cert, own.PublicKey, ca.key)
		if err != nil {
			return nil, err
		}
		series = append(series, encodeCertificate(der)...)
	}
	return series, nil
}

// separateBrowserSeries takes the series out of the chain that was read from the file.
func (m *material) separateBrowserSeries() {
	own := &m.certificate
	chain := [][]byte{own.Leaf.Raw}
	for _, der := range own.Certificate[1:] {
		cert, err := x509.ParseCertificate(der)
		if err != nil || !slices.Equal(cert.RawSubjectPublicKeyInfo, own.Leaf.RawSubjectPublicKeyInfo) {
			chain = append(chain, der)
			continue
		}
		pair := &tls.Certificate{Certificate: [][]byte{der}, PrivateKey: own.PrivateKey, Leaf: cert}
		m.browserSeries = append(m.browserSeries, pair)
	}
	own.Certificate = chain
}

// forBrowsers returns the certificate whose turn it is, or else the node's own.
func (m *material) forBrowsers(now time.Time) *tls.Certificate {
	for _, pair := range slices.Backward(m.browserSeries) {
		if !now.Before(pair.Leaf.NotBefore.Add(browserMargin)) && now.Before(pair.Leaf.NotAfter) {
			return pair
		}
	}
	return &m.certificate
}
