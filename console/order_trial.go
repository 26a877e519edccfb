package console

import (
	"slices"

	"cadastre/epp/eppxml"
	"cadastre/epp/orders"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// preparations returns the commands that are sent before those of the order's objects.
func (o *ordering) preparations() (items []*orderItem) {
	if o.newContact != nil {
		items = append(items, o.newContact)
	}
	for _, name := range o.newHosts {
		items = append(items, &orderItem{body: &eppxml.HostCreate{Name: name}})
	}
	return items
}

// verdicts tries the preparations, the commands of the items and then the commands of staff in
// after, all in one trial. It returns the verdicts on what follows the preparations, or the refusal
// of one of those.
func (o *ordering) verdicts(from *EPPSender, items []*orderItem, after ...*fsmpb.Command) ([]orders.Verdict, error) {
	first := o.preparations()
	var frames [][]byte
	for _, i := range slices.Concat(first, items) {
		frame, err := orders.Frame("console", i.body, i.extensions...)
		if err != nil {
			return nil, err
		}
		frames = append(frames, frame)
	}
	if from.Reason == "" {
		from.Reason = standInReason
	}
	verdicts, err := o.server.cfg.EPPService.Try(o.ctx, from, frames, after...)
	if err != nil {
		return nil, &registry.Error{Code: registry.CodeUnavailable, Err: err}
	}
	for _, v := range verdicts[:len(first)] {
		if v.Refusal != nil {
			return nil, v.Refusal
		}
	}
	return verdicts[len(first):], nil
}

// tryItems gives each item that would be refused its problem. It returns the refusal instead if the
// order has only one item, or if all are refused for one of the form's entries.
func (o *ordering) tryItems(from *EPPSender, items []*orderItem) error {
	possible := possibleItems(items)
	verdicts, err := o.verdicts(from, possible)
	if err != nil {
		return err
	}
	isAllRefused := !slices.ContainsFunc(verdicts, func(v orders.Verdict) bool { return v.Refusal == nil })
	if first := verdicts[0].Refusal; isAllRefused && (len(items) == 1 || atField(first, o.filled(o.own)).Field != "") {
		return first
	}
	for n, v := range verdicts {
		o.needsCode = o.needsCode || v.NeedsCode
		if v.Refusal != nil {
			refusal := inPlainWords(v.Refusal)
			if refusal.Value == possible[n].name {
				refusal.Value = "" // the row begins with it
			}
			possible[n].problem = o.explain(refusal)
		}
	}
	return nil
}

// trialOf returns the function for the Try of an order's plan. If the trial refuses some items, it
// replaces the plan by a new preview, whose button and sums leave them out.
func (o *ordering) trialOf(p *plan, from *EPPSender, items []*orderItem, preview func() (*plan, error)) func() error {
	return func() error {
		before := len(possibleItems(items))
		if err := o.tryItems(from, items); err != nil {
			return err
		}
		if len(possibleItems(items)) < before {
			next, err := preview()
			if err != nil {
				return err
			}
			*p = *next
		}
		if o.needsCode {
			p.Notes = append(p.Notes, "The transfer code, and whether a lock or a waiting period forbids the transfer, are checked when you confirm.")
		}
		return nil
	}
}

// tryRequests tries the payment requests for a registrant who is created first.
func (o *ordering) tryRequests(requests []*fsmpb.Command) error {
	var after []*fsmpb.Command
	for _, c := range requests {
		after = append(after, &fsmpb.Command{Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OPERATOR, Id: o.Name}, Body: c.GetBody()})
	}
	verdicts, err := o.verdicts(o.sender(nil), nil, after...)
	for _, v := range verdicts {
		if v.Refusal != nil {
			return v.Refusal
		}
	}
	return err
}
