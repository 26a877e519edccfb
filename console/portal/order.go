package portal

import (
	"cmp"
	"slices"

	"cadastre/epp/eppxml"
	"cadastre/epp/orders"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// The result codes of EPP that the site tells apart (RFC 5730 section 3).
const eppPending, eppFirstError, eppStatusProhibits, eppFailed = 1001, 2000, 2304, 2400

// step is one of the EPP commands of a form. It is sent for the house registrar, on behalf of a
// contact whose rights the state machine checks again.
type step struct {
	Body       eppxml.Body
	Extensions [][]byte
	// Contact is the contact that acts. If it is nil, that is the one through which the visitor was
	// admitted to the route.
	Contact *registry.Contact
	// Saved tells the visitor what the step has changed, in case a later one fails.
	Saved string
}

// orderOf returns the order for a step. Its request id stems from its content, because a form that is
// sent again while the first is half done has fewer steps.
func (v *visit) orderOf(s step) (*Order, error) {
	frame, err := orders.Frame("portal-"+v.reference("transaction"), s.Body, s.Extensions...)
	order := &Order{Frame: frame, Request: v.requestID(string(frame))}
	if c := cmp.Or(s.Contact, v.contact); c != nil {
		order.Registrar, order.Contact = c.Sponsor, c.ID
	} else {
		order.Registrar, order.Contact = v.domain.Sponsor, v.rights.Contact
	}
	return order, err
}

// order sends the only command of a form.
func (v *visit) order(body eppxml.Body, extensions ...[]byte) error {
	return v.orderAll(step{Body: body, Extensions: extensions})
}

// orderAll sends all commands of a form, in order. It tries them first, and sends none if one would
// be refused. The command about a domain, which alone can wait for review, comes last.
func (v *visit) orderAll(steps ...step) (err error) {
	all := make([]*Order, len(steps))
	for i, s := range steps {
		if all[i], err = v.orderOf(s); err != nil {
			return err
		}
	}
	if len(all) > 1 {
		if err := v.tryUnsent(all); err != nil {
			return err
		}
	}
	for i, order := range all {
		if i == len(all)-1 {
			order.Request = v.lastRequestID()
		}
		if v.isPending, err = v.send(order); err != nil {
			return err
		}
		if steps[i].Saved != "" {
			v.savedParts = append(v.savedParts, steps[i].Saved)
		}
	}
	return nil
}

// tidyUp sends a command after the form's last one. The form is done whether or not it succeeds.
func (v *visit) tidyUp(body eppxml.Body) {
	if order, err := v.orderOf(step{Body: body}); err == nil {
		_, _ = v.send(order)
	}
}

// tryUnsent returns the first refusal that the orders would meet. Another request with the same form
// may be sending them meanwhile, so a refusal counts only if no further order has been carried out.
func (v *visit) tryUnsent(all []*Order) error {
	for left := all; ; {
		refusal := v.try(left)
		if refusal == nil {
			return nil
		}
		unsent := slices.DeleteFunc(slices.Clone(left), func(order *Order) bool {
			result, _ := v.successOf(order.Request) // if the state cannot be read, the refusal stands
			return result != nil
		})
		if len(unsent) == len(left) {
			return refusal
		}
		left = unsent
	}
}

// try returns the first refusal that the orders would meet. Consecutive orders of one contact are
// tried together, so that each finds what those before it have done.
func (v *visit) try(all []*Order) error {
	var frames [][]byte
	for i, order := range all {
		frames = append(frames, order.Frame)
		if i+1 < len(all) && all[i+1].Contact == order.Contact {
			continue
		}
		verdicts, err := v.server.cfg.Try(v.ctx, order.Registrar, order.Contact, frames)
		if err != nil {
			return v.later()
		}
		for _, verdict := range verdicts {
			if verdict.Refusal != nil {
				return verdict.Refusal
			}
		}
		frames = nil
	}
	return nil
}

// send has an order carried out, unless an earlier request with the same form has done that.
func (v *visit) send(order *Order) (isPending bool, err error) {
	var first *fsmpb.Result
	if first, err = v.successOf(order.Request); first != nil || err != nil {
		return registry.Code(first.GetCode()) == registry.CodeOKPending, err
	}
	response, refusal := v.server.cfg.Exchange(v.ctx, order)
	answer, err := eppxml.ParseResponse(response)
	switch {
	case err != nil:
		return false, err
	case answer.Code() < eppFirstError:
		return answer.Code() == eppPending, nil
	case refusal != nil:
		return false, refusal
	case answer.Code() >= eppFailed:
		return false, registry.CodeUnavailable
	case answer.Code() == eppStatusProhibits:
		return false, registry.CodeStatusProhibits
	default:
		return false, &registry.Error{Code: registry.CodeParameterSyntax}
	}
}
