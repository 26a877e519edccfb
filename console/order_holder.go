package console

import (
	"fmt"
	"slices"
	"strings"

	"cadastre/query/history"
	"cadastre/query/search"
	"cadastre/query/visible"
	"cadastre/registry"
)

// This file lets an order pick a returning customer, instead of having their details typed again.

// maxHolderChoices is the most contacts that are offered. Each is recorded as seen.
const maxHolderChoices = 20

// holderChoice is the registrar's contacts that fit the form's field "registrant".
type holderChoice struct {
	options []option
	hasMore bool
	// err is set if the look at them could not be recorded, or if only an applicant fits.
	err error
}

// knownHolderFields returns the field that finds a known holder and, if several fit, the choice among them.
func (o *ordering) knownHolderFields() []field {
	fields := []field{{
		Name: "registrant", Label: "Returning customer",
		Hint: "Their name, e-mail address, customer number, contact id or one of their domains. For a new customer, leave this empty and fill in what follows.",
	}}
	o.holders = o.findHolders(o.value("registrant"))
	if len(o.holders.options) > 1 {
		picked := field{Name: "picked", Label: "Which of them?", Kind: fieldSelect, Options: append([]option{{Label: "Choose"}}, o.holders.options...)}
		if o.holders.hasMore {
			picked.Hint = "There are more. Add the town or the first name above."
		}
		fields = append(fields, picked)
	}
	return fields
}

// contactsFitting returns the ids of the contacts that a text may mean. Those of other registrars
// are among them.
func (o *ordering) contactsFitting(typed string) (ids []registry.ContactID, hasMore bool) {
	v, text := o.visibleIn(o.tx), search.Pasted(typed)
	if c, found := o.tx.Contact(registry.ContactID(text)); found && c.Sponsor == o.registrar.ID {
		ids = append(ids, c.ID)
	}
	if d, found := o.tx.Domain(storedName(text)); found && d.Sponsor == o.registrar.ID && o.seesTLD(d.TLD) {
		return append(ids, d.Registrant), false
	}
	if c, err := v.Customer(customerNumberIn(v, text), ""); err == nil {
		return append(ids, asContactIDs(c.Contacts)...), false
	}
	if (o.isStaff() && !v.SeesCustomers()) || (len(ids) > 0 && isMoreThanAWord(text)) {
		return ids, false
	}
	found, next := search.Contacts(o.ctx, o.tx, o.registrar.ID, text, "", maxHolderChoices)
	return append(ids, found...), next != ""
}

func asContactIDs(texts []string) (ids []registry.ContactID) {
	for _, text := range texts {
		ids = append(ids, registry.ContactID(text))
	}
	return ids
}

func (o *ordering) findHolders(typed string) (choice holderChoice) {
	if typed == "" {
		return choice
	}
	v := o.visibleIn(o.tx)
	ids, hasMore := o.contactsFitting(typed)
	var contacts []*registry.Contact
	var all []visible.Who
	for _, id := range ids {
		c, found := o.tx.Contact(id)
		if found && c.Sponsor == o.registrar.ID && len(contacts) < maxHolderChoices && !slices.ContainsFunc(contacts, o.visibleIn(o.tx).IsTwinOf(c)) {
			contacts, all = append(contacts, c), append(all, v.WhoHas(c))
		}
	}
	names, err := v.Names(all, "choice of a registrant")
	for i, name := range names {
		c := contacts[i]
		if !o.isStaff() {
			name = history.NameAndTown(c, history.SponsorLook(o.Registrar))
		}
		choice.options = append(choice.options, option{string(c.ID), o.holderText(c, name)})
	}
	if err == nil && len(names) == 0 {
		err = refuseApplicant(v, search.Pasted(typed))
	}
	choice.hasMore, choice.err = hasMore, err
	return choice
}

// refuseApplicant explains why somebody whom the text means cannot be picked yet. It returns nil if
// the text means no applicant.
func refuseApplicant(v *visible.View, text string) error {
	numbers := v.CustomersAsked("", search.Matcher(text))
	if len(numbers) == 0 {
		return nil
	}
	names, err := v.Names([]visible.Who{v.WhoIsCustomer(numbers[0])}, "choice of a registrant")
	if err != nil {
		return err
	}
	return invalid("registrant", fmt.Sprintf("Customer %d, “%s”, has applied on the site, and can be picked once that is paid. "+
		"Book the payment first, or leave this empty and enter a new customer", numbers[0], names[0]))
}

// holderText returns "Jane Doe, Ghent (jane-1, customer 7, with 4.90 EUR of credit)", or as much of
// that as the viewer may see.
func (o *ordering) holderText(c *registry.Contact, name string) string {
	if name == "" {
		return string(c.ID)
	}
	about := string(c.ID)
	if number := o.tx.CustomerOf(c.ID); number != 0 && o.isStaff() {
		about += fmt.Sprint(", customer ", number)
		if has := o.visibleIn(o.tx).MoneyOfCustomer(number); has != "" {
			about += ", with " + has
		}
	}
	return name + " (" + about + ")"
}

// enteredHolder sets o.holder to the returning customer or, after composing their contact, to the new one.
func (o *ordering) enteredHolder() error {
	fields := o.newCustomerFields()
	if o.value("registrant") == "" {
		if _, err := o.readFields(o.filled(fields)); err != nil {
			return err
		}
		o.newContact = &orderItem{name: o.value("new_id")}
		o.holder = option{Value: o.newContact.name, Label: o.newContact.name}
		if err := composeNewContact(o, o.newContact); err != nil {
			return err
		}
		return o.noteSimilarCustomers()
	}
	options := o.holders.options
	at := slices.IndexFunc(options, func(choice option) bool { return len(options) == 1 || choice.Value == o.value("picked") })
	switch {
	case o.hasEntered(fields):
		return invalid("registrant", "Give either a new registrant or a returning customer")
	case o.holders.err != nil:
		return o.holders.err
	case len(options) == 0:
		return invalid("registrant", "No customer fits. Try a part of the name, or leave this empty and enter them as a new one")
	case at < 0:
		return invalid("picked", "Several fit. Choose one")
	}
	o.holder = options[at]
	return nil
}

func (o *ordering) hasEntered(fields []field) bool {
	return slices.ContainsFunc(fields, func(f field) bool { return o.value(f.Name) != "" })
}

// holderFields returns the fields for a returning and for a new customer, of which one part stays empty.
func (o *ordering) holderFields() []field {
	customer := o.newCustomerFields()
	for n := range customer {
		if f := &customer[n]; f.Required {
			f.Required, f.Hint = false, strings.TrimSpace("Required for a new customer. "+f.Hint)
		}
		if f := &customer[n]; f.Name == "email" && o.isStaff() {
			f.Hint += " For somebody without one, enter a mailbox of your desk, and pass the mail on."
		}
	}
	return slices.Concat(o.knownHolderFields(), customer, []field{newContactIDField()})
}

// showHolder names the returning customer in the item's row about the registrant.
func (o *ordering) showHolder(i *orderItem) {
	for n, d := range i.changes {
		if d.Subject == "Registrant" && d.After == o.holder.Value {
			i.changes[n].After = o.holder.Label
		}
	}
}
