package model

import (
	"slices"
	"strings"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// registrable says whether the name can be registered at all; a token may open reserved ones.
func (m *Model) registrable(name string, opened bool) bool {
	label, inside := strings.CutSuffix(name, "."+m.Policy.TLD)
	return inside && !strings.Contains(label, ".") && (opened || !m.isReserved(label)) &&
		(len(label) < 4 || label[2:4] != "--" || len(m.Policy.Alike) > 0 && strings.HasPrefix(label, "xn--")) && name != m.Policy.Sacrificial
}

func (m *Model) years(requested uint32) (uint32, bool) {
	if requested == 0 {
		requested = m.Policy.MinYears
	}
	return requested, requested >= m.Policy.MinYears && requested <= m.Policy.MaxYears
}

func addYears(t time.Time, years int) time.Time {
	later := t.AddDate(years, 0, 0)
	if later.Day() != t.Day() { // 29 February
		later = later.AddDate(0, 0, -later.Day())
	}
	return later
}

func (m *Model) days(n uint32) time.Time { return m.Now.Add(time.Duration(n) * 24 * time.Hour) }

func (m *Model) linkable(actor, id string) registry.Code {
	contact := m.Contacts[strings.ToLower(id)]
	switch {
	case contact == nil:
		return registry.CodeObjectDoesNotExist
	case contact.Sponsor != actor:
		return registry.CodeAuthorization
	default:
		return registry.CodeOK
	}
}

func (m *Model) addContacts(actor string, d *Domain, contacts []*fsmpb.DomainContact) registry.Code {
	for _, c := range contacts {
		if m.IsThin(actor) {
			return registry.CodeParameterPolicy
		}
		if code := m.linkable(actor, c.GetId()); code != registry.CodeOK {
			return code
		}
		entry := c.GetRole() + ":" + m.Contacts[strings.ToLower(c.GetId())].ID
		if slices.Contains(d.Contacts, entry) {
			return registry.CodeParameterPolicy
		}
		d.Contacts = append(d.Contacts, entry)
	}
	if len(contacts) > 0 && len(d.Contacts) > m.Policy.MaxContacts {
		return registry.CodeParameterPolicy
	}
	return registry.CodeOK
}

// delegate adds name servers, which are hosts or attributes.
func (m *Model) delegate(d *Domain, servers []string, attributes []*fsmpb.HostAttribute) registry.Code {
	for _, name := range servers {
		if slices.Contains(d.NameServers, name) {
			return registry.CodeParameterPolicy
		}
		if m.Hosts[name] == nil {
			return registry.CodeObjectDoesNotExist
		}
		if m.Hosts[name].Former != "" {
			return registry.CodeParameterPolicy
		}
		if _, inside := m.superordinate(name); inside && len(m.Hosts[name].Addresses) == 0 {
			return registry.CodeAssociationForbids
		}
		d.NameServers = append(d.NameServers, name)
	}
	if code := m.addAttributes(d, attributes); code != registry.CodeOK {
		return code
	}
	return registry.CodeOK
}

// enoughServers: their number matters to whoever changes them.
func (m *Model) enoughServers(d *Domain, changed int) registry.Code {
	if n := len(d.NameServers) + len(d.Attributes); changed > 0 && (n > m.Policy.MaxNameServers || n > 0 && n < m.Policy.MinNameServers) {
		return registry.CodeParameterPolicy
	}
	return registry.CodeOK
}

func (m *Model) setRegistrant(actor string, d *Domain, id string) registry.Code {
	if id == "" {
		d.Registrant = ""
		if m.Policy.RegistrantRequired && !m.IsThin(actor) {
			return registry.CodeParameterMissing
		}
		return registry.CodeOK
	}
	if m.IsThin(actor) {
		return registry.CodeParameterPolicy
	}
	if code := m.linkable(actor, id); code != registry.CodeOK {
		return code
	}
	d.Registrant = m.Contacts[strings.ToLower(id)].ID
	return registry.CodeOK
}

func (m *Model) domainUpdate(actor string, c *fsmpb.DomainUpdate) registry.Code {
	d := m.Domains[c.GetName()]
	switch {
	case d == nil:
		return registry.CodeObjectDoesNotExist
	case d.Sponsor != actor:
		return registry.CodeAuthorization
	case !mayUpdate(d.Statuses, c.GetAddStatuses(), c.GetRemoveStatuses()):
		return registry.CodeStatusProhibits
	}
	statuses, code := changeStatuses("domain", d.Statuses, c.GetAddStatuses(), c.GetRemoveStatuses())
	if code != registry.CodeOK {
		return code
	}
	next, code := m.altered(actor, d, c)
	if code == registry.CodeOK && next.Registrant != d.Registrant {
		code = m.shareRegistrant(next)
	}
	if code == registry.CodeOK {
		next.Statuses = statuses
		m.Domains[d.Name] = next
	}
	return code
}

// altered is the domain after an update, but for its statuses. Removals come first.
func (m *Model) altered(actor string, d *Domain, c *fsmpb.DomainUpdate) (*Domain, registry.Code) {
	next := new(*d)
	next.NameServers, next.Contacts = slices.Clone(d.NameServers), slices.Clone(d.Contacts)
	servers := len(c.GetAddNameServers()) + len(c.GetRemoveNameServers()) + len(c.GetAddHostAttributes()) + len(c.GetRemoveHostAttributes())
	for _, step := range []func() registry.Code{
		func() registry.Code { return m.unlink(next, c) },
		func() registry.Code {
			if c.Registrant == nil {
				return registry.CodeOK
			}
			return m.setRegistrant(actor, next, c.GetRegistrant())
		},
		func() registry.Code { return m.addContacts(actor, next, c.GetAddContacts()) },
		func() registry.Code { return m.delegate(next, c.GetAddNameServers(), c.GetAddHostAttributes()) },
		func() registry.Code { return m.enoughServers(next, servers) },
		func() registry.Code { return m.changeDS(next, c) },
		func() (code registry.Code) {
			next.Orgs, code = d.Orgs.change(m, actor, c.GetRemoveOrgs(), c.GetChangeOrgs(), c.GetAddOrgs())
			return code
		},
		func() (code registry.Code) {
			next.TTLs, code = d.TTLs.change([]string{"NS", "DS"}, c.GetTtls())
			return code
		},
	} {
		if code := step(); code != registry.CodeOK {
			return nil, code
		}
	}
	if c.GetAuthInfo().GetWeak() {
		return nil, registry.CodeInvalidAuthInfo
	}
	if c.AuthInfo != nil {
		next.Secret = m.secret(c.GetAuthInfo())
	}
	if d.Registrant != "" && next.Registrant != d.Registrant && next.Secret == d.Secret { // the code ends with its holder
		next.Secret = Secret{}
	}
	return next, registry.CodeOK
}

func (m *Model) unlink(d *Domain, c *fsmpb.DomainUpdate) registry.Code {
	if code := m.hostKind(len(c.GetAddNameServers())+len(c.GetRemoveNameServers()), len(c.GetAddHostAttributes())+len(c.GetRemoveHostAttributes())); code != registry.CodeOK {
		return code
	}
	for _, name := range c.GetRemoveHostAttributes() {
		at := d.attribute(name)
		if at < 0 {
			return registry.CodeParameterPolicy
		}
		d.Attributes = slices.Delete(slices.Clone(d.Attributes), at, at+1)
	}
	for _, name := range c.GetRemoveNameServers() {
		at := slices.Index(d.NameServers, name)
		if at < 0 {
			return registry.CodeParameterPolicy
		}
		d.NameServers = slices.Delete(d.NameServers, at, at+1)
	}
	for _, contact := range c.GetRemoveContacts() {
		at := slices.IndexFunc(d.Contacts, func(x string) bool { return strings.EqualFold(x, contact.GetRole()+":"+contact.GetId()) })
		if at < 0 {
			return registry.CodeParameterPolicy
		}
		d.Contacts = slices.Delete(d.Contacts, at, at+1)
	}
	return registry.CodeOK
}

func (m *Model) domainRenew(actor string, c *fsmpb.DomainRenew) registry.Code {
	d := m.Domains[c.GetName()]
	switch {
	case d == nil:
		return registry.CodeObjectDoesNotExist
	case d.Sponsor != actor, !m.Registrars[actor].Accredited:
		return registry.CodeAuthorization
	case hasAny(d.Statuses, "clientRenewProhibited", "serverRenewProhibited", "pendingTransfer"),
		d.Phase != "" && !m.isSavedByRenewal(d):
		return registry.CodeStatusProhibits
	case d.ExpiresAt.Format(time.DateOnly) != c.GetCurrentExpiryDate():
		return registry.CodeParameterPolicy
	}
	years, offered := m.years(c.GetPeriodYears())
	expiry := addYears(d.ExpiresAt, int(years))
	price := m.PricesOf(d).RenewMinor * int64(years)
	switch {
	case !offered:
		return registry.CodeParameterRange
	case expiry.After(addYears(m.Now, 10)):
		return registry.CodeNotRenewable
	}
	if code := m.pay(actor, m.PricesOf(d), c.GetFee(), price); code != registry.CodeOK {
		return code
	}
	d.Phase = ""
	d.PhaseEndsAt = time.Time{}
	d.HasWaited = false
	d.Statuses = without(d.Statuses, "pendingDelete")
	before := d.ExpiresAt
	d.ExpiresAt, d.ExpiryGraceEndsAt = expiry, time.Time{}
	d.Graces = append(m.running(d.Graces, m.Now), Grace{Kind: "renew", Before: before, After: expiry, EndsAt: m.days(m.Policy.RenewGraceDays), Charge: m.charge("renew", actor, d.Name, int(years), price)})
	return registry.CodeOK
}

func (m *Model) running(graces []Grace, at time.Time) []Grace {
	var out []Grace
	for _, g := range graces {
		if g.EndsAt.After(at) {
			out = append(out, g)
		}
	}
	return out
}
