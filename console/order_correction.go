package console

import (
	"fmt"
	"strings"

	"cadastre/epp/eppxml"
	"cadastre/fsm/house"
	"cadastre/query/mailbox"
	"cadastre/query/person"
	"cadastre/registry"
)

// When staff change a contact, they correct the details of a customer, who may have several contacts.

const (
	correctionTitle    = "Correct details"
	correctionSubtitle = "The customer stays the same, with their money and invoices. " +
		"If a name goes to somebody else, choose “" + newHolderTitle + "” on its page instead."
	// maxCorrected bounds the contacts, and the names, that the preview of a correction looks at.
	maxCorrected = maxOrderNames
)

func (o *ordering) isCorrection() bool {
	return o.isStaff() && o.kind == registry.KindContact && o.verb == "update"
}

// correction is a change of one contact, together with the customer's other contacts that lack the
// new values.
type correction struct {
	*ordering
	mailbox.Correction
	// items begin with the contact of the form.
	items []*orderItem
	// isPartial is set if the customer has more contacts or names than the preview looks at
	// (maxCorrected).
	isPartial bool
	// mayBeSomebodyElse is set if the new details may be a buyer's.
	mayBeSomebodyElse bool
	// keepsCustomer is false while the feature level is too low for corrections.
	keepsCustomer bool
}

func (o *ordering) planCorrection(first *orderItem) (_ *plan, err error) {
	c := &correction{ordering: o, items: []*orderItem{first}}
	if first.problem != "" {
		return o.planOf(c.items, orderCost{}), nil
	}
	c.Correction = mailbox.Correction{Old: first.contact, Wanted: o.enteredContact(first.contact)}
	err = o.within(func() error {
		c.keepsCustomer = o.tx.FeatureLevel() >= registry.LevelOneCustomer
		c.mayBeSomebodyElse = c.MayBeSomebodyElse(o.tx)
		return c.addOtherContacts()
	})
	if err != nil {
		return nil, err
	}
	return c.plan()
}

func (c *correction) plan() (p *plan, err error) {
	err = c.within(func() error {
		p = c.preview()
		return nil
	})
	return p, err
}

func (c *correction) addOtherContacts() error {
	reader := c.visibleIn(c.tx).Reader()
	reader.Purpose = "preview of a correction"
	others := c.OtherContacts(c.tx)
	c.isPartial = len(others) >= maxCorrected-1
	for _, other := range others[:min(len(others), maxCorrected-1)] {
		next := c.Apply(other)
		i := &orderItem{name: string(other.ID), contact: other}
		i.body = &eppxml.ContactUpdate{ID: i.name, Chg: i.changeContact(next)}
		i.changeIdentity("update", other, next)
		if len(i.changes) == 0 {
			continue
		}
		if _, err := reader.Open(c.ctx, other.ID, registry.ViaStatus); err != nil {
			return err
		}
		c.items = append(c.items, i)
	}
	return nil
}

// hasTick reports whether staff can leave out the item at a place. The contact of the form has no
// tick if it is the only one, or if the ticks start empty.
func (c *correction) hasTick(place int) bool {
	return place > 0 || (len(c.items) > 1 && !c.mayBeSomebodyElse)
}

func (c *correction) preview() *plan {
	p := &plan{Button: "Change the details", Reason: routineReason, StartsUnticked: c.mayBeSomebodyElse, Do: c.send}
	from := c.sender(nil)
	from.IsCorrection = c.keepsCustomer
	p.Try = c.trialOf(p, from, c.items, c.plan)
	if len(possibleItems(c.items)) == 0 {
		p.Button = ""
	}
	for place, i := range c.items {
		rows := i.rows(!c.hasTick(place))
		if c.hasTick(place) {
			rows[0].Subject = "Contact " + person.WithNames(c.tx, i.contact.ID)
		}
		p.Rows = append(p.Rows, rows...)
	}
	for _, i := range possibleItems(c.items) {
		line := append([]string{"house", "update", "contact", i.name}, i.flags...)
		if c.keepsCustomer {
			line = append(line, "--correction")
		}
		if !i.hasNoLine {
			p.Lines = append(p.Lines, commandLine(line...))
		}
	}
	if others := c.contactsWithRights(); len(others) > 0 {
		p.Notes = append(p.Notes, "These contacts of the customer's names stay as they are, and keep their rights: "+
			strings.Join(others, "; ")+".")
	}
	c.addWarnings(p)
	return p
}

func (c *correction) addWarnings(p *plan) {
	hasNewMailbox := c.HasNewMailbox(c.tx)
	if others := c.contactsAtOldMailbox(); len(others) > 0 {
		p.Warnings = append(p.Warnings, "The old e-mail address keeps the rights of these contacts: "+
			strings.Join(others, "; ")+". If the mailbox is lost, correct them too.")
	}
	for _, r := range c.tx.PortalRequestsOf(c.tx.AddressKey(c.Old)) {
		isWaiting := r.Kind == registry.RequestApplication && r.State == registry.RequestWaiting
		if hasNewMailbox && isWaiting && !house.FollowsContact(c.tx, r, c.Old, c.Wanted) {
			p.Warnings = append(p.Warnings, fmt.Sprintf("The application %s would give %s to the old e-mail address. "+
				"If the mailbox is lost, refuse it under Applications, and register the name under Orders.", r.ID, r.Name))
		}
	}
	if c.mayBeSomebodyElse {
		p.Warnings = append(p.Warnings, "Both the name and the e-mail address change. Somebody else would get this "+
			"customer's names, money and invoices: for a buyer, cancel and choose “"+newHolderTitle+"”. "+
			"If it is the same person, tick their other contacts.")
	}
	rules := c.tx.ApprovalRules()
	if (c.HasNewName() || hasNewMailbox) && rules.Asks(registry.ApproveNames) && c.tx.ContactIsLinked(c.Old.ID) {
		p.Warnings = append(p.Warnings, "This takes a second person, for whom a correction cannot wait. Instead, choose “"+
			newHolderTitle+"” for each of their names, enter the new details, and then join the two customers.")
	}
	if c.isPartial {
		p.Warnings = append(p.Warnings, "Only "+formatCount(maxCorrected)+
			" contacts and names were looked at. Search for the old values afterwards.")
	}
	if !c.keepsCustomer {
		p.Warnings = append(p.Warnings, fmt.Sprintf("Below feature level %d, a contact whose name and e-mail address "+
			"have both changed becomes a new customer.", registry.LevelOneCustomer))
	}
}

func (c *correction) keysOfItems() map[string]bool {
	keys := map[string]bool{}
	for _, i := range c.items {
		keys[i.contact.ID.Key()] = true
	}
	return keys
}

// contactsWithRights lists the other contacts of the names whose registrant is one of the corrected
// contacts.
func (c *correction) contactsWithRights() (others []string) {
	isListed := c.keysOfItems()
	left := maxCorrected
	for _, i := range c.items {
		c.tx.EachContactUser(i.contact.ID, "", func(name registry.DomainName) bool {
			if d, found := c.tx.Domain(name); found && d.Registrant.Key() == i.contact.ID.Key() {
				for _, link := range d.Contacts {
					if !isListed[link.ID.Key()] {
						isListed[link.ID.Key()] = true
						others = append(others, person.WithNames(c.tx, link.ID))
					}
				}
			}
			left--
			return left > 0
		})
	}
	c.isPartial = c.isPartial || left <= 0
	return others
}

// contactsAtOldMailbox lists the contacts, such as another customer's, that keep the replaced
// e-mail address. Whoever has that mailbox can still act through them.
func (c *correction) contactsAtOldMailbox() (others []string) {
	isListed := c.keysOfItems()
	all := person.AtOldMailbox(c.tx, c.Old, c.Wanted.Email)
	for _, other := range all {
		if !isListed[other.ID.Key()] {
			others = append(others, person.WithNames(c.tx, other.ID))
		}
	}
	c.isPartial = c.isPartial || len(all) == person.MaxAtOldMailbox
	return others
}

// send sends the changes. It continues after a refusal, because a lock on one name must not leave
// the customer's other names with a lost mailbox.
func (c *correction) send() (*outcome, error) {
	if len(c.items) == 1 {
		if err := c.sendItem(0); err != nil {
			return nil, err
		}
		return &outcome{Message: "Changed " + c.items[0].name + "."}, nil
	}
	results := &table{Label: "Results", Columns: []column{{Label: "Contact"}, {Label: "Result"}}}
	changed := 0
	for place, i := range c.items {
		result := cell{Text: "Changed.", Class: "st"}
		if i.problem != "" {
			result = cell{Text: "Not changed. " + i.problem, Class: "st stop", IsMessage: true}
		} else if c.hasTick(place) && !c.isTicked(i.name) {
			result = cell{Text: "Left out.", Class: "soft"}
		} else if err := c.sendItem(place); err != nil {
			result = cell{Text: c.explain(err), Class: "st stop", IsMessage: true}
		} else {
			changed++
		}
		contact := cell{Text: i.name, URL: pathTo("contacts", i.name), Class: "m"}
		results.Rows = append(results.Rows, row{Cells: []cell{contact, result}})
	}
	return &outcome{Message: fmt.Sprintf("Changed %d of %d contacts", changed, len(c.items)), Results: results}, nil
}

func (c *correction) sendItem(place int) error {
	from := c.sender(c.requestID(uint64(place) + 1))
	from.IsCorrection = c.keepsCustomer
	if place > 0 {
		from.Seen = nil // Seen is the version of the first contact, which has just been replaced
	}
	_, err := c.exchangeFrom(from, c.items[place].body, c.items[place].extensions)
	return err
}
