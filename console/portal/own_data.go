package portal

import (
	"encoding/json"
	"net/url"

	"cadastre/epp/eppxml"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/house"
	"cadastre/query/contactcopy"
	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/store"
)

// contactsOfPage is the number of contacts that a page shows.
const contactsOfPage = 20

func ownDataRoutes() []route {
	return []route{
		{Path: "/data", Access: loggedIn, Menu: "data.title", Show: showOwnData},
		{Path: "/data/{id}/download", Access: ownContact, Show: download},
		{Path: "/data/{id}/confirm", Access: ownContact, Submit: confirmAddress, Answer: leadsTo("/data?done=confirmed")},
		{Path: "/data/{id}/change", Access: ownContact, Show: showDetails, Submit: changeDetails, Answer: answerDetails},
		{Path: "/data/{id}/erasure", Access: ownContact, Show: showErasure, Submit: askForErasure, Answer: answerErasure},
	}
}

func showOwnData(v *visit) (*page, error) {
	p := &page{Title: v.text("data.title")}
	last := section{Text: v.texts("data.about")}
	err := v.view(func(tx *store.ReadTx) error {
		var contacts []*registry.Contact
		after := v.value("after")
		err := eachContactOf(v.ctx, tx, v.session.Address(), func(c *registry.Contact) bool { return c.ID.Key() > after }, func(c *registry.Contact) bool {
			contacts = append(contacts, c)
			return len(contacts) <= contactsOfPage
		})
		if err != nil {
			return err
		}
		if len(contacts) > contactsOfPage {
			contacts = contacts[:contactsOfPage]
			last.Links = []link{{Text: v.text("site.next"), URL: "/data?" + url.Values{"after": {contacts[contactsOfPage-1].ID.Key()}}.Encode()}}
		}
		for _, c := range contacts {
			p.Sections = append(p.Sections, v.contactSection(tx, c))
		}
		return nil
	})
	p.Sections = append(p.Sections, last)
	return p, err
}

func (v *visit) contactSection(tx *store.ReadTx, c *registry.Contact) section {
	postal := postalOf(c)
	path := func(below string) string { return pathTo("data", string(c.ID), below) }
	s := section{Title: v.text("data.contact", "id", string(c.ID))}
	confirmed := "data.not_confirmed"
	if house.MayConfirmAddress(tx, c) {
		s.Form = &form{Action: path("confirm"), Button: v.text("data.confirm")}
	} else if c.Checks.Of(registry.CheckedEmail).State == registry.CheckVerified {
		confirmed = "data.is_confirmed"
	}
	s.Facts = facts(append(v.personFacts(&postal, c.Voice, c.MailAddress()), v.termsFact(c.AcceptedTerms),
		v.fact("data.confirmed", v.text(confirmed)), v.fact("person.id_number", c.Identity.Number), v.fact("name.registrar", registrarFacts(tx, c.Sponsor)...))...)
	if isEditable(tx, c) {
		s.Links = []link{{Text: v.text("details.title"), URL: path("change")}}
	}
	s.Links = append(s.Links, link{Text: v.text("data.download"), URL: path("download")}, link{Text: v.text("erasure.title"), URL: path("erasure")})
	return s
}

// isEditable reports whether the visitor can edit the contact on the site. The contact must belong
// to the house registrar, must not have an unconfirmed e-mail address, and must have exactly one
// form of its postal address.
func isEditable(tx *store.ReadTx, c *registry.Contact) bool {
	sponsor, found := tx.Registrar(c.Sponsor)
	return found && sponsor.House && !c.HasUnconfirmedEmail && len(c.Postal) == 1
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

func confirmAddress(v *visit) error {
	return v.propose(&fsmpb.Command{Body: &fsmpb.Command_PortalVerify{PortalVerify: &fsmpb.PortalVerify{Contact: string(v.contact.ID), Session: v.session[:]}}})
}

func (v *visit) dataPage(title string, s section) *page {
	return &page{Title: v.text(title), Back: &link{Text: v.text("data.title"), URL: "/data"}, Sections: []section{s}}
}

func (v *visit) requireEditable() error {
	return v.view(func(tx *store.ReadTx) error {
		if !isEditable(tx, v.contact) {
			return v.notFound()
		}
		return nil
	})
}

func showDetails(v *visit) (*page, error) {
	return v.dataPage("details.title",
		section{Text: v.texts("details.about"), Form: &form{Button: v.text("site.save"), Fields: v.addressFields(v.contact, nil)}}), v.requireEditable()
}

// changeDetails changes a contact's postal address and telephone number. It changes neither the
// name, since another name means another holder, nor the e-mail address, since that is what the
// visitor logs in with.
func changeDetails(v *visit) error {
	if err := v.requireEditable(); err != nil {
		return err
	}
	postal, voice, err := v.parsePerson(v.addressFields(v.contact, nil))
	if err != nil {
		return err
	}
	old := &v.contact.Postal[0]
	change := &eppxml.ContactChg{}
	change.PostalInfos = []eppxml.PostalInfoChg{{Type: old.Type, Addr: &postal.Addr}}
	if old.Type == eppxml.PostalInt && postal.Type != old.Type {
		// The second, empty entry removes the old form of the address.
		change.PostalInfos = []eppxml.PostalInfoChg{{Type: postal.Type, Name: old.Name, Org: &old.Organization, Addr: &postal.Addr}, {Type: old.Type}}
	}
	if voice != v.contact.Voice.Number {
		change.Voice = &eppxml.Phone{Number: voice}
	}
	return v.order(&eppxml.ContactUpdate{ID: string(v.contact.ID), Chg: change})
}

func answerDetails(_ *visit, result *fsmpb.Result) (*page, error) {
	if isPending(result) {
		return seeOther("/data?done=pending"), nil
	}
	return seeOther("/data?done=saved"), nil
}

func showErasure(v *visit) (*page, error) {
	s := section{Text: v.texts("erasure.about"), Form: &form{Button: v.text("erasure.title"), IsHarmful: true}}
	err := v.view(func(tx *store.ReadTx) error {
		s.Text = append(s.Text, v.keptInvoices(v.customerIn(tx))...)
		if len(tx.ContactUsers(v.contact.ID, 1)) > 0 {
			s.Warning = v.text("erasure.in_use")
		}
		if asked := house.ErasureRequestOf(tx, v.contact); asked != nil {
			s.Text = []string{v.text("erasure.open", "date", v.date(asked.CreatedAt), "id", asked.ID)}
			s.Form = &form{Button: v.text("erasure.withdraw"), Fields: []field{hidden("withdraw", asked.ID)}}
		}
		return nil
	})
	return v.dataPage("erasure.title", s), err
}

func askForErasure(v *visit) error {
	if id := v.value("withdraw"); id != "" {
		return v.withdraw(id)
	}
	return v.request(registry.RequestErasure, &fsmpb.PortalRequest{Contact: string(v.contact.ID)})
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

// viewOwn calls read, in a read transaction, with access to the payments of the logged-in visitor.
func (v *visit) viewOwn(read func(invoice.SiteCustomer) error) error {
	return v.view(func(tx *store.ReadTx) error { return read(v.customerIn(tx)) })
}

// viewOwnContacts is like viewOwn, and also passes the contacts that the site lists for the
// visitor.
func (v *visit) viewOwnContacts(read func(invoice.SiteCustomer, []*registry.Contact)) error {
	return v.view(func(tx *store.ReadTx) error {
		contacts, _, err := v.listedContacts(tx)
		read(v.customerIn(tx), contacts)
		return err
	})
}
