package core

import (
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/registry/policy"
)

// Paid is what a direct customer has paid for an order. The order costs exactly that amount and has
// no grace period, because only a credit note undoes what the customer was invoiced. A *Paid is nil
// for any other command.
type Paid struct {
	// Reference is the reference of the customer's payment request.
	Reference string
	Years     uint32
	// Net is the whole price without tax. Fee is the part of Net that pays for a restore itself.
	Net, Fee money.Amount
}

func (p *Paid) request() string {
	if p == nil {
		return ""
	}
	return p.Reference
}

// price is policy.Price, unless another price was paid.
func (r *Context) price(tld *registry.TLD, sale policy.Sale, paid *Paid) policy.Quote {
	quote := policy.Price(r.tx, tld, sale)
	switch {
	case paid == nil:
	case sale.Operation == registry.OperationRestore:
		quote.Amount = paid.Fee
	default:
		quote.Amount = paid.Net.Minus(paid.Fee)
	}
	return quote
}

// Order applies a command of the acting registrar as a part of the current command. paid is nil
// unless a direct customer has paid for the order.
func (r *Context) Order(order *fsmpb.Command, paid *Paid) (*fsmpb.Result, error) {
	order.Actor = &fsmpb.Actor{Kind: r.actor.GetKind(), Id: r.actor.GetId()}
	command := r.rules.Lookup(order)
	if err := command.validate(r.level); err != nil {
		return nil, err
	}
	if err := r.requireThawed(command, command.row.From); err != nil {
		return nil, err
	}
	if err := r.requireActiveRegistrar(command.row.From); err != nil {
		return nil, err
	}
	cause := r.tx.Cause()
	if paid != nil { // the history shows the order, not the tick
		causeVerb(&cause, command, r.level)
		r.tx.SetCause(cause)
	}
	command.paid = paid
	return r.run(command)
}
