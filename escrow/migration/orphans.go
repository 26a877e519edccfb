package migration

import (
	"net/netip"
	"slices"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// recordGlue adds the addresses of an imported host to m.domains, under the name of its
// superordinate domain.
func (m *importer) recordGlue(host *record) {
	if above := m.superordinate(host.GetKey()); above != "" && len(host.GetHost().GetAddresses()) > 0 {
		glue := host.sibling(registry.KindHost, host.GetKey(), roleGlue)
		glue.Host.Addresses = host.GetHost().GetAddresses()
		m.keep(m.domains.add(above, glue))
	}
}

// parentCheck finds the hosts with addresses whose domain is neither in the files nor in the registry.
// To learn whether a name is free, it asks what an import of it would do.
type parentCheck struct {
	*importer
	// names are the names that are still to be asked about, and hosts[i] has the hosts below
	// names[i].
	names []*fsmpb.ImportedObject
	hosts [][]*record
}

// add checks the hosts in the records of one domain. A record with roleHeld means that this run
// deletes the domain.
func (p *parentCheck) add(records []*record) error {
	hosts := slices.DeleteFunc(slices.Clone(records), func(r *record) bool { return r.role != roleGlue })
	if isDeleted := records[len(records)-1].role == roleHeld; isDeleted || len(hosts) == 0 || records[0].role == roleObject {
		p.settle(hosts, isDeleted)
		return nil
	}
	name := &fsmpb.ImportedObject{
		Kind: uint32(registry.KindDomain), Key: p.superordinate(hosts[0].GetKey()), Sponsor: "unused",
		ExpiresAtMs: p.Now.AddDate(1, 0, 0).UnixMilli(), Domain: &fsmpb.DomainCreate{},
	}
	if p.names, p.hosts = append(p.names, name), append(p.hosts, hosts); len(p.names) < core.MaxImportedObjects {
		return nil
	}
	return p.flush()
}

func (p *parentCheck) flush() error {
	if len(p.names) == 0 {
		return nil
	}
	results, err := p.call([]*fsmpb.ObjectImport{{Objects: p.names}}, nil, Check) // without a source it is a plain check
	if err != nil {
		return err
	}
	for i, hosts := range p.hosts {
		outcome := core.ImportOutcome(results[0].GetImported()[i])
		p.settle(hosts, outcome == core.ImportCreated || outcome == core.ImportDeleted)
	}
	p.names = nil
	p.hosts = nil
	return nil
}

func (p *parentCheck) settle(hosts []*record, areOrphans bool) {
	const text = "%s is not registered, so the zone has no glue for the host, and whoever registers that name controls it: import or reserve the name"
	for _, host := range hosts {
		switch above := p.superordinate(host.GetKey()); {
		case p.isPublishedByPolicy(host):
		case policy.OwnRecordUnder(&p.TLDs[p.levelOf(above)].Policy, registry.DomainName(above)) != "":
			p.predictNoGlue(host.GetKey())
			p.loseNamed(lossOrphan, host, "%s is the registry's own name: add the host's addresses to the policy's [[records]]", above)
		case !areOrphans:
		case p.isOwnDeposit && !p.tlds[registry.DomainName(above).Parent()]: // the name is in the deposit of its own TLD
			p.predictNoGlue(host.GetKey())
			p.note(host, text, above)
		default:
			p.predictNoGlue(host.GetKey())
			p.loseNamed(lossOrphan, host, text, above)
		}
	}
}

// isPublishedByPolicy reports whether the zone has all addresses of a host among its own records.
func (m *importer) isPublishedByPolicy(host *record) bool {
	own := core.PolicyAddresses(m.TLDs[m.levelOf(host.GetKey())], registry.DomainName(host.GetKey()))
	return !slices.ContainsFunc(host.GetHost().GetAddresses(), func(raw []byte) bool {
		address, _ := netip.AddrFromSlice(raw)
		return !slices.Contains(own, address)
	})
}
