package console

import (
	"fmt"
	"slices"
	"strings"

	"cadastre/query/disclose"
	"cadastre/query/search"
	"cadastre/registry"
	"cadastre/store"
)

// contactColumns returns the columns that the console's list of contacts has in addition to those
// of the command line.
func contactColumns() []column {
	return []column{{Name: "domains", Label: "Domains"}, {Name: "country", Label: "Country"}, {Name: "verification", Label: "Verification"}}
}

func (req *request) contactCells(tx *store.ReadTx, id registry.ContactID) []cell {
	c, found := tx.Contact(id)
	if !found {
		return make([]cell, len(contactColumns()))
	}
	uses := search.UsesOf(tx, id, req.Registrar)
	domains := cell{Text: "none", Value: "0", Class: "soft"}
	if uses.Count > 0 {
		domains = cell{Text: counted(uses.Count, "name", "names"), Value: fmt.Sprint(uses.Count), URL: withQuery("/domains", "contact", string(id)), Class: "nw"}
	}
	if uses.HasMore {
		domains.Text, domains.Value = "at least "+domains.Text, "at least "+domains.Value
	}
	country := cell{Text: disclose.CountryOf(tx, c, disclose.Audience{Registrar: req.Registrar})}
	if country.Text == "" { // the contact's own page shows the country, and records that it was seen
		country = cell{Text: "not public", Class: "soft", Blank: true}
	}
	return []cell{domains, country, verificationCell(c.Checks)}
}

func verificationCell(checks registry.ContactChecks) cell {
	has := func(state registry.CheckState) bool {
		return slices.ContainsFunc(checks, func(c registry.ContactCheck) bool { return c.State == state })
	}
	switch {
	case has(registry.CheckFailed):
		return cell{Text: "Failed", Class: "st stop"}
	case has(registry.CheckRequested):
		return cell{Text: "Requested", Class: "st wait"}
	case has(registry.CheckVerified):
		var fields []string
		for _, c := range checks {
			if c.State == registry.CheckVerified {
				fields = append(fields, string(c.Field))
			}
		}
		return cell{Text: "Verified: " + strings.Join(fields, ", ")}
	default:
		return cell{Text: "Not verified", Class: "soft"}
	}
}

// usesCell returns a table cell that names the domains which use a contact, and links to the list
// of them.
func usesCell(id string, uses search.Uses) cell {
	if uses.Count == 0 {
		return cell{Text: "Used by no name", Class: "soft"}
	}
	c := cell{Text: "Used by " + strings.Join(uses.First, ", "), URL: withQuery("/domains", "contact", id), Class: "brk"}
	if uses.HasMore {
		c.Text += " and more"
	} else if more := uses.Count - len(uses.First); more > 0 {
		c.Text += " and " + formatCount(more) + " more"
	}
	return c
}
