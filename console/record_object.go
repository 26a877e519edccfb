package console

import (
	"cmp"
	"fmt"
	"strings"

	"cadastre/fsm/fsmpb"
	"cadastre/query/history"
	"cadastre/query/namestate"
	"cadastre/registry"
)

// describeObject fills in the page of a host, contact or organisation.
func (p *recordPage) describeObject() error {
	isContact := p.r.Kind == registry.KindContact
	if isContact {
		p.look = p.v.currentLook(p.tx, p.r.Contact())
	}
	p.Subtitle = phrase{{Text: locksText(p.r.Statuses) + "."}}
	p.Sections = []recordSection{{Title: "Record", Attributes: p.withProvenance("Created", p.objectAttributes())}}
	if p.isPresent {
		own := func(text, verb string) link { return link{Text: text, URL: p.registrarForm(verb)} }
		p.head.Actions = []link{{Text: "Change locks", URL: p.Address + "/locks"}, own("Change", "update"), own("Delete", "delete")}
		if isContact && p.v.isStaff() {
			p.head.Actions[1].Text = correctionTitle
		}
		switch {
		case p.r.Kind == registry.KindHost && p.v.isStaff():
		case p.r.Kind == registry.KindHost:
			p.head.Actions = append(p.head.Actions, link{Text: "Replace on all names", URL: withQuery("/do/domain/replace-ns", "old", p.r.Key)})
		case p.r.Statuses.Has(registry.StatusPendingTransfer):
			p.head.Actions = append(p.head.Actions[:1], own("Approve the transfer", "approve"), own("Refuse the transfer", "reject"))
			p.Subtitle = append(p.Subtitle, link{Text: " " + namestate.TransferText(p.tx, p.r.Contact().Transfer, p.v.zone.get()) + "."})
		default:
			p.head.Actions = append(p.head.Actions, own("Make a transfer code", "code"))
		}
		if err := p.addUsers(); err != nil {
			return err
		}
	}
	if isContact && !p.isErased() {
		p.head.Actions = append(p.head.Actions, erasureLink(p.r.ROID))
	}
	if isContact {
		p.head.Actions = append(p.head.Actions, link{Text: "Copy for the person", URL: withQuery(p.Address+"/export", "at", p.At)})
		if house, found := p.tx.HouseRegistrar(); found && p.isPresent && p.r.Contact().Sponsor == house.ID {
			p.head.Actions = append(p.head.Actions, link{Text: "Customer", URL: withQuery(customerPath, "contact", p.r.Key)})
		}
		p.addChecks()
	}
	p.addLocks()
	p.addNotes()
	return nil
}

// isErased reports whether the page is that of a contact whose personal data are all erased.
func (p *recordPage) isErased() bool {
	return p.r.Kind == registry.KindContact && p.tx.IsErased(p.r.ROID)
}

func (p *recordPage) objectAttributes() (attrs []recordAttribute) {
	if p.isErased() {
		return []recordAttribute{textAttribute("Personal data", "Erased")}
	}
	if p.r.Kind == registry.KindContact && !p.look.Opens(p.r.Contact()) {
		return []recordAttribute{{Label: "Personal data", Value: append(phrase{{Text: "Hidden. "}}, p.disclosing(p.r.Key)...)}}
	}
	labels := attributeLabels
	for _, f := range history.FactsOf(p.r.Version, p.r.ROID, p.look) {
		attr := textAttribute(labels[f.Name], f.Value)
		switch {
		case attr.Label == "" || strings.HasPrefix(f.Name, "check_") || f.Name == "sponsor" || f.Name == "statuses":
			continue
		case f.Name == "superordinate":
			attr.Value[0] = p.linkTo(registry.KindDomain, f.Value)
		case f.Name == "parent" || strings.HasPrefix(f.Name, "org_"):
			attr.Value[0] = p.linkTo(registry.KindOrg, f.Value)
		case f.Name == "addresses":
			attr.Mono = true
		}
		attrs = append(attrs, attr)
	}
	return attrs
}

// attributeLabels maps the names of facts (see history.FactsOf) to their labels on pages. Facts
// without a label are not shown: they are bookkeeping, or are meant only for staff's command line.
var attributeLabels = map[string]string{
	"sponsor": "Registrar", "statuses": "Locks", "expires_at": "Paid until",
	"registrant": "Registrant", "name_servers": "Name servers", "ds": "DS record", "key": "Key",
	"contact_admin": "Administrative contact", "contact_tech": "Technical contact", "contact_billing": "Billing contact", "contact_abuse": "Abuse contact",
	"contact_custom": "Contact", "host_attributes": "Glue", "ttls": "TTL", "price_class": "Price class", "redirect": "Redirect", "superordinate": "Parent domain",
	"addresses": "Addresses", "former_name": "Former name", "name_int": "Name", "name_loc": "Local name", "organization_int": "Organisation",
	"organization_loc": "Local organisation", "address_int": "Address", "address_loc": "Local address", "voice": "Telephone", "voice_extension": "Extension",
	"fax": "Fax", "fax_extension": "Fax extension", "email": "E-mail",
	"additional_email": "Second e-mail", "identity": "Identity number", "disclosed": "Public by consent",
	"check_name": "Check of the name", "check_address": "Check of the address", "check_email": "Check of the e-mail", "check_phone": "Check of the telephone",
	"not_disclosed": "Never public", "verified": "Identity checked", "verify": "Verification due",
	"role": "Role", "parent": "Part of", "url": "Web site", "org_reseller": "Reseller",
	"org_registrar": "Registrar's organisation", "org_privacyproxy": "Privacy service", "org_dns-operator": "DNS operator",
}

// addUsers adds a section that lists the first objects which use the page's object. It lists only
// objects that the viewer may see.
func (p *recordPage) addUsers() (err error) {
	section := recordSection{Title: "Who uses it"}
	users := table{Label: "Users", Columns: previewColumns()}
	more := false
	if parameter := map[registry.ObjectKind]string{registry.KindHost: "ns", registry.KindContact: "contact"}[p.r.Kind]; parameter != "" {
		users.Rows, more, err = recordKinds[0].preview(p.v, p.tx, parameter, p.r.Key, maxUsersListed)
		section.Aside = link{Text: "All of them, as a list", URL: withQuery("/domains", parameter, p.r.Key)}
	} else {
		left := maxLookedUp
		p.tx.EachOrgUser(registry.OrgID(p.r.Key), func(kind registry.ObjectKind, key string) bool {
			if r := p.v.presentRecord(p.tx, kind, key); r != nil {
				users.Rows = append(users.Rows, r.previewRow(p.v.zone, p.tx))
			}
			left--
			more = left == 0
			return !more
		})
	}
	use := "Used by " + counted(len(users.Rows), "name", "names")
	switch {
	case more:
		use = "In use"
		section.Text = phrase{{Text: "These are the first; there may be more."}}
	case len(users.Rows) == 0:
		use = "Used by no name"
		section.Text = phrase{{Text: "Nobody."}}
		section.Aside = link{}
	}
	if !more && !p.v.seesEverything() {
		use += " that you may see"
	}
	if len(users.Rows) > 0 {
		section.Tables = []table{users}
	}
	p.Subtitle = append(phrase{{Text: use + ". "}}, p.Subtitle...)
	p.Sections = append(p.Sections, section)
	return err
}

// disclosing returns a phrase with a link to the form that reveals a contact's personal data. If
// the viewer may not use that form, the phrase says who may.
func (p *recordPage) disclosing(id string) phrase {
	return p.v.offerDisclosure(withQuery(pathTo("contacts", id, "disclose"), "at", p.At))
}

// offerDisclosure is disclosing for the form at an address.
func (req *request) offerDisclosure(address string) phrase {
	if !req.may(address) {
		return phrase{{Text: "The support role for all TLDs can open them."}}
	}
	return phrase{{Text: "Show it", URL: address}, {Text: ", which is put on record"}}
}

// correctionLink returns the link to the form that corrects a contact. Unless the viewer has opened
// the personal data already (isOpen), the link first leads to the form that reveals them.
func correctionLink(id string, isOpen bool) link {
	if isOpen {
		return link{Text: correctionTitle, URL: correctionAddress(id)}
	}
	return link{Text: correctionTitle, URL: withQuery(pathTo("contacts", id, "disclose"), "then", "correct")}
}

func correctionAddress(id string) string { return withQuery("/do/contact/update", "name", id) }

func discloseContact(req *request) (*change, error) {
	id := req.path("name")
	back := withQuery(pathTo("contacts", id), "at", req.value("at"))
	return &change{
		Head: head{Title: "Show the personal data of " + id, Crumbs: []link{{Text: "Contacts", URL: "/contacts"}, {Text: id, URL: back}}},
		Back: back,
		Plan: func() (*plan, error) {
			_, former, err := req.formerContact(registry.ContactID(id))
			if err != nil {
				return nil, err
			}
			p := &plan{
				Button: "Put on record and show", Done: "It is on record that you saw these data.",
				Rows: []difference{
					{Subject: "Personal data of " + id, Before: "Hidden", After: fmt.Sprintf("Open to you for %.0f minutes", history.LookLasts.Minutes())},
				},
				Notes:    []string{"Your name, the time and your reason go on record, where all staff can read them."},
				Commands: []*fsmpb.Command{{Body: &fsmpb.Command_ContactDisclose{ContactDisclose: &fsmpb.ContactDisclose{Id: cmp.Or(former, id)}}}},
			}
			switch req.value("then") {
			case "correct":
				p.Next = correctionAddress(id)
			case "customer":
				p.Next = withQuery(customerPath, "contact", id)
			}
			return p, nil
		},
	}, nil
}
