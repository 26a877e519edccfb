package identity

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"strings"
	"time"

	"cadastre/internal/shellword"
)

// A renewal keeps the node's key. So the node need not store a new key while its request travels to
// the CA, and whoever carries the request cannot put another key into it: the present certificate
// vouches for the key and the hosts.

// RenewalRequest returns, in PEM, a certificate request (RFC 2986) for the holder's key, followed
// by the holder's present certificate.
func (c *Credentials) RenewalRequest() ([]byte, error) {
	pair := c.material().certificate
	request, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{
		Subject: pair.Leaf.Subject, URIs: pair.Leaf.URIs, DNSNames: pair.Leaf.DNSNames, IPAddresses: pair.Leaf.IPAddresses,
	}, pair.PrivateKey)
	if err != nil {
		return nil, fmt.Errorf("make a certificate request: %w", err)
	}
	return append(pem.EncodeToMemory(&pem.Block{Type: pemCertificateRequest, Bytes: request}), encodeCertificate(pair.Leaf.Raw)...), nil
}

// Renew puts a new certificate for the present key into use. It refuses a certificate that expires
// before the present one.
func (c *Credentials) Renew(certificatePEM []byte) error {
	c.renewing.Lock()
	defer c.renewing.Unlock()
	m := c.material()
	certs, err := decodeCertificates(certificatePEM)
	if err != nil {
		return fmt.Errorf("read the certificate: %w", err)
	}
	if certs[0].Equal(m.certificate.Leaf) {
		return nil
	}
	if end := m.certificate.Leaf.NotAfter; certs[0].NotAfter.Before(end) {
		return fmt.Errorf("the certificate ends before the present one, which lasts until %s", end.UTC().Format(time.DateOnly))
	}
	key, is := m.certificate.PrivateKey.(*ecdsa.PrivateKey)
	if !is {
		return errors.New("the node's key is no ECDSA key: issue a new one with cadastre ca node")
	}
	var authorities []byte
	trusted, _ := c.Authorities()
	for _, ca := range trusted {
		authorities = append(authorities, encodeCertificate(ca.Raw)...)
	}
	var file []byte // The certificates are encoded anew, to drop any text that pasting has added.
	for _, cert := range certs {
		file = append(file, encodeCertificate(cert.Raw)...)
	}
	return c.Replace(authorities, file, key)
}

// RenewNode issues the next certificate of a node from its RenewalRequest. If hosts is empty, the
// certificate keeps the hosts of the present one.
func (ca *CA) RenewNode(nodeID string, request []byte, hosts []string, lifetime time.Duration) (*Bundle, error) {
	id := Identity{ClusterID: ca.clusterID, Kind: KindNode, Name: nodeID}
	present, err := ca.vouching(request, id)
	if err != nil {
		return nil, fmt.Errorf("the request for node %s: %w", nodeID, err)
	}
	if len(hosts) == 0 {
		hosts = Hosts(present)
	}
	return ca.sign(id, hosts, lifetime, present.PublicKey)
}

// vouching returns the present certificate that comes with a renewal request. It checks that this
// CA issued the certificate to id, that it has not expired, and that its key signed the request.
func (ca *CA) vouching(request []byte, id Identity) (*x509.Certificate, error) {
	block, rest := pem.Decode(request)
	certs, err := decodeCertificates(rest)
	if block == nil || err != nil {
		return nil, errors.New("want a certificate request followed by the node's present certificate, as the console gives them")
	}
	csr, err := x509.ParseCertificateRequest(block.Bytes)
	if err != nil {
		return nil, err
	}
	present := certs[0]
	switch holder, err := ParseIdentity(present); {
	case err != nil || holder != id || present.CheckSignatureFrom(ca.cert) != nil:
		return nil, errors.New("its certificate is not one that this authority issued to that node")
	case time.Now().After(present.NotAfter):
		return nil, errors.New("its certificate has expired: issue a new key and certificate, without --request")
	case csr.CheckSignature() != nil || !bytes.Equal(csr.RawSubjectPublicKeyInfo, present.RawSubjectPublicKeyInfo):
		return nil, errors.New("it is not signed by the key of the node")
	}
	return present, nil
}

// NodeIssueAdvice tells an operator how to give a node that cannot be reached a new key and
// certificate. The advice names the hosts, since registrars refuse a certificate without them.
func NodeIssueAdvice(nodeID string, hosts []string) string {
	command := fmt.Sprintf("cadastre ca node %s --dir CA --out %[1]s", nodeID)
	if len(hosts) > 0 {
		command += " --host " + shellword.Quote(strings.Join(hosts, ","))
	}
	return fmt.Sprintf("%s, then copy %s.crt and %[2]s.key over the node's files", command, nodeID)
}
