package epp

import (
	"context"

	"cadastre/epp/eppxml"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// contactTransfer is <transfer> of a contact, whatever its operation (RFC 5733 sections 3.1.3
// and 3.2.4).
func (c *call) contactTransfer(ctx context.Context, q *eppxml.ContactTransfer) (*commandResult, error) {
	switch q.Op {
	case eppxml.TransferRequest:
		return c.contactTransferRequest(ctx, q)
	case eppxml.TransferQuery:
		return c.contactTransferQuery(ctx, q)
	}
	if q.AuthInfo != nil { // refused if wrong, also where none is needed
		err := c.view(ctx, func(tx *store.ReadTx) error {
			contact, found := tx.Contact(registry.ContactID(q.ID))
			if !found {
				return nil // refused when it is applied
			}
			return c.checkContactAuthInfo(tx, contact, q.AuthInfo)
		})
		if err != nil {
			return nil, err
		}
	}
	switch q.Op {
	case eppxml.TransferApprove:
		return c.contactTransferApprove(ctx, q)
	case eppxml.TransferReject:
		return c.contactTransferReject(ctx, q)
	default:
		return c.contactTransferCancel(ctx, q)
	}
}

// contactTransferred has a command of a transfer done and answers with how it stands.
func (c *call) contactTransferred(ctx context.Context, id string, command *fsmpb.Command) (*commandResult, error) {
	return c.transferred(ctx, command, func(t *registry.Transfer) []byte { return contactTrnData(id, t) })
}

// contactTransferRequest asks for a contact of another registrar.
func (c *call) contactTransferRequest(ctx context.Context, q *eppxml.ContactTransfer) (*commandResult, error) {
	if err := requirePresented(q.AuthInfo); err != nil {
		return nil, err
	}
	request := &fsmpb.ContactTransferRequest{Id: q.ID}
	err := c.view(ctx, func(tx *store.ReadTx) error {
		contact, found := tx.Contact(registry.ContactID(q.ID))
		if !found {
			return refuse(registry.CodeObjectDoesNotExist, "id", q.ID, "there is no such contact")
		}
		if contact.Sponsor == c.registrar {
			return nil // refused when it is applied, whatever was presented
		}
		target := contactTarget(contact)
		if q.AuthInfo.ROID != "" && registry.ROID(q.AuthInfo.ROID) != contact.ROID {
			target.stored = registry.AuthInfo{}
		}
		var err error
		request.AuthProof, err = c.proveAuthInfo(tx, target, q.AuthInfo)
		return err
	})
	if err != nil {
		return nil, err
	}
	return c.contactTransferred(ctx, q.ID, &fsmpb.Command{Body: &fsmpb.Command_ContactTransferRequest{ContactTransferRequest: request}})
}

// contactTransferQuery tells how the latest transfer of a contact stands or ended (RFC 5733
// section 3.1.3).
func (c *call) contactTransferQuery(ctx context.Context, q *eppxml.ContactTransfer) (*commandResult, error) {
	var transfer *registry.Transfer
	err := c.view(ctx, func(tx *store.ReadTx) error {
		contact, found := tx.Contact(registry.ContactID(q.ID))
		if !found {
			return refuse(registry.CodeObjectDoesNotExist, "id", q.ID, "there is no such contact")
		}
		if q.AuthInfo != nil && !c.isPartyTo(contact.Transfer) {
			if err := c.checkContactAuthInfo(tx, contact, q.AuthInfo); err != nil {
				return err
			}
		}
		transfer = contact.Transfer
		return c.requireTransferReader(contact.Sponsor, transfer, q.AuthInfo != nil, "id", q.ID)
	})
	if err != nil {
		return nil, err
	}
	return ok(contactTrnData(q.ID, transfer)), nil
}

// contactTransferApprove lets a contact go to the registrar that asked for it.
func (c *call) contactTransferApprove(ctx context.Context, q *eppxml.ContactTransfer) (*commandResult, error) {
	return c.contactTransferred(ctx, q.ID, &fsmpb.Command{Body: &fsmpb.Command_ContactTransferApprove{
		ContactTransferApprove: &fsmpb.ContactTransferApprove{Id: q.ID},
	}})
}

// contactTransferReject keeps a contact that another registrar asked for.
func (c *call) contactTransferReject(ctx context.Context, q *eppxml.ContactTransfer) (*commandResult, error) {
	return c.contactTransferred(ctx, q.ID, &fsmpb.Command{Body: &fsmpb.Command_ContactTransferReject{
		ContactTransferReject: &fsmpb.ContactTransferReject{Id: q.ID},
	}})
}

// contactTransferCancel takes the request for a contact back.
func (c *call) contactTransferCancel(ctx context.Context, q *eppxml.ContactTransfer) (*commandResult, error) {
	return c.contactTransferred(ctx, q.ID, &fsmpb.Command{Body: &fsmpb.Command_ContactTransferCancel{
		ContactTransferCancel: &fsmpb.ContactTransferCancel{Id: q.ID},
	}})
}
