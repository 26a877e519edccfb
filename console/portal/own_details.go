package portal

import (
	"errors"
	"slices"
	"strings"

	"cadastre/epp/eppxml"
	"cadastre/fsm/fsmpb"
	"cadastre/query/mailbox"
	"cadastre/registry"
)

// detailsFields returns the fields for a customer's postal address and telephone number, with those required that
// the TLDs of their names require. It fails if the site cannot edit the contact in the URL path.
func (v *visit) detailsFields(m mailbox.View, who *mailbox.Customer) ([]field, error) {
	if !m.IsEditable(v.contact) {
		return nil, v.notFound()
	}
	var required []string
	for _, tld := range m.TLDsHeld(who) {
		required = append(required, tld.Policy.RequiredFields...)
	}
	return v.addressFields(who.Main, required), nil
}

func showDetails(v *visit) (*page, error) {
	s := section{Text: v.texts("details.about"), Form: &form{Button: v.text("site.save")}}
	err := v.viewCustomer(func(m mailbox.View, who *mailbox.Customer) (err error) {
		free := who.Those(m.IsChangeable)
		locked := who.Those(func(c *registry.Contact) bool { return !m.IsChangeable(c) })
		s.Facts = facts(v.fact("data.names", strings.Join(v.namesUsing(m, free...), ", ")))
		if names := v.namesUsing(m, locked...); len(names) > 0 {
			s.Warning = v.text("details.locked", "names", strings.Join(names, ", "))
		}
		s.Form.Fields, err = v.detailsFields(m, who)
		s.Form.Fields = append(s.Form.Fields, v.keepFields(m, who)...)
		return err
	})
	if err != nil {
		return nil, err
	}
	return v.dataPage("details.title", s)
}

// keepFields returns a box for each different address of a customer, with which its names keep it.
// Two people with one name and one mailbox are one customer, and this is how they stay apart.
func (v *visit) keepFields(m mailbox.View, who *mailbox.Customer) (fields []field) {
	for _, group := range who.Group(hasSameDetails) {
		group = slices.DeleteFunc(group, func(c *registry.Contact) bool { return !m.IsChangeable(c) })
		if names := v.namesUsing(m, group...); len(names) > 0 {
			label := v.text("details.keep", "names", strings.Join(names, ", "), "details", strings.Join(v.detailsLines(group[0]), ", "))
			fields = append(fields, field{Name: keepFieldOf(group[0]), Type: "checkbox", Value: "yes", Label: label})
		}
	}
	if len(fields) < 2 {
		return nil
	}
	return fields
}

func keepFieldOf(c *registry.Contact) string { return "keep-" + c.ID.Key() }

// contactsToChange returns the customer's editable contacts, without those whose box says to keep their details.
func (v *visit) contactsToChange(m mailbox.View, who *mailbox.Customer) []*registry.Contact {
	kept := who.Those(func(c *registry.Contact) bool { return v.value(keepFieldOf(c)) != "" })
	return who.Those(func(c *registry.Contact) bool {
		return m.IsEditable(c) && !slices.ContainsFunc(kept, func(k *registry.Contact) bool { return hasSameDetails(c, k) })
	})
}

// changeDetails gives all contacts of a customer that are neither locked nor kept a new postal address and telephone
// number. It changes neither the name, since another name means another holder, nor the e-mail address, since that
// is what the visitor logs in with. The page that follows names what has kept the old details.
func changeDetails(v *visit) error {
	var steps []step
	var isAnyDone bool
	err := v.viewCustomer(func(m mailbox.View, who *mailbox.Customer) error {
		fields, err := v.detailsFields(m, who)
		if err != nil {
			return err
		}
		v.contact = who.Main // whose telephone number the form has shown
		postal, voice, err := v.parsePerson(fields)
		contacts := v.contactsToChange(m, who)
		if len(contacts) == 0 {
			return v.invalid("", "details.all_kept")
		}
		for _, c := range contacts {
			change := detailsChange(c, &postal, voice)
			if change == nil {
				isAnyDone = true
				continue
			}
			s := step{Body: &eppxml.ContactUpdate{ID: string(c.ID), Chg: change}, Contact: c}
			if names := v.namesUsing(m, c); len(names) > 0 {
				s.Saved = v.text("details.saved", "names", strings.Join(names, ", "))
			}
			steps = append(steps, s)
		}
		return err
	})
	if err != nil {
		return err
	}
	if steps = slices.DeleteFunc(steps, v.isLockedOut); len(steps) == 0 && !isAnyDone {
		return registry.CodeStatusProhibits
	}
	return v.orderAll(steps...)
}

// isLockedOut reports whether a lock or a pending change would stop the step.
func (v *visit) isLockedOut(s step) bool {
	order, err := v.orderOf(s)
	if err == nil {
		err = v.try([]*Order{order})
	}
	return errors.Is(err, registry.CodeStatusProhibits) || errors.Is(err, registry.CodePendingTransfer)
}

func answerDetails(_ *visit, result *fsmpb.Result) (*page, error) {
	if isPending(result) {
		return seeOther("/data?done=pending"), nil
	}
	return seeOther("/data?done=saved"), nil
}

// detailsChange returns what gives the contact the address and the telephone number, or nil if it has them.
func detailsChange(c *registry.Contact, postal *eppxml.PostalInfo, voice string) *eppxml.ContactChg {
	old, a := &c.Postal[0], &postal.Addr
	typed := registry.PostalInfo{Street: a.Street, City: a.City, StateProvince: a.SP, PostalCode: a.PC, CountryCode: a.CC}
	if mailbox.IsSameAddress(*old, typed) && voice == c.Voice.Number {
		return nil
	}
	change := &eppxml.ContactChg{PostalInfos: []eppxml.PostalInfoChg{{Type: old.Type, Addr: a}}}
	if old.Type == eppxml.PostalInt && postal.Type != old.Type {
		// The second, empty entry removes the old form of the address.
		change.PostalInfos = []eppxml.PostalInfoChg{{Type: postal.Type, Name: old.Name, Org: &old.Organization, Addr: a}, {Type: old.Type}}
	}
	if voice != c.Voice.Number {
		change.Voice = &eppxml.Phone{Number: voice}
	}
	return change
}
