package epp

import (
	"context"
	"strconv"

	"cadastre/epp/eppxml"
	"cadastre/registry"
	"cadastre/store"
)

// poll is <poll> (RFC 5730 section 2.9.2.3).
func (c *call) poll(ctx context.Context, q *eppxml.Poll) (*commandResult, error) {
	if q.Op == eppxml.PollAck {
		return c.pollAck(ctx, q)
	}
	a := &commandResult{code: codeOKNoMessages}
	err := c.view(ctx, func(tx *store.ReadTx) (err error) {
		if c.queue.Count == 0 {
			return nil
		}
		message, found := tx.PollMessage(c.registrar, c.queue.Head)
		if !found {
			return refuse(registry.CodeInternal, "", "", "the queue of %s has lost message %d", c.registrar, c.queue.Head)
		}
		a, err = c.deliver(tx, message)
		return err
	})
	return a, err
}

// deliver returns the answer that carries a message.
func (c *call) deliver(tx *store.ReadTx, message *registry.PollMessage) (a *commandResult, err error) {
	a = &commandResult{
		code: codeOKMessage, dataURI: messageURI(message),
		msgQ: &eppxml.MsgQ{Count: c.queue.Count, ID: messageID(message.Sequence), Date: message.At, Values: messageValues(message)},
	}
	if message.Object == registry.KindMaintenance {
		a.data, a.msgQ.Msg, err = maintenanceMessage(tx, message)
		return a, err
	}
	a.msgQ.Msg = messageText(message)
	if message.Change != nil {
		a.data, a.extensions, err = c.changeMessage(tx, message)
		return a, err
	}
	a.data = messageData(message)
	switch {
	case message.Application != nil:
		a.extensions = shownStep(message.Application)
	case message.Kind == registry.PollLowBalance:
		// In the form of the fee extension: ICANN's tests do not let a server offer lowbalance-poll-1.0.
		a.extensions = []extensionData{shownBalance(message.LowBalance)}
	default:
		a.extensions = shownStepOfTime(tx, message)
	}
	return a, nil
}

// messageURI is the object service that the data of the message belongs to.
func messageURI(m *registry.PollMessage) string {
	switch m.Kind {
	case registry.PollKeyRelay:
		return eppxml.NSKeyRelay
	}
	switch m.Object {
	case registry.KindContact:
		return eppxml.NSContact
	case registry.KindHost:
		return eppxml.NSHost
	case registry.KindOrg:
		return eppxml.NSOrg
	case registry.KindMaintenance:
		return eppxml.NSMaintenance
	default:
		return eppxml.NSDomain
	}
}

// messageID is how clients name a message of their queue.
func messageID(sequence uint64) string { return strconv.FormatUint(sequence, 10) }
