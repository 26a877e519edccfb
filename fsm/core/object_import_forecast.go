package core

import (
	"cmp"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// A dry run sends its objects through the rules of the import, and gets back each domain and host
// as it would be afterwards. From these it works out the zone. This is not part of Apply.

// plannedObject is what the rules would write for the current object, if anything.
type plannedObject struct {
	domain *registry.Domain
	host   *registry.Host
}

// forecast returns the parts of an object that would determine its records after the import. The
// result is empty for an object that would not be here.
func (m *importer) forecast(o *fsmpb.ImportedObject, outcome ImportOutcome) *fsmpb.ImportedObject {
	name := registry.DomainName(o.GetKey())
	switch kind := registry.ObjectKind(o.GetKind()); {
	case outcome == ImportRemoved:
	case kind == registry.KindHost:
		stored, _ := m.tx.Host(name)
		if h := cmp.Or(m.planned.host, stored); h != nil {
			host := &fsmpb.HostCreate{Addresses: AddressesToProto(h.Addresses)}
			return &fsmpb.ImportedObject{Kind: o.GetKind(), Key: o.GetKey(), Host: host}
		}
	case kind == registry.KindDomain:
		stored, _ := m.tx.Domain(name)
		if d := cmp.Or(m.planned.domain, stored); d != nil {
			return delegationToProto(d.Shown())
		}
	}
	return &fsmpb.ImportedObject{}
}

// delegationToProto is the reverse of ImportedDelegation. It uses serverHold to represent every
// reason that keeps a name out of the zone.
func delegationToProto(d *registry.Domain) *fsmpb.ImportedObject {
	c := &fsmpb.DomainCreate{Ds: SignersToProto(d.DS)}
	for _, server := range d.NameServerNames() {
		c.NameServers = append(c.NameServers, string(server))
	}
	for _, a := range d.HostAttributes {
		glue := &fsmpb.HostAttribute{Name: string(a.Name), Addresses: AddressesToProto(a.Addresses)}
		c.HostAttributes = append(c.HostAttributes, glue)
	}
	for _, k := range d.Keys {
		c.Keys = append(c.Keys, &fsmpb.PublicKey{
			Flags: uint32(k.Flags), Protocol: uint32(k.Protocol), Algorithm: uint32(k.Algorithm), Data: k.Data,
		})
	}
	o := &fsmpb.ImportedObject{Kind: uint32(registry.KindDomain), Key: string(d.Name), Domain: c}
	if !d.IsDelegated() && !d.IsParkable() {
		o.Statuses = []string{string(registry.StatusServerHold)}
	}
	return o
}
