package cluster

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"crypto/x509"
	"slices"

	"cadastre/cluster/clusterpb"
	"cadastre/registry"
	"cadastre/store"
)

// peopleMethods are the calls that a registrar's people may make with their certificates, each with
// the roles of which one is needed; none: judged where it is applied. They see what is their
// registrar's.
func peopleMethods() map[string][]registry.PersonRole {
	names := []registry.PersonRole{registry.TechnicalRole, registry.ManagerRole}
	return map[string][]registry.PersonRole{
		clusterpb.Admin_Execute_FullMethodName:        nil,
		clusterpb.Admin_APITokens_FullMethodName:      nil,
		clusterpb.Admin_ConsoleTicket_FullMethodName:  nil,
		clusterpb.Admin_StateHash_FullMethodName:      nil, // by which programs see that a node answers
		clusterpb.Admin_ListObjects_FullMethodName:    names,
		clusterpb.Admin_CountDomains_FullMethodName:   names,
		clusterpb.Admin_Search_FullMethodName:         names,
		clusterpb.Admin_TestDelegation_FullMethodName: names,
		clusterpb.Admin_ZoneHealth_FullMethodName:     names,
		clusterpb.Admin_Events_FullMethodName:         registry.RegistrarRoles(),
		clusterpb.Admin_Webhooks_FullMethodName:       names,
		clusterpb.Admin_SetWebhook_FullMethodName:     names,
		clusterpb.Admin_Ledger_FullMethodName:         {registry.BillingRole, registry.ManagerRole},
		clusterpb.Admin_Billing_FullMethodName:        {registry.BillingRole, registry.ManagerRole},
		clusterpb.Admin_ReportShow_FullMethodName:     {registry.BillingRole, registry.ManagerRole},
		clusterpb.Admin_MailSettings_FullMethodName:   registry.RegistrarRoles(),
	}
}

// CallerPerson returns who calls, if it is one of a registrar's people.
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

// admitPerson lets one of a registrar's people make the calls of its roles.
func admitPerson(ctx context.Context, find func() (*registry.Person, error), method string) (context.Context, error) {
	person, err := find()
	if err != nil {
		return nil, err
	}
	if person == nil {
		return nil, Refuse(registry.CodeAuthorization, "method", method, "no registrar has a person with this certificate; the registry names them: cadastre person set --requester-cert")
	}
	roles := peopleMethods()[method]
	if len(roles) > 0 && !slices.ContainsFunc(roles, person.Has) {
		return nil, Refuse(registry.CodeAuthorization, "role", person.Name, "the roles of "+person.Name+" do not allow this")
	}
	return context.WithValue(ctx, staffKey{}, person), nil
}

// requireEnabled keeps out the people of a disabled registrar, as the console does.
func (s *Server) requireEnabled(id registry.RegistrarID, request any) error {
	if _, isProbe := request.(*clusterpb.StateHashRequest); isProbe { // or programs would take the node for dead
		return nil
	}
	return s.store.View(func(tx *store.ReadTx) error {
		if registrar, found := tx.Registrar(id); !found || registrar.State == registry.RegistrarDisabled {
			return Refuse(registry.CodeAuthorization, "registrar", string(id), "the registrar is disabled")
		}
		return nil
	})
}

// confine keeps a request to what is a registrar's.
func confine(registrar registry.RegistrarID, request any) error {
	requested := string(registrar)
	switch r := request.(type) {
	case *clusterpb.ListObjectsRequest:
		r.Parameters, requested = withRegistrar(r.GetParameters(), requested)
	case *clusterpb.CountDomainsRequest:
		r.Parameters, requested = withRegistrar(r.GetParameters(), requested)
	case *clusterpb.ReportRequest: // only statements may name a registrar
		requested = r.GetRegistrarId()
	case *clusterpb.WebhooksRequest:
		r.RegistrarId = cmp.Or(r.GetRegistrarId(), requested)
		requested = r.GetRegistrarId()
	case *clusterpb.SetWebhookRequest:
		r.RegistrarId = cmp.Or(r.GetRegistrarId(), requested)
		requested = r.GetRegistrarId()
	case *clusterpb.ZoneHealthRequest:
		r.RegistrarId = cmp.Or(r.GetRegistrarId(), requested)
		requested = r.GetRegistrarId()
	case *clusterpb.BillingRequest:
		r.RegistrarId = cmp.Or(r.GetRegistrarId(), requested)
		requested = r.GetRegistrarId()
	case *clusterpb.LedgerRequest:
		requested = r.GetRegistrarId()
	}
	if requested != string(registrar) {
		return Refuse(registry.CodeAuthorization, "registrar", requested, "you may see only the data of "+string(registrar))
	}
	return nil
}

// withRegistrar adds the registrar to the parameters, unless they name one, which it returns.
func withRegistrar(parameters []*clusterpb.ListParameter, registrar string) (with []*clusterpb.ListParameter, requested string) {
	for _, p := range parameters {
		if p.GetName() == "registrar" {
			registrar = p.GetValue()
		}
	}
	return append(parameters, &clusterpb.ListParameter{Name: "registrar", Value: registrar}), registrar
}
