package portal

import (
	"encoding/json"
	"net/url"
	"slices"
	"strings"

	"cadastre/fsm/fsmpb"
	"cadastre/fsm/house"
	"cadastre/query/contactcopy"
	"cadastre/query/invoice"
	"cadastre/query/mailbox"
	"cadastre/registry"
	"cadastre/store"
)

// customersOfPage is the number of customers that a page shows.
const customersOfPage = 20

func ownDataRoutes() []route {
	return []route{
		{Path: "/data", Access: loggedIn, Menu: "data.title", Show: showOwnData},
		{Path: "/data/{id}/copy", Access: ownContact, Show: showCopy},
		{Path: "/data/{id}/download", Access: ownContact, Show: download},
		{Path: "/data/{id}/confirm", Access: ownContact, Submit: confirmAddress, Answer: leadsTo("/data?done=confirmed")},
		{Path: "/data/{id}/change", Access: ownContact, Show: showDetails, Submit: changeDetails, Answer: answerDetails},
		{Path: "/data/{id}/erasure", Access: ownContact, Show: showErasure, Submit: askForErasure, Answer: answerErasure},
	}
}

func showOwnData(v *visit) (*page, error) {
	p := &page{Title: v.text("data.title")}
	return p, v.view(func(tx *store.ReadTx) error {
		m := v.mailboxIn(tx)
		all, err := m.Customers(v.ctx, func(c *registry.Contact) bool { return c.ID.Key() > v.value("after") }, customersOfPage+1)
		var others []section
		for _, who := range all[:min(len(all), customersOfPage)] {
			if m.IsEditable(who.Main) { // these stand first, below the message that a change is saved
				p.Sections = append(p.Sections, v.customerSection(tx, who))
			} else {
				others = append(others, v.customerSection(tx, who))
			}
		}
		p.Sections = append(p.Sections, others...)
		if len(all) > customersOfPage {
			after := url.Values{"after": {all[customersOfPage-1].Contacts[0].ID.Key()}}
			p.Sections = append(p.Sections, section{Links: []link{{Text: v.text("site.next"), URL: "/data?" + after.Encode()}}})
		}
		if len(all) == 0 {
			p.Sections = v.applicantSections(m)
		}
		return err
	})
}

// applicantSections shows the details in the applications of a visitor who has no contact.
func (v *visit) applicantSections(m mailbox.View) (sections []section) {
	for _, r := range m.Applications() {
		sections = append(sections, section{Title: string(r.Name), Facts: v.personFacts(&r.Holder.Postal, r.Holder.Voice, r.Address)})
	}
	if sections == nil {
		return []section{{Text: v.texts("data.none")}}
	}
	return append(sections, section{Text: v.texts("apply.correct"), Links: []link{{Text: v.text("apply.list"), URL: "/names"}}})
}

func (v *visit) contactFacts(c *registry.Contact) []fact {
	postal := mailbox.PostalOf(c)
	return facts(append(v.personFacts(&postal, c.Voice, c.MailAddress()), v.fact("person.id_number", c.Identity.Number))...)
}

func (v *visit) customerSection(tx *store.ReadTx, who *mailbox.Customer) section {
	m := v.mailboxIn(tx)
	c := who.Main
	s := section{Title: titleOf(who)}
	if desk, found := tx.HouseRegistrar(); found && c.Sponsor != desk.ID {
		s.Title = v.text("data.at_registrar", "holder", s.Title, "registrar", registrarFacts(tx, c.Sponsor)[0])
	}
	confirmed := "data.not_confirmed"
	if open := who.Those(func(c *registry.Contact) bool { return house.MayConfirmAddress(tx, c) }); len(open) > 0 {
		s.Form = &form{Action: pathTo("data", string(open[0].ID), "confirm"), Button: v.text("data.confirm")}
	} else if c.Checks.Of(registry.CheckedEmail).State == registry.CheckVerified {
		confirmed = "data.is_confirmed"
	}
	var terms []registry.AcceptedTerms
	for _, other := range who.Contacts {
		terms = append(terms, other.AcceptedTerms...)
	}
	accepted := v.termsFact(terms)
	accepted.Values = slices.Compact(slices.Sorted(slices.Values(accepted.Values)))
	s.Facts = facts(append(v.contactFacts(c), v.fact("data.confirmed", v.text(confirmed)), v.fact("data.names", v.namesUsing(m, who.Contacts...)...),
		accepted, v.fact("name.registrar", registrarFacts(tx, c.Sponsor)...))...)
	for _, group := range who.Group(hasSameDetails)[1:] {
		if names := v.namesUsing(m, group...); len(names) > 0 {
			s.Facts = append(s.Facts, fact{Label: v.text("data.stored_for", "names", strings.Join(names, ", ")), Values: v.detailsLines(group[0])})
		}
	}
	s.Warning = strings.Join(v.customerWarnings(tx, who), " ")
	path := func(below string) string { return pathTo("data", string(c.ID), below) }
	if m.IsEditable(c) {
		s.Links = []link{{Text: v.text("details.title"), URL: path("change")}}
	}
	erasure := link{Text: v.text("erasure.title"), URL: path("erasure"), IsHarmful: true}
	if len(erasureRequestsOf(tx, who)) > 0 {
		erasure = link{Text: v.text("erasure.see"), URL: erasure.URL}
	}
	s.Links = append(s.Links, link{Text: v.text("data.copy"), URL: path("copy")}, erasure)
	return s
}

// customerWarnings names the names that have other details than those shown, and an open request for erasure.
func (v *visit) customerWarnings(tx *store.ReadTx, who *mailbox.Customer) (warnings []string) {
	m := v.mailboxIn(tx)
	for _, isFree := range []bool{true, false} {
		others := who.Those(func(c *registry.Contact) bool { return !hasSameDetails(c, who.Main) && m.IsChangeable(c) == isFree })
		key := "data.differs"
		if !isFree {
			key = "data.differs_locked"
		}
		if names := v.namesUsing(m, others...); len(names) > 0 {
			warnings = append(warnings, v.text(key, "names", strings.Join(names, ", ")))
		}
	}
	if asked := erasureRequestsOf(tx, who); len(asked) > 0 {
		warnings = append(warnings, v.text("erasure.asked", "date", v.date(asked[0].CreatedAt)))
	}
	return warnings
}

func download(v *visit) (*page, error) {
	if err := v.allow(limitDownloads); err != nil {
		return nil, err
	}
	p := &page{fileName: "my-data.json", fileType: "application/json"}
	return p, v.view(func(tx *store.ReadTx) (err error) {
		p.download, err = json.MarshalIndent(contactcopy.MakeOwn(tx, v.contact), "", "  ")
		return err
	})
}

// confirmAddress confirms the e-mail address for all contacts of a customer.
func confirmAddress(v *visit) error {
	return v.proposeForCustomer(house.MayConfirmAddress, func(c *registry.Contact) *fsmpb.Command {
		return &fsmpb.Command{Body: &fsmpb.Command_PortalVerify{PortalVerify: &fsmpb.PortalVerify{Contact: string(c.ID), Session: v.session[:]}}}
	})
}

// proposeForCustomer proposes a command for each contact that needs it among those of the customer in the URL path.
// If none does, it proposes that of the contact in the path, so that the state machine says what is wrong.
func (v *visit) proposeForCustomer(needs func(*store.ReadTx, *registry.Contact) bool, commandFor func(*registry.Contact) *fsmpb.Command) error {
	var commands []*fsmpb.Command
	err := v.view(func(tx *store.ReadTx) error {
		who := v.mailboxIn(tx).CustomerOf(v.contact)
		for _, c := range who.Those(func(c *registry.Contact) bool { return needs(tx, c) }) {
			commands = append(commands, commandFor(c))
		}
		return nil
	})
	if err != nil {
		return err
	}
	if commands == nil {
		return v.propose(commandFor(v.contact))
	}
	return v.proposeAll(commands)
}

// dataPage returns a page about the customer of the contact in the URL path. It names them if the
// mailbox has several.
func (v *visit) dataPage(title string, sections ...section) (*page, error) {
	p := &page{Title: v.text(title), Back: &link{Text: v.text("data.title"), URL: "/data"}, Sections: sections}
	return p, v.viewMailbox(func(m mailbox.View) error {
		if label := v.labelOf(m, v.contact.ID); label != "" {
			p.Sections[0].Title = strings.TrimSuffix(label+": "+p.Sections[0].Title, ": ")
		}
		return nil
	})
}

func erasureRequestsOf(tx *store.ReadTx, who *mailbox.Customer) (all []*registry.PortalRequest) {
	for _, r := range tx.PortalRequestsOf(tx.AddressKey(who.Main)) {
		if slices.ContainsFunc(who.Contacts, func(c *registry.Contact) bool { return r.AsksToErase(c.ID, c.ROID) }) {
			all = append(all, r)
		}
	}
	return all
}

func showErasure(v *visit) (*page, error) {
	s := section{Text: v.texts("erasure.about"), Form: &form{Button: v.text("erasure.title"), IsHarmful: true}}
	err := v.view(func(tx *store.ReadTx) error {
		who := v.mailboxIn(tx).CustomerOf(v.contact)
		s.Text = append(s.Text, v.keptInvoices(v.customerIn(tx), who.Contacts)...)
		if slices.ContainsFunc(who.Contacts, func(c *registry.Contact) bool { return len(tx.ContactUsers(c.ID, 1)) > 0 }) {
			s.Warning = v.text("erasure.in_use")
		}
		if asked := erasureRequestsOf(tx, who); len(asked) > 0 {
			var ids []string
			for _, r := range asked {
				ids = append(ids, r.ID)
			}
			s.Text = []string{v.text("erasure.open", "date", v.date(asked[0].CreatedAt), "id", strings.Join(ids, ", "))}
			s.Form = &form{Button: v.text("erasure.withdraw"), Fields: []field{hidden("withdraw", strings.Join(ids, " "))}}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return v.dataPage("erasure.title", s)
}

// askForErasure makes a request for each contact of a customer, or withdraws those requests.
func askForErasure(v *visit) error {
	if ids := strings.Fields(v.value("withdraw")); len(ids) > 0 {
		return v.withdraw(ids...)
	}
	isUnasked := func(tx *store.ReadTx, c *registry.Contact) bool { return house.ErasureRequestOf(tx, c) == nil }
	return v.proposeForCustomer(isUnasked, func(c *registry.Contact) *fsmpb.Command {
		return v.requestCommand(registry.RequestErasure, &fsmpb.PortalRequest{Contact: string(c.ID)})
	})
}

func answerErasure(v *visit, _ *fsmpb.Result) (*page, error) {
	if v.value("withdraw") != "" {
		return seeOther("/data?done=withdrawn"), nil
	}
	return seeOther(v.r.URL.EscapedPath()), nil
}

func (v *visit) customerIn(tx *store.ReadTx) invoice.SiteCustomer {
	return invoice.CustomerAt(tx, v.session.Address())
}

func (v *visit) mailboxIn(tx *store.ReadTx) mailbox.View { return mailbox.Of(tx, v.session.Address()) }

// viewMailbox calls read, in a read transaction, with the view of the logged-in visitor.
func (v *visit) viewMailbox(read func(mailbox.View) error) error {
	return v.view(func(tx *store.ReadTx) error { return read(v.mailboxIn(tx)) })
}

// viewOwn calls read, in a read transaction, with access to the payments of the logged-in visitor.
func (v *visit) viewOwn(read func(invoice.SiteCustomer) error) error {
	return v.view(func(tx *store.ReadTx) error { return read(v.customerIn(tx)) })
}

// viewOwnContacts is like viewMailbox, and also passes the contacts that the site lists for the visitor.
func (v *visit) viewOwnContacts(read func(mailbox.View, []*registry.Contact)) error {
	return v.view(func(tx *store.ReadTx) error {
		contacts, _, err := v.listedContacts(tx)
		read(v.mailboxIn(tx), contacts)
		return err
	})
}
