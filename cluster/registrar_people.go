package cluster

import (
	"bytes"
	"context"
	"crypto/sha256"
	"crypto/x509"

	"cadastre/cluster/calls"
	"cadastre/registry"
	"cadastre/store"
)

// CallerPerson returns the caller if it is a user of a registrar, and nil otherwise.
func CallerPerson(ctx context.Context) *registry.Person {
	person, _ := ctx.Value(staffKey{}).(*registry.Person)
	if person == nil || person.Registrar == "" {
		return nil
	}
	return person
}

// personWith looks for the holder of a certificate among the people of registrars.
func (s *Server) personWith(cert *x509.Certificate) (person *registry.Person, err error) {
	sum := sha256.Sum256(cert.Raw)
	err = s.store.View(func(tx *store.ReadTx) error {
		for _, p := range tx.People() {
			if p.Registrar != "" && bytes.Equal(p.CertificateSHA256, sum[:]) {
				person = p
			}
		}
		return nil
	})
	return person, err
}

// admitPerson admits a registrar's user, whom find returns, to a call that their roles allow. It
// returns a context with that person.
func admitPerson(ctx context.Context, find func() (*registry.Person, error), method string) (context.Context, error) {
	person, err := find()
	if err != nil {
		return nil, err
	}
	if person == nil {
		return nil, Refuse(registry.CodeAuthorization, "method", method,
			"no registrar has a person with this certificate; the registry names them: cadastre person set --requester-cert")
	}
	if calls.Of(method).Access().Judge(person) != calls.Admitted {
		return nil, Refuse(registry.CodeAuthorization, "role", person.Name, "the roles of "+person.Name+" do not allow this")
	}
	return context.WithValue(ctx, staffKey{}, person), nil
}
