package simulation_test

import (
	"bytes"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// domainGenerators make what registrars send about domains and applications.
func domainGenerators() []generator {
	r := byRegistrar()
	return []generator{
		{"domain_create", "", 40, r, (*dice).domainCreate},
		{"domain_update", "", 50, r, (*dice).domainUpdate},
		{"domain_delete", "", 10, r, func(g *dice) proto.Message {
			return about(g.own(isLiving), func(name string) proto.Message { return &fsmpb.DomainDelete{Name: name} })
		}},
		{"domain_renew", "", 4, r, (*dice).domainRenew},
		{"domain_restore_request", "", 6, r, (*dice).restoreRequest},
		{"domain_restore_report", "", 4, r, (*dice).restoreReport},
		{"domain_transfer_request", "transfers", 20, r, (*dice).transferRequest},
		{"domain_transfer_approve", "transfers", 5, r, func(g *dice) proto.Message {
			return about(g.own(isAskedFor), func(name string) proto.Message { return &fsmpb.DomainTransferApprove{Name: name} })
		}},
		{"domain_transfer_reject", "transfers", 1, r, func(g *dice) proto.Message {
			return about(g.own(isAskedFor), func(name string) proto.Message { return &fsmpb.DomainTransferReject{Name: name} })
		}},
		{"domain_transfer_cancel", "transfers", 1, r, func(g *dice) proto.Message {
			d := g.own(isAskedFor)
			if d != nil && d.Transfer != nil {
				g.by = d.Transfer.Requester
			}
			return about(d, func(name string) proto.Message { return &fsmpb.DomainTransferCancel{Name: name} })
		}},
		{"keyrelay_create", "transfers", 1, r, func(g *dice) proto.Message {
			d := find(g, g.domains.rows, isLiving)
			return about(d, func(name string) proto.Message {
				return &fsmpb.KeyrelayCreate{Name: name, AuthProof: g.proof(d.AuthInfo), Keys: []*fsmpb.RelayedKey{{Key: g.publicKey()}}}
			})
		}},
		{"auth_info_failure", "transfers", 1, r, func(g *dice) proto.Message {
			d := pick(g, g.domains.rows...)
			return about(d, func(string) proto.Message { return &fsmpb.AuthInfoFailure{Roid: string(d.ROID)} })
		}},
		{"launch_application_create", "launches", 15, r, (*dice).applicationCreate},
		{"launch_application_update", "launches", 2, r, (*dice).applicationUpdate},
		{"launch_application_delete", "launches", 1, r, (*dice).applicationDelete},
		{"launch_application_decide", "launches", 12, byStaff(registry.PolicyRole), (*dice).applicationDecide},
	}
}

func about(d *registry.Domain, body func(name string) proto.Message) proto.Message {
	if d == nil {
		return nil
	}
	return body(string(d.Name))
}

func isLiving(d *registry.Domain) bool { return d.Phase == registry.PhaseNone }

func isAskedFor(d *registry.Domain) bool { return d.Transfer.IsPending() }

// own picks a domain that fits, or now and then any, and has its sponsor send the command.
func (g *dice) own(fits func(*registry.Domain) bool) *registry.Domain {
	d := find(g, g.domains.rows, fits)
	if g.oneIn(20) {
		d = pick(g, g.domains.rows...)
	}
	if d != nil {
		g.by = d.Sponsor
	}
	return d
}

// freeName picks a name that the registrar can have, or now and then one that it cannot; "" if it
// finds none.
func (g *dice) freeName(inLaunch bool) registry.DomainName {
	for range 4 {
		name := pick(g, g.names...)
		tld := g.tldOf(name)
		if tld == nil {
			continue
		}
		isOffered := len(tld.Policy.IDNTables) > 0 || !strings.HasPrefix(string(name), "xn--")
		if (isOffered && g.domain(name) == nil && !g.isKept(name) && g.mayHold(g.by, tld.Name) && g.isInLaunch(tld) == inLaunch) || g.oneIn(100) {
			return name
		}
	}
	return ""
}

func (g *dice) isInLaunch(tld *registry.TLD) bool {
	return len(tld.Policy.LaunchPhases) > 0 && g.now.Before(tld.Policy.LaunchPhases[0].EndsAt)
}

func (g *dice) domainCreate() proto.Message {
	if name := g.freeName(false); name != "" {
		return g.catchDrop(g.withNotice(g.newDomain(name)))
	}
	return nil
}

func (g *dice) newDomain(name registry.DomainName) *fsmpb.DomainCreate {
	p := g.policyOf(name)
	c := &fsmpb.DomainCreate{Name: string(name), Roid: "X", PeriodYears: pick[uint32](g, 0, 0, 0, 0, 0, p.MinPeriodYears, 2, p.MaxPeriodYears)}
	if c.Registrant = g.registrantFor(name); c.Registrant != "" && g.oneIn(4) {
		c.Contacts = []*fsmpb.DomainContact{{Role: "tech", Id: g.contactOf(g.by)}}
	}
	c.NameServers, c.HostAttributes = g.servers(name)
	if g.oneIn(2) {
		c.AuthInfo = g.secret()
	}
	if g.oneIn(5) {
		c.Ds, c.Keys = g.signers(name)
	}
	if p.IDNTableRequired && strings.HasPrefix(c.Name, "xn--") {
		c.IdnTable = "und-Latn"
	}
	if g.features["tokens"] && g.oneIn(8) {
		c.AllocationTokenSha256 = g.sum(tokenCount)
	}
	c.Orgs = g.orgLinks()
	if g.listed(name) != nil || g.oneIn(4) {
		c.Fee = g.fee(registry.Times(g.priceOfNew(name).create, int64(max(p.MinPeriodYears, c.PeriodYears))))
	}
	return c
}

// registrantFor returns a contact of the sender, or none where the name takes none.
func (g *dice) registrantFor(name registry.DomainName) string {
	if g.isThin(name, g.by) {
		return ""
	}
	return g.contactOf(g.by)
}

// fee agrees to the price, or now and then to less.
func (g *dice) fee(minor int64) *fsmpb.Fee {
	if g.oneIn(12) {
		minor = registry.Sum(minor, -1)
	}
	return &fsmpb.Fee{AmountMinor: max(0, minor)}
}

func (g *dice) secret() *fsmpb.AuthInfo {
	return &fsmpb.AuthInfo{Salt: []byte("some salt"), Hash: g.sum(4), Expires: true, Weak: g.oneIn(40)}
}

// proof is right most of the time.
func (g *dice) proof(stored registry.AuthInfo) *fsmpb.AuthProof {
	if g.oneIn(12) || len(stored.Hash) == 0 {
		return &fsmpb.AuthProof{Salt: []byte("some salt"), Hash: g.sum(4)}
	}
	return &fsmpb.AuthProof{Salt: stored.Salt, Hash: stored.Hash}
}

// servers returns one or two name servers in the form that the TLD takes, whoever has them, or
// none.
func (g *dice) servers(name registry.DomainName) (hosts []string, attributes []*fsmpb.HostAttribute) {
	p := g.policyOf(name)
	if g.oneIn(10) {
		return nil, nil
	}
	for count, tries := max(int(p.MinNameServers), 1+g.IntN(2)), 0; len(hosts) < count && tries < 6; tries++ {
		server := g.serverName(name)
		if h := pick(g, g.hosts.rows...); !p.HostAttributes && h != nil && (h.FormerName == "" || g.oneIn(10)) {
			server = string(h.Name)
		} else if !p.HostAttributes {
			continue
		}
		if !slices.Contains(hosts, server) {
			hosts = append(hosts, server)
		}
	}
	if !p.HostAttributes {
		return hosts, nil
	}
	for _, server := range hosts {
		attribute := &fsmpb.HostAttribute{Name: server}
		if registry.DomainName(server).IsBelow(name) {
			attribute.Addresses = [][]byte{g.address()}
		}
		attributes = append(attributes, attribute)
	}
	return nil, attributes
}

// serverName returns a name below the domain, outside the registry, or below any name of it.
func (g *dice) serverName(domain registry.DomainName) string {
	return pick(g, "ns1.", "ns2.") + string(pick(g, domain, "else.test", "else.test", "other.test", pick(g, g.names...)))
}

// signers returns a DS record or a key, as the TLD takes them.
func (g *dice) signers(name registry.DomainName) ([]*fsmpb.DelegationSigner, []*fsmpb.PublicKey) {
	if g.policyOf(name).KeyDataInterface {
		return nil, []*fsmpb.PublicKey{g.publicKey()}
	}
	return g.dsRecords(), nil
}

// dsRecords returns one, which now and then is mistyped.
func (g *dice) dsRecords() []*fsmpb.DelegationSigner {
	ds := &fsmpb.DelegationSigner{KeyTag: uint32(1 + g.IntN(9)), Algorithm: 13, DigestType: 2, Digest: g.sum(3)}
	switch g.IntN(12) {
	case 0, 1:
		ds.Digest = ds.Digest[1:]
	case 2:
		ds.DigestType = pick[uint32](g, 0, 1, 4)
	}
	return []*fsmpb.DelegationSigner{ds}
}

func (g *dice) publicKey() *fsmpb.PublicKey {
	return &fsmpb.PublicKey{Flags: 257, Protocol: 3, Algorithm: 15, Data: bytes.Repeat([]byte{byte(1 + g.IntN(9))}, 32)}
}

func (g *dice) domainUpdate() proto.Message {
	d := g.own(func(d *registry.Domain) bool { return isLiving(d) && d.Pending == nil && !isAskedFor(d) })
	return about(d, func(string) proto.Message { return g.updateOf(d) })
}

func (g *dice) updateOf(d *registry.Domain) *fsmpb.DomainUpdate {
	c := &fsmpb.DomainUpdate{Name: string(d.Name)}
	if set := withPrefix(d.Statuses, "client"); len(set) > 0 && g.oneIn(2) {
		c.RemoveStatuses = texts(set)
		return c
	}
	switch g.IntN(12) {
	case 0, 1, 2, 3:
		c.AddNameServers, c.AddHostAttributes = g.servers(d.Name)
		c.RemoveNameServers = texts(d.NameServers)
		for _, attribute := range d.HostAttributes {
			c.RemoveHostAttributes = append(c.RemoveHostAttributes, string(attribute.Name))
		}
	case 4, 5, 6, 7:
		c.AuthInfo = pick(g, g.secret(), g.secret(), g.secret(), g.secret(), &fsmpb.AuthInfo{})
	case 8:
		c.Registrant = new(g.registrantFor(d.Name))
	case 9:
		c.RemoveAllDs = true
		c.AddDs, c.AddKeys = g.signers(d.Name)
	case 10:
		c.AddStatuses = []string{pick(g, "clientHold", "clientTransferProhibited", "clientDeleteProhibited", "clientUpdateProhibited", "clientRenewProhibited")}
	default:
		c.Ttls, c.AddOrgs = []*fsmpb.TTL{{Type: "NS", Seconds: new(uint32(600 * (1 + g.IntN(3))))}}, g.orgLinks()
		if id := g.registrantFor(d.Name); id != "" && len(d.Contacts) == 0 {
			c.AddContacts = []*fsmpb.DomainContact{{Role: "admin", Id: id}}
		}
		for _, link := range d.Contacts {
			c.RemoveContacts = append(c.RemoveContacts, &fsmpb.DomainContact{Role: string(link.Role), Id: string(link.ID)})
		}
	}
	return c
}

func withPrefix(all registry.Statuses, prefix string) (out []registry.Status) {
	for _, s := range all {
		if strings.HasPrefix(string(s), prefix) {
			out = append(out, s)
		}
	}
	return out
}

func (g *dice) domainRenew() proto.Message {
	d := g.own(func(d *registry.Domain) bool {
		return isLiving(d) || (d.Phase == registry.PhaseRedemption && g.policyOf(d.Name).RenewalRestores)
	})
	return about(d, func(name string) proto.Message {
		years := g.policyOf(d.Name).MinPeriodYears + uint32(g.IntN(4)/3)
		return &fsmpb.DomainRenew{
			Name: name, CurrentExpiryDate: d.ExpiresAt.Format(time.DateOnly), PeriodYears: years, Fee: g.fee(registry.Times(g.w.books.owed(g.state, d).renew, int64(years))),
		}
	})
}

func (g *dice) restoreRequest() proto.Message {
	d := g.own(func(d *registry.Domain) bool { return d.Phase == registry.PhaseRedemption })
	return about(d, func(name string) proto.Message {
		prices := g.w.books.owed(g.state, d)
		if !d.ExpiresAt.After(g.now) || g.oneIn(4) {
			prices.restore = registry.Sum(prices.restore, prices.renew)
		}
		return &fsmpb.DomainRestoreRequest{Name: name, Fee: g.fee(prices.restore)}
	})
}

func (g *dice) restoreReport() proto.Message {
	return about(g.own(func(d *registry.Domain) bool { return d.Phase == registry.PhasePendingRestore }), func(name string) proto.Message {
		return &fsmpb.DomainRestoreReport{
			Name: name, PreData: quoting("a", g.contact(g.domains.get(name).Registrant)), PostData: "b",
			Reason: "c", Statements: []string{"d"}, DeletedAtMs: g.inDays(-1), RestoredAtMs: g.inDays(0),
		}
	})
}

// transferRequest asks for a name with its own code or with that of its registrant.
func (g *dice) transferRequest() proto.Message {
	codeOfContact := func(d *registry.Domain) bool {
		c := g.contact(d.Registrant)
		return c != nil && c.AuthInfo.IsSet(g.now)
	}
	d := find(g, g.domains.rows, func(d *registry.Domain) bool {
		return d.Sponsor != g.by && ((isLiving(d) && !isAskedFor(d) && (d.AuthInfo.IsSet(g.now) || codeOfContact(d))) || g.oneIn(200))
	})
	return about(d, func(name string) proto.Message {
		c := &fsmpb.DomainTransferRequest{Name: name, AuthProof: g.proof(d.AuthInfo), PeriodYears: pick[uint32](g, 0, 0, 1, 2)}
		if contact := g.contact(d.Registrant); contact != nil && (!d.AuthInfo.IsSet(g.now) || g.oneIn(6)) {
			c.AuthProof = g.proof(contact.AuthInfo)
			c.AuthProof.Roid = string(contact.ROID)
			g.planTheft(d, c.AuthProof)
		}
		c.Fee = g.fee(g.w.books.owed(g.state, d).ofTransfer(c.PeriodYears))
		return c
	})
}

// planTheft goes on to ask for all other names of a registrant whose code is known.
func (g *dice) planTheft(first *registry.Domain, proof *fsmpb.AuthProof) {
	for _, d := range g.domains.rows {
		if d != first && d.Registrant == first.Registrant && isLiving(d) && g.registrar(d.Sponsor).ChangeLimit > 0 {
			request := &fsmpb.DomainTransferRequest{Name: string(d.Name), AuthProof: proof}
			g.planned = append(g.planned, command(&fsmpb.Actor{Kind: byRegistrar().kind, Id: string(g.by)}, request, "domain_transfer_request"))
		}
	}
}

func sunrise() *fsmpb.LaunchPhaseName { return &fsmpb.LaunchPhaseName{Type: registry.PhaseSunrise} }

func (g *dice) applicationCreate() proto.Message {
	name := g.freeName(true)
	if name == "" || len(g.applications.rows) > 8 {
		return nil
	}
	domain := g.newDomain(name)
	domain.LaunchPhase = sunrise()
	return &fsmpb.LaunchApplicationCreate{Domain: domain, ApplicationRoid: g.unique("A"), Codes: []*fsmpb.LaunchCode{{Code: "proof"}}}
}

func (g *dice) applicationUpdate() proto.Message {
	a := pick(g, g.applications.rows...)
	if a == nil {
		return nil
	}
	g.by = a.Domain.Sponsor
	return &fsmpb.LaunchApplicationUpdate{ApplicationId: a.ID, LaunchPhase: sunrise(), Change: g.updateOf(&a.Domain)}
}

func (g *dice) applicationDelete() proto.Message {
	a := pick(g, g.applications.rows...)
	if a == nil {
		return nil
	}
	g.by = a.Domain.Sponsor
	return &fsmpb.LaunchApplicationDelete{ApplicationId: a.ID, LaunchPhase: sunrise(), Name: string(a.Domain.Name)}
}

func (g *dice) applicationDecide() proto.Message {
	a := pick(g, g.applications.rows...)
	if a == nil {
		return nil
	}
	status := pick(g, registry.ApplicationPendingAllocation, registry.ApplicationAllocated, registry.ApplicationAllocated, registry.ApplicationAllocated, registry.ApplicationRejected)
	if a.Status == registry.ApplicationPendingValidation && !g.oneIn(8) {
		status = registry.ApplicationValidated
	}
	return &fsmpb.LaunchApplicationDecide{ApplicationId: a.ID, Status: uint32(status), OpensReserved: g.oneIn(8)}
}
