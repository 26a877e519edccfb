package simulation_test

import (
	"path"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// eligibilityGenerators make the commands that the rules on labels and registrants look at.
func eligibilityGenerators() []generator {
	entries := func(g *dice) []string { return []string{pick(g, "shop", "gold", "b*", "*os*", "???", "s?o*")} }
	return []generator{
		{"reserved_load", "eligibility", 1, byStaff(registry.PolicyRole), func(g *dice) proto.Message {
			return &fsmpb.ReservedLoad{Tld: g.tld(), Labels: entries(g), Class: uint32(g.IntN(3))}
		}},
		{"reserved_remove", "eligibility", 1, byStaff(registry.PolicyRole), func(g *dice) proto.Message {
			if len(g.reserved) == 0 {
				return nil
			}
			label, tld, _ := strings.Cut(string(pick(g, g.reserved...)), ".")
			return &fsmpb.ReservedRemove{Tld: tld, Labels: []string{label}}
		}},
		{"contact_update", "eligibility", 8, byRegistrar(), func(g *dice) proto.Message {
			c, other := &fsmpb.ContactUpdate{Id: string(g.ownContact(false).ID)}, g.describe(g.newContact())
			switch g.IntN(4) {
			case 0:
				c.Kind = &other.Kind
			case 1:
				c.Identity = other.GetIdentity()
			case 2:
				c.Voice = other.GetVoice()
			default:
				c.Postal = []*fsmpb.PostalInfoChange{{Type: "int", Address: &fsmpb.Address{City: "B", CountryCode: other.GetPostal()[0].GetCountryCode()}}}
			}
			return c
		}},
	}
}

// describe gives a contact what the rules look at. Most contacts meet most rules.
func (g *dice) describe(c *fsmpb.ContactCreate) *fsmpb.ContactCreate {
	if !g.hasEligibility() {
		return c
	}
	c.Kind, c.Postal[0].CountryCode = pick(g, "organisation", "organisation", "organisation", "person", ""), pick(g, "CH", "CH", "CH", "FR")
	c.Voice, c.Identity = &fsmpb.Phone{Number: pick(g, "+41.1", "+41.1", "+41.1", "")}, &fsmpb.IdentityNumber{}
	if !g.oneIn(4) {
		c.Identity = &fsmpb.IdentityNumber{Type: "tax", Country: "CH", Number: pick(g, "a-1", "A1", "B2")}
	}
	return c
}

func (g *dice) hasEligibility() bool {
	return g.features["eligibility"] && g.level >= registry.LevelLabelPatterns
}

func changeLabelRules(g *dice, _ registry.DomainName, p *registry.TLDPolicy) {
	if g.hasEligibility() {
		p.MinLabelLength, p.MaxLabelLength, p.RefuseDigitsOnly = pick[uint32](g, 0, 4), pick[uint32](g, 0, 6), g.oneIn(2)
		p.ReservedLabels = some(g, 6, "g*d", "*an?")
	}
}

func changeEligibility(g *dice, _ registry.DomainName, p *registry.TLDPolicy) {
	if !g.hasEligibility() || p.DataModel != registry.DataModelThick {
		return
	}
	p.RequiredContacts, p.RequiredFields = some(g, 6, "registrant", "tech"), some(g, 4, "voice", "street")
	p.RegistrantCountries, p.LocalContact, p.RegistrantKinds = some(g, 3, "CH"), "", some(g, 4, "organisation")
	if len(p.RegistrantCountries) > 0 && g.oneIn(2) {
		p.LocalContact = "tech"
	}
	p.RequireRegistrantID, p.MaxDomainsPerRegistrant = g.oneIn(4), pick[uint32](g, 0, 1, 2, 3)
	p.RequireDS, p.OfferRegistrantExtension = g.oneIn(6), g.oneIn(2)
}

// isOnList reports whether one of the entries, which are names whose labels may be patterns, covers
// the name.
func isOnList(entries []registry.DomainName, name registry.DomainName) bool {
	return slices.ContainsFunc(entries, func(entry registry.DomainName) bool { return must(path.Match(string(entry), string(name))) })
}

// unmet returns the rules of its TLD that a domain does not meet, apart from the limit of names.
func (s *state) unmet(d *registry.Domain) (rules []string) {
	p := s.policyOf(d.Name)
	note := func(rule string, isUnmet bool) {
		if isUnmet {
			rules = append(rules, rule)
		}
	}
	hasTech := func(fits func(*registry.Contact) bool) bool {
		return slices.ContainsFunc(d.Contacts, func(link registry.DomainContact) bool { return link.Role == "tech" && fits(s.contact(link.ID)) })
	}
	isLocal := func(c *registry.Contact) bool { return len(c.Postal) > 0 && c.Postal[0].CountryCode == "CH" }
	note("DNSSEC", p.RequireDS && len(d.NameServerNames()) > 0 && len(d.DS) == 0 && len(d.Keys) == 0)
	note("tech", slices.Contains(p.RequiredContacts, "tech") && !hasTech(func(*registry.Contact) bool { return true }))
	c := s.contact(d.Registrant)
	if c == nil {
		asksAbout := len(p.RequiredFields)+len(p.RegistrantCountries)+len(p.RegistrantKinds) > 0 || p.RequireRegistrantID || p.MaxDomainsPerRegistrant > 0
		note("registrant", asksAbout || slices.Contains(p.RequiredContacts, "registrant"))
		return rules
	}
	note("voice", slices.Contains(p.RequiredFields, "voice") && c.Voice.Number == "")
	note("street", slices.Contains(p.RequiredFields, "street") && (len(c.Postal) == 0 || len(c.Postal[0].Street) == 0))
	note("country", len(p.RegistrantCountries) > 0 && !isLocal(c) && (p.LocalContact == "" || !hasTech(isLocal)))
	note("kind", len(p.RegistrantKinds) > 0 && c.Kind != "organisation")
	note("number", p.RequireRegistrantID && c.Identity.Number == "")
	return rules
}

// holderOf returns by what the names of a domain's registrant are counted.
func (s *state) holderOf(d *registry.Domain) string {
	if c := s.contact(d.Registrant); c != nil && c.Identity.Number != "" {
		return "number " + strings.ToUpper(strings.ReplaceAll(c.Identity.Number, "-", ""))
	}
	return strings.ToLower(string(d.Registrant))
}

// namesBeside counts the names of a domain's registrant under its TLD.
func (s *state) namesBeside(d *registry.Domain) (count uint32) {
	holder := s.holderOf(d)
	for _, other := range s.domains.rows {
		if other.TLD == d.TLD && s.holderOf(other) == holder {
			count++
		}
	}
	return count
}

// eligibility sees that new names and new registrants meet all rules of the
// TLD, and that nothing but a policy or an import has a name break a further one.
func (b *books) eligibility(e *event) {
	if len(e.domains)+len(e.contacts) == 0 || e.isImport() || e.does == "tld_put" {
		return
	}
	for _, d := range e.is.domains.rows {
		old := e.was.domain(d.Name)
		if old == nil {
			b.labelRules(e, d)
		}
		isSameSponsor := old != nil && old.Sponsor == d.Sponsor
		isNewHolder := old == nil || (isSameSponsor && !strings.EqualFold(string(old.Registrant), string(d.Registrant)) && e.verb != "tick" && !strings.HasPrefix(e.does, "contact_"))
		isExempt := allowed("transfer of an ineligible name", e.tx.FeatureLevel() >= registry.LevelOlderNamesTransfer)
		mustMeetAll := isNewHolder || (isAskedFor(d) && !isAskedFor(old) && !isExempt)
		for _, rule := range e.is.unmet(d) {
			wasUnmet := old != nil && slices.Contains(e.was.unmet(old), rule)
			isTolerated := allowed("older name stays ineligible", wasUnmet && (!mustMeetAll || rule == "DNSSEC")) ||
				allowed("decision without a required role", wasUnmet && rule == "tech" && e.does == "domain_server_set") ||
				allowed("rollback", rule == "DNSSEC" && e.verb == "ds_rollback") // followed sees that the name gets back what it had
			b.require(e, isTolerated, eligible, "%s does not meet the rule on its %s", d.Name, rule)
		}
		limit := e.is.policyOf(d.Name).MaxDomainsPerRegistrant
		if limit == 0 || d.Registrant == "" || (old != nil && e.was.holderOf(old) == e.is.holderOf(d)) || (!isNewHolder && e.does != "contact_update") {
			continue
		}
		before := e.was.contact(d.Registrant)
		if allowed("limit of names", !isNewHolder && before != nil && before.Identity.IsZero() && e.tx.FeatureLevel() >= registry.LevelFirstNumber) {
			continue
		}
		if _, isCounting := e.tx.Task(store.TaskRegistrantCounts, string(d.TLD)); allowed("names are still being counted", isCounting) {
			continue
		}
		names := e.is.namesBeside(d)
		b.require(e, names <= limit || (!isNewHolder && names <= e.was.namesBeside(old)), eligible, "the registrant of %s has %d names", d.Name, names)
	}
}

// labelRules sees that a new name has a label that the TLD allows to anybody at all.
func (b *books) labelRules(e *event, d *registry.Domain) {
	p, label := e.is.policyOf(d.Name), d.Name.FirstLabel()
	length := uint32(len([]rune(strings.Replace(label, "xn--strae-oqa", "straße", 1))))
	b.require(e, length >= p.MinLabelLength && (p.MaxLabelLength == 0 || length <= p.MaxLabelLength), eligible, "the label of %s has %d characters", d.Name, length)
	b.require(e, !p.RefuseDigitsOnly || label != "404", eligible, "%s has only digits", d.Name)
	b.require(e, !isOnList(e.is.blocked, d.Name), eligible, "%s is blocked", d.Name)
}
