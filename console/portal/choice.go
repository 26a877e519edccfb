package portal

import (
	"slices"
	"strings"

	"cadastre/fsm/fsmpb"
	"cadastre/query/invoice"
	"cadastre/query/mailbox"
	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/registry/money"
)

// tickPrefix and a domain name make the name of a checkbox.
const tickPrefix = "keep:"

// choiceSections returns the form in which the customer ticks the names to keep. It returns nil if c is nil, or if there
// is nothing to choose.
func (v *visit) choiceSections(m mailbox.View, c *invoice.NameChoice) []section {
	if c == nil || !c.IsWorthOffering() {
		return nil
	}
	s := section{Title: v.text("renew.due"), Text: append(v.holderLine(v.labelOf(m, c.Contact)), v.text("renew.choose_about"))}
	if slices.ContainsFunc(c.Names, func(name invoice.DueName) bool { return name.Order != "" }) {
		s.Text = append(s.Text, v.text("renew.replaces"))
	} else if c.Credit.IsPositive() {
		s.Warning = v.text("renew.credit_waits", "amount", v.price(c.Credit, c.Currency))
	}
	if c.Credit.IsPositive() {
		s.Text = append(s.Text, v.text("renew.credit_pays"))
	}
	if !c.KeptUntil.IsZero() {
		s.Text = append(s.Text, v.text("renew.kept_until", "date", v.date(c.KeptUntil)))
	}
	s.Form = &form{Action: "/payments", Button: v.text("renew.chosen"), Fields: []field{hidden("names", strings.Join(c.Offered(), " "))}}
	ticked := c.Ticked()
	for _, name := range c.Names {
		s.Form.Fields = append(s.Form.Fields, field{
			Name: tickPrefix + string(name.Name), Type: "checkbox", Value: "yes",
			Label: v.describeDueName(name, c.Currency), IsChecked: slices.Contains(ticked, string(name.Name)),
		})
	}
	return []section{s}
}

func (v *visit) describeDueName(name invoice.DueName, currency string) string {
	price := v.price(money.Of(name.GrossMinor), currency)
	product := invoice.ProductText(v.locale(), &name.PaymentItem, v.date)
	if name.IsCovered && name.Operation == registry.OperationRestore { // money that came in time spares the fee
		product = v.text("product.restore")
		price = v.text("renew.covered", "price", price)
	}
	return v.locale().Isolate(idn.Display(string(name.Name))) + " · " + product + ": " + price
}

// orderTickedNames asks for one payment request for the ticked names. It leaves it to the state machine to check
// that the names belong to the session.
func orderTickedNames(v *visit) error {
	offered := strings.Fields(v.value("names"))
	ticked := slices.DeleteFunc(slices.Clone(offered), func(name string) bool { return v.value(tickPrefix+name) == "" })
	if len(ticked) == 0 {
		return v.invalid("names", "renew.none_ticked")
	}
	var order *fsmpb.BillingRequest
	err := v.viewOwn(func(own invoice.SiteCustomer) error {
		order = own.OrderOfChoice(offered, ticked)
		return nil
	})
	if err != nil {
		return err
	}
	return v.askForRequest(order)
}
