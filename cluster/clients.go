package cluster

import (
	"bytes"
	"slices"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/identity"
	"cadastre/registry"
	"cadastre/store"
)

// AdmittedClients returns the certificates with which clients have come to this node, except those that
// the registry has shut out since. Nobody should be asked to renew such a one.
func AdmittedClients(creds *identity.Credentials, st *store.Store) (admitted identity.SeenCertificates) {
	_ = st.View(func(tx *store.ReadTx) error { // while the state is replaced, there are none
		requesters := requesterCertificates(tx)
		admitted = slices.DeleteFunc(creds.SeenCertificates(), func(c identity.SeenCertificate) bool {
			switch c.Kind {
			case identity.KindOperator:
				return isOperatorRevoked(tx, c.Name, c.SHA256[:], c.IssuedAt)
			case identity.KindRegistrar:
				registrar, found := tx.Registrar(registry.RegistrarID(c.Name))
				return !found || registrar.State == registry.RegistrarDisabled || !registrar.HasCertificate(c.SHA256[:])
			default:
				return !slices.ContainsFunc(requesters, func(r requesterCertificate) bool { return bytes.Equal(r.sha256, c.SHA256[:]) })
			}
		})
		return nil
	})
	return admitted
}

// requesterCertificate is a personal certificate that opens something.
type requesterCertificate struct {
	name   string
	sha256 []byte
}

// requesterCertificates returns those of registrars' employees, and of the grants in force.
func requesterCertificates(tx *store.ReadTx) (all []requesterCertificate) {
	for _, person := range tx.People() {
		_, mayLogIn := tx.ConsolePerson(person.Registrar, person.Name)
		if mayLogIn && len(person.CertificateSHA256) > 0 {
			all = append(all, requesterCertificate{person.Name, person.CertificateSHA256})
		}
	}
	for _, grant := range tx.DisclosureGrants() {
		if grant.InForce(tx.Now()) && len(grant.CertificateSHA256) > 0 {
			all = append(all, requesterCertificate{grant.Requester, grant.CertificateSHA256})
		}
	}
	return all
}

// tellClients adds to a status with which certificates this node's clients come.
func (s *Server) tellClients(status *clusterpb.StatusResponse) {
	admitted := AdmittedClients(s.creds, s.store)
	for _, c := range admitted.Expiries(time.Now()) {
		status.Health.Clients = append(status.Health.Clients, &clusterpb.ClientCertificate{
			Kind: string(c.Kind), Name: c.Name, ExpiresAtMs: c.Expires.UnixMilli(),
		})
	}
	trusted, _ := s.creds.Authorities()
	if len(trusted) < 2 {
		return
	}
	visits := func(seen identity.SeenCertificates) (list []*clusterpb.SeenClient) {
		for _, c := range seen {
			list = append(list, &clusterpb.SeenClient{Kind: string(c.Kind), Name: c.Name, LastAtMs: c.Last.UnixMilli()})
		}
		return list
	}
	status.Health.NewClients = visits(admitted.LatestFrom(trusted[0]))
	status.OldClients = visits(admitted.LatestFrom(trusted[1]))
}

// dependentsOfAuthority lists from the state who loses something, or may, when an old CA is dropped.
func dependentsOfAuthority(tx *store.ReadTx) (all []*clusterpb.AuthorityDependent) {
	for _, registrar := range tx.Registrars() {
		hasNone := registrar.PinsCertificates && len(registrar.CertificateSHA256) == 0
		if registrar.State != registry.RegistrarDisabled && !registrar.House && !hasNone {
			all = append(all, &clusterpb.AuthorityDependent{
				Kind: string(identity.KindRegistrar), Name: string(registrar.ID),
				HasIssuedCertificate: len(registrar.CertificateSHA256) == 0 || len(registrar.CertificateSHA256) > len(registrar.OwnCertificates),
				HasOwnCertificate:    len(registrar.OwnCertificates) > 0,
			})
		}
	}
	for _, person := range tx.People() {
		if person.Registrar == "" && person.Name != registry.Others && len(person.Roles) > 0 {
			all = append(all, &clusterpb.AuthorityDependent{
				Kind: string(identity.KindOperator), Name: person.Name, HasIssuedCertificate: true,
			})
		}
	}
	for _, c := range requesterCertificates(tx) {
		all = append(all, &clusterpb.AuthorityDependent{Kind: string(identity.KindRequester), Name: c.name, HasIssuedCertificate: true})
	}
	tx.EachLogins(func(l *registry.Logins) {
		owner := &clusterpb.AuthorityDependent{Kind: string(identity.KindOperator), Name: l.Name, Passkeys: uint32(len(l.Passkeys))}
		if l.Registrar != "" {
			owner = &clusterpb.AuthorityDependent{Kind: string(identity.KindRegistrar), Name: string(l.Registrar)}
		}
		for _, token := range l.APITokens {
			if (l.Registrar == "" || token.IsByStaff) && token.ExpiresAt.After(tx.LeaderNow()) {
				owner.ApiTokens = append(owner.ApiTokens, token.ID())
			}
		}
		if owner.GetPasskeys() > 0 || len(owner.GetApiTokens()) > 0 {
			all = append(all, owner)
		}
	})
	return all
}
