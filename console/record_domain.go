package console

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"cadastre/admin/diagnose"
	"cadastre/fsm/core"
	"cadastre/fsm/house"
	"cadastre/query/namestate"
	"cadastre/registry"
)

// The labels of the attributes that the printable extract treats specially (see extractAttributes).
const (
	registrantLabel   = "Registrant"
	verificationLabel = "Verification"
	paidUntilLabel    = "Paid until"
)

// maxCountedUsers is the number at which the page stops counting the domains that use a name
// server.
const maxCountedUsers = 1000

func (p *recordPage) describeDomain() error {
	d := p.r.Domain
	p.head.Crumbs = append(p.head.Crumbs, link{Text: string(d.TLD), URL: withQuery("/domains", "tld", string(d.TLD))})
	inDNS := recordSection{Title: "In the DNS", Tables: p.delegation()}
	if !d.IsDelegated() {
		inDNS.Title = "Not in the DNS"
	}
	if p.isPresent {
		p.cases = p.view().CasesOf(d.Name)
		if err := p.explainDomain(&inDNS); err != nil {
			return err
		}
	}
	p.Sections = []recordSection{{
		Title: "Registration", Aside: link{Text: "Printable extract", URL: withQuery(p.Address+"/extract", "at", p.At)},
		Attributes: p.withProvenance("Registered", p.domainAttributes()),
	}}
	p.addLocks()
	p.Sections = append(p.Sections, inDNS)
	p.addNotes()
	if p.isPresent {
		p.offerDomainActions()
	}
	return nil
}

// explainDomain shows the state of the name and, as "cadastre domain why" does, why it does not
// resolve.
func (p *recordPage) explainDomain(inDNS *recordSection) error {
	d := p.r.Domain
	facts, err := diagnose.Facts(p.tx, d.Name)
	if err != nil {
		return err
	}
	e := diagnose.Explain(p.r.Key, facts)
	state := domainState(p.v.zone, p.tx, d, p.v.now).Text
	switch e.Reason {
	case "":
		p.Subtitle = phrase{{Text: "Registered and in the DNS. " + state + "."}}
		inDNS.Text = phrase{{Text: "The registry publishes all this. If the name does not resolve, the cause is in these servers or their keys."}}
		if p.v.isStaff() {
			inDNS.Lines = []string{commandLine("domain", "why", p.r.Key)}
		}
	case "zone_held", "not_published":
		p.Subtitle = phrase{{Text: "Registered. " + e.Sentence + " " + state + "."}}
		inDNS.Text = phrase{{Text: "The zone still has: " + cmp.Or(strings.Join(facts.GetPublished(), "; "), "nothing")}}
	case "parked":
		p.Subtitle = phrase{{Text: "Registered and parked: it has no name servers, so it leads to the registry's own page."}}
		inDNS.Title = "Parked"
		inDNS.Text = phrase{
			{Text: "The name and www have " + strings.Join(facts.GetPublished(), " and ") + ". "},
			p.action("Give it name servers", p.registrarForm("update"), "Its registrar can give it name servers."),
		}
		if namestate.Of(p.tx, d)[0].Kind != namestate.Inactive {
			p.Subtitle[0].Text += " " + state + "."
		}
	case "no_name_servers":
		p.Subtitle = phrase{{Text: "Registered, but it does not resolve: it has no name servers."}}
		inDNS.Text = phrase{p.action("Give it name servers", p.registrarForm("update"), "Its registrar can give it name servers.")}
		if namestate.Of(p.tx, d)[0].Kind != namestate.Inactive {
			p.Subtitle[0].Text += " " + state + "."
		}
	default:
		p.Subtitle = phrase{{Text: "It does not resolve. " + state + "."}}
		inDNS.Text = phrase{{Text: e.Sentence}}
	}
	if d.AutomationSuspended {
		inDNS.Text = append(inDNS.Text, link{Text: " Its DS records were removed by hand, so none are added automatically until its registrar adds one."})
	}
	p.addDelegationTest(inDNS, facts.GetFailing())
	inDNS.Aside.Text = fmt.Sprint("zone at serial ", facts.GetSerial())
	for _, c := range p.cases {
		p.Subtitle = append(p.Subtitle, link{Text: " "}, p.v.allowedLink(caseTitle(c), objectAddress(registry.KindCase, c.ID)), link{Text: " is open."})
	}
	if d.Redirect != nil {
		p.Subtitle = append(p.Subtitle, link{Text: " The registry has redirected it to other name servers."})
	}
	return nil
}

func (p *recordPage) domainAttributes() (attrs []recordAttribute) {
	d := p.r.Domain
	if id := string(d.Registrant); id != "" {
		holder := phrase{p.linkTo(registry.KindContact, id)}
		if p.v.isStaff() {
			holder = append(append(holder, link{Text: ", personal data hidden. "}), p.disclosing(id)...)
		}
		attrs = append(attrs, recordAttribute{Label: registrantLabel, Value: holder})
	}
	attrs = append(attrs, p.deadlineAttributes()...)
	paid := p.v.zone.day(d.ExpiresAt)
	if days := int(d.ExpiresAt.Sub(p.v.now).Hours() / 24); p.isPresent && days > 0 {
		paid += ", " + counted(days, "day", "days") + " from now"
	}
	attrs = append(attrs, textAttribute(paidUntilLabel, paid))
	if p.isPresent {
		attrs = append(attrs, p.customerAttributes()...)
	}
	var contacts phrase
	for _, c := range d.Contacts {
		contacts = append(contacts, link{Text: ", "}, p.linkTo(registry.KindContact, string(c.ID)), link{Text: " for " + roleAdjective(c.Role)})
	}
	if contacts != nil {
		attrs = append(attrs, recordAttribute{Label: "Contacts", Value: append(contacts[1:], link{Text: " matters"})})
	}
	for _, org := range d.Orgs {
		attrs = append(attrs, recordAttribute{Label: keyText(string(org.Role)), Value: phrase{p.linkTo(registry.KindOrg, string(org.ID))}})
	}
	if d.PriceClass != "" {
		attrs = append(attrs, textAttribute("Price class", d.PriceClass))
	}
	if d.IsLocked() && d.UnlockedUntil.IsZero() {
		attrs = append(attrs, textAttribute("Registry lock", "In force, also for the hosts below it"))
	} else if d.IsLocked() {
		attrs = append(attrs, textAttribute("Registry lock", "Lifted until "+p.v.zone.minute(d.UnlockedUntil)))
	}
	return attrs
}

// delegation returns the table of the domain's name servers and the table of its DS records or
// DNSSEC keys. An empty table is left out.
func (p *recordPage) delegation() []table {
	d := p.r.Domain.Shown()
	servers := table{Label: "Name servers", Columns: []column{{Label: "Name server"}, {}, {Right: true}}}
	if p.isPresent {
		servers.Columns[1].Label, servers.Columns[2].Label = "Addresses in the zone", "Serves"
	}
	add := func(name registry.DomainName, address string, addresses []netip.Addr) {
		glue := cell{Text: strings.Trim(fmt.Sprint(addresses), "[]"), Class: "m"}
		if !name.IsBelow(d.TLD) {
			glue = cell{Text: "none needed", Class: "soft"}
		} else if len(addresses) == 0 {
			glue = cell{Text: "none", Class: "st warn"}
		}
		servers.Rows = append(servers.Rows, row{Cells: []cell{{Text: string(name), URL: address, Class: "m"}, glue, p.served(name)}})
	}
	for _, name := range d.NameServers {
		if host, found := p.tx.Host(name); found {
			add(name, p.linkTo(registry.KindHost, string(name)).URL, host.Addresses)
		} else {
			add(name, "", nil)
		}
	}
	for _, attribute := range d.HostAttributes {
		add(attribute.Name, "", attribute.Addresses)
	}
	keys := table{Label: "DS records", HasCaption: true, Columns: []column{{Label: "Key tag"}, {Label: "Algorithm"}, {Label: "Digest"}}}
	for _, ds := range d.DS {
		algorithm := algorithmText(ds.Algorithm) + ", " + digestText(ds.DigestType)
		keys.Rows = append(keys.Rows,
			row{Cells: []cell{{Text: fmt.Sprint(ds.KeyTag), Class: "m"}, {Text: algorithm}, {Text: fmt.Sprintf("%X", ds.Digest), Class: "m brk digest"}}})
	}
	for _, key := range d.Keys {
		keys.Label, keys.Columns[0].Label, keys.Columns[2].Label = "DNSSEC keys", "Flags", "Public key"
		data := cell{Text: base64.StdEncoding.EncodeToString(key.Data), Class: "m brk"}
		keys.Rows = append(keys.Rows, row{Cells: []cell{{Text: fmt.Sprint(key.Flags), Class: "m"}, {Text: algorithmText(key.Algorithm)}, data}})
	}
	return slices.DeleteFunc([]table{servers, keys}, func(t table) bool { return len(t.Rows) == 0 })
}

// algorithmText names a DNSSEC algorithm, as digestText names a digest type. Both have names only
// for those in use (RFC 8624 section 3).
func algorithmText(number uint8) string {
	names := map[uint8]string{8: "RSA/SHA-256", 10: "RSA/SHA-512", 13: "ECDSA P-256", 14: "ECDSA P-384", 15: "Ed25519", 16: "Ed448"}
	return cmp.Or(names[number], fmt.Sprint("Algorithm ", number))
}

func digestText(number uint8) string {
	return cmp.Or(map[uint8]string{1: "SHA-1", 2: "SHA-256", 4: "SHA-384"}[number], fmt.Sprint("digest type ", number))
}

// served returns a cell that links to the list of the domains which use a name server. Only viewers
// who may see all domains are told their number.
func (p *recordPage) served(server registry.DomainName) cell {
	c := cell{Text: "Show the names", URL: withQuery("/domains", "ns", string(server)), Class: "nw"}
	if !p.v.seesEverything() {
		return c
	}
	names := 0
	p.tx.EachDelegatedTo(server, "", func(registry.DomainName) bool {
		names++
		return names <= maxCountedUsers
	})
	c.Text = counted(min(names, maxCountedUsers), "name", "names")
	if names > maxCountedUsers {
		c.Text = "over " + c.Text
	}
	return c
}

// staffActions returns the actions that staff can take on the domain: first are the buttons that
// fit its state, and further are the links to all other actions.
func (p *recordPage) staffActions() (first, further []link) {
	d := p.r.Domain
	first = []link{{Text: "Change locks", URL: p.Address + "/locks"}}
	further = []link{
		{Text: "Replace contacts or name servers", URL: p.Address + "/set"},
		{Text: "Transfer to another registrar", URL: p.Address + "/transfer"}, {Text: "Delete", URL: p.Address + "/delete"},
	}
	hold := (link{Text: "Take out of the DNS", URL: p.Address + "/status?add=serverHold"})
	switch {
	case d.OwnStatuses().Has(registry.StatusServerHold):
		first = slices.Insert(first, 0, link{Text: "Put back into the DNS", URL: p.Address + "/status?remove=serverHold"})
	case d.IsDelegated():
		first = append(first, hold)
	default:
		further = append(further, hold)
	}
	if d.Phase == registry.PhaseNone || core.RenewalRestores(p.tx, d) {
		further = append(further, link{Text: "Renew for its registrar", URL: p.Address + "/renew"})
	}
	if d.Phase == registry.PhaseNone {
		return first, further
	}
	return slices.Insert(first, 0, link{Text: "Restore for its registrar", URL: p.Address + "/restore"}), further
}

func (p *recordPage) offerDomainActions() {
	d := p.r.Domain
	own := func(text, verb string) link { return link{Text: text, URL: p.registrarForm(verb)} }
	first, further := p.staffActions()
	// for the house registrar's domains, ordinary orders replace the staff actions that override
	// the registrar
	if p.v.isStaff() && p.offersHouseOrder() {
		hasOrder := map[string]bool{
			"/delete":  !d.Statuses.Has(registry.StatusServerDeleteProhibited),
			"/renew":   !d.Statuses.Has(registry.StatusServerRenewProhibited),
			"/restore": d.Phase != registry.PhasePendingDelete,
		}
		overrides := func(l link) bool { return hasOrder[strings.TrimPrefix(l.URL, p.Address)] }
		first = slices.DeleteFunc(first, overrides)
		further = slices.DeleteFunc(further, overrides)
	}
	switch {
	case d.Phase == registry.PhaseRedemption && core.RenewalForbiddenBy(p.tx, d) == "":
		first = append(first, own("Renew", "renew"))
	case d.Phase == registry.PhaseRedemption:
		first = append(first, own("Restore", "restore"))
	case d.Phase == registry.PhasePendingRestore:
		first = append(first, own("Send the report", "report"))
	case d.Transfer.IsPending():
		first = append(first, own("Approve the transfer", "approve"), own("Refuse the transfer", "reject"))
	case d.Phase == registry.PhaseNone:
		if !d.Statuses.Has(registry.StatusServerRenewProhibited) {
			first = append(first, own("Renew", "renew"))
		}
		if !d.Statuses.Has(registry.StatusServerUpdateProhibited) {
			first = append(first, own("Change", "update"))
			further = append(further, own("Make a transfer code", "code"))
			if p.v.isStaff() && (d.Registrant != "" || house.AwaitsHolder(p.tx, d)) {
				first = append(first, own(newHolderTitle, "give"))
			}
		}
		if !d.Statuses.Has(registry.StatusServerDeleteProhibited) {
			further = append(further, own("Delete", "delete"))
		}
	}
	if d.IsLocked() && d.UnlockedUntil.IsZero() {
		further = append(further, link{Text: "Lift the registry lock", URL: p.Address + "/unlock"}, own("Lift the registry lock", "unlock"))
	} else {
		further = append(further, link{Text: "Put under registry lock", URL: p.Address + "/lock"})
	}
	if d.Pending != nil && p.v.isStaff() {
		first = append(first, link{Text: "Decide", URL: proposalAddress(d.Pending.Proposal), Main: true})
	}
	section := recordSection{Title: "Further changes", Links: p.v.allowedOrExplained(further)}
	if len(section.Links) == 0 {
		section.Text = phrase{{Text: "None that you can make now."}}
	}
	p.head.Actions = first
	p.Sections = append(p.Sections, section)
}

// extractAttributes returns the attributes for the printable extract: those of the registration
// without their links, followed by the domain's state and delegation.
func (p *recordPage) extractAttributes() []recordAttribute {
	d := p.r.Domain.Shown()
	attrs := []recordAttribute{textAttribute("Name", p.head.Title)}
	for _, f := range p.Sections[0].Attributes {
		text := ""
		for _, part := range f.Value {
			text += part.Text
		}
		switch f.Label {
		case registrantLabel:
			text = string(d.Registrant)
		case verificationLabel:
			continue
		case paidUntilLabel: // "days from now" makes no sense in print
			text = p.v.zone.day(d.ExpiresAt)
		}
		attrs = append(attrs, recordAttribute{Label: f.Label, Value: phrase{{Text: text}}, Mono: f.Mono})
	}
	attrs = append(attrs, textAttribute("Last changed", p.v.zone.minute(p.r.At)+" "+p.v.zone.name()), textAttribute("Locks", locksText(d.Statuses.Shown())),
		textAttribute("EPP statuses", cmp.Or(strings.Join(asTexts(d.Statuses.Shown()), ", "), "none set")),
		textAttribute("Name servers", cmp.Or(strings.Join(asTexts(d.NameServerNames()), ", "), "none")))
	for _, ds := range signerLines(d.DS) {
		attrs = append(attrs, recordAttribute{Label: "DS record", Value: phrase{{Text: ds}}, Mono: true})
	}
	return attrs
}

func signerLines(records []registry.DelegationSigner) (lines []string) {
	for _, ds := range records {
		lines = append(lines, fmt.Sprintf("%d %d %d %X", ds.KeyTag, ds.Algorithm, ds.DigestType, ds.Digest))
	}
	return lines
}
