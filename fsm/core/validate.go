package core

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/idn/unicode15"
	"cadastre/registry/policy"
)

// These are bounds on what one command may carry. The services that accept commands are stricter.
// The bounds are checked again here because a committed entry must never be able to exhaust a node.
const (
	maxAddressesPerHost   = 13
	maxNameServersPerList = 26  // 13 to remove and 13 to add
	maxContactsPerList    = 100 // far above any TLD's policy
	maxStatusesPerList    = 11  // as many as RFC 5731 has
	MaxTextChars          = 255
	maxStreetLines        = 3
	maxTokenLifetime      = 7 * 24 * 3600 // seconds
	sha256Octets          = 32
	maxAuthorities        = 2 // the old one and the new one of a rotation
	maxAuthorityOctets    = 4096
)

// Checker validates the fields of a command without reading the state. It keeps the first violation
// in Err.
type Checker struct {
	rules *Rules
	Err   error
	// Reason is why an operator sends the command.
	Reason string
	// Level is the feature level by whose rules the command is checked.
	Level uint32
}

func (k *Checker) fail(code registry.Code, field, value, reason string, args ...any) {
	if k.Err == nil {
		k.Err = Refuse(code, field, value, reason, args...)
	}
}

func (k *Checker) Require(ok bool, field, value, reason string, args ...any) {
	if !ok {
		k.fail(registry.CodeParameterSyntax, field, value, reason, args...)
	}
}

// Name requires the canonical form, so that the same name is never two keys.
func (k *Checker) Name(field, value string) {
	canonical, err := registry.ParseDomainName(value)
	if bad, is := errors.AsType[*registry.Error](err); is {
		k.fail(bad.Code, field, value, "%s", bad.Reason)
		return
	}
	if string(canonical) != value {
		k.fail(registry.CodeParameterSyntax, field, value, "the canonical form of a name is lower case without a trailing dot")
	}
}

func (k *Checker) Text(field, value string) {
	k.Require(len(value) <= 4*MaxTextChars, field, "", "the text is longer than %d characters", MaxTextChars)
}

func (k *Checker) Count(field string, have, limit int) {
	if have > limit {
		k.fail(registry.CodeParameterSyntax, field, fmt.Sprint(have), "at most %d are allowed in one command", limit)
	}
}

func (k *Checker) ContactID(field, value string) {
	if _, err := registry.ParseContactID(value); err != nil && k.Err == nil {
		k.fail(registry.CodeParameterSyntax, field, value, "a contact id is 3 to 16 printable ASCII characters without spaces")
	}
}

func (k *Checker) roid(value string) {
	k.Require(len(value) >= 1 && len(value) <= 80, "roid", value, "the unique part of an object identifier has 1 to 80 characters")
}

func (k *Checker) addresses(field string, list [][]byte) {
	k.Count(field, len(list), maxAddressesPerHost)
	for _, b := range list {
		k.Require(len(b) == 4 || len(b) == 16, field, "", "an address has 4 or 16 octets")
	}
}

func (k *Checker) statuses(add, remove []string) {
	k.Count("status", len(add), maxStatusesPerList)
	k.Count("status", len(remove), maxStatusesPerList)
}

func (k *Checker) authInfo(a *fsmpb.AuthInfo) {
	set := len(a.GetHash()) > 0
	k.Require(!set || (len(a.GetHash()) == sha256Octets && len(a.GetSalt()) >= 8 && len(a.GetSalt()) <= 32),
		"authInfo", "", "authorisation information is a salted SHA-256")
}

// Validate checks the shape of a command: everything that can be checked without the state. The
// services call it before they propose a command, and Apply checks the command again.
func (command Command) Validate() error { return command.validate(registry.MaxFeatureLevel) }

func (command Command) validate(level uint32) error {
	k := &Checker{rules: command.rules, Reason: command.GetReason(), Level: level}
	k.Require(len(command.GetActor().GetId()) <= 64, "actor", "", "an actor's id has at most 64 characters")
	k.Require(len(command.GetCltrid()) <= 64*4, "clTRID", "", "a client transaction id has at most 64 characters")
	k.Require(len(command.GetReason()) <= 1024, "reason", "", "a reason has at most 1024 octets")
	id := command.GetRequestId()
	k.Require(max(len(id.GetOriginNode()), len(id.GetViaNode())) <= 64, "request_id", "", "a node id has at most 64 characters")
	k.agent(command.GetActor())
	k.delegationWarning(command.GetDelegationWarning())
	k.listPart(command.GetListPart(), command.row.Second.takesParts)
	if check := command.row.Handler.check; check != nil {
		check(k, command.body)
	}
	return k.Err
}

// checkName validates a command in which only the name needs a check.
func checkName[C interface{ GetName() string }](k *Checker, c C) { k.Name("name", c.GetName()) }

func CheckTLD[C interface{ GetTld() string }](k *Checker, c C) { k.Name("tld", c.GetTld()) }

func CheckContactID[C interface{ GetId() string }](k *Checker, c C) { k.ContactID("id", c.GetId()) }

func (k *Checker) SHA256(field string, value []byte) {
	k.Require(len(value) == sha256Octets, field, "", "a SHA-256 has 32 octets")
}

// TimeInRange bounds times to what a four-digit year can say.
func (k *Checker) TimeInRange(field string, ms int64) {
	t := time.UnixMilli(ms).UTC()
	k.Require(t.Year() >= 1970 && t.Year() <= 9000, field, "", "the time lies outside the years 1970 to 9000")
}

func (k *Checker) clockSet(c *fsmpb.ClockSet) { k.TimeInRange("time", c.GetTimeMs()) }

func (k *Checker) clusterInit(c *fsmpb.ClusterInit) {
	k.Require(len(c.GetClusterId()) >= 8 && len(c.GetClusterId()) <= 64, "cluster_id", c.GetClusterId(), "a cluster id has 8 to 64 characters")
	mode := registry.ClockMode(c.GetClockMode())
	k.Require(mode == registry.ClockSystem || mode == registry.ClockManual, "clock_mode", fmt.Sprint(c.GetClockMode()), "the clock is the system's or manual")
	k.TimeInRange("clock_start", c.GetClockStartMs())
	k.node(c.GetFirstNode())
}

func (k *Checker) node(n *fsmpb.Node) {
	k.Require(len(n.GetId()) >= 1 && len(n.GetId()) <= 63, "node", n.GetId(), "a node id has 1 to 63 characters")
	for _, c := range []byte(n.GetId()) {
		ok := (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' || c == '_' || c == '.'
		k.Require(ok, "node", n.GetId(), "a node id is made of letters, digits, dots, hyphens and underscores")
	}
	k.Require(len(n.GetRaftAddress()) <= 300 && len(n.GetGrpcAddress()) <= 300, "node", n.GetId(), "an address has at most 300 characters")
}

func (k *Checker) nodeJoin(c *fsmpb.NodeJoin) {
	k.SHA256("token_sha256", c.GetTokenSha256())
	k.node(c.GetNode())
}

func (k *Checker) nodeUpdate(c *fsmpb.NodeUpdate) {
	k.node(&fsmpb.Node{Id: c.GetNodeId(), RaftAddress: c.GetRaftAddress(), GrpcAddress: c.GetGrpcAddress()})
	k.Count("dns_addresses", len(c.GetDnsAddresses()), registry.MaxNodeDNSAddresses)
	for _, text := range c.GetDnsAddresses() {
		address, err := netip.ParseAddr(text)
		k.Require(err == nil && address.Zone() == "", "dns_addresses", text, "want an IP address")
	}
}

func (k *Checker) nodeRole(c *fsmpb.NodeRole) {
	role := registry.NodeRole(c.GetRole())
	k.Require(role == registry.RoleVoter || role == registry.RoleReplica, "role", "", "want voter or replica")
}

func (k *Checker) trustPut(c *fsmpb.TrustPut) {
	k.Count("authorities", len(c.GetAuthorities()), maxAuthorities)
	k.Require(len(c.GetAuthorities()) > 0, "authorities", "", "at least one authority must be trusted")
	for _, der := range c.GetAuthorities() {
		k.Require(len(der) > 0 && len(der) <= maxAuthorityOctets, "authorities", "", "a certificate has 1 to %d octets", maxAuthorityOctets)
	}
}

func (k *Checker) operatorRevoke(c *fsmpb.OperatorRevoke) {
	name := c.GetName()
	sum := c.GetSha256()
	k.Require(name != "" && len(name) <= 64, "name", name, "an operator's name has 1 to 64 characters")
	k.Require(len(sum) == 0 || len(sum) == sha256Octets, "sha256", "", "a fingerprint has %d octets", sha256Octets)
}

func (k *Checker) joinTokenCreate(c *fsmpb.JoinTokenCreate) {
	k.SHA256("token_sha256", c.GetTokenSha256())
	role := registry.NodeRole(c.GetRole())
	k.Require(role == registry.RoleVoter || role == registry.RoleReplica, "role", fmt.Sprint(c.GetRole()), "a node is a voter or a replica")
	k.Require(c.GetLifetimeSeconds() > 0 && c.GetLifetimeSeconds() <= maxTokenLifetime, "lifetime",
		fmt.Sprint(c.GetLifetimeSeconds()), "a join token lives for one second to seven days")
}

func (k *Checker) registrarCreate(c *fsmpb.RegistrarCreate) {
	if _, err := registry.ParseRegistrarID(c.GetId()); err != nil && k.Err == nil {
		k.Err = err
	}
	k.roid(c.GetRoid())
	for _, s := range []string{c.GetName(), c.GetEmail(), c.GetUrl(), c.GetPasswordHash()} {
		k.Text("text", s)
	}
	k.Require(len(c.GetCurrency()) == 3, "currency", c.GetCurrency(), "a currency is a three-letter ISO 4217 code")
	k.Count("certificate", len(c.GetCertificateSha256()), maxRegistrarCertificates)
	for _, fp := range c.GetCertificateSha256() {
		k.SHA256("certificate", fp)
	}
	for _, tld := range c.GetTlds() {
		k.Name("tld", tld)
	}
	k.Require(c.GetCreditLimitMinor() >= 0, "credit_limit", "", "a credit limit is not negative")
	k.Require(c.GetLowBalanceMinor() >= 0, "low_balance", "", "a threshold of a low balance is not negative")
	k.registrarPublic(c.GetPublic())
	k.pinnedCertificates(c.GetOwnCertificates(), len(c.GetCertificateSha256()))
	k.pinnedCertificates(c.GetIssuedCertificates(), 0)
	k.registrarAccess(c.GetSources(), nil, c.GetThinTlds(), c.GetQueryRate(), c.GetTransformRate())
}

func (k *Checker) registrarUpdate(c *fsmpb.RegistrarUpdate) {
	for _, s := range []string{c.GetName(), c.GetEmail(), c.GetUrl(), c.GetPasswordHash()} {
		k.Text("text", s)
	}
	for _, fp := range append(c.GetAddCertificateSha256(), c.GetRemoveCertificateSha256()...) {
		k.SHA256("certificate", fp)
	}
	for _, tld := range append(c.GetAddTlds(), c.GetRemoveTlds()...) {
		k.Name("tld", tld)
	}
	k.Require(c.GetCreditLimitMinor() >= 0, "credit_limit", "", "a credit limit is not negative")
	k.Require(c.GetLowBalanceMinor() >= 0, "low_balance", "", "a threshold of a low balance is not negative")
	k.registrarPublic(c.GetPublic())
	k.registrarAccess(c.GetAddSources(), c.GetRemoveSources(), slices.Concat(c.GetAddThinTlds(), c.GetRemoveThinTlds()), c.GetQueryRate(), c.GetTransformRate())
	k.registrarAccounts(c)
	state := registry.RegistrarState(c.GetState())
	k.pinnedCertificates(c.GetAddOwnCertificates(), 0)
	k.pinnedCertificates(c.GetIssuedCertificates(), 0)
	isTesting := state == registry.RegistrarTesting && k.Level >= registry.LevelOnboarding
	k.Require(c.State == nil || isTesting || state == registry.RegistrarActive || state == registry.RegistrarSuspended,
		"state", fmt.Sprint(c.GetState()), "a registrar is active or suspended")
	k.Require(c.State == nil || !c.GetDisable(), "state", fmt.Sprint(c.GetState()), "a registrar that is disabled is in no other state")
}

func (k *Checker) tldPut(c *fsmpb.TLDPut) {
	k.Name("name", c.GetName())
	k.roid(c.GetRoid())
	p := c.GetPolicy()
	k.Require(p != nil, "policy", "", "a TLD needs a policy")
	k.Require(len(p.ProtoReflect().GetUnknown()) == 0, "policy", "", "the policy holds fields that this version does not know")
	k.Count("apex_servers", len(p.GetApexServers()), 13)
	for _, server := range p.GetApexServers() {
		k.Name("apex_servers", server.GetName())
		k.addresses("apex_servers", server.GetAddresses())
	}
	if p.GetSacrificialDomain() != "" {
		k.Name("sacrificial_domain", p.GetSacrificialDomain())
	}
	if p.GetSoaMname() != "" {
		k.Name("soa_mname", p.GetSoaMname())
	}
	if p.GetSoaRname() != "" {
		k.Name("soa_rname", p.GetSoaRname())
	}
	k.addresses("parking.addresses", p.GetParking().GetAddresses())
	k.Count("reserved_labels", len(p.GetReservedLabels()), 10000)
	k.Count("idn_tables", len(p.GetIdnTables())+len(p.GetIdnCustomTables()), policy.MaxIDNTables)
	k.Count("premium_names", len(p.GetPremiumNames()), policy.MaxPremiumNames)
	k.launchPhases(p.GetLaunchPhases())
	k.priceChanges(p.GetPriceChanges())
	k.directPriceChanges(p.GetDirectPriceChanges())
	k.promotions(p.GetPromotions())
	k.Count("drop_fees", len(p.GetDropFees()), policy.MaxDropFees)
}

// IsLine reports whether s is a single line of readable text that is not blank. Such a text cannot
// make one record look like two.
func IsLine(s string) bool {
	return strings.TrimFunc(s, unicode15.IsSpace) != "" && !strings.ContainsFunc(s, registry.IsDeceptive)
}

func (k *Checker) OptionalLine(field, value string) {
	k.Require(value == "" || (IsLine(value) && len(value) <= MaxTextChars), field, value, "want one line of at most %d bytes", MaxTextChars)
}

// Accept records err as the result of the check, unless an earlier error is already recorded.
func (k *Checker) Accept(err error) {
	if k.Err == nil {
		k.Err = err
	}
}
