package fsm

import (
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// Bounds on the TTLs of a command: more types than an object has records of.
const (
	maxTTLsPerCommand = 16
	maxTypeOctets     = 32
)

// ttls checks a list in which no type comes twice.
func (k *checker) ttls(list []*fsmpb.TTL) {
	k.count("ttl", len(list), maxTTLsPerCommand)
	seen := map[string]bool{}
	for _, ttl := range list {
		k.require(ttl.GetType() != "" && len(ttl.GetType()) <= maxTypeOctets, "ttl", "", "a TTL is of a record type")
		k.require(!seen[ttl.GetType()], "ttl", ttl.GetType(), "the TTL of a record type is given once")
		k.require(ttl.GetSeconds() <= policy.MaxTTLSeconds, "ttl", "", "a TTL has at most 31 bits (RFC 2181 section 8)")
		seen[ttl.GetType()] = true
	}
}

// maxCaseOctets bounds what identifies a case, far above what dispute providers use.
const maxCaseOctets = 255

func (k *checker) domainServerUpdate(c *fsmpb.DomainServerUpdate) {
	k.name("name", c.GetName())
	k.serverStatuses(c.GetAddStatuses(), c.GetRemoveStatuses(), c.GetCase())
}

func (k *checker) hostServerUpdate(c *fsmpb.HostServerUpdate) {
	k.name("name", c.GetName())
	k.serverStatuses(c.GetAddStatuses(), c.GetRemoveStatuses(), c.GetCase())
}

func (k *checker) contactServerUpdate(c *fsmpb.ContactServerUpdate) {
	k.contactID("id", c.GetId())
	k.serverStatuses(c.GetAddStatuses(), c.GetRemoveStatuses(), c.GetCase())
}

func (k *checker) registrarID(field, value string) {
	if _, err := registry.ParseRegistrarID(value); err != nil {
		k.fail(registry.CodeParameterSyntax, field, value, "this is not the id of a registrar")
	}
}

func (k *checker) registrarMove(c *fsmpb.RegistrarMove) {
	k.registrarID("id", c.GetId())
	k.registrarID("to", c.GetTo())
	if c.GetTld() != "" {
		k.name("tld", c.GetTld())
	}
	k.decisionInCase(c.GetCase())
}

func (k *checker) domainServerTransfer(c *fsmpb.DomainServerTransfer) {
	k.name("name", c.GetName())
	k.registrarID("to", c.GetTo())
	if c.GetRegistrant() != "" {
		k.contactID("registrant", c.GetRegistrant())
	}
	k.decisionInCase(c.GetCase())
}

func (k *checker) domainServerDelete(c *fsmpb.DomainServerDelete) {
	k.name("name", c.GetName())
	k.decisionInCase(c.GetCase())
}

func (k *checker) domainServerSet(c *fsmpb.DomainServerSet) {
	k.name("name", c.GetName())
	k.require(c.Registrant != nil || c.GetNameServers() != nil || c.GetDs() != nil || c.PriceClass != nil,
		"name", c.GetName(), "give a registrant, name servers, DS records or a price class to set")
	k.lines("price_class", c.GetPriceClass())
	if c.GetRegistrant() != "" {
		k.contactID("registrant", c.GetRegistrant())
	}
	k.count("ns", len(c.GetNameServers().GetNames()), maxNameServersPerList)
	for _, ns := range c.GetNameServers().GetNames() {
		k.name("ns", ns)
	}
	k.delegationSigners(c.GetDs().GetRecords())
	k.decisionInCase(c.GetCase())
}

func (k *checker) serverStatuses(add, remove []string, about *fsmpb.Case) {
	k.statuses(add, remove)
	if k.level < registry.LevelStatusInCase {
		k.decision(about)
		return
	}
	k.decisionInCase(about)
}

// decisionInCase is decision where a case that is kept here is named by its id alone.
func (k *checker) decisionInCase(about *fsmpb.Case) {
	if about == nil || about.GetType() != "" {
		k.decision(about)
		return
	}
	k.decision(nil)
	k.caseID(about.GetId())
	k.require(about.GetName() == "", "case", about.GetName(), "only a custom case has a name (RFC 8590 section 2)")
}

// decision checks what every change by an operator comes with: why, and for which case.
func (k *checker) decision(about *fsmpb.Case) {
	k.require(k.reason != "", "reason", "", "a change by the registry needs a reason, which the registrar is told")
	if about == nil {
		return
	}
	switch about.GetType() {
	case registry.CaseUDRP, registry.CaseURS:
		k.require(about.GetName() == "", "case", about.GetName(), "only a custom case has a name (RFC 8590 section 2)")
	case registry.CaseCustom:
	default:
		k.fail(registry.CodeParameterSyntax, "case", about.GetType(), "a case is of type udrp, urs or custom (RFC 8590 section 2)")
	}
	k.require(about.GetId() != "" && len(about.GetId()) <= maxCaseOctets && len(about.GetName()) <= maxCaseOctets,
		"case", about.GetId(), "the identifier of a case has 1 to %d octets", maxCaseOctets)
}
