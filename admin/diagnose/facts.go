// Package diagnose says why a name does not resolve, as far as the registry itself knows, and puts
// the results of the prober's tests into words.
//
// Start with facts.go.
package diagnose

import (
	"net/netip"
	"strings"

	"cadastre/cluster/clusterpb"
	"cadastre/query/namestate"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
	"cadastre/zone"
)

// Facts reads what decides whether a name resolves.
func Facts(tx *store.ReadTx, name registry.DomainName) (*clusterpb.ExplainNameResponse, error) {
	out := &clusterpb.ExplainNameResponse{}
	tld, found := tx.TLDOf(name)
	if !found {
		return out, nil
	}
	if name == tld.Name {
		return nil, &registry.Error{Code: registry.CodeParameterPolicy, Field: "name", Value: string(name), Reason: "this is a TLD: see cadastre zone status"}
	}
	out.Tld, out.Domain = string(tld.Name), string(name.AncestorWithLabels(tld.Name.Labels()+1))
	for _, r := range tld.Policy.Records {
		if r.Name == name {
			out.OwnRecords = append(out.OwnRecords, string(r.Type)+" "+r.Data)
		}
	}
	explainDomain(tx, tld, out)
	out.Deletion = deletionOf(tx, tld, registry.DomainName(out.GetDomain()))
	out.Failing = failingOf(tx, tld, registry.DomainName(out.GetDomain()))
	return out, explainZone(tx, tld, out)
}

func explainDomain(tx *store.ReadTx, tld *registry.TLD, out *clusterpb.ExplainNameResponse) {
	name := registry.DomainName(out.GetDomain())
	domain, found := tx.Domain(name)
	if !found {
		if _, err := policy.CheckName(tx, &policy.NameRequest{TLD: tld, Name: name, OnlyAsks: true}); err != nil {
			out.Obstacle = err.Error()
		}
		return
	}
	var states []string
	for _, s := range namestate.Of(tx, domain) {
		states = append(states, s.ForStaff)
	}
	out.State = strings.Join(states, ". ")
	out.Parked = policy.IsParked(tld, domain)
	domain = domain.Shown()
	out.Registered, out.Sponsor, out.Delegated = true, string(domain.Sponsor), domain.IsDelegated()
	for _, status := range domain.Statuses {
		out.Statuses = append(out.Statuses, string(status))
	}
	for _, p := range domain.RGPPeriods(tx.Now()) {
		out.Statuses = append(out.Statuses, string(p.Status))
	}
	out.RemainingHosts = namestate.RemainingHosts(tx, domain)
	for _, server := range domain.NameServers {
		var addresses []netip.Addr
		if host, found := tx.Host(server); found { // the servers of a redirect need no host objects
			addresses = host.Addresses
		}
		out.Servers = append(out.Servers, delegatedServer(server, addresses))
	}
	for _, attribute := range domain.HostAttributes {
		out.Servers = append(out.Servers, delegatedServer(attribute.Name, attribute.Addresses))
	}
}

func delegatedServer(name registry.DomainName, addresses []netip.Addr) *clusterpb.DelegatedServer {
	out := &clusterpb.DelegatedServer{Name: string(name)}
	for _, address := range addresses {
		out.Addresses = append(out.Addresses, address.String())
	}
	return out
}

// explainZone adds to out the records that the zone should have for the domain, and the records
// that it has.
func explainZone(tx *store.ReadTx, tld *registry.TLD, out *clusterpb.ExplainNameResponse) error {
	name := registry.DomainName(out.GetDomain())
	state := tx.ZoneState(tld.Name)
	out.Serial = state.Serial
	if guard := tx.ZoneGuard(tld.Name); !guard.HeldAt.IsZero() && store.IsDelegation(tx.Withheld(tld.Name, name)) {
		out.ZoneHeldAtMs = guard.HeldAt.UnixMilli()
	} else {
		out.Wanted = zone.Texts(zone.Content(tx, tld, name, state.Serial))
	}
	packed, _ := tx.Published(tld.Name, name)
	rrs, err := zone.Unpack(packed)
	out.Published = zone.Texts(rrs)
	return err
}
