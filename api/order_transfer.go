package api

import (
	"cadastre/epp/eppxml"
	"cadastre/epp/orders"
	"cadastre/registry"
	"cadastre/store"
)

func transferRoutes() []route {
	const domain, contact = registry.KindDomain, registry.KindContact
	const steps = "The present registrar approves or rejects, and the one that asked cancels."
	own := forOrders()
	return []route{
		handle("POST /v1/domains/{name}/transfer-code", "makeDomainTransferCode", "Make a transfer code for a domain", own, makeDomainTransferCode).about(domain).showsSecret(),
		handle("POST /v1/domains/{name}/transfer", "requestDomainTransfer", "Ask for the transfer of a domain", own, requestDomainTransfer),
		handle("POST /v1/domains/{name}/transfer/{step}", "answerDomainTransfer", "End the transfer of a domain", own, answerDomainTransfer).about(domain).explained(steps),
		handle("POST /v1/contacts/{id}/transfer-code", "makeContactTransferCode", "Make a transfer code for a contact", own, makeContactTransferCode).about(contact).showsSecret(),
		handle("POST /v1/contacts/{id}/transfer", "requestContactTransfer", "Ask for the transfer of a contact", own, requestContactTransfer),
		handle("POST /v1/contacts/{id}/transfer/{step}", "answerContactTransfer", "End the transfer of a contact", own, answerContactTransfer).about(contact).explained(steps),
	}
}

// TransferCode is the answer to making a transfer code. No other answer contains the code. The code
// replaces any earlier code.
type TransferCode struct {
	Outcome
	Code string `json:"code"`
}

// makeTransferCode gives an object a new transfer code that meets the rules of all TLDs.
func (c *call) makeTransferCode(kind registry.ObjectKind, key string, why ordered) (*TransferCode, error) {
	var tlds []*registry.TLD
	if err := c.view(func(tx *store.ReadTx) error { tlds = tx.TLDs(); return nil }); err != nil {
		return nil, err
	}
	code, body := orders.NewTransferCode(kind, key, tlds)
	outcome, err := c.orderForOwn(kind, key, why, body)
	if err != nil {
		return nil, err
	}
	return &TransferCode{Outcome: *outcome, Code: code}, nil
}

func makeDomainTransferCode(c *call, in *struct {
	domainPath
	ordered
}) (*TransferCode, error) {
	return c.makeTransferCode(registry.KindDomain, string(in.Name), in.ordered)
}

func makeContactTransferCode(c *call, in *struct {
	contactPath
	ordered
}) (*TransferCode, error) {
	return c.makeTransferCode(registry.KindContact, string(in.ID), in.ordered)
}

type transferRequest struct {
	Code string `json:"code" doc:"The transfer code that the registrant got from the present registrar."`
	ordered
}

type requestDomainTransferInput struct {
	domainPath
	transferRequest
	Years uint32 `json:"years,omitempty" max:"10" doc:"The default, and the meaning of 0, is the TLD's."`
	priced
}

func requestDomainTransfer(c *call, in *requestDomainTransferInput) (*Outcome, error) {
	body := orders.Transfer(registry.KindDomain, string(in.Name), eppxml.TransferRequest, in.Years, &eppxml.AuthInfo{Password: in.Code})
	return c.order(in.ordered, body, in.agreement(eppxml.FeeTransfer)...)
}

func requestContactTransfer(c *call, in *struct {
	contactPath
	transferRequest
}) (*Outcome, error) {
	return c.order(in.ordered, orders.Transfer(registry.KindContact, string(in.ID), eppxml.TransferRequest, 0, &eppxml.AuthInfo{Password: in.Code}))
}

type transferStep struct {
	Step eppxml.TransferOp `path:"step" enum:"approve,reject,cancel"`
	ordered
}

// answerTransfer approves, rejects or cancels a transfer. A registrar is told that another
// registrar's object does not exist, unless it cancels a transfer that it has requested itself.
func (c *call) answerTransfer(kind registry.ObjectKind, key string, in transferStep) (*Outcome, error) {
	var latest *registry.Transfer
	err := c.view(func(tx *store.ReadTx) error {
		if kind == registry.KindContact {
			if contact, found := tx.Contact(registry.ContactID(key)); found {
				latest = contact.Transfer
			}
		} else if d, found := tx.Domain(registry.DomainName(key)); found {
			latest = d.Transfer
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	body := orders.Transfer(kind, key, in.Step, 0, nil)
	if in.Step == eppxml.TransferCancel && latest != nil && latest.Requester == c.ordersFor {
		return c.order(in.ordered, body)
	}
	return c.orderForOwn(kind, key, in.ordered, body)
}

func answerDomainTransfer(c *call, in *struct {
	domainPath
	transferStep
}) (*Outcome, error) {
	return c.answerTransfer(registry.KindDomain, string(in.Name), in.transferStep)
}

func answerContactTransfer(c *call, in *struct {
	contactPath
	transferStep
}) (*Outcome, error) {
	return c.answerTransfer(registry.KindContact, string(in.ID), in.transferStep)
}
