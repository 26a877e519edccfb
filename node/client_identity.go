package node

import (
	"crypto/tls"
	"errors"
	"fmt"

	"cadastre/cluster/identity"
)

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
