package cluster

import (
	"context"
	"fmt"

	"cadastre/cluster/calls"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

// Which calls staff may make follows from the roles that the state gives them. Commands are
// authorised where they are applied. This file checks the other calls: those that only read, which
// all staff may make, and those that do more than send a command.

// staffKey is the context key of the person who calls, where the state knows one.
type staffKey struct{}

// CallerTLDs returns the TLDs to which the caller's roles are limited. An empty result means all
// TLDs.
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
		// The record may be the shared one for all operators without their own, so give a copy the
		// caller's name.
		named := *person
		named.Name = Caller(ctx).Name
		return &named
	}
	return &registry.Person{Name: Caller(ctx).Name, Roles: registry.StaffRoles()}
}

// staff returns the state's record of an operator, or nil if the operator may do everything.
func (s *Server) staff(name string) (person *registry.Person, err error) {
	err = s.store.View(func(tx *store.ReadTx) error {
		person, _ = tx.StaffPerson(name)
		return nil
	})
	return person, err
}

// admitStaff returns an error unless an operator's roles allow the call. A nil person may make
// every call.
func admitStaff(person *registry.Person, name, method string) error {
	if person == nil {
		return nil
	}
	access := calls.Of(method).Access()
	switch verdict, needs := access.Judge(person), access.Staff; {
	case verdict == calls.Admitted:
		return nil
	case verdict == calls.HasNoRoles:
		return core.ErrNoRoles(name)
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
			switch registrar, found := tx.Registrar(caller.Registrar); {
			case !found || registrar.State == registry.RegistrarDisabled:
				return Refuse(registry.CodeAuthorization, "registrar", string(caller.Registrar), "the registrar is disabled")
			case registrar.IsAccessHeld():
				return Refuse(registry.CodeAuthorization, "registrar", string(caller.Registrar), registry.AccessHeldText)
			}
		}
		return row.RequireWithin(tx, caller, request)
	})
}

// RecvMsg receives a request, and refuses it if it reaches beyond what the caller may see.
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
