package visible

import (
	"strings"

	"cadastre/fsm/core"
	"cadastre/fsm/house"
	"cadastre/registry"
)

// These bounds keep the list short enough for a person to go through.
const (
	maxUnconfirmed      = 100
	maxUnconfirmedNames = 10
)

// UnconfirmedContact is a contact that a transfer has brought to the house registrar, and whose e-mail
// address staff have yet to confirm.
type UnconfirmedContact struct {
	Contact *registry.Contact
	// Names are the first domains that use the contact.
	Names        []string
	HasMoreNames bool
}

// NamesText returns the names as a list for people.
func (c *UnconfirmedContact) NamesText() string {
	text := strings.Join(c.Names, ", ")
	if c.HasMoreNames {
		return text + " and more"
	}
	return text
}

// UnconfirmedLike returns the unconfirmed contacts that have the holder and the e-mail address of a
// contact, and that the viewer may confirm. hasMore is set if the list is cut off.
func (v *View) UnconfirmedLike(id registry.ContactID) (others []UnconfirmedContact, hasMore bool) {
	isWithin := func(id registry.ContactID) bool {
		_, isAll := core.ContactReach(v.tx, id, v.person.TLDs)
		return isAll
	}
	c, found := v.tx.Contact(id)
	if !found || !v.isStaff() || (!v.seesAllTLDs() && !isWithin(id)) {
		return nil, false
	}
	house.EachUnconfirmedLike(v.tx, c, func(other *registry.Contact) bool {
		users := v.tx.ContactUsers(other.ID, maxUnconfirmedNames+1)
		if len(users) == 0 || (!v.seesAllTLDs() && !isWithin(other.ID)) {
			return true
		}
		if len(others) == maxUnconfirmed {
			hasMore = true
			return false
		}
		listed := UnconfirmedContact{Contact: other, HasMoreNames: len(users) > maxUnconfirmedNames}
		for _, name := range users[:min(len(users), maxUnconfirmedNames)] {
			listed.Names = append(listed.Names, string(name))
		}
		others = append(others, listed)
		return true
	})
	return others, hasMore
}
