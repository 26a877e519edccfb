package store

import (
	"bytes"
	"slices"

	"cadastre/registry"
)

// tableCodeMaker finds the transfer codes that staff and the people of registrars have made.
const tableCodeMaker table = 0xa7 // the person's registrar or "", the person's name, kind and key of the object

const (
	// TaskCodesOfPerson ends the transfer codes that a person made.
	TaskCodesOfPerson TaskKind = 231
	// TaskSecretsOfContact ends what the former owner of a contact could use on the contact's names.
	TaskSecretsOfContact TaskKind = 232
	// TaskRestoredCodes ends the transfer codes of a registrar's names after a restore.
	TaskRestoredCodes TaskKind = 233
	// TaskFormerRoles replaces the other contacts of the names whose registrant has become somebody else.
	TaskFormerRoles TaskKind = 234
)

// CodeMaker is somebody who has made transfer codes. Registrar is empty for staff.
type CodeMaker struct {
	Registrar registry.RegistrarID
	Name      string
}

func (m CodeMaker) prefix() key { return tableCodeMaker.key().str(string(m.Registrar)).str(m.Name) }

// appendCodeKey adds the index row of an object's transfer code, if it has one.
func appendCodeKey(keys []key, code *registry.AuthInfo, sponsor registry.RegistrarID, kind registry.ObjectKind, object string) []key {
	maker := CodeMaker{Registrar: sponsor, Name: code.MadeBy.Person}
	if code.MadeBy.Staff != "" {
		maker = CodeMaker{Name: code.MadeBy.Staff}
	}
	if maker.Name == "" || len(code.Hash) == 0 {
		return keys
	}
	return append(keys, append(maker.prefix(), byte(kind)).tail(object))
}

func contactCodeKeys(c *registry.Contact) []key {
	if c == nil {
		return nil
	}
	return appendCodeKey(nil, &c.AuthInfo, c.Sponsor, registry.KindContact, c.ID.Key())
}

func objectOfCodeRow(rest []byte) (registry.ObjectKind, string) {
	if rest = afterSeparator(afterSeparator(rest)); len(rest) > 0 {
		return registry.ObjectKind(rest[0]), string(rest[1:])
	}
	return registry.KindDomain, ""
}

// CodeMakers returns everybody with a transfer code that has not been ended or replaced. It reads one
// row for each of them.
func (tx *ReadTx) CodeMakers() (makers []CodeMaker) {
	for start := tableCodeMaker.key(); start != nil; {
		var next key
		tx.scan(tableCodeMaker.key(), start, func(rest, _ []byte) bool {
			registrar, rest, _ := bytes.Cut(rest, []byte{separator})
			name, _, _ := bytes.Cut(rest, []byte{separator})
			maker := CodeMaker{Registrar: registry.RegistrarID(registrar), Name: string(name)}
			makers, next = append(makers, maker), prefixEnd(maker.prefix())
			return false
		})
		start = next
	}
	return makers
}

// CodesMadeBy returns up to limit domains and contacts whose transfer code the person made.
func (tx *ReadTx) CodesMadeBy(maker CodeMaker, limit int) (objects []registry.ObjectLink) {
	tx.scan(maker.prefix(), nil, func(rest, _ []byte) bool {
		objects = append(objects, registry.ObjectLink{Kind: registry.ObjectKind(rest[0]), ID: string(rest[1:])})
		return len(objects) < limit
	})
	return objects
}

// ContactsWithCode returns the contacts of a domain that belong to its registrar and have a
// transfer code. Such a code is valid for the domain as well. The code may have expired.
func (tx *ReadTx) ContactsWithCode(d *registry.Domain) (contacts []*registry.Contact) {
	ids := []registry.ContactID{d.Registrant}
	for _, link := range d.Contacts {
		ids = append(ids, link.ID)
	}
	for _, id := range ids {
		c, found := tx.Contact(id)
		isNew := found && !slices.ContainsFunc(contacts, func(other *registry.Contact) bool { return other.ROID == c.ROID })
		if isNew && c.Sponsor == d.Sponsor && len(c.AuthInfo.Hash) > 0 {
			contacts = append(contacts, c)
		}
	}
	return contacts
}

// HandoversBy returns the offers of names that the contact has made. It reads all open offers.
func (tx *ReadTx) HandoversBy(id registry.ContactID) (offers []*registry.PortalRequest) {
	tx.eachPortalRequest(portalIndex(requestsByName), func(r *registry.PortalRequest) bool {
		if r.Contact.Key() == id.Key() {
			offers = append(offers, r)
		}
		return true
	})
	return offers
}
