package admin

import (
	"context"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// completePerson fills a PersonSet with the parts that the person is to keep, and returns the
// person as the command then has it. The command always says everything, so that a second person
// sees all of it. Without keep it returns nil.
func (s *Service) completePerson(ctx context.Context, set *fsmpb.PersonSet, keep *clusterpb.KeptOfPerson) (*clusterpb.Person, error) {
	if set == nil || keep == nil {
		return nil, nil
	}
	whole := &clusterpb.Person{Name: set.GetName(), Registrar: set.GetRegistrar()}
	err := s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		old, found := tx.Person(registry.RegistrarID(set.GetRegistrar()), set.GetName())
		if own := cluster.CallerPerson(ctx); !found || own != nil && own.Registrar != old.Registrar {
			return nil
		}
		isRevoked := tx.LoginsOf(old.Registrar, old.Name).IsRevoked
		keepOfPerson(set, old, keep)
		if isRevoked && keep.GetOpenid() { // below registry.LevelPersonRules it would log in again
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

// keepOfPerson leaves out what earlier levels stored although it has no effect for such a person.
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
