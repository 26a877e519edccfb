package admin

import (
	"context"
	"slices"
	"time"

	"cadastre/admin/diagnose"
	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone"
)

const (
	// delegationTestTimeout leaves time for servers that are silent, and for the prober's limits.
	delegationTestTimeout = 8 * time.Second
	// failingPage is the number of failing delegations in one response, which then has at most 0.7
	// MB.
	failingPage = 200
)

// TestDelegation has a prober query the name servers of a domain, or the name servers that the
// request lists.
func (s *Service) TestDelegation(ctx context.Context, req *clusterpb.TestDelegationRequest) (*clusterpb.TestDelegationResponse, error) {
	d, err := cluster.DelegationFromProto(&clusterpb.Delegation{Name: req.GetName(), Servers: req.GetServers(), Ds: req.GetDs()})
	if err != nil {
		return nil, err
	}
	if req.GetUnsigned() && len(d.DS) > 0 {
		return nil, cluster.Refuse(registry.CodeParameterPolicy, "ds", "", "a test is either with DS records or without")
	}
	if person := cluster.CallerPerson(ctx); person != nil {
		d.AskedBy = person.Registrar
	}
	isAsItIs := len(d.Servers)+len(d.DS) == 0 && !req.GetUnsigned()
	isListed := false
	err = s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		domain, found := tx.Domain(d.Name)
		if person := cluster.CallerPerson(ctx); found && person != nil && person.Registrar != domain.Sponsor {
			// Treat another registrar's domain like any other name that the caller may get one day.
			domain, found = nil, false
		}
		if found {
			_, isListed = tx.Failing(domain)
		}
		return completeDelegation(tx, d, domain, req.GetUnsigned())
	})
	if err != nil {
		return nil, err
	}
	testing, cancel := context.WithTimeout(ctx, delegationTestTimeout)
	defer cancel()
	test, err := s.probers.Test(testing, d)
	if err != nil {
		return nil, err
	}
	if isAsItIs && isListed && len(test.Failures()) == 0 {
		// The delegation works again, so ask for a test that takes it off the list of failing
		// delegations. If the probers have no room for the request, the daily test does so.
		_ = s.probers.Request(ctx, d.Name)
	}
	return &clusterpb.TestDelegationResponse{Delegation: cluster.DelegationToProto(d), Test: cluster.TestToProto(test)}, nil
}

// completeDelegation fills in the name servers, glue and DS records that a request leaves out, from
// the registry's data. With isUnsigned it adds no DS records. domain may be nil.
func completeDelegation(tx *store.ReadTx, d *registry.Delegation, domain *registry.Domain, isUnsigned bool) error {
	if tld, found := tx.TLDOf(d.Name); !found || d.Name.Parent() != tld.Name {
		return cluster.Refuse(registry.CodeParameterPolicy, "name", string(d.Name), "only names directly under a TLD of this registry can be tested")
	}
	for i := range d.Servers {
		server := &d.Servers[i]
		if slices.ContainsFunc(d.Servers[:i], func(other registry.HostAttribute) bool { return other.Name == server.Name }) {
			return cluster.Refuse(registry.CodeParameterPolicy, "ns", string(server.Name), "the name server is given twice")
		}
		if len(server.Addresses) == 0 {
			server.Addresses = zone.Glue(tx, server.Name)
		}
	}
	if domain != nil {
		present := zone.DelegationOf(tx, domain)
		if len(d.Servers) == 0 {
			d.Servers = present.Servers
		}
		if len(d.DS) == 0 && !isUnsigned {
			d.DS = present.DS
		}
	}
	if len(d.Servers) == 0 {
		return cluster.Refuse(registry.CodeParameterMissing, "name", string(d.Name), "there are no name servers to test: name the ones that the domain is to have")
	}
	return nil
}

// ZoneHealth returns a page of the delegations of a TLD that keep failing.
func (s *Service) ZoneHealth(ctx context.Context, req *clusterpb.ZoneHealthRequest) (*clusterpb.ZoneHealthResponse, error) {
	name, err := registry.ParseDomainName(req.GetTld())
	if err != nil {
		return nil, err
	}
	out := &clusterpb.ZoneHealthResponse{}
	err = s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		tld, found := tx.TLD(name)
		if !found {
			return cluster.Refuse(registry.CodeObjectDoesNotExist, "tld", string(name), "there is no such TLD; see: cadastre tld list")
		}
		sponsor := registry.RegistrarID(req.GetRegistrarId())
		if _, found := tx.Registrar(sponsor); sponsor != "" && !found {
			return cluster.Refuse(registry.CodeObjectDoesNotExist, "registrar", string(sponsor), "there is no such registrar; see: cadastre registrar list")
		}
		if out.Checks = tld.Policy.Automation.Checks; !out.Checks {
			return nil
		}
		tx.EachFailing(sponsor, registry.RegistrarID(req.GetAfterRegistrarId()), registry.DomainName(req.GetAfterName()), func(f *registry.FailingDelegation) bool {
			if f.Name.Parent() != name {
				return true
			}
			if out.More = len(out.Failing) == failingPage; !out.More {
				out.Failing = append(out.Failing, diagnose.FailingToProto(f))
			}
			return !out.More
		})
		return nil
	})
	if err == nil && req.GetAfterName() == "" {
		out.Probers = s.probers.Live(ctx)
	}
	return out, err
}
