package console

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"cadastre/query/search"
	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/store"
)

const (
	customersPath = "/customers"
	// maxFoundContacts limits the contacts whose customers a filter by name finds.
	maxFoundContacts = 2000
)

// customersFitting returns the customers that a filter means: by their number, a contact's id, a
// domain name of theirs or, if the viewer may see that, by their name or address.
func (req *request) customersFitting(tx *store.ReadTx, typed string) map[uint64]bool {
	v, text := req.visibleIn(tx), search.Pasted(typed)
	found := map[uint64]bool{tx.CustomerOf(registry.ContactID(text)): true}
	if c, err := v.Customer(numberOf("customer", text), ""); err == nil {
		found[c.Number] = true
	}
	if d, exists := tx.Domain(storedName(text)); exists {
		found[tx.CustomerOf(d.Registrant)] = true
	}
	if v.SeesCustomers() && req.house != "" {
		ids, _ := search.Contacts(req.ctx, tx, req.house, text, "", maxFoundContacts)
		for _, id := range ids {
			found[tx.CustomerOf(id)] = true
		}
	}
	delete(found, 0)
	return found
}

func listCustomers(req *request) (*list, error) {
	l := &list{
		Head: head{
			Title: "Customers", Subtitle: "Those who buy from the registry itself, the newest first. It is recorded whose names you see.",
			Actions: []link{{Text: "Payment requests", URL: paymentRequestsPath}, {Text: "Join equal customers", URL: joinEqualPath}},
		},
		Filters: []field{{Name: "q", Label: "Name, address, number or domain"}}, NewestFirst: true, Empty: "There is no " + req.such() + "customer.",
		Columns: []column{
			{Label: "Customer"}, {Name: "number", Label: "Number", Right: true}, {Name: "names", Label: "Domains"}, {Name: "money", Label: "Account"}, {Label: "To do"},
		},
	}
	l.Each = func(after string, yield func(row) bool) error {
		before, err := numberCursor(after, math.MaxInt64)
		if err != nil {
			return err
		}
		return req.view(func(tx *store.ReadTx) error {
			numbers := req.visibleIn(tx).CustomerNumbers(before)
			if q := req.value("q"); q != "" {
				found := slices.Sorted(maps.Keys(req.customersFitting(tx, q)))
				slices.Reverse(found)
				numbers = slices.Values(found)
			}
			for number := range numbers {
				if number < before && !yield(req.customerRow(tx, number)) {
					break
				}
			}
			return req.ctx.Err()
		})
	}
	return l, req.readVisible(func(v *visible.View) error {
		if !v.SeesCustomers() {
			l.Head.Subtitle = "Those who buy from the registry itself, the newest first. Their names need the role support or finance."
		}
		return nil
	})
}

func (req *request) customerRow(tx *store.ReadTx, number uint64) row {
	const maxListed = 3
	v := req.visibleIn(tx)
	var names []string
	var register []link
	links := tx.CustomerLinks(number, maxListed+1)
	for _, l := range links {
		names = append(names, asTexts(tx.ContactUsers(l.Contact, maxListed+1))...)
	}
	if len(links) > 0 {
		register = req.allowed([]link{registrationFor(string(links[0].Contact))})
	}
	slices.Sort(names)
	names = slices.Compact(names)
	domains := strings.Join(names[:min(len(names), maxListed)], ", ")
	if len(names) > maxListed {
		domains += " and more"
	}
	return row{Cursor: fmt.Sprint(number), Cells: []cell{
		{Text: fmt.Sprint("Customer ", number), URL: customerAddress(number), Customer: v.WhoIsCustomer(number)}, {Text: fmt.Sprint(number)},
		{Text: domains}, {Text: upperFirst(v.MoneyOfCustomer(number))}, {Links: register},
	}}
}

// registrationFor links to the form that registers a further name for a contact.
func registrationFor(contact string) link {
	return link{Text: "Register a name", URL: withQuery(customerOrderPath, "registrant", contact)}
}
