package console

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"cadastre/query/visible"
)

const customersPath = "/customers"

func listCustomers(req *request) (*list, error) {
	l := &list{
		Head: head{
			Title: "Customers", Subtitle: "Those who buy from the registry itself, the newest first. It is recorded whose names you see.",
			Actions: []link{{Text: "Payment requests", URL: paymentRequestsPath}, {Text: "Join equal customers", URL: joinEqualPath}},
		},
		Filters:     []field{{Name: "q", Label: "Name, address, domain, number, invoice or reference"}},
		NewestFirst: true, Empty: "There is no " + req.such() + "customer.",
		Columns: []column{
			{Label: "Customer"}, {Name: "number", Label: "Number", Right: true}, {Name: "names", Label: "Domains"}, {Name: "money", Label: "Account"}, {Label: "To do"},
		},
	}
	l.Each = func(after string, yield func(row) bool) error {
		before, err := numberCursor(after, math.MaxInt64)
		if err != nil {
			return err
		}
		fitting, err := req.findCustomers(req.value("q"))
		if err != nil {
			return err
		}
		return req.readVisible(func(v *visible.View) error {
			numbers := v.CustomerNumbers(before)
			if req.value("q") != "" {
				found := slices.Sorted(maps.Keys(fitting))
				slices.Reverse(found)
				numbers = slices.Values(found)
			}
			for number := range numbers {
				if number < before && !yield(req.customerRow(v, number)) {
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

func (req *request) customerRow(v *visible.View, number uint64) row {
	const maxListed = 3
	names := v.SampleOfCustomer(number, maxListed+1)
	var register []link
	if contact := v.MainContact(number); contact != "" {
		register = req.allowed([]link{registrationFor(string(contact))})
	}
	domains := strings.Join(asTexts(names[:min(len(names), maxListed)]), ", ")
	if len(names) > maxListed {
		domains += " and more"
	}
	return row{Cursor: fmt.Sprint(number), Cells: []cell{
		customerCell(number), {Text: fmt.Sprint(number)}, {Text: domains}, {Text: upperFirst(v.MoneyOfCustomer(number))}, {Links: register},
	}}
}

func customerCell(number uint64) cell {
	return cell{
		Text: fmt.Sprint("Customer ", number), URL: customerAddress(number),
		Customer: func(v *visible.View) visible.Who { return v.WhoIsCustomer(number) },
	}
}

// registrationFor links to the form that registers a further name for a contact.
func registrationFor(contact string) link {
	return link{Text: "Register a name", URL: withQuery(customerOrderPath, "registrant", contact)}
}
