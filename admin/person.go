package admin

import (
	"context"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// completePerson copies into a PersonSet command the settings that keep says the person retains,
// and returns the person as the completed command describes them. The command always lists every
// setting, so that a second person who approves it sees them all. If set or keep is nil, it returns
// nil.
func (s *Service) completePerson(ctx context.Context, set *fsmpb.PersonSet, keep *clusterpb.KeptOfPerson) (*clusterpb.Person, error) {
	if set == nil || keep == nil {
		return nil, nil
	}
	whole := &clusterpb.Person{Name: set.GetName(), Registrar: set.GetRegistrar()}
	err := s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		old, found := tx.Person(registry.RegistrarID(set.GetRegistrar()), set.GetName())
		if own := cluster.CallerPerson(ctx); !found || (own != nil && own.Registrar != old.Registrar) {
			return nil
		}
		isRevoked := tx.LoginsOf(old.Registrar, old.Name).IsRevoked
		keepOfPerson(set, old, keep)
		// Below registry.LevelPersonRules, setting the revoked OpenID account again would let it
		// log in again.
		if isRevoked && keep.GetOpenid() {
			set.OpenidIssuer = ""
			set.OpenidSubject = ""
			whole.OpenidRevoked = true
		} else if isRevoked && tx.FeatureLevel() >= registry.LevelPersonRules {
			whole.OpenidRevoked = set.GetOpenidIssuer() == old.OpenID.Issuer && set.GetOpenidSubject() == old.OpenID.Subject
		}
		return nil
	})
	whole.Roles = set.GetRoles()
	whole.Tlds = set.GetTlds()
	whole.CertificateSha256 = set.GetCertificateSha256()
	whole.OpenidIssuer = set.GetOpenidIssuer()
	whole.OpenidSubject = set.GetOpenidSubject()
	return whole, err
}

// keepOfPerson copies the settings that keep selects from old into set. It leaves out settings that
// earlier feature levels stored although they have no effect for this kind of person.
func keepOfPerson(set *fsmpb.PersonSet, old *registry.Person, keep *clusterpb.KeptOfPerson) {
	if keep.GetRoles() {
		set.Roles = nil
		for _, role := range old.Roles {
			set.Roles = append(set.Roles, uint32(role))
		}
	}
	if keep.GetTlds() && old.Registrar == "" {
		set.Tlds = nil
		for _, tld := range old.TLDs {
			set.Tlds = append(set.Tlds, string(tld))
		}
	}
	if keep.GetCertificate() && old.Registrar != "" {
		set.CertificateSha256 = old.CertificateSHA256
	}
	if keep.GetOpenid() && old.Name != registry.Others {
		set.OpenidIssuer = old.OpenID.Issuer
		set.OpenidSubject = old.OpenID.Subject
	}
}
