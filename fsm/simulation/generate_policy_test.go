package simulation_test

import (
	"net/netip"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// tokenCount is how many allocation tokens there can be.
const tokenCount = 3

// policyGenerators make the commands about TLDs, their lists, and registrars.
func policyGenerators() []generator {
	policy := byStaff(registry.PolicyRole)
	return []generator{
		{"tld_put", "", 5, policy, (*dice).tldPut},
		{"tld_remove", "", 1, policy, (*dice).tldRemove},
		{"premium_load", "lists", 1, policy, func(g *dice) proto.Message {
			n := int64(1 + g.IntN(3))
			name := &fsmpb.PremiumName{Label: "bank", Class: "listed", CreatePriceMinor: n * 2000, RenewPriceMinor: g.fine(n * 1500), RestorePriceMinor: n * 3000}
			return &fsmpb.PremiumLoad{Tld: g.tld(), Names: []*fsmpb.PremiumName{name}}
		}},
		{"premium_remove", "lists", 1, policy, func(g *dice) proto.Message { return &fsmpb.PremiumRemove{Tld: g.tld(), Labels: []string{"bank"}} }},
		{"reserved_load", "lists", 1, policy, func(g *dice) proto.Message {
			if g.level >= registry.LevelWholeLists && g.oneIn(3) {
				g.planListInParts()
				return nil
			}
			return &fsmpb.ReservedLoad{Tld: g.tld(), Labels: append(some(g, 2, "shop"), "gold")}
		}},
		{"reserved_remove", "lists", 1, policy, func(g *dice) proto.Message {
			return &fsmpb.ReservedRemove{Tld: g.tld(), Labels: append(some(g, 2, "shop"), "gold")}
		}},
		{"allocation_token_create", "tokens", 1, policy, func(g *dice) proto.Message {
			c := &fsmpb.AllocationTokenCreate{TokenSha256: g.sum(tokenCount), Tld: g.tld(), Unlimited: g.oneIn(2), UnlocksReserved: g.oneIn(2), ValidUntilMs: g.inDays(200)}
			if c.DiscountPercent = pick[uint32](g, 0, 50); c.DiscountPercent == 0 {
				c.PriceMinor = pick(g, nil, new(g.fine(300)))
			}
			return c
		}},
		{"allocation_token_revoke", "tokens", 1, policy, func(g *dice) proto.Message { return &fsmpb.AllocationTokenRevoke{TokenSha256: g.sum(4 * tokenCount)} }},
		{"registrar_create", "moves", 1, byStaff(0), func(g *dice) proto.Message { return g.newRegistrar("reg-d", g.tlds.keys) }},
		{"registrar_update", "", 14, byStaff(0), (*dice).registrarUpdate},
		{"registrar_update", "limits", 2, byStaff(0), func(g *dice) proto.Message {
			g.actor = operator(g.staffWith(registry.PolicyRole))
			return &fsmpb.RegistrarUpdate{Id: string(g.by), ChangeLimit: new(pick[uint32](g, 0, 1, 1, 2, 3))}
		}},
		{"registrar_move", "moves", 1, policy, func(g *dice) proto.Message {
			return &fsmpb.RegistrarMove{Id: pick(g, g.registrars.keys...), To: string(g.by), Tld: pick(g, "", g.tld()), Check: g.oneIn(5), Case: g.caseReference()}
		}},
	}
}

func (g *dice) tld() string { return pick(g, g.tlds.keys...) }

func (g *dice) newRegistrar(id registry.RegistrarID, tlds []string) *fsmpb.RegistrarCreate {
	return &fsmpb.RegistrarCreate{
		Id: string(id), Roid: strings.ReplaceAll(string(id), "-", ""), Name: string(id), Email: g.email(), Url: "https://example.net", IanaId: uint32(id[len(id)-1]),
		Currency: g.currency, OpeningDepositMinor: 80_000, CreditLimitMinor: g.fine(500), LowBalanceMinor: g.fine(4000), Tlds: tlds,
		Public: &fsmpb.RegistrarPublic{Street: new("S"), City: new("B"), CountryCode: new("CH")},
	}
}

// registrarUpdate takes rights away, or more often gives back what was taken, and money.
func (g *dice) registrarUpdate() proto.Message {
	r := find(g, g.registrars.rows, func(r *registry.Registrar) bool {
		return r.State != registry.RegistrarActive || len(r.TLDs) < len(g.tlds.keys)
	})
	if r != nil && !g.oneIn(3) {
		g.actor = operator(g.staffWith(registry.PolicyRole))
		missing := slices.DeleteFunc(slices.Clone(g.tlds.keys), func(tld string) bool { return slices.Contains(r.TLDs, registry.DomainName(tld)) })
		return &fsmpb.RegistrarUpdate{Id: string(r.ID), State: new(uint32(registry.RegistrarActive)), AddTlds: missing}
	}
	if d := find(g, g.domains.rows, isAskedFor); d != nil && g.oneIn(2) {
		g.by = d.Transfer.Requester
	}
	c, role := &fsmpb.RegistrarUpdate{Id: string(g.by)}, registry.PolicyRole
	switch n := g.IntN(20); {
	case n == 0:
		c.Disable = true
	case n == 1:
		c.State = new(uint32(registry.RegistrarSuspended))
	case n == 2:
		c.RemoveTlds = []string{g.tld()}
	case n == 3:
		c.AddThinTlds, c.RemoveThinTlds = some(g, 4, g.tld()), some(g, 2, g.tld())
	case n == 4:
		g.actor, c.LowBalanceMinor = g.personOf(g.by), new(int64(5000))
		return c
	default:
		c.DepositMinor, role = new(g.fine(pick[int64](g, 20_000, 20_000, 60_000, -10_000))), registry.FinanceRole
	}
	g.actor = operator(g.staffWith(role))
	return c
}

func putPolicy(tld registry.DomainName, p *registry.TLDPolicy) *fsmpb.TLDPut {
	return &fsmpb.TLDPut{Name: string(tld), Roid: strings.ToUpper(string(tld)), Policy: core.PolicyToProto(p)}
}

// plainPolicy switches on no feature.
func plainPolicy(tld registry.DomainName) *registry.TLDPolicy {
	server := "a.dns." + tld
	return &registry.TLDPolicy{
		ROIDSuffix: strings.ToUpper(string(tld)), Currency: "EUR", CreatePriceMinor: 1000, RenewPriceMinor: 700, TransferPriceMinor: 900, RestorePriceMinor: 4000,
		MinPeriodYears: 1, MaxPeriodYears: 10, AddGraceDays: 5, RenewGraceDays: 5, AutoRenewGraceDays: 45, TransferGraceDays: 5, RedemptionDays: 30, PendingDeleteDays: 5,
		MinNameServers: 1, MaxNameServers: 4, MaxContacts: 3, NoSacrificialDomain: true, ApexServers: apexServers(server), SOAMName: server, SOARName: "h." + server,
		SOARefreshSeconds: 1, SOARetrySeconds: 1, SOAExpireSeconds: 1, SOAMinimumSeconds: 1, ApexTTLSeconds: 3600, DelegationTTLSeconds: 3600,
		Approval: registry.StaffApproval{IsGiven: true},
	}
}

func apexServers(name registry.DomainName) []registry.ApexServer {
	return []registry.ApexServer{{Name: name, Addresses: []netip.Addr{netip.MustParseAddr("193.0.2.1")}}}
}

// firstPolicy has a random half of all settings changed.
func (g *dice) firstPolicy(tld registry.DomainName) *registry.TLDPolicy {
	p := plainPolicy(tld)
	p.Currency, p.RenewPriceMinor, p.TransferPriceMinor = g.currency, g.fine(700), g.fine(900)
	p.HostAttributes = tld != "one" && g.oneIn(5)
	for _, change := range policyChanges() {
		if g.oneIn(2) {
			change(g, tld, p)
		}
	}
	if g.features[personsFeature] && !g.oneIn(3) {
		p.DataModel, p.ContactsAtTransfer = registry.DataModelThick, registry.ContactsCopied
		changeVerification(g, tld, p)
	}
	changeDirect(g, p)
	return p
}

// tldPut changes some settings of a TLD, or makes the one that comes later.
func (g *dice) tldPut() proto.Message {
	name := pick(g, tldNames()...)
	tld := g.tlds.get(string(name))
	if tld == nil {
		return putPolicy(name, g.firstPolicy(name))
	}
	p := tld.Policy
	p.Currency = g.currency
	if g.oneIn(60) {
		g.planOtherCurrency(name, p)
	}
	changes := policyChanges()
	for range 2 {
		pick(g, changes...)(g, name, &p)
	}
	changeDirect(g, &p)
	return putPolicy(name, &p)
}

// planOtherCurrency takes the steps of an operator who wants another currency.
func (g *dice) planOtherCurrency(tld registry.DomainName, p registry.TLDPolicy) {
	p.Currency = map[string]string{"EUR": "USD", "KWD": "BHD"}[g.currency]
	g.planWithoutRegistrars(tld, "tld_put", putPolicy(tld, &p))
}

func (g *dice) planWithoutRegistrars(tld registry.DomainName, verb string, body proto.Message) {
	for _, id := range g.registrars.keys {
		g.planned = append(g.planned, command(operator(root), &fsmpb.RegistrarUpdate{Id: id, RemoveTlds: []string{string(tld)}}, "registrar_update"))
	}
	g.planned = append(g.planned, command(operator(root), body, verb))
}

func (g *dice) tldRemove() proto.Message {
	if g.tlds.get("late") != nil && !slices.ContainsFunc(g.domains.rows, func(d *registry.Domain) bool { return d.TLD == "late" }) {
		g.planWithoutRegistrars("late", "tld_remove", &fsmpb.TLDRemove{Tld: "late"})
	}
	return &fsmpb.TLDRemove{Tld: "late"}
}

// policyChange gives some settings that belong together random values.
type policyChange func(g *dice, tld registry.DomainName, p *registry.TLDPolicy)

// policyChanges reach every setting of a TLD between them.
func policyChanges() []policyChange {
	return []policyChange{
		changeExpiry, changeExpiry, changePrices, changePromotions, changePremiumNames, changePeriods, changeLimits, changeContacts, changeLabelRules, changeEligibility,
		changeSacrificialDomain,
		changeAutomation, changeAutomation,
		changeApproval, changeApproval, changeLaunch, changeIDNs, changeZone, changeParking, changeOwnRecords, changeSigning, changeEscrow, changeRDDS, changeVerification,
	}
}

func (g *dice) days(choice ...uint32) uint32 { return pick(g, choice...) }

func changeExpiry(g *dice, _ registry.DomainName, p *registry.TLDPolicy) {
	p.AutoRenew, p.ExpiryGraceDays, p.ExpiryNoticeDays = g.oneIn(3), 0, nil
	p.RenewalRestores = g.level > registry.Level8 && !g.oneIn(3)
	if !p.AutoRenew {
		p.ExpiryGraceDays = g.days(0, 10, 30)
	}
	if g.oneIn(8) {
		p.ExpiryNoticeDays = []uint32{30, 7}
	}
}

func changePrices(g *dice, _ registry.DomainName, p *registry.TLDPolicy) {
	n := int64(g.IntN(3)) * 100
	p.CreatePriceMinor, p.RenewPriceMinor, p.TransferPriceMinor, p.RestorePriceMinor, p.PriceChanges = g.fine(900+n), g.fine(600+n), g.fine(500+n), g.fine(4000-n), nil
	if g.oneIn(3) {
		from := g.w.now.AddDate(0, 0, 1+g.IntN(40))
		p.PriceChanges = []registry.PriceChange{{From: from, Class: pick(g, "", "tier 1"), CreatePriceMinor: 1200, RenewPriceMinor: g.fine(1300), RestorePriceMinor: 1400}}
		if p.PriceChanges[0].Class == "" {
			p.PriceChanges[0].TransferPriceMinor = 1500
		}
	}
}

func changePremiumNames(g *dice, _ registry.DomainName, p *registry.TLDPolicy) {
	p.ReservedLabels = some(g, 5, "shop", "bank", "gold")
	p.PremiumNames = some(g, 2,
		registry.PremiumName{Label: "gold", Class: "tier 2", CreatePriceMinor: g.fine(9000), RenewPriceMinor: pick[int64](g, 5000, 8000), RestorePriceMinor: 7000},
		registry.PremiumName{Label: "shop", Class: "tier 1", CreatePriceMinor: 3000, RenewPriceMinor: 2000, RestorePriceMinor: 6000})
}

func changePeriods(g *dice, _ registry.DomainName, p *registry.TLDPolicy) {
	p.MinPeriodYears, p.MaxPeriodYears = g.days(1, 1, 1, 1, 2), g.days(2, 10)
	p.AddGraceDays, p.RenewGraceDays, p.AutoRenewGraceDays, p.TransferGraceDays = g.days(0, 3, 5), g.days(0, 5), g.days(0, 45), g.days(0, 5)
	p.RedemptionDays, p.PendingDeleteDays, p.TransferPendingDays, p.RestoreReportDays = g.days(0, 5, 15, 30), g.days(0, 5), g.days(0, 1, 11), g.days(0, 3, 20)
	p.PurgeTimeSeconds, p.KeepApplicationDays, p.KeepTokenDays, p.AuthInfoDays = pick[uint32](g, 0, 50400), g.days(0, 5), g.days(0, 5), g.days(0, 5, 90)
	changeDrops(g, p)
}

func changeLimits(g *dice, _ registry.DomainName, p *registry.TLDPolicy) {
	p.MinNameServers, p.MaxNameServers, p.MaxDelegationSigners = pick[uint32](g, 1, 1, 2), pick[uint32](g, 2, 13), pick[uint32](g, 0, 1)
	p.AllowPrivateAddresses, p.AllowWeakAuthInfo, p.AuthInfoCharacters, p.KeyDataInterface = g.oneIn(2), g.oneIn(2), pick[uint32](g, 0, 12), g.oneIn(4)
	p.ExtraDSAlgorithms = []uint32{18}[:p.MaxDelegationSigners]
}

func changeContacts(g *dice, _ registry.DomainName, p *registry.TLDPolicy) {
	p.DataModel = pick(g, registry.DataModelThick, registry.DataModelThick, registry.DataModelThick, registry.DataModelPerRegistrar, registry.DataModelThin)
	p.RegistrantRequired, p.MaxContacts = p.DataModel != registry.DataModelThin && g.oneIn(2), pick[uint32](g, 1, 3)
	p.ContactsAtTransfer = pick(g, registry.ContactsStay, registry.ContactsCopied)
	if g.level >= registry.LevelTransferCodes {
		p.TransferCodes = pick(g, 0, registry.CodesOfContacts, registry.OwnCodeOnly)
	}
}

func changeSacrificialDomain(g *dice, tld registry.DomainName, p *registry.TLDPolicy) {
	p.SacrificialDomain, p.NoSacrificialDomain = "kept."+tld, false
	if p.HostAttributes || g.oneIn(4) {
		p.SacrificialDomain, p.NoSacrificialDomain = "", true
	}
}

func changeApproval(g *dice, _ registry.DomainName, p *registry.TLDPolicy) {
	p.Approval = registry.StaffApproval{IsGiven: true}
	if g.features["review"] {
		p.Approval = registry.StaffApproval{
			NeededFor: some(g, 2, registry.StaffNeeds()...), People: pick[uint32](g, 0, 1, 2), Days: g.days(0, 3, 40), VerifiedPasses: g.oneIn(3), IsGiven: true,
		}
	}
}

func changeLaunch(g *dice, tld registry.DomainName, p *registry.TLDPolicy) {
	p.LaunchPhases = nil
	if g.features["launches"] && tld != "one" && !g.oneIn(4) { // one TLD stays open
		ends := g.w.now.Add(time.Duration(1+g.IntN(120)) * day)
		p.LaunchPhases = []registry.LaunchPhase{
			{Phase: registry.Phase{Type: registry.PhaseSunrise}, EndsAt: ends, Applications: true}, {Phase: registry.Phase{Type: registry.PhaseOpen}, StartsAt: ends},
		}
		if g.level >= registry.LevelEvents && !g.oneIn(3) {
			p.LaunchPhases = append(p.LaunchPhases, registry.LaunchPhase{Phase: registry.Phase{Type: registry.PhaseClaims}, StartsAt: ends})
		}
	}
}

func changeIDNs(g *dice, tld registry.DomainName, p *registry.TLDPolicy) {
	p.IDNTables, p.IDNCustomTables, p.IDNVariantsForRegistrar, p.IDNTableRequired, p.IDNOnly = nil, nil, false, false, false
	if g.oneIn(3) {
		p.IDNTables, p.IDNCustomTables = []string{"und-Latn"}, some(g, 4, customTable)
		p.IDNVariantsForRegistrar, p.IDNTableRequired, p.IDNOnly = g.oneIn(2), g.oneIn(4), tld == "late" && g.oneIn(4)
	}
}

// customTable has some Greek letters.
const customTable = "tag: el\nname: Greek\nversion: 1\nscripts: Greek\n03B1-03B5\n"

func changeZone(g *dice, tld registry.DomainName, p *registry.TLDPolicy) {
	server := pick[registry.DomainName](g, "a.dns.", "a.dns.", "ns.bank.") + tld
	p.ApexServers, p.SOAMName, p.SOARName = apexServers(server), server, "h."+server
	seconds := pick[uint32](g, 600, 3600)
	p.SOARefreshSeconds, p.SOARetrySeconds, p.SOAExpireSeconds, p.SOAMinimumSeconds = seconds, seconds, seconds, seconds
	p.ApexTTLSeconds, p.DelegationTTLSeconds, p.FirstSerial = seconds, seconds, pick[uint32](g, 0, 2024020100)
	p.TTLBounds = some(g, 3, registry.TTLBounds{Type: "NS", Min: 300, Max: 3600, Default: 900})
	p.MaxRemovedDelegations, p.MaxRemovedPercent = pick[uint32](g, 0, 1), pick[uint32](g, 0, 100)
}

func changeSigning(g *dice, _ registry.DomainName, p *registry.TLDPolicy) {
	if g.features["keys"] {
		p.Signing = registry.SigningPolicy{
			Denial: pick(g, registry.DenialNSEC3, registry.DenialNSEC), Algorithm: 15, Layout: pick(g, registry.LayoutCSK, registry.LayoutSplit),
			ValidityDays: g.days(0, 21), RefreshDays: g.days(0, 8), DNSKEYTTLSeconds: pick[uint32](g, 0, 600), PropagationSeconds: pick[uint32](g, 0, 600),
			DSTTLSeconds: pick[uint32](g, 0, 600), ParentServer: pick(g, "", "parent.test:53"),
		}
		p.Signing.OptOut = p.Signing.Denial == registry.DenialNSEC3 && g.oneIn(2)
		if p.Signing.Layout == registry.LayoutSplit {
			p.Signing.ZSKLifetimeDays = g.days(0, 90)
		}
	}
}

// changeEscrow names a recipient. Nothing is sent there: the state machine only orders deposits.
func changeEscrow(g *dice, _ registry.DomainName, p *registry.TLDPolicy) {
	p.Escrow = nil
	if g.features["escrow"] && g.oneIn(2) {
		p.Escrow = []registry.EscrowRecipient{{
			Type: pick(g, registry.DepositFull, registry.DepositDiff, registry.DepositThin), To: "sftp://user@agent.test/in/", HostKey: "ssh-ed25519 AAAA",
			Day: pick(g, "", "friday"), PartMB: pick[uint32](g, 0, 10), PGPKey: "-----BEGIN PGP PUBLIC KEY BLOCK-----", AllRegistrars: g.oneIn(2),
		}}
	}
}

func changeRDDS(g *dice, _ registry.DomainName, p *registry.TLDPolicy) {
	p.RDDS = registry.RDDSPolicy{
		Availability: g.oneIn(2), Disclosed: some(g, 2, "name", "email"), ClosedSearches: g.oneIn(2), PublishOrganisations: g.level >= registry.LevelVerification && g.oneIn(2),
		ContactURI: pick(g, "", "https://example.net/{name}"), TermsURI: pick(g, "", "https://example.net/terms"),
	}
	if g.level >= registry.LevelCountryNotices && p.RDDS.Availability {
		p.RDDS.ICANNNotices, p.RDDS.ComplaintURI = registry.OmitICANNNotices, "mailto:complaints@example.net"
	}
}

// planListInParts plans a list of reserved labels in two parts. The second is refused unless the first waits as a proposal.
func (g *dice) planListInParts() {
	next := uint64(1)
	g.w.view(func(tx *store.ReadTx) {
		tx.EachProposal(func(p *registry.Proposal) bool {
			next = max(next, p.Number+1)
			return true
		})
	})
	tld := g.tld()
	first := command(operator(root), &fsmpb.ReservedLoad{Tld: tld, Labels: []string{"shop"}}, "reserved_load")
	first.ListPart = &fsmpb.ListPart{PartsLeft: 1}
	second := command(operator(root), &fsmpb.ReservedLoad{Tld: tld, Labels: []string{"gold"}}, "reserved_load")
	second.ListPart = &fsmpb.ListPart{FirstProposal: next}
	g.planned = append(g.planned, first, second)
}
