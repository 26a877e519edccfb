package console

import (
	"cadastre/fsm/fsmpb"
	"cadastre/query/invoice"
	"cadastre/query/visible"
)

const cancelOrderPath = paymentRequestsPath + "/cancel"

func cancellationAddress(reference string) string {
	return withQuery(cancelOrderPath, "request", reference, "preview", "1")
}

func cancelOrder(req *request) (*change, error) {
	return &change{
		Head: head{
			Title: "Cancel an order", Crumbs: requestCrumbs(),
			Subtitle: "The customer gets no mail, so tell them. What they have paid towards the order stays their credit.",
		},
		Back:   paymentRequestsPath,
		Fields: []field{{Name: "request", Label: "Payment request", Mono: true, Required: true}},
		Plan:   req.planCancellation,
	}, nil
}

func (req *request) planCancellation() (*plan, error) {
	p := &plan{Button: "Cancel the order", Done: "The order is cancelled.", NoReason: true}
	return p, req.readVisible(func(v *visible.View) error {
		r, err := v.PaymentRequest(req.value("request"))
		if err != nil {
			return err
		}
		if !r.CanCancel {
			return invalid("request", "Only an unpaid order of the customer or of staff can be cancelled")
		}
		p.Rows = []difference{{Subject: itemsText(r), Before: r.Due + " " + r.Currency + " due", After: "Cancelled"}}
		p.Commands = []*fsmpb.Command{invoice.Cancellation(r.Reference)}
		p.Lines = []string{commandLine("billing", "cancel", r.Reference)}
		return nil
	})
}
