package cluster

import (
	"context"
	"fmt"

	"cadastre/cluster/calls"
	"cadastre/cluster/clusterpb"
	"cadastre/registry"
	"cadastre/store"
)

// What staff may call follows from the roles that the state gives them. Commands are judged where
// they are applied; here it is about calls that only read, which all staff may make, and about
// those that do more than a command.

// staffKey is the context key of the person who calls, where the state knows one.
type staffKey struct{}

// CallerTLDs returns the TLDs to which the roles of the caller are limited; none: all.
func CallerTLDs(ctx context.Context) []registry.DomainName {
	person, _ := ctx.Value(staffKey{}).(*registry.Person)
	if person == nil {
		return nil
	}
	return person.TLDs
}

// CallerRoles returns the caller as a person. An operator of whom the state knows nothing has all
// roles of staff.
func CallerRoles(ctx context.Context) *registry.Person {
	if person, _ := ctx.Value(staffKey{}).(*registry.Person); person != nil {
		if person.Registrar != "" {
			return person
		}
		named := *person // it may be the one that stands for all others
		named.Name = Caller(ctx).Name
		return &named
	}
	return &registry.Person{Name: Caller(ctx).Name, Roles: registry.StaffRoles()}
}

// staff returns what the state has of an operator, nil if that one may do everything.
func (s *Server) staff(name string) (person *registry.Person, err error) {
	err = s.store.View(func(tx *store.ReadTx) error {
		person, _ = tx.StaffPerson(name)
		return nil
	})
	return person, err
}

// admitStaff reports whether an operator's roles allow the call.
func admitStaff(person *registry.Person, name, method string) error {
	if person == nil {
		return nil
	}
	access := calls.Of(method).Access()
	switch verdict, needs := access.Judge(person), access.Staff; {
	case verdict == calls.Admitted:
		return nil
	case verdict == calls.NotForZoneRole:
		return Refuse(registry.CodeAuthorization, "role", name, "the role zone allows only this: cadastre events --zone TLD")
	case verdict == calls.NotForAuctionRole:
		return Refuse(registry.CodeAuthorization, "role", name,
			"the role auction allows only these: cadastre events, cadastre token auctions, cadastre token create --auction")
	case verdict == calls.NeedsAllTLDs && needs == registry.ViewerRole:
		return Refuse(registry.CodeAuthorization, "method", method, name+" sees some TLDs only, and this command is not limited to them")
	case verdict == calls.NeedsAllTLDs:
		return Refuse(registry.CodeAuthorization, "role", needs.String(), "the roles of "+name+" are for some TLDs only, and this command affects all TLDs")
	default:
		return Refuse(registry.CodeAuthorization, "role", needs.String(),
			fmt.Sprintf("this needs the role %s, which %s does not have; see: cadastre person list", needs, name))
	}
}

// requireWithin refuses a request that reaches beyond the registrar or the TLDs to which the caller
// is limited. Like the console, it keeps out the people of a disabled registrar.
func (s *Server) requireWithin(ctx context.Context, method string, request any) error {
	if CallerPerson(ctx) == nil && len(CallerTLDs(ctx)) == 0 {
		return nil
	}
	caller := CallerRoles(ctx)
	row := calls.Of(method)
	return s.store.View(func(tx *store.ReadTx) error {
		if caller.Registrar != "" && !row.IsProbe {
			if registrar, found := tx.Registrar(caller.Registrar); !found || registrar.State == registry.RegistrarDisabled {
				return Refuse(registry.CodeAuthorization, "registrar", string(caller.Registrar), "the registrar is disabled")
			}
		}
		return row.RequireWithin(tx, caller, request)
	})
}

// RecvMsg receives a request and looks whether it is within what the caller may see.
func (s *admittedStream) RecvMsg(m any) error {
	if err := s.ServerStream.RecvMsg(m); err != nil {
		return err
	}
	return s.within(s.ctx, s.method, m)
}

// ListPeople lists who has which roles.
func (s *AdminService) ListPeople(ctx context.Context, _ *clusterpb.ListPeopleRequest) (*clusterpb.ListPeopleResponse, error) {
	out := &clusterpb.ListPeopleResponse{}
	err := s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		for _, p := range tx.People() {
			person := &clusterpb.Person{
				Name: p.Name, Registrar: string(p.Registrar), CertificateSha256: p.CertificateSHA256, OpenidIssuer: p.OpenID.Issuer, OpenidSubject: p.OpenID.Subject,
				OpenidRevoked: p.OpenID.Subject != "" && tx.LoginsOf(p.Registrar, p.Name).IsRevoked,
			}
			if i := tx.LoginsOf(p.Registrar, p.Name).Invitation; i.IsOpen(tx.LeaderNow()) {
				person.InvitationExpiresAtMs = UnixMilli(i.ExpiresAt)
				person.InvitedBy = i.CreatedBy
			}
			for _, role := range p.Roles {
				person.Roles = append(person.Roles, uint32(role))
			}
			for _, tld := range p.TLDs {
				person.Tlds = append(person.Tlds, string(tld))
			}
			out.People = append(out.People, person)
		}
		return nil
	})
	return out, err
}
