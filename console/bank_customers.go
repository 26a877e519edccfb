package console

import (
	"fmt"
	"net/url"

	"cadastre/query/visible"
	"cadastre/registry"
)

// maxOfferedRequests bounds the links to the requests of the customers whom a text may mean.
const maxOfferedRequests = 20

// offerRequestsOf returns a plan with links to the open requests of the customers whom a text may mean.
// It returns nil if the text is a payer already: a reference, a domain name or the id of a registrar.
func (req *request) offerRequestsOf(text string) (p *plan, err error) {
	isPayer := false
	err = req.readVisible(func(v *visible.View) error {
		isPayer = v.IsPayer(text)
		return nil
	})
	if err != nil || isPayer {
		return nil, err
	}
	customers, err := req.findCustomers(text)
	if err != nil {
		return nil, err
	}
	p = &plan{Notes: []string{"Choose the request that the payment is for."}}
	err = req.readVisible(func(v *visible.View) (err error) {
		p.Links, err = req.linkToAssignments(v, customers)
		return err
	})
	if err == nil && len(p.Links) == 0 {
		err = invalid("request", "No customer with an open request is found by this. Give a reference or a domain name")
	}
	if len(p.Links) == maxOfferedRequests {
		p.Notes = append(p.Notes, "There may be more. Type more of the name, or the customer's number.")
	}
	return p, err
}

// linkToAssignments returns a link for each open request of the customers, and records the look at their names.
func (req *request) linkToAssignments(v *visible.View, customers map[uint64]bool) (links []link, err error) {
	requests, err := v.PaymentRequests(visible.RequestFilter{Keeps: func(p *registry.PaymentRequest) bool { return customers[p.CustomerNumber] }})
	if err != nil {
		return nil, err
	}
	var payers []visible.Who
	for _, request := range requests {
		r := v.DescribeRequest(request)
		address := addressWith("/billing/assign", url.Values{"key": req.values("key"), "request": {r.Reference}, "preview": {"1"}})
		links = append(links, link{Text: fmt.Sprintf("Customer %d: %s, %s %s due", r.Customer, itemsText(&r), r.Due, r.Currency), URL: address})
		payers = append(payers, v.WhoPays(r.Reference))
		if len(links) == maxOfferedRequests {
			break
		}
	}
	names, err := v.Names(payers, "preview of an assignment")
	for n, name := range names {
		if name != "" {
			links[n].Text = name + ". " + links[n].Text
		}
	}
	return links, err
}
