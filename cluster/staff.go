package cluster

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm"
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
func admitStaff(person *registry.Person, name, method string, needs registry.PersonRole) error {
	switch {
	case person == nil:
		return nil
	case person.ReadsZoneOnly() && method != clusterpb.Admin_Events_FullMethodName && method != clusterpb.Admin_StateHash_FullMethodName:
		return Refuse(registry.CodeAuthorization, "role", name, "the role zone allows only this: cadastre events --zone TLD")
	case person.Has(registry.AuctionRole) && !slices.Contains(methodsOfAuctions, method):
		return Refuse(registry.CodeAuthorization, "role", name, "the role auction allows only these: cadastre events, cadastre token auctions, cadastre token create --auction")
	case needs != 0 && !person.Has(needs):
		return Refuse(registry.CodeAuthorization, "role", needs.String(), fmt.Sprintf("this needs the role %s, which %s does not have; see: cadastre person list", needs, name))
	case needs != 0 && len(person.TLDs) > 0:
		return Refuse(registry.CodeAuthorization, "role", needs.String(), "the roles of "+name+" are for some TLDs only, and this command affects all TLDs")
	case len(person.TLDs) > 0 && !slices.Contains(methodsOfOneTLD, method):
		return Refuse(registry.CodeAuthorization, "method", method, name+" sees some TLDs only, and this command is not limited to them")
	default:
		return nil
	}
}

// methodsOfAuctions are the calls of those who have the role auction.
var methodsOfAuctions = []string{
	clusterpb.Admin_Auctions_FullMethodName,
	clusterpb.Admin_Events_FullMethodName,  // shows those of auctions
	clusterpb.Admin_Execute_FullMethodName, // judged where it is applied
	clusterpb.Admin_StateHash_FullMethodName,
}

// methodsOfOneTLD are the calls whose requests say which TLD they are about, or that show nothing
// of any.
var methodsOfOneTLD = []string{
	clusterpb.Admin_Execute_FullMethodName, // judged where it is applied
	clusterpb.Admin_ClockGet_FullMethodName,
	clusterpb.Admin_HouseOrder_FullMethodName, // judged by the EPP server and where it is applied
	clusterpb.Admin_Events_FullMethodName,     // shows those of the caller's
	clusterpb.Admin_ConsoleTicket_FullMethodName,
	clusterpb.Admin_APITokens_FullMethodName,    // shows the caller's
	clusterpb.Admin_MailSettings_FullMethodName, // only the caller's
	clusterpb.Admin_StateHash_FullMethodName,
	clusterpb.Admin_ListTLDs_FullMethodName, // shows the caller's
	clusterpb.Admin_Auctions_FullMethodName, // shows the caller's
	clusterpb.Admin_GetTLD_FullMethodName,
	clusterpb.Admin_ListLabels_FullMethodName,
	clusterpb.Admin_CountMisfits_FullMethodName,
	clusterpb.Admin_ReadObject_FullMethodName,
	clusterpb.Admin_History_FullMethodName,
	clusterpb.Admin_Applications_FullMethodName,
	clusterpb.Admin_ExplainName_FullMethodName,
	clusterpb.Admin_TestDelegation_FullMethodName,
	clusterpb.Admin_ZoneHealth_FullMethodName,
	clusterpb.Admin_ZoneStatus_FullMethodName,
	clusterpb.Admin_EscrowStatus_FullMethodName,
	clusterpb.Admin_Overview_FullMethodName,
	clusterpb.Admin_ZoneExport_FullMethodName,
	clusterpb.Admin_KeyList_FullMethodName,
	clusterpb.Admin_ReportShow_FullMethodName, // a statement that names a TLD is refused
	clusterpb.Admin_ListObjects_FullMethodName,
	clusterpb.Admin_CountDomains_FullMethodName,
	clusterpb.Admin_Search_FullMethodName,         // finds what is in the caller's TLDs
	clusterpb.Admin_DecideProposal_FullMethodName, // judged where it is applied
	clusterpb.Admin_ListProposals_FullMethodName,  // these three show what stays within the caller's TLDs
	clusterpb.Admin_ListCases_FullMethodName,
	clusterpb.Admin_CaseNames_FullMethodName,
}

// requireWithin refuses a request that reaches beyond the TLDs to which the caller is limited.
func (s *Server) requireWithin(ctx context.Context, request any) error {
	if person := CallerPerson(ctx); person != nil {
		if err := s.requireEnabled(person.Registrar, request); err != nil {
			return err
		}
		return confine(person.Registrar, request)
	}
	tlds := CallerTLDs(ctx)
	if len(tlds) == 0 {
		return nil
	}
	if r, isRead := request.(*clusterpb.ReadObjectRequest); isRead && r.GetKind() == uint32(registry.KindContact) {
		return s.requireOwnContact(ctx, registry.ContactID(r.GetName()))
	}
	var subject string
	switch r := request.(type) {
	case *clusterpb.ExecuteRequest, *clusterpb.HouseOrderRequest, *clusterpb.ClockGetRequest, *clusterpb.ConsoleTicketRequest, *clusterpb.StateHashRequest, *clusterpb.ListTLDsRequest,
		*clusterpb.AuctionsRequest, *clusterpb.SearchRequest, *clusterpb.APITokensRequest, *clusterpb.EventsRequest, *clusterpb.DecideProposalRequest, *clusterpb.ListProposalsRequest, *clusterpb.ListCasesRequest, *clusterpb.CaseNamesRequest:
		return nil
	case *clusterpb.MailSettingsRequest:
		if own := string(registry.StaffRecipient(Caller(ctx).Name)); r.GetRecipient() != own {
			return Refuse(registry.CodeAuthorization, "recipient", r.GetRecipient(), Caller(ctx).Name+" sees some TLDs only, and so only the settings of "+own)
		}
		return nil
	case interface{ GetTld() string }:
		subject = r.GetTld()
	case interface {
		GetParameters() []*clusterpb.ListParameter
	}:
		for _, p := range r.GetParameters() {
			if p.GetName() == "tld" {
				subject = p.GetValue()
			}
		}
	case interface{ GetName() string }:
		subject = r.GetName()
	}
	home, err := s.tldOf(registry.DomainName(strings.ToLower(strings.TrimSuffix(subject, "."))))
	if err != nil || slices.Contains(tlds, home) {
		return err
	}
	return Refuse(registry.CodeAuthorization, "tld", subject, Caller(ctx).Name+" sees some TLDs only: name one of them, or something below it")
}

// requireOwnContact refuses a contact that no name of the caller's TLDs uses. Staff have to see the
// contacts that they verify.
func (s *Server) requireOwnContact(ctx context.Context, id registry.ContactID) error {
	return s.store.View(func(tx *store.ReadTx) error {
		if isOwn, _ := fsm.ContactReach(tx, id, CallerTLDs(ctx)); isOwn && tx.FeatureLevel() >= registry.LevelRecordedLooks {
			return nil
		}
		return Refuse(registry.CodeAuthorization, "tld", string(id), Caller(ctx).Name+" sees some TLDs only, and no name in them uses this contact")
	})
}

// tldOf returns the TLD that the name is or is registered under, "" for none.
func (s *Server) tldOf(name registry.DomainName) (home registry.DomainName, err error) {
	err = s.store.View(func(tx *store.ReadTx) error {
		if _, isTLD := tx.TLD(name); isTLD {
			home = name
		} else if tld, found := tx.TLDOf(name); found {
			home = tld.Name
		}
		return nil
	})
	return home, err
}

// RecvMsg receives a request and looks whether it is within what the caller may see.
func (s *admittedStream) RecvMsg(m any) error {
	if err := s.ServerStream.RecvMsg(m); err != nil {
		return err
	}
	return s.within(s.ctx, m)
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
