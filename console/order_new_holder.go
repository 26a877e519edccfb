package console

import (
	"slices"
	"strings"

	"cadastre/epp/orders"
	"cadastre/registry"
)

const newHolderTitle = "Give to a new holder"

// newHolderOrder returns the order that makes a new or a known contact replace the registrant and
// all other contacts of a domain.
func newHolderOrder() order {
	return order{
		kind: registry.KindDomain, verb: "give", title: newHolderTitle,
		subtitle: "Enter who is to hold the name. They take the place of the registrant and of all other contacts.",
		action:   "Hand over", done: "Handed over", line: "update", isEdit: true, isDangerous: true,
		fields:  func(o *ordering, _ *orderItem) []field { return o.holderFields() },
		compose: composeNewHolder,
	}
}

func composeNewHolder(o *ordering, i *orderItem) error {
	if err := o.enteredHolder(); err != nil {
		return err
	}
	holder := o.holder.Value
	if registry.ContactID(holder).Key() == i.domain.Registrant.Key() {
		return invalid("registrant", "They hold the name already")
	}
	roles := slices.Clone(i.tld.Policy.RequiredContacts)
	for _, link := range i.domain.Contacts {
		roles = append(roles, string(link.Role))
	}
	slices.Sort(roles)
	want := orders.PartsOf(i.domain)
	want[orders.Contacts] = nil
	for _, role := range slices.Compact(roles) {
		if role != "registrant" {
			want[orders.Contacts] = append(want[orders.Contacts], role+":"+holder)
		}
	}
	o.composeUpdate(i, want, holder)
	o.showHolder(i)
	if o.newContact != nil {
		i.changes = append(i.changes, o.newContact.changes...)
	}
	o.notes = append(o.notes, "The transfer code ends. The name servers stay as they are.")
	if o.registrar.House {
		o.notes = append(o.notes, "The former holder keeps their other names, money and invoices.")
	}
	return o.noteFormerCustomer(i.domain)
}

// noteFormerCustomer adds notes to the preview if the domain is billed to a direct customer. They
// say which customer loses the name, and what becomes of the open payment request for it.
func (o *ordering) noteFormerCustomer(d *registry.Domain) error {
	v := o.visibleIn(o.tx)
	number, open := v.CustomerOfName(d)
	if number == 0 {
		return nil
	}
	customer, err := v.Customer(number, "")
	if err != nil {
		return err
	}
	who, err := v.WhoIs(customer, "preview of a handover")
	if who != "" {
		o.notes = slices.Insert(o.notes, 0, "The name is taken from "+who+".")
	}
	if open != nil {
		o.notes = append(o.notes, "The name leaves the request "+open.Reference+", and the new holder has to pay for it. "+
			"A payment with that reference stays the former holder's.")
	}
	return err
}

// replacedContacts returns the preview row for the contacts that a new holder replaces although the
// order did not ask for it. The contacts are given as role:id. It returns nil if all of them are
// the new holder already.
func replacedContacts(contacts []string, holder string) []difference {
	contacts = slices.DeleteFunc(contacts, func(c string) bool { return strings.HasSuffix(c, ":"+holder) })
	if len(contacts) == 0 {
		return nil
	}
	return []difference{{Subject: "Contacts that lose their rights", Before: strings.Join(contacts, ", "), After: holder}}
}
