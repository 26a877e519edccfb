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
		return err
	})
	return v.dataPage("details.title", s), err
}

// changeDetails gives all contacts of a customer that are not locked a new postal address and telephone number. It
// changes neither the name, since another name means another holder, nor the e-mail address, since that is what
// the visitor logs in with. The page that follows names what has kept the old details.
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
		for _, c := range who.Those(m.IsEditable) {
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
	if isSameAddress(*old, typed) && voice == c.Voice.Number {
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
