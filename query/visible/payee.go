package visible

import (
	"cmp"
	"fmt"

	"cadastre/fsm/core"
	"cadastre/fsm/house"
	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/store"
)

const purposeOfAssignment = "preview of an assignment"

// Payee says whose a reference or a domain name is, and what she was asked for, so that staff can
// compare that with a payment. It returns "" for a registrar, and for what takes no payment.
func (v *View) Payee(typed string) (string, error) {
	_, isRegistrar := v.tx.Registrar(registry.RegistrarID(typed))
	if isRegistrar || !v.seesAllTLDs() {
		return "", nil
	}
	request, isReference := v.tx.PaymentRequest(invoice.TypedPayer(typed))
	if isReference {
		return v.payeeOfRequest(request)
	}
	name, _ := registry.ParseTypedName(typed) // no domain has the empty name
	d, isRegistered := v.tx.Domain(name)
	if isRegistered {
		return v.payeeOfName(d)
	}
	offers := v.tx.PaymentRequests(store.RequestsForNew(name), 2)
	if len(offers) == 1 {
		return v.payeeOfRequest(offers[0])
	}
	return "", nil
}

func (v *View) payeeOfRequest(p *registry.PaymentRequest) (string, error) {
	described := invoice.RequestOf(v.tx, p)
	customer, found := invoice.CustomerOf(v.tx, p.CustomerNumber)
	if !found {
		return described.Asked(), nil
	}
	who, err := v.WhoIs(customer, purposeOfAssignment)
	if err != nil {
		return "", err
	}
	return fmt.Sprintf("It is for %s. %s", v.payeeText(who, customer.Number), described.Asked()), nil
}

func (v *View) payeeOfName(d *registry.Domain) (string, error) {
	tld, _ := v.tx.TLD(d.TLD) // a name has its TLD
	holder, hasHolder := v.tx.Contact(d.Registrant)
	if !hasHolder || !core.IsBilledDirectly(v.tx, tld, d) {
		return "", nil
	}
	who := ""
	if v.seesNames() {
		var err error
		who, err = v.namesOf([]*registry.Contact{holder}, purposeOfAssignment)
		if err != nil {
			return "", err
		}
	}
	asked := "The customer has not been asked to pay for it."
	open := house.RequestPaidByName(v.tx, d)
	if open != nil {
		described := invoice.RequestOf(v.tx, open)
		asked = described.Asked()
	}
	return fmt.Sprintf("%s is held by %s. %s", d.Name, v.payeeText(who, v.tx.CustomerOf(holder.ID)), asked), nil
}

// payeeText adds her number and her money to the names of a customer. The number is 0 until she is first asked to pay.
func (v *View) payeeText(who string, number uint64) string {
	who = cmp.Or(who, "somebody whose name is not shown")
	if number == 0 {
		return who
	}
	has := v.MoneyOfCustomer(number)
	if has == "" {
		return fmt.Sprintf("%s (customer %d)", who, number)
	}
	return fmt.Sprintf("%s (customer %d, with %s)", who, number, has)
}
