package node

import (
	"crypto/tls"
	"errors"
	"fmt"

	"cadastre/cluster/identity"
	"cadastre/registry"
	"cadastre/store"
)

// registrarTLS is the configuration of the EPP ports, which also accept registrars' own certificates.
func (n *node) registrarTLS(getCertificate func(*tls.ClientHelloInfo) (*tls.Certificate, error)) *tls.Config {
	return n.creds.AdmitOwnCertificates(n.creds.RegistrarServerTLS(getCertificate), n.ownCertificates)
}

// ownCertificates returns the registrars by the fingerprints of their own certificates.
func (n *node) ownCertificates() (owners map[string]registry.RegistrarID) {
	_ = n.store.View(func(tx *store.ReadTx) error { // while the state is replaced, none is accepted
		owners = tx.RegistrarDirectory().OwnCertificates
		return nil
	})
	return owners
}

// identifyEPPClient returns the registrar of a certificate that registrarTLS has accepted. It can
// trust an identity in the certificate, because registrarTLS refuses a registrar's own certificate
// that claims an identity in the cluster.
func (n *node) identifyEPPClient(state tls.ConnectionState) (registrarID string, fingerprintSHA256 []byte, err error) {
	if registrarID, fingerprintSHA256, err = identifyRegistrar(state); err == nil || len(state.PeerCertificates) == 0 {
		return registrarID, fingerprintSHA256, err
	}
	fingerprint := identity.Fingerprint(state.PeerCertificates[0])
	if owner, isPinned := n.ownCertificates()[string(fingerprint)]; isPinned {
		return string(owner), fingerprint, nil
	}
	return "", nil, err
}

// identifyRegistrar returns the registrar that owns a verified client certificate.
func identifyRegistrar(state tls.ConnectionState) (registrarID string, fingerprintSHA256 []byte, err error) {
	if len(state.PeerCertificates) == 0 {
		return "", nil, errors.New("the connection carries no client certificate")
	}
	id, err := identity.ParseIdentity(state.PeerCertificates[0])
	if err != nil {
		return "", nil, err
	}
	if id.Kind != identity.KindRegistrar {
		return "", nil, fmt.Errorf("the certificate is of a %s, not of a registrar", id.Kind)
	}
	return id.Name, identity.Fingerprint(state.PeerCertificates[0]), nil
}

// identifyClient returns the owner of a verified client certificate.
func identifyClient(state tls.ConnectionState) (registrarID string, fingerprintSHA256 []byte) {
	if len(state.PeerCertificates) == 0 {
		return "", nil
	}
	id, err := identity.ParseIdentity(state.PeerCertificates[0])
	if err != nil {
		return "", nil
	}
	if id.Kind == identity.KindRegistrar {
		registrarID = id.Name
	}
	return registrarID, identity.Fingerprint(state.PeerCertificates[0])
}
