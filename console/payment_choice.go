package console

import (
	"cadastre/fsm/fsmpb"
	"cadastre/query/invoice"
	"cadastre/query/visible"
	"cadastre/registry"
)

const chooseNamesPath = paymentRequestsPath + "/choose"

// chooseNames is the choice that a customer has on the site, for a customer at the desk or on the telephone.
func chooseNames(req *request) (*change, error) {
	c := &change{
		Head: head{
			Title: "Choose the names to keep", Crumbs: requestCrumbs(),
			Subtitle: "The customer gets one amount and one reference for the ticked names. This replaces an earlier choice.",
		},
		Back:   paymentRequestsPath,
		Fields: []field{{Name: "request", Kind: fieldHidden}},
	}
	if req.value("request") == "" {
		c.Plan = func() (*plan, error) {
			return &plan{Notes: []string{"Choose the names beside the customer's payment request."}}, nil
		}
		return c, nil
	}
	var choice *invoice.NameChoice
	err := req.readVisible(func(v *visible.View) (err error) {
		choice, err = v.ChoiceOf(req.value("request"))
		return err
	})
	if err != nil {
		return nil, err
	}
	ticks := field{Name: "names", Label: "The customer wants to keep", Kind: fieldTicks, Values: choice.Ticked(), Hint: "The other names need no payment."}
	if choice.Credit.IsPositive() {
		ticks.Hint = "The customer's credit of " + formatMoney(choice.Credit, choice.Currency) + " waits for this choice. " + ticks.Hint
	}
	for _, name := range choice.Names {
		price := priceText(&name.PaymentItem, choice.Currency)
		if name.IsCovered && name.Operation == registry.OperationRestore { // money that came in time spares the fee
			price += ", or nothing more if only this name is kept"
		}
		label := operationText(string(name.Operation)) + " " + displayOrderName(string(name.Name)) + ", " + price
		ticks.Options = append(ticks.Options, option{string(name.Name), label})
	}
	c.Fields = append(c.Fields, ticks)
	c.Plan = func() (*plan, error) { return req.planChoice(choice) }
	return c, nil
}

func (req *request) planChoice(choice *invoice.NameChoice) (*plan, error) {
	ticked := req.values("names")
	if len(ticked) == 0 {
		return nil, invalid("names", "Tick at least one name. If the customer wants none, cancel their order or release the names")
	}
	p := &plan{Button: "Order " + counted(len(ticked), "name", "names"), Done: "The names are ordered.", NoReason: true}
	p.Do = func() (*outcome, error) { return req.sendPaymentRequests(p) }
	return p, req.readVisible(func(v *visible.View) error {
		order := v.OrderOfChoice(choice, ticked)
		p.Commands = []*fsmpb.Command{{Body: &fsmpb.Command_BillingRequest{BillingRequest: order}}}
		p.Lines = []string{commandLine(append([]string{"billing", "request"}, ticked...)...)}
		return addAskedPrices(p, v, order)
	})
}
