package offsite

import (
	"bytes"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"filippo.io/age"

	"cadastre/cluster/identity"
)

// openManifest decrypts the manifest that is stored under a name, and checks that a node of the
// cluster put it there. alsoTrusted may be the SHA-256 of a CA that the recovery file does not
// have.
func (f *RecoveryFile) openManifest(name string, sealed []byte, alsoTrusted string) (*Manifest, error) {
	var plain bytes.Buffer
	err := decrypt(sealed, &plain, f.keys...)
	if _, isForeign := errors.AsType[*age.NoIdentityMatchError](err); isForeign {
		return nil, errors.New("it is encrypted for another recovery file")
	}
	var signed identity.Signed
	if err != nil || json.Unmarshal(plain.Bytes(), &signed) != nil {
		return nil, errors.New("it is damaged")
	}
	certificate, issuer, err := signed.Verify()
	if err != nil {
		return nil, fmt.Errorf("no node has signed it: %w", err)
	}
	signer, err := identity.ParseIdentity(certificate)
	if err != nil || signer.Kind != identity.KindNode || signer.ClusterID != f.ClusterID {
		return nil, fmt.Errorf("its signer %q is no node of this cluster", certificate.Subject.CommonName)
	}
	m := &Manifest{signerIssuedAt: identity.IssuedAt(certificate)}
	if err := json.Unmarshal(signed.Document, m); err != nil || m.Format != manifestFormat {
		return nil, errors.New("this release does not read its format")
	}
	if !m.belongsAt(name, signer) {
		return nil, errors.New("it was signed for another place")
	}
	if m.Info.TakenAt.Before(certificate.NotBefore) || m.Info.TakenAt.After(certificate.NotAfter) {
		return nil, fmt.Errorf("the certificate of %s was not valid when it signed", signer.Name)
	}
	if checksum(issuer.Raw) == alsoTrusted {
		return m, nil
	}
	return m, f.checkIssuer(issuer, m)
}

// belongsAt reports whether the name under which the manifest is stored agrees with its content and
// its signer. That matters because copies are chosen by their names.
func (m *Manifest) belongsAt(name string, signer identity.Identity) bool {
	stateAt, _ := timeInName(name)
	isOfSigner := m.Info.ClusterID == signer.ClusterID && m.Info.Node == signer.Name && nodeOfChain(m.chain()) == signer.Name
	return m.Name == name && isOfSigner && stateAt.Equal(m.Info.StateAt.Truncate(time.Millisecond))
}

func (f *RecoveryFile) checkIssuer(issuer *x509.Certificate, m *Manifest) error {
	known, isKnown := f.authority(issuer)
	if !isKnown {
		return fmt.Errorf("it is signed under a CA of %s that this recovery file does not have. Use the file that "+
			"\"cadastre ca rotate\" wrote. If that is lost and you did replace the CA then, add --trust-ca %s",
			issuer.NotBefore.Add(identity.ClockSkewAllowance).UTC().Format(time.DateOnly), checksum(issuer.Raw))
	}
	if !known.Until.IsZero() && m.Info.StateAt.After(known.Until) {
		return fmt.Errorf("it is signed under the CA that was replaced on %s", known.Until.Format(time.DateOnly))
	}
	return nil
}

// checkRevocation returns an error if one of the witnesses says that the signer of a copy had been
// removed from the cluster by the time of the copy's data. The check is needed because a discarded
// disk has both a node's key and the storage's login.
func checkRevocation(m *Manifest, witnesses []*Manifest) error {
	for _, witness := range witnesses {
		at, isRevoked := witness.Revoked[m.Info.Node]
		if isRevoked && m.signerIssuedAt.Before(at) && m.Info.StateAt.Truncate(time.Second).After(at) {
			return fmt.Errorf("%s: its signer was removed from the cluster at %s, says node %s",
				m.Name, at.UTC().Format(time.RFC3339), witness.Info.Node)
		}
	}
	return nil
}
