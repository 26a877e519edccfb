package api

import (
	"cmp"

	"cadastre/epp/eppxml"
	"cadastre/epp/orders"
	"cadastre/query/history"
	"cadastre/query/person"
	"cadastre/registry"
	"cadastre/store"
)

func contactOrderRoutes() []route {
	own := forOrders()
	return []route{
		handle("POST /v1/contacts", "createContact", "Create a contact", own, createContact).created(),
		handle("PATCH /v1/contacts/{id}", "updateContact", "Change a contact", own, updateContact).about(registry.KindContact).
			explained("A member that is given replaces what the contact has. The others stay, and so does an address of a type that is not given."),
		handle("DELETE /v1/contacts/{id}", "deleteContact", "Delete a contact that no domain uses", own, deleteContact).about(registry.KindContact),
	}
}

type postalAddress struct {
	Type          string   `json:"type,omitempty" enum:"int,loc" doc:"An address of type int has only ASCII. By default, a new contact's is of the type that its characters allow, and a change is for the first address."`
	Name          string   `json:"name" max:"255" example:"Jane Doe"`
	Organization  string   `json:"organization,omitempty" max:"255"`
	Street        []string `json:"street,omitempty" max:"3"`
	City          string   `json:"city" max:"255" example:"Ghent"`
	StateProvince string   `json:"state_province,omitempty" max:"255"`
	PostalCode    string   `json:"postal_code,omitempty" max:"16"`
	Country       string   `json:"country" pattern:"^[A-Z]{2}$" example:"BE"`
}

func (p postalAddress) element() eppxml.PostalInfo {
	return eppxml.PostalInfo{Type: p.Type, Name: p.Name, Org: p.Organization, Addr: eppxml.PostalAddr{
		Street: p.Street, City: p.City, SP: p.StateProvince, PC: p.PostalCode, CC: p.Country,
	}}
}

type identityNumber struct {
	Type    string `json:"type,omitempty" enum:"national,passport,company,tax,other"`
	Country string `json:"country,omitempty" pattern:"^[A-Z]{2}$"`
	Number  string `json:"number,omitempty"`
}

// contactDetails are the members that a contact may lack.
type contactDetails struct {
	Phone    *string         `json:"voice,omitempty" pattern:"^(\\+[0-9]{1,3}\\.[0-9]{1,14})?$" doc:"Such as +49.301234567, or empty for none."`
	Kind     *string         `json:"kind,omitempty" pattern:"^(person|organisation)?$" doc:"It is person, organisation, or empty for not stated."`
	Identity *identityNumber `json:"identity,omitempty" doc:"An empty object stands for none."`
}

func (d *contactDetails) voice() *eppxml.Phone {
	if d.Phone == nil {
		return nil
	}
	return &eppxml.Phone{Number: *d.Phone}
}

func (d *contactDetails) extensions(verb string) [][]byte {
	if d.Kind == nil && d.Identity == nil {
		return nil
	}
	return [][]byte{eppxml.AppendRegistrant(nil, verb, &eppxml.Registrant{Kind: d.Kind, Identity: (*eppxml.RegistrantIdentity)(d.Identity)})}
}

type createContactInput struct {
	ID        registry.ContactID `json:"id" example:"holder-c" doc:"It has 3 to 16 characters."`
	Addresses []postalAddress    `json:"postal" max:"2"`
	Email     string             `json:"email" example:"jane@mail.example"`
	contactDetails
	ordered
}

func createContact(c *call, in *createContactInput) (*Outcome, error) {
	create := &eppxml.ContactCreate{ID: string(in.ID), Email: in.Email, Voice: in.voice(), AuthInfo: &eppxml.AuthInfo{}}
	for _, address := range in.Addresses {
		element := address.element()
		if element.Type == "" {
			element = orders.WithPostalType(element)
		}
		create.PostalInfos = append(create.PostalInfos, element)
	}
	return c.order(in.ordered, create, in.extensions("create")...)
}

type updateContactInput struct {
	contactPath
	Addresses []postalAddress `json:"postal,omitempty" max:"2"`
	Email     string          `json:"email,omitempty" pattern:"^.+$" example:"jane@post.example"`
	contactDetails
	ClientStatuses []string `json:"client_statuses,omitempty" enum:"clientDeleteProhibited,clientTransferProhibited,clientUpdateProhibited"`
	ordered
}

func updateContact(c *call, in *updateContactInput) (*Outcome, error) {
	if in.Addresses != nil && len(in.Addresses) == 0 {
		return nil, invalid("postal", "a contact needs an address")
	}
	update := &eppxml.ContactUpdate{ID: string(in.ID)}
	firstType := eppxml.PostalInt
	var atOldMailbox []*registry.Contact
	err := c.view(func(tx *store.ReadTx) error {
		contact, found := tx.Contact(in.ID)
		if !found {
			return notFound("contact", string(in.ID))
		}
		if own := history.PersonalDataOf(contact, history.SponsorLook(c.ordersFor)); own != nil && len(own.Addresses) > 0 {
			firstType = own.Addresses[0].Type
		}
		if c.isStaff() && in.Email != "" {
			atOldMailbox = person.AtOldMailbox(tx, contact, in.Email)
		}
		update.Add, update.Rem = changedStatuses(registry.KindContact, contact.Statuses, in.ClientStatuses)
		return c.own(tx, registry.KindContact, string(in.ID), &contact.Provenance)
	})
	if in.Addresses != nil || in.Email != "" || in.Phone != nil {
		update.Chg = &eppxml.ContactChg{Email: in.Email, Voice: in.voice(), PostalInfos: converted(in.Addresses, func(address postalAddress) eppxml.PostalInfoChg {
			p := address.element()
			return eppxml.PostalInfoChg{Type: cmp.Or(p.Type, firstType), Name: p.Name, Org: &p.Org, Addr: &p.Addr}
		})}
	}
	extensions := in.extensions("update")
	if err != nil || (update.Chg == nil && len(update.Add)+len(update.Rem)+len(extensions) == 0) {
		return unchanged(), err
	}
	outcome, err := c.order(in.ordered, update, extensions...)
	if err != nil {
		return nil, err
	}
	for _, other := range atOldMailbox {
		outcome.ContactsAtOldEmail = append(outcome.ContactsAtOldEmail, string(other.ID))
	}
	return outcome, nil
}

func deleteContact(c *call, in *struct {
	contactPath
	orderedByQuery
}) (*Outcome, error) {
	return c.orderForOwn(registry.KindContact, string(in.ID), ordered{in.Reason}, &eppxml.ContactDelete{ID: string(in.ID)})
}
