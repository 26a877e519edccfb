package portal

import (
	"cmp"
	"net/url"
	"slices"
	"strings"
	"time"

	"cadastre/epp/orders"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/house"
	"cadastre/query/disclose"
	"cadastre/query/namestate"
	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/store"
)

const (
	// namesOfPage is the number of names that a page lists.
	namesOfPage = 50
	// maxNamesLookedAt bounds the names of one contact that are read for a page.
	maxNamesLookedAt = 5000
	// maxContactsOfRegistrar limits, for each registrar, how many contacts with the session's
	// e-mail address have their names listed.
	maxContactsOfRegistrar = 1000
)

func nameRoutes() []route {
	return []route{
		{Path: "/names", Access: loggedIn, Menu: "names.title", Show: listNames, Submit: withdrawApplication, Answer: leadsTo("/names?done=withdrawn")},
		{Path: "/names/{name}", Access: anyRole, Show: showName},
	}
}

// namesOf returns one page of the domains that use the contacts, in stored order. next is the value
// of after for the following page, or "" on the last page.
func namesOf(tx *store.ReadTx, contacts []*registry.Contact, after string) (names []registry.DomainName, next registry.DomainName) {
	for _, c := range contacts {
		seen := 0
		listed := 0
		tx.EachContactUser(c.ID, after, func(name registry.DomainName) bool {
			if next != "" && name > next {
				return false
			}
			seen++
			if house.IsOnPortal(tx, name) {
				names = append(names, name)
				listed = listed + 1
			}
			if listed > namesOfPage || seen == maxNamesLookedAt {
				next = name
			}
			return name != next
		})
	}
	slices.Sort(names)
	names = slices.DeleteFunc(slices.Compact(names), func(name registry.DomainName) bool { return next != "" && name > next })
	if len(names) > namesOfPage {
		return names[:namesOfPage], names[namesOfPage-1]
	}
	return names, next
}

// pageOfNames is like namesOf, but sorts by the alphabet of the visitor's language. Sorting needs
// all the names, so a visitor with more than maxNamesLookedAt names gets them in stored order
// instead.
func (v *visit) pageOfNames(tx *store.ReadTx, contacts []*registry.Contact, after string) (names []registry.DomainName, next registry.DomainName) {
	for _, c := range contacts {
		tx.EachContactUser(c.ID, "", func(name registry.DomainName) bool {
			names = append(names, name)
			return len(names) <= maxNamesLookedAt
		})
		if len(names) > maxNamesLookedAt {
			return namesOf(tx, contacts, after)
		}
	}
	return v.alphabeticalPage(slices.DeleteFunc(names, func(name registry.DomainName) bool { return !house.IsOnPortal(tx, name) }), after)
}

// listedContacts returns the contacts that have the session's e-mail address. It takes at most
// maxContactsOfRegistrar from each registrar, so that no registrar can crowd out the names of
// another. isAll is false if it left any out.
func (v *visit) listedContacts(tx *store.ReadTx) (contacts []*registry.Contact, isAll bool, err error) {
	seen := map[registry.RegistrarID]int{}
	hasRoom := func(c *registry.Contact) bool { return seen[c.Sponsor] <= maxContactsOfRegistrar }
	isAll = true
	err = eachContactOf(v.ctx, tx, v.session.Address(), hasRoom, func(c *registry.Contact) bool {
		seen[c.Sponsor]++
		if hasRoom(c) {
			contacts = append(contacts, c)
		} else {
			isAll = false
		}
		return true
	})
	return contacts, isAll, err
}

func listNames(v *visit) (*page, error) {
	p := &page{Title: v.text("names.title")}
	list := section{}
	err := v.view(func(tx *store.ReadTx) error {
		contacts, isAll, err := v.listedContacts(tx)
		if err != nil {
			return err
		}
		if !isAll {
			list.Warning = v.text("names.not_all")
		}
		if slices.ContainsFunc(contacts, func(c *registry.Contact) bool { return core.MayConfirmByLink(tx, c) }) {
			p.Sections = []section{{Warning: v.text("names.confirm"), Links: []link{{Text: v.text("data.title"), URL: "/data"}}}}
		}
		applications := v.applicationSections(v.mailboxIn(tx))
		p.Sections = append(p.Sections, applications...)
		names, next := v.pageOfNames(tx, contacts, v.value("after"))
		for _, name := range names {
			if d, found := tx.Domain(name); found {
				list.Items = append(list.Items, v.listedName(tx, d))
			}
		}
		if next != "" {
			list.Links = []link{{Text: v.text("site.next"), URL: "/names?" + url.Values{"after": {string(next)}}.Encode()}}
		} else if len(names) == 0 && applications != nil {
			return nil
		} else if len(names) == 0 {
			list.Text = v.texts("names.none")
		}
		p.Sections = append(p.Sections, list)
		return nil
	})
	return p, err
}

// registrarFacts returns a registrar's name, and the address of its site.
func registrarFacts(tx *store.ReadTx, id registry.RegistrarID) []string {
	if r, found := tx.Registrar(id); found {
		return []string{cmp.Or(r.Name, string(id)), r.URL}
	}
	return []string{string(id)}
}

func (v *visit) listedName(tx *store.ReadTx, d *registry.Domain) item {
	line := "names.line"
	if d.ExpiresAt.Before(tx.Now()) {
		line = "names.expired_line"
	}
	_, others := v.states(namestate.Of(tx, d))
	others = append(v.holderLine(v.labelOf(v.mailboxIn(tx), d.Registrant)), others...)
	listed := item{
		Title: idn.Display(string(d.Name)), URL: pathTo("names", string(d.Name)),
		Lines: append(others, v.text(line, "date", v.date(d.ExpiresAt), "registrar", registrarFacts(tx, d.Sponsor)[0])),
	}
	if alerts := v.alerts(v.mailboxIn(tx), d); len(alerts) > 0 {
		listed.Urgent, listed.Warning, listed.Form, listed.Links = alerts[0].Urgent, alerts[0].Warning, alerts[0].Form, alerts[0].Links
	}
	return listed
}

// expiryLabel returns the key of the label for the name's date of expiry.
func expiryLabel(expiry, now time.Time) string {
	if expiry.Before(now) {
		return "name.expired"
	}
	return "name.expires"
}

// states describes the domain's states in the visitor's language. A state is urgent if the name
// will be lost unless it is renewed or restored. A transfer is left to its alert.
func (v *visit) states(all []namestate.State) (urgent string, others []string) {
	for i, text := range namestate.InLanguage(v.locale(), all) {
		if kind := all[i].Kind; kind == namestate.Expired || kind == namestate.Restorable {
			urgent = text
		} else if kind != namestate.Transfer {
			others = append(others, text)
		}
	}
	return urgent, others
}

func (v *visit) locks(d *registry.Domain) []string {
	var keys []string
	if d.Statuses.Has(registry.StatusClientUpdateProhibited, registry.StatusServerUpdateProhibited) {
		keys = append(keys, "state.locked")
	}
	if d.Statuses.Has(registry.StatusClientTransferProhibited, registry.StatusServerTransferProhibited) {
		keys = append(keys, "state.transfer_locked")
	}
	return v.texts(keys...)
}

// ownRoles returns the roles that the session's contacts have for the domain in the URL path.
func (v *visit) ownRoles(tx *store.ReadTx) (roles []disclose.Role) {
	add := func(id registry.ContactID, role disclose.Role) {
		if c, found := tx.Contact(id); found && tx.AddressKey(c) == v.session.Address() && !slices.Contains(roles, role) {
			roles = append(roles, role)
		}
	}
	add(v.domain.Registrant, disclose.RoleRegistrant)
	for _, c := range v.domain.Contacts {
		add(c.ID, disclose.RoleOf(c.Role))
	}
	return roles
}

func showName(v *visit) (*page, error) {
	d := v.domain
	p := &page{Title: idn.Display(string(d.Name)), Back: &link{Text: v.text("names.title"), URL: "/names"}}
	err := v.view(func(tx *store.ReadTx) error {
		roles := v.ownRoles(tx)
		parts := orders.PartsOf(d)
		var roleTexts []string
		for _, role := range roles {
			roleTexts = append(roleTexts, v.text("role."+string(role)))
		}
		_, states := v.states(namestate.Of(tx, d))
		about := section{Facts: facts(
			v.fact("role.registrant", v.labelOf(v.mailboxIn(tx), d.Registrant)),
			v.fact("name.state", append(states, v.locks(d)...)...), v.fact("name.registered", v.date(d.CreatedAt)),
			v.fact(expiryLabel(d.ExpiresAt, tx.Now()), v.date(d.ExpiresAt)),
			v.fact("name.registrar", registrarFacts(tx, d.Sponsor)...), v.fact("name.role", strings.Join(roleTexts, ", ")),
			v.fact("servers.title", parts[orders.Servers]...), v.fact("dnssec.title", parts[orders.Signers]...),
		)}
		p.Sections = append(v.alerts(v.mailboxIn(tx), d), about)
		actions := v.actions(tx, len(p.Sections) == 1)
		if actions.Text != nil || actions.Links != nil {
			p.Sections = append(p.Sections, actions)
		}
		p.Sections = append(p.Sections, v.publicData(tx, roles))
		return nil
	})
	return p, err
}

// actions returns the links to the pages that change the name. isCalm says that no alert has the page's main button.
func (v *visit) actions(tx *store.ReadTx, isCalm bool) section {
	s := section{Title: v.text("name.actions")}
	if v.domain.Phase != registry.PhaseNone {
		return s // the state shows whether it can be restored
	}
	if !v.rights.ChangesServers {
		s.Text = v.texts("name.ask_registrar")
		if v.rights.AwaitsConfirmation {
			s.Text = v.texts("name.unconfirmed")
		}
		return s
	}
	add := func(isAllowed bool, below ...string) {
		for _, path := range below {
			if isAllowed {
				s.Links = append(s.Links, link{Text: v.text(path + ".title"), URL: v.namePath(path), IsHarmful: path == "delete"})
			}
		}
	}
	add(true, "servers")
	s.Links[0].IsMain = isCalm && !v.domain.HasNameServers()
	add(v.customerIn(tx).MayRenew(v.domain), "renew")
	add(true, "dnssec")
	add(v.rights.ChangesContacts, "contacts")
	add(v.rights.IsHolder, "code", "handover", "delete")
	return s
}

// publicData returns the section that shows what RDAP and WHOIS tell the public about the domain's
// contacts in the given roles.
func (v *visit) publicData(tx *store.ReadTx, roles []disclose.Role) section {
	s := section{Title: v.text("name.public")}
	if shown, found := disclose.DomainOf(tx, v.domain.Name, disclose.Audience{}); found {
		for _, c := range shown.Contacts {
			var values []string
			for _, f := range v.personFacts(&c.Postal, c.Voice, c.Email) {
				values = append(values, f.Values...)
			}
			if slices.Contains(roles, c.Role) {
				s.Facts = append(s.Facts, v.fact("role."+string(c.Role), append(values, c.Fax.Number, v.publicID(c.ID))...))
			}
		}
	}
	if s.Facts, s.Text = facts(s.Facts...), v.texts("name.public_text"); len(s.Facts) == 0 {
		s.Text = v.texts("name.nothing_public")
	}
	return s
}

func (v *visit) publicID(id registry.ContactID) string {
	if id == "" {
		return ""
	}
	return v.text("name.public_id", "id", string(id))
}

// namePage returns a subpage of the page of the domain in the URL path.
func (v *visit) namePage(title string, sections ...section) *page {
	return &page{Title: v.text(title), Back: &link{Text: idn.Display(string(v.domain.Name)), URL: v.namePath()}, Sections: sections}
}

// update sets one part of the domain in the URL path, such as orders.Servers, to want, after the steps
// that this needs.
func (v *visit) update(part int, want []string, before ...step) error {
	parts := orders.PartsOf(v.domain)
	parts[part] = want
	return v.updateParts(parts, before...)
}

// updateParts is update for all parts, in one command. That command is left out if no part would change.
func (v *visit) updateParts(parts orders.Parts, before ...step) error {
	have := orders.PartsOf(v.domain)
	if have.Equal(parts) {
		return v.orderAll(before...)
	}
	body, extensions := orders.Update(v.tld, v.domain, &parts, string(v.domain.Registrant))
	return v.orderAll(append(before, step{Body: body, Extensions: extensions})...)
}

// requireUnlocked returns an error if the domain cannot be updated now. Its lock then also covers the
// addresses of its name servers.
func (v *visit) requireUnlocked() error {
	d := v.domain
	if d.Phase != registry.PhaseNone || d.Pending != nil || d.Transfer.IsPending() ||
		d.Statuses.Has(registry.StatusClientUpdateProhibited, registry.StatusServerUpdateProhibited) {
		return registry.CodeStatusProhibits
	}
	return nil
}

// answerSaved leads to the domain's page, with a message that the change is saved or waits for review.
// Visitors who have removed their own contact see it above the list of their names.
func answerSaved(v *visit, result *fsmpb.Result) (*page, error) {
	path := v.namePath()
	err := v.view(func(tx *store.ReadTx) error {
		if !v.reaches(tx, anyRole) {
			path = "/names"
		}
		return nil
	})
	if isPending(result) {
		return seeOther(path + "?done=pending"), err
	}
	return seeOther(path + "?done=saved"), err
}
