package mail

import (
	"slices"
	"strings"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

// describeDetails describes the notice that shows a holder their present data. It leaves out the
// identity number, which only the site shows.
func describeDetails(s *Sender, tx *store.ReadTx, n *registry.Notice) (Item, bool) {
	c, found := tx.AddresseeOf(n)
	tld, hasTLD := tx.TLDOf(registry.DomainName(n.Subject))
	if !found || c.HasUnconfirmedEmail || core.HasWrongEmail(tx, c) || !hasTLD || !tld.Policy.PortalYearlyReminder {
		return Item{}, false
	}
	var lines []string
	for _, p := range c.Postal {
		lines = slices.Concat(lines, []string{p.Name, p.Organization}, p.Street,
			[]string{strings.TrimSpace(p.PostalCode + " " + p.City), p.StateProvince, p.CountryCode})
	}
	lines = append(lines, strings.Replace(c.Voice.Number, ".", " ", 1), c.Email, c.AdditionalEmail.Address)
	item := Item{Name: n.Subject, Lines: slices.DeleteFunc(lines, func(line string) bool { return line == "" }), tldLanguage: tld.Policy.MailLanguage}
	item.Link = s.sitePage("data")
	return item, true
}
