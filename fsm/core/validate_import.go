package core

import (
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// maxImportedHosts bounds the hosts below one domain in a command; more name servers than a TLD allows make no sense.
const maxImportedHosts = 64

func (k *Checker) hostImport(c *fsmpb.HostImport) {
	k.importer(c.GetRegistrar())
	k.Name("name", c.GetName())
	k.roid(c.GetRoid())
}

func (k *Checker) domainImport(c *fsmpb.DomainImport) {
	k.importer(c.GetRegistrar())
	k.domainCreate(&fsmpb.DomainCreate{
		Name: c.GetName(), Roid: c.GetRoid(), PeriodYears: c.GetPeriodYears(), Registrant: c.GetRegistrant(), NameServers: c.GetNameServers(), Ds: c.GetDs(),
	})
	k.Require(!c.GetUndelegated() || len(c.GetNameServers()) == 0, "ns", "", "a name that is not delegated has no name servers")
	k.Count("host", len(c.GetHosts()), maxImportedHosts)
	for _, h := range c.GetHosts() {
		k.Name("host", h.GetName())
		k.roid(h.GetRoid())
		k.addresses("addr", h.GetAddresses())
		k.Require(len(h.GetAddresses()) > 0, "addr", h.GetName(), "a host inside a TLD needs an address")
		k.Require(registry.DomainName(h.GetName()).IsBelow(registry.DomainName(c.GetName())) || h.GetName() == c.GetName(),
			"host", h.GetName(), "the host does not lie below the domain")
	}
}

func (k *Checker) importer(registrar string) {
	k.Require(registrar != "", "registrar", "", "an import is for a registrar")
	k.Require(k.Reason != "", "reason", "", "an import needs a reason, which the history keeps")
}
