package console

import (
	"fmt"
	"slices"
	"strings"

	"cadastre/epp/eppxml"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/house"
	"cadastre/registry"
	"cadastre/registry/money"
)

// This file handles the orders Register, Renew and Restore when staff give them in a TLD that bills
// its direct customers. Such an order either creates a payment request or is carried out as a gift.

const giftChoice = "gift"

func (o *ordering) isSale() bool {
	return o.isStaff() && (o.fee == eppxml.FeeCreate || o.fee == eppxml.FeeRenew || o.fee == eppxml.FeeRestore)
}

func (o *ordering) saleFields() []field {
	isBilling := func(tld *registry.TLD) bool {
		return slices.Contains(o.registrar.TLDs, tld.Name) && core.BillsCustomers(o.tx, tld)
	}
	if !o.isSale() || !slices.ContainsFunc(o.tx.TLDs(), isBilling) {
		return nil
	}
	return []field{{Name: "payment", Label: "Payment", Kind: fieldSelect, Options: []option{
		{"", "Ask the customer to pay; it is done once they have paid"}, {giftChoice, "A gift: do it now, without payment or invoice"},
	}}}
}

// holderOf returns who would have to pay for an item.
func (o *ordering) holderOf(i *orderItem) string {
	switch {
	case o.fee != eppxml.FeeCreate:
		return string(i.domain.Registrant)
	case o.holder.Value != "":
		return o.holder.Value
	default:
		return o.value("registrant")
	}
}

// planSale marks the items that a direct customer has to pay for, and returns the plan that asks
// for their payment. It returns nil if there are no such items, or if staff chose to make a gift of
// them.
func (o *ordering) planSale(items []*orderItem) (p *plan, err error) {
	if !o.isSale() {
		return nil, nil
	}
	err = o.within(func() error {
		for _, i := range possibleItems(items) {
			i.isBilled = core.IsBilledDirectly(o.tx, i.tld, &registry.Domain{
				Name: registry.DomainName(i.name), Registrant: registry.ContactID(o.holderOf(i)), Provenance: registry.Provenance{Sponsor: o.registrar.ID},
			})
		}
		if o.entry("payment") == giftChoice || !slices.ContainsFunc(items, func(i *orderItem) bool { return i.isBilled }) {
			return nil
		}
		for _, f := range o.own {
			if slices.Contains(laterFields(), f.Name) && o.value(f.Name) != "" {
				return invalid(f.Name, "A payment request has only the name and its registrant. Leave “"+f.Label+"” empty, and add that once the name is paid")
			}
		}
		p, err = o.planRequests(items)
		return err
	})
	return p, err
}

// laterFields returns the names of the registration form's fields that a payment request cannot
// carry.
func laterFields() []string {
	names := []string{"phase", "table", "token"}
	for _, f := range domainPartFields("", &registry.Domain{}) {
		names = append(names, f.Name)
	}
	return names
}

// planRequests returns the plan that creates payment requests for the items. Items with the same
// holder and currency share a request, up to house.MaxRequestItems names each.
func (o *ordering) planRequests(items []*orderItem) (*plan, error) {
	p := &plan{
		NoReason: true, Next: paymentRequestsPath,
		Notes: append(o.listNotes,
			"The customer is mailed a payment request. Once they have paid, this is done and they get an invoice. If their credit covers it, that happens at once."),
	}
	var requests []*fsmpb.BillingRequest
	mayAsk := o.may(paymentRequestsPath + "/new")
	// The price of a name that is registered may be that of an open request, so it comes from a trial.
	isTried := mayAsk && o.fee != eppxml.FeeCreate
	filling := map[[2]string]*fsmpb.BillingRequest{}
	for _, i := range items {
		price := o.retailPrice(i)
		if i.problem != "" {
			p.Rows = append(p.Rows, i.rows(false)...)
			continue
		}
		payer := [2]string{registry.ContactID(o.holderOf(i)).Key(), i.tld.Policy.Currency}
		if r := filling[payer]; r == nil || len(r.GetNames()) == house.MaxRequestItems {
			filling[payer] = (&fsmpb.BillingRequest{Years: o.years})
			if o.fee == eppxml.FeeCreate {
				filling[payer].Registrant = o.holderOf(i)
			}
			requests = append(requests, filling[payer])
		}
		filling[payer].Names = append(filling[payer].Names, i.name)
		if !isTried {
			p.Rows = append(p.Rows, difference{Subject: o.action + " " + displayOrderName(i.name), After: formatMoney(price, i.tld.Policy.Currency) + " with tax"})
		}
	}
	if c := o.newContact; c != nil {
		p.Rows, p.Lines = append(p.Rows, c.changes...), []string{commandLine(append([]string{"house", "create", "contact", c.name}, c.flags...)...)}
		p.Notes = slices.Concat(o.notes, p.Notes)
	} else if o.holder.Value != "" {
		p.Rows = append(p.Rows, difference{Subject: "Registrant", After: o.holder.Label})
	}
	if !mayAsk {
		p.Notes = []string{"Asking for the payment needs the support role for all TLDs, since the customer's account serves them all."}
		return p, nil
	}
	for _, r := range requests {
		if isTried {
			if err := addAskedPrices(p, o.visibleIn(o.tx), r); err != nil {
				return nil, err
			}
		}
		p.Lines = append(p.Lines,
			commandLine(slices.Concat([]string{"billing", "request", fmt.Sprint("--years=", o.years)},
				flagEach("--registrant", strings.Fields(r.GetRegistrant())), r.GetNames())...))
		p.Commands = append(p.Commands, &fsmpb.Command{Body: &fsmpb.Command_BillingRequest{BillingRequest: r}})
		p.Button = "Send " + counted(len(requests), "payment request", "payment requests")
		p.Done = "The customer is asked to pay what their credit does not cover."
	}
	p.Do = func() (*outcome, error) { return o.sendPaymentRequests(p) }
	if o.newContact != nil {
		p.Try = func() error { return o.tryRequests(p.Commands) }
		p.Do = func() (*outcome, error) {
			return o.sendWithContact(func() (*outcome, error) { return o.sendPaymentRequests(p) })
		}
	}
	return p, nil
}

// retailPrice returns what a direct customer pays for the item, including tax. If the item has no
// such price, retailPrice records the reason as the item's problem.
func (o *ordering) retailPrice(i *orderItem) money.Amount {
	v := o.visibleIn(o.tx)
	name := registry.DomainName(i.name)
	switch {
	case i.problem != "":
	case !i.isBilled:
		i.problem = "Nobody is billed for it, so order it by itself"
	case o.fee == eppxml.FeeCreate:
		price, _ := v.RetailRegistration(name, o.years)
		return price
	default:
		item, _, err := v.RetailRenewal(name, o.years)
		if err != nil {
			i.problem = o.explain(err)
		}
		return money.Of(item.GrossMinor)
	}
	return money.Amount{}
}
