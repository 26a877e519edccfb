package core

import (
	"slices"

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
func (k *Checker) ttls(list []*fsmpb.TTL) {
	k.Count("ttl", len(list), maxTTLsPerCommand)
	seen := map[string]bool{}
	for _, ttl := range list {
		k.Require(ttl.GetType() != "" && len(ttl.GetType()) <= maxTypeOctets, "ttl", "", "a TTL is of a record type")
		k.Require(!seen[ttl.GetType()], "ttl", ttl.GetType(), "the TTL of a record type is given once")
		k.Require(ttl.GetSeconds() <= policy.MaxTTLSeconds, "ttl", "", "a TTL has at most 31 bits (RFC 2181 section 8)")
		seen[ttl.GetType()] = true
	}
}

// MaxCaseOctets bounds what identifies a case, far above what dispute providers use.
const MaxCaseOctets = 255

func (k *Checker) domainServerUpdate(c *fsmpb.DomainServerUpdate) {
	k.Name("name", c.GetName())
	k.serverStatuses(c.GetAddStatuses(), c.GetRemoveStatuses(), c.GetCase())
}

func (k *Checker) hostServerUpdate(c *fsmpb.HostServerUpdate) {
	k.Name("name", c.GetName())
	k.serverStatuses(c.GetAddStatuses(), c.GetRemoveStatuses(), c.GetCase())
}

func (k *Checker) contactServerUpdate(c *fsmpb.ContactServerUpdate) {
	k.ContactID("id", c.GetId())
	k.serverStatuses(c.GetAddStatuses(), c.GetRemoveStatuses(), c.GetCase())
}

func (k *Checker) registrarID(field, value string) {
	if _, err := registry.ParseRegistrarID(value); err != nil {
		k.fail(registry.CodeParameterSyntax, field, value, "this is not the id of a registrar")
	}
}

func (k *Checker) registrarMove(c *fsmpb.RegistrarMove) {
	k.registrarID("id", c.GetId())
	k.registrarID("to", c.GetTo())
	if c.GetTld() != "" {
		k.Name("tld", c.GetTld())
	}
	k.decisionInCase(c.GetCase())
}

func (k *Checker) domainServerTransfer(c *fsmpb.DomainServerTransfer) {
	k.Name("name", c.GetName())
	k.registrarID("to", c.GetTo())
	if c.GetRegistrant() != "" {
		k.ContactID("registrant", c.GetRegistrant())
	}
	k.decisionInCase(c.GetCase())
}

func (k *Checker) domainServerDelete(c *fsmpb.DomainServerDelete) {
	k.Name("name", c.GetName())
	k.decisionInCase(c.GetCase())
}

func (k *Checker) domainServerSet(c *fsmpb.DomainServerSet) {
	k.Name("name", c.GetName())
	k.Require(c.Registrant != nil || c.GetNameServers() != nil || c.GetDs() != nil || c.PriceClass != nil || len(c.GetContacts()) > 0,
		"name", c.GetName(), "give a registrant, name servers, DS records or a price class to set")
	k.lines("price_class", c.GetPriceClass())
	if c.GetRegistrant() != "" {
		k.ContactID("registrant", c.GetRegistrant())
	}
	k.roleContacts(c.GetContacts())
	k.Count("ns", len(c.GetNameServers().GetNames()), maxNameServersPerList)
	for _, ns := range c.GetNameServers().GetNames() {
		k.Name("ns", ns)
	}
	k.delegationSigners(c.GetDs().GetRecords())
	k.decisionInCase(c.GetCase())
}

func (k *Checker) roleContacts(all []*fsmpb.RoleContacts) {
	open := []registry.ContactRole{registry.RoleAdmin, registry.RoleTech, registry.RoleBilling}
	for _, c := range all {
		role := registry.ContactRole(c.GetRole())
		k.Require(slices.Contains(open, role), "contact", c.GetRole(), "name each of the roles admin, tech and billing at most once")
		open = slices.DeleteFunc(open, func(other registry.ContactRole) bool { return other == role })
		k.contactLinks(linksOfRole(c))
	}
}

func (k *Checker) serverStatuses(add, remove []string, about *fsmpb.Case) {
	k.statuses(add, remove)
	if k.Level < registry.LevelStatusInCase {
		k.decision(about)
		return
	}
	k.decisionInCase(about)
}

// decisionInCase is decision where a case that is kept here is named by its id alone.
func (k *Checker) decisionInCase(about *fsmpb.Case) {
	if about == nil || about.GetType() != "" {
		k.decision(about)
		return
	}
	k.decision(nil)
	k.caseID(about.GetId())
	k.Require(about.GetName() == "", "case", about.GetName(), "only a custom case has a name (RFC 8590 section 2)")
}

// decision checks what every change by an operator comes with: why, and for which case.
func (k *Checker) decision(about *fsmpb.Case) {
	k.Require(k.Reason != "", "reason", "", "a change by the registry needs a reason, which the registrar is told")
	if about == nil {
		return
	}
	switch about.GetType() {
	case registry.CaseUDRP, registry.CaseURS:
		k.Require(about.GetName() == "", "case", about.GetName(), "only a custom case has a name (RFC 8590 section 2)")
	case registry.CaseCustom:
	default:
		k.fail(registry.CodeParameterSyntax, "case", about.GetType(), "a case is of type udrp, urs or custom (RFC 8590 section 2)")
	}
	k.Require(about.GetId() != "" && len(about.GetId()) <= MaxCaseOctets && len(about.GetName()) <= MaxCaseOctets,
		"case", about.GetId(), "the identifier of a case has 1 to %d octets", MaxCaseOctets)
}
