package model

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// Phase is a phase of the launch of the TLD (RFC 8334 section 2.3).
type Phase struct {
	Type, Name                   string
	From, Until                  time.Time // zero: no bound
	Applications, NoticeRequired bool
}

// Application is a wish for a name that an operator decides on.
type Application struct {
	ID, Type, Name, Status string // Type and Name of the phase
	StatusAt               time.Time
	Domain                 *Domain // as it would be; its sponsor is the applicant
	Years                  int
	Reserved               *Row
	opened                 bool              // a token opened reserved labels to it
	meant                  map[string]string // the objects that Domain names
}

func (a *Application) isDecided() bool {
	return slices.Contains([]string{"invalid", "allocated", "rejected"}, a.Status)
}

// phase finds the phase that a command names, or an open one if it names none. A TLD without phases
// is open.
func (m *Model) phase(named *fsmpb.LaunchPhaseName) (Phase, registry.Code) {
	if len(m.Policy.Phases) == 0 && (named == nil || named.GetType() == "open" && named.GetName() == "") {
		return Phase{Type: "open"}, registry.CodeOK
	}
	for _, p := range m.Policy.Phases {
		fits := named == nil && p.Type == "open" || named != nil && p.Type == named.GetType() && p.Name == named.GetName()
		if fits && !m.Now.Before(p.From) && (p.Until.IsZero() || m.Now.Before(p.Until)) {
			return p, registry.CodeOK
		}
	}
	return Phase{}, registry.CodeParameterPolicy
}

// accepted says whether the claims notices are there that the phase asks for, and all of them hold.
func (m *Model) accepted(p Phase, notices []*fsmpb.ClaimsNotice) registry.Code {
	if p.NoticeRequired && len(notices) == 0 {
		return registry.CodeParameterMissing
	}
	for _, n := range notices {
		id := n.GetId()
		formed := len(id) > 8 && strings.Trim(id[:8], "0123456789abcdefABCDEF") == "" && strings.Trim(id[8:], "0123456789") == ""
		inTime := n.GetAcceptedAtMs() <= m.Now.Add(5*time.Minute).UnixMilli() && n.GetAcceptedAtMs() <= n.GetNotAfterMs() && n.GetNotAfterMs() > m.Now.UnixMilli()
		if !formed && n.GetValidatorId() == "" || !inTime {
			return registry.CodeParameterPolicy
		}
	}
	return registry.CodeOK
}

// proven: codes and marks go with applications of the sunrise, which needs one, and of custom phases.
func proven(p Phase, codes int) registry.Code {
	switch {
	case p.Type == "sunrise" && codes == 0:
		return registry.CodeParameterMissing
	case codes > 0 && p.Type != "sunrise" && p.Type != "custom":
		return registry.CodeParameterPolicy
	}
	return registry.CodeOK
}

// applicationCreate sets the price aside. What is applied for is not registered yet.
func (m *Model) applicationCreate(actor string, c *fsmpb.LaunchApplicationCreate) registry.Code {
	w, code := m.wish(actor, c.GetDomain(), true)
	if code != registry.CodeOK {
		return code
	}
	p, code := m.phase(c.GetDomain().GetLaunchPhase())
	if code == registry.CodeOK && !p.Applications {
		code = registry.CodeParameterPolicy
	}
	if code == registry.CodeOK {
		code = proven(p, len(c.GetCodes()))
	}
	if code == registry.CodeOK {
		code = m.accepted(p, c.GetDomain().GetClaimsNotices())
	}
	if code == registry.CodeOK {
		code = m.complete(actor, w, c.GetDomain())
	}
	if code != registry.CodeOK {
		return code
	}
	a := &Application{ID: c.GetApplicationRoid() + "-EX", Type: p.Type, Name: p.Name, Status: "validated", StatusAt: m.Now, Domain: w.domain, Years: w.years}
	if len(c.GetCodes()) > 0 {
		a.Status = "pendingValidation"
	}
	a.Domain.Statuses = []string{"pendingCreate"}
	a.opened, a.meant = w.token != nil && w.token.OpensReserved, m.objects(w.domain)
	a.Reserved = m.post(&Row{Kind: "reserve", From: actor, To: "reserved", AmountMinor: w.price, Object: w.domain.Name, Years: w.years})
	m.spend(w.token)
	m.Applications[a.ID] = a
	return registry.CodeOKPending
}

// application finds one that the registrar may still change.
func (m *Model) application(actor, id, name string, phase *fsmpb.LaunchPhaseName) (*Application, registry.Code) {
	a := m.Applications[id]
	switch {
	case a == nil || a.Domain.Name != name:
		return nil, registry.CodeObjectDoesNotExist
	case a.Domain.Sponsor != actor:
		return nil, registry.CodeAuthorization
	case a.Type != phase.GetType() || a.Name != phase.GetName():
		return nil, registry.CodeParameterPolicy
	case a.isDecided():
		return nil, registry.CodeStatusProhibits
	}
	return a, registry.CodeOK
}

func (m *Model) applicationUpdate(actor string, c *fsmpb.LaunchApplicationUpdate) registry.Code {
	a, code := m.application(actor, c.GetApplicationId(), c.GetChange().GetName(), c.GetLaunchPhase())
	if code != registry.CodeOK {
		return code
	}
	if len(c.GetChange().GetAddStatuses())+len(c.GetChange().GetRemoveStatuses()) > 0 {
		return registry.CodeParameterPolicy
	}
	next, code := m.altered(actor, a.Domain, c.GetChange())
	if code == registry.CodeOK {
		given := m.objects(namedIn(c.GetChange()))
		before := a.meant
		a.Domain, a.meant = next, m.objects(next)
		for name := range a.meant {
			isNewServer := strings.HasPrefix(name, aboveServer) && before[name] == ""
			if _, isGiven := given[name]; !isGiven && !isNewServer {
				a.meant[name] = before[name]
			}
		}
	}
	return code
}

// namedIn returns a domain with what a change adds.
func namedIn(c *fsmpb.DomainUpdate) *Domain {
	d := &Domain{Registrant: c.GetRegistrant(), NameServers: c.GetAddNameServers(), Orgs: Links{}}
	for _, contact := range c.GetAddContacts() {
		d.Contacts = append(d.Contacts, contact.GetRole()+":"+contact.GetId())
	}
	for _, org := range slices.Concat(c.GetChangeOrgs(), c.GetAddOrgs()) {
		d.Orgs[org.GetRole()] = org.GetId()
	}
	return d
}

// aboveServer marks the domain that a host attribute lies under. It is meant until the attribute is removed.
const aboveServer = "above "

// objects says by which names a domain knows others, and who has these names now.
func (m *Model) objects(d *Domain) map[string]string {
	all := map[string]string{}
	for _, link := range append([]string{"registrant:" + d.Registrant}, d.Contacts...) {
		_, id, _ := strings.Cut(strings.ToLower(link), ":")
		if contact := m.Contacts[id]; contact != nil {
			all["contact "+id] = contact.ROID
		}
	}
	for _, name := range d.NameServers {
		if host := m.Hosts[name]; host != nil {
			all["host "+name] = host.ROID
		}
	}
	for _, server := range d.Attributes {
		above, _ := m.superordinate(server.Name)
		if other := m.Domains[above]; other != nil && above != d.Name {
			all[aboveServer+server.Name] = other.ROID
		}
	}
	for _, id := range d.Orgs {
		if org := m.Orgs[strings.ToLower(id)]; org != nil {
			all["org "+strings.ToLower(id)] = org.ROID
		}
	}
	return all
}

func (m *Model) applicationDelete(actor string, c *fsmpb.LaunchApplicationDelete) registry.Code {
	a, code := m.application(actor, c.GetApplicationId(), c.GetName(), c.GetLaunchPhase())
	if code == registry.CodeOK {
		m.undo("release", a.Reserved)
		delete(m.Applications, a.ID)
	}
	return code
}

// applicationDecide is an operator's step: never back to the beginning, never from an end, and to the
// name only once nothing is left to be validated.
func (m *Model) applicationDecide(c *fsmpb.LaunchApplicationDecide) registry.Code {
	a := m.Applications[c.GetApplicationId()]
	if a == nil {
		return registry.CodeObjectDoesNotExist
	}
	to := []string{"", "pendingValidation", "validated", "invalid", "pendingAllocation", "allocated", "rejected", "custom"}[c.GetStatus()]
	if a.isDecided() || to == "pendingValidation" || a.Status == "pendingValidation" && (to == "allocated" || to == "pendingAllocation") || a.Status == to && to != "custom" {
		return registry.CodeStatusProhibits
	}
	if to == "allocated" {
		if code := m.allocate(a, a.opened || c.GetOpensReserved()); code != registry.CodeOK {
			return code
		}
	}
	a.Status, a.StatusAt = to, m.Now
	if to == "invalid" || to == "rejected" {
		m.undo("release", a.Reserved)
	}
	m.tell(a.Domain.Sponsor, "application", a.Domain.Name, fmt.Sprintf("%s %s/%s %s", a.ID, a.Type, a.Name, a.Status))
	return registry.CodeOK
}

// isWaitedFor says whether somebody has applied for the name, or one that looks like it, and is not told yet.
func (m *Model) isWaitedFor(name string) bool {
	label := strings.TrimSuffix(name, "."+m.Policy.TLD)
	for _, a := range m.Applications {
		other := strings.TrimSuffix(a.Domain.Name, "."+m.Policy.TLD)
		isAlike := slices.ContainsFunc(m.Policy.Alike, func(alike []string) bool { return slices.Contains(alike, label) && slices.Contains(alike, other) })
		if !a.isDecided() && (other == label || isAlike) {
			return true
		}
	}
	return false
}

// allocate registers the name. What the application names may be gone by then, and the name reserved.
func (m *Model) allocate(a *Application, opened bool) registry.Code {
	d := *a.Domain
	if m.Domains[d.Name] != nil {
		return registry.CodeObjectExists
	}
	if !m.mayReceive(d.Sponsor, true) {
		return registry.CodeNotTransferable
	}
	if !m.registrable(d.Name, opened) || !opened && m.looksReserved(d.Name) {
		return registry.CodeParameterPolicy
	}
	if code := m.distinct(d.Sponsor, d.Name); code != registry.CodeOK {
		return code
	}
	for key, c := range m.Contacts {
		if m.links(&d, key) && c.Sponsor != d.Sponsor {
			return registry.CodeAssociationForbids
		}
	}
	contacts := d.Contacts
	if d.Registrant != "" {
		contacts = append([]string{"registrant:" + d.Registrant}, contacts...)
	}
	for _, link := range contacts {
		_, id, _ := strings.Cut(link, ":")
		if m.Contacts[strings.ToLower(id)] == nil {
			return registry.CodeAssociationForbids
		}
	}
	for _, host := range d.NameServers {
		if m.Hosts[host] == nil {
			return registry.CodeAssociationForbids
		}
	}
	for name, object := range m.objects(&d) {
		if a.meant[name] != object { // another one, made since
			return registry.CodeAssociationForbids
		}
	}
	for _, server := range d.Attributes {
		if code := m.mayServe(&d, server.Name, server.Addresses); code != registry.CodeOK {
			return registry.CodeAssociationForbids
		}
	}
	for role, id := range d.Orgs {
		if o, code := m.linkableOrg(d.Sponsor, id); code != registry.CodeOK || o.role(role) < 0 || o.Roles[o.role(role)].Closed { // the link is a new one
			return registry.CodeAssociationForbids
		}
	}
	if m.hasOtherRegistrant(&d) {
		return registry.CodeParameterPolicy
	}
	m.undo("release", a.Reserved)
	d.Statuses = without(d.Statuses, "pendingCreate")
	d.ExpiresAt = addYears(m.Now, a.Years)
	m.register(&d, a.Years, a.Reserved.AmountMinor)
	a.Domain = new(d)
	a.Domain.NameServers = slices.Clone(d.NameServers) // as it was
	return registry.CodeOK
}

// forgetApplications forgets, once a day, what was decided a quarter of a year ago.
func (m *Model) forgetApplications() {
	for id, a := range m.Applications {
		if a.isDecided() && !m.Now.Before(a.StatusAt.Add(keptDays*24*time.Hour)) {
			delete(m.Applications, id)
		}
	}
}
