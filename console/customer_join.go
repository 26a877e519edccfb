package console

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/query/invoice"
	"cadastre/query/visible"
)

const (
	joinPath      = customerPath + "/join"
	joinEqualPath = customerPath + "/equal"
	joinSubtitle  = "Do this only if they are the same person or company. It cannot be undone."
	// maxJoinsOffered limits the joins on one page to as many as somebody can compare in one
	// sitting.
	maxJoinsOffered = 50
)

func (req *request) joinForm(title string, plan func() (*plan, error), fields ...field) *change {
	back := paymentRequestsPath
	if into := req.value("into"); into != "" {
		back = withQuery(customerPath, "number", into)
	}
	h := head{Title: title, Subtitle: joinSubtitle, Crumbs: requestCrumbs()}
	return &change{Head: h, Back: back, Fields: fields, Plan: plan}
}

func joinCustomers(req *request) (*change, error) {
	return req.joinForm("Join two customers", req.planJoin,
		field{Name: "from", Label: "Customer", Kind: fieldNumber, Hint: "The customer's number.", Required: true},
		field{Name: "into", Label: "Is the same as customer", Kind: fieldNumber, Required: true}), nil
}

// joinEqualCustomers returns the form that joins equal customers, who have the same name and
// confirmed e-mail address. It offers the customers who equal the customer in "into" or, without
// that parameter, all who equal another customer.
func joinEqualCustomers(req *request) (*change, error) {
	return req.joinForm("Join equal customers", req.planEqualJoins), nil
}

func (req *request) customerIn(v *visible.View, name string) (*invoice.Customer, error) {
	c, err := v.Customer(req.number(name), "") // no customer has the number 0
	if err != nil {
		return nil, invalid(name, "There is no customer with the number “"+req.value(name)+"”")
	}
	return c, nil
}

func newJoinPlan() *plan {
	return &plan{
		Button: "Join them", Done: "The customers are joined.", Dangerous: true,
		Notes: []string{"The contacts, requests, invoices and money of the one go to the other."},
	}
}

func (req *request) addJoin(v *visible.View, p *plan, from, into uint64) error {
	join := &fsmpb.Command{Body: &fsmpb.Command_CustomerJoin{CustomerJoin: &fsmpb.CustomerJoin{From: from, Into: into}}}
	row, err := joinRow(v, join.GetCustomerJoin())
	p.Rows = append(p.Rows, row)
	p.Commands = append(p.Commands, join)
	p.Lines = append(p.Lines, req.reasoned("billing", "join", fmt.Sprint(from), fmt.Sprint(into)))
	return err
}

func joinRow(v *visible.View, c *fsmpb.CustomerJoin) (difference, error) {
	from, into := c.GetFrom(), c.GetInto()
	one, errFrom := v.CustomerToJoin(from)
	other, errInto := v.CustomerToJoin(into)
	after := fmt.Sprintf("Customer %d, with %s", into, cmp.Or(v.MoneyOfCustomer(from, into), "no money"))
	return difference{Subject: fmt.Sprintf("Join %d with %d", from, into), Before: one + "\n" + other, After: after}, cmp.Or(errFrom, errInto)
}

func (req *request) planJoin() (*plan, error) {
	p := newJoinPlan()
	return p, req.readVisible(func(v *visible.View) error {
		from, errFrom := req.customerIn(v, "from")
		into, errInto := req.customerIn(v, "into")
		if err := cmp.Or(errFrom, errInto); err != nil {
			return err
		}
		if !slices.Contains(into.Equal, from.Number) {
			p.Warnings = []string{"They differ in name, organisation or confirmed e-mail address."}
		}
		return req.addJoin(v, p, from.Number, into.Number)
	})
}

// offeredJoins returns the joins to offer. It maps the number of a customer to the number of the
// customer whom they would join.
func (req *request) offeredJoins(v *visible.View) (map[uint64]uint64, error) {
	if req.value("into") == "" {
		return v.EqualCustomers(maxJoinsOffered)
	}
	into, err := req.customerIn(v, "into")
	if err != nil {
		return nil, err
	}
	joins := map[uint64]uint64{}
	for _, from := range into.Equal[:min(len(into.Equal), maxJoinsOffered)] {
		joins[from] = into.Number
	}
	return joins, nil
}

func (req *request) planEqualJoins() (*plan, error) {
	p := newJoinPlan()
	p.StartsUnticked = true // a join cannot be undone
	commands := map[string]*fsmpb.Command{}
	p.Try = func() error { return req.tryRows(p, commands, func(int) {}) }
	err := req.readVisible(func(v *visible.View) error {
		joins, err := req.offeredJoins(v)
		if err != nil {
			return err
		}
		// The newest customers come first, so that no join targets a customer who has just been
		// joined to an older customer.
		for _, from := range slices.Backward(slices.Sorted(maps.Keys(joins))) {
			if err := req.addJoin(v, p, from, joins[from]); err != nil {
				return err
			}
			p.Rows[len(p.Rows)-1].Key = fmt.Sprint(from)
			commands[fmt.Sprint(from)] = p.Commands[len(p.Commands)-1]
		}
		return nil
	})
	if len(p.Rows) == 0 {
		return &plan{Notes: []string{"Nothing: no customers have the same name and confirmed e-mail address."}}, err
	}
	p.Notes = append(p.Notes, "Each pair has the same person, organisation and confirmed e-mail address.")
	if len(p.Rows) == maxJoinsOffered {
		p.Notes = append(p.Notes, "There may be more. Open this page again afterwards.")
	}
	p.Do = func() (*outcome, error) {
		p.Commands = slices.DeleteFunc(p.Commands, func(c *fsmpb.Command) bool {
			return !req.isTicked(fmt.Sprint(c.GetCustomerJoin().GetFrom()))
		})
		if len(p.Commands) == 0 {
			return nil, invalid("", "No customer is ticked")
		}
		return req.executeAll(p)
	}
	return p, err
}
