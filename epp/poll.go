package epp

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"cadastre/epp/eppxml"
	"cadastre/fsm/fsmpb"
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

// pollAck takes the message that was read out of the queue. The answer says what remains.
func (c *call) pollAck(ctx context.Context, q *eppxml.Poll) (*commandResult, error) {
	if q.MsgID == "" {
		return nil, refuse(registry.CodeParameterMissing, "msgID", "", "an acknowledgement needs the msgID of the message (RFC 5730 section 2.9.2.3)")
	}
	sequence, err := strconv.ParseUint(q.MsgID, 10, 64)
	if err != nil || messageID(sequence) != q.MsgID {
		return nil, refuse(registry.CodeObjectDoesNotExist, "msgID", q.MsgID, "your queue has no message with this id")
	}
	a, err := c.transform(ctx, &fsmpb.Command{Body: &fsmpb.Command_PollAck{PollAck: &fsmpb.PollAck{Sequence: sequence}}})
	if err == nil && c.queue.Count == 0 { // the schema wants an id also where nothing is left
		a.msgQ = &eppxml.MsgQ{ID: q.MsgID}
	}
	return a, err
}

// messageData returns the facts of a message in the form that the object's mapping has for
// them: how a transfer stands, the new expiry of a renewal, the end of a pending deletion
// (RFC 5731 section 3.3), and otherwise what the object is like.
func messageData(m *registry.PollMessage) []byte {
	switch {
	case m.Kind == registry.PollTransfer && m.Object == registry.KindContact:
		return contactTrnData(m.Key, m.Transfer)
	case m.Kind == registry.PollTransfer:
		return domainTrnData(m.Key, m.Transfer)
	case m.Kind == registry.PollLowBalance:
		return nil // see shownBalance
	case m.Kind == registry.PollKeyRelay:
		return keyRelayData(m)
	case m.Kind == registry.PollAutoRenew:
		return eppxml.AppendDomainRenData(nil, &eppxml.DomainRenData{Name: m.Key, ExDate: m.ExpiresAt})
	case m.Kind == registry.PollPurge && m.Action.Index != 0:
		return eppxml.AppendDomainPanData(nil, &eppxml.PanData{
			Name: m.Key, Result: true, ClTRID: m.Action.CLTRID, SvTRID: placeTRID(m.Action.Term, m.Action.Index, m.Action.InEntry), Date: m.ActAt,
		})
	case m.Kind == registry.PollDecision:
		return eppxml.AppendDomainPanData(nil, &eppxml.PanData{
			Name: m.Key, Result: !m.IsRefused, ClTRID: m.Action.CLTRID, SvTRID: placeTRID(m.Action.Term, m.Action.Index, m.Action.InEntry), Date: m.ActAt,
		})
	case len(m.Findings) > 0:
		return eppxml.AppendDomainInfData(nil, &eppxml.DomainInfData{Name: m.Key, ROID: string(m.ROID), ClID: string(m.Registrar)})
	case m.Kind == registry.PollExpired, m.Kind == registry.PollExpiryNotice:
		return eppxml.AppendDomainInfData(nil, &eppxml.DomainInfData{Name: m.Key, ROID: string(m.ROID), ClID: string(m.Registrar), ExDate: m.ExpiresAt})
	case m.Kind == registry.PollApplication && m.Application.Status.IsFinal():
		return eppxml.AppendDomainPanData(nil, &eppxml.PanData{
			Name: m.Key, Result: m.Application.Status == registry.ApplicationAllocated, ClTRID: m.Action.CLTRID,
			SvTRID: placeTRID(m.Action.Term, m.Action.Index, m.Action.InEntry), Date: m.ActAt,
		})
	case m.Kind == registry.PollApplication:
		return eppxml.AppendDomainInfData(nil, &eppxml.DomainInfData{
			Name: m.Key, ROID: string(m.ROID), Statuses: []eppxml.Status{{Value: string(registry.StatusPendingCreate)}}, ClID: string(m.Registrar),
		})
	case m.Kind == registry.PollRedemption, m.Kind == registry.PollRestoreLapsed, m.Kind == registry.PollPurge:
		return eppxml.AppendDomainInfData(nil, &eppxml.DomainInfData{
			Name: m.Key, ROID: string(m.ROID), Statuses: []eppxml.Status{{Value: string(registry.StatusPendingDelete)}},
			ClID: string(m.Registrar), ExDate: m.ExpiresAt,
		})
	default:
		return nil
	}
}

// messageValues returns what a program should know of the message and finds in neither the mapping of the object nor an
// extension.
func messageValues(m *registry.PollMessage) []eppxml.MessageValue {
	switch m.Kind {
	case registry.PollDelegationWarning, registry.PollDelegationFailing:
		return []eppxml.MessageValue{{Name: "faults", Value: registry.FaultCodes(m.Findings)}}
	case registry.PollLowBalance:
		return []eppxml.MessageValue{{Name: "threshold", Value: registry.FormatAmount(m.LowBalance.ThresholdMinor, m.LowBalance.Currency)}}
	case registry.PollUnusedContact:
		return []eppxml.MessageValue{{Name: "contact", Value: m.Key}, {Name: "deletedAt", Value: eppxml.FormatTime(m.ActAt)}}
	case registry.PollExpired, registry.PollExpiryNotice:
		if m.Kind == registry.PollExpiryNotice && !m.ActAt.After(m.ExpiresAt) {
			return nil
		}
		return []eppxml.MessageValue{{Name: "deletedAt", Value: eppxml.FormatTime(m.ActAt)}}
	default:
		return nil
	}
}

// messageText says in a sentence for people what the data of the message says.
func messageText(m *registry.PollMessage) string {
	if m.Kind == registry.PollLowBalance {
		return lowBalanceText(m.LowBalance)
	}
	object := m.Object.String() + " " + m.Key
	switch m.Kind {
	case registry.PollTransfer:
		return transferText(object, m.Transfer)
	case registry.PollAutoRenew:
		return fmt.Sprintf("The %s expired and was renewed automatically; it now expires at %s", object, instantText(m.ExpiresAt))
	case registry.PollExpired:
		return fmt.Sprintf("The %s expired; without a renewal it is deleted at %s", object, instantText(m.ActAt))
	case registry.PollUnusedContact:
		return fmt.Sprintf("The %s is unused; unless it is used or updated, it is deleted from %s on", object, instantText(m.ActAt))
	case registry.PollDecision:
		if m.IsRefused {
			return "The registry refused what you asked for with the " + object
		}
		return "The registry agreed to what you asked for with the " + object
	case registry.PollExpiryNotice:
		if m.ActAt.After(m.ExpiresAt) {
			return fmt.Sprintf("The %s expires at %s; without a renewal it is deleted at %s", object, instantText(m.ExpiresAt), instantText(m.ActAt))
		}
		return fmt.Sprintf("The %s expires at %s", object, instantText(m.ExpiresAt))
	case registry.PollRedemption:
		return fmt.Sprintf("The %s expired and was deleted; it can be restored until %s", object, instantText(m.ActAt))
	case registry.PollRestoreLapsed:
		return fmt.Sprintf("The report on the restore of the %s did not come in time; it can be restored again until %s", object, instantText(m.ActAt))
	case registry.PollPurge:
		return fmt.Sprintf("The deletion of the %s is complete; the name is free", object)
	case registry.PollDelegationWarning:
		return fmt.Sprintf("Your command was accepted, but the %s failed the test of its name servers: %s", object, registry.FindingsText(m.Findings))
	case registry.PollDelegationFailing:
		return fmt.Sprintf("The %s has failed the test of its name servers since %s: %s", object, instantText(m.ActAt), registry.FindingsText(m.Findings))
	case registry.PollKeyRelay:
		return fmt.Sprintf("%s relays keys for the %s, to be added to its zone", m.KeyRelay.From, object)
	case registry.PollChange:
		return changeText(object, m.Change)
	case registry.PollApplication:
		return applicationText(m.Key, m.Application)
	default:
		return "Something happened to the " + object
	}
}

func applicationText(name string, s *registry.ApplicationStep) string {
	status := s.Status.String()
	if s.StatusName != "" {
		status = s.StatusName
	}
	text := fmt.Sprintf("The application %s for %s in the phase %s is now %s", s.ID, name, s.Phase, status)
	if s.Reason != "" {
		text += ". Reason: " + s.Reason
	}
	return text
}

func transferText(object string, t *registry.Transfer) string {
	switch t.Status {
	case registry.TransferPending:
		return fmt.Sprintf("%s asks for the transfer of the %s; without an answer it is approved at %s", t.Requester, object, instantText(t.ActAt))
	case registry.TransferClientApproved:
		return fmt.Sprintf("%s approved the transfer of the %s to %s", t.Losing, object, t.Requester)
	case registry.TransferClientRejected:
		return fmt.Sprintf("%s rejected the transfer of the %s", t.Losing, object)
	case registry.TransferClientCancelled:
		return fmt.Sprintf("%s cancelled its request for the transfer of the %s", t.Requester, object)
	case registry.TransferServerApproved:
		return fmt.Sprintf("The registry approved the transfer of the %s from %s to %s", object, t.Losing, t.Requester)
	default:
		return fmt.Sprintf("The registry cancelled the transfer of the %s to %s", object, t.Requester)
	}
}

// shownBalance has the balance and the credit limit as the answers to transforms have them (RFC 8748 section 5.2).
func shownBalance(b *registry.LowBalance) extensionData {
	return extensionData{uri: eppxml.NSFee, xml: eppxml.AppendFeeResult(nil, "updData", &eppxml.FeeResult{
		Currency: b.Currency, Balance: registry.FormatAmount(b.BalanceMinor, b.Currency), CreditLimit: registry.FormatAmount(b.CreditLimitMinor, b.Currency),
	})}
}

func lowBalanceText(b *registry.LowBalance) string {
	lessTax := ""
	if b.TaxMinor != 0 {
		lessTax = " less " + registry.FormatAmount(b.TaxMinor, b.Currency) + " of tax that is not yet invoiced"
	}
	return fmt.Sprintf("The balance of the account fell to %s %s%s, below the threshold of %s; its credit limit is %s",
		registry.FormatAmount(b.BalanceMinor, b.Currency), b.Currency, lessTax, registry.FormatAmount(b.ThresholdMinor, b.Currency),
		registry.FormatAmount(b.CreditLimitMinor, b.Currency))
}

func instantText(t time.Time) string { return t.UTC().Format(time.RFC3339) }

// registryWho stands for the registry in change data about what time did.
const registryWho = "registry"

// shownStepOfTime tells programs what became of a domain by itself: the data of these messages is alike. The operations are
// those of RFC 8590 section 3.1, with names of their own where it has none.
func shownStepOfTime(tx *store.ReadTx, m *registry.PollMessage) []extensionData {
	change := &eppxml.ChangeData{State: "after", Operation: "custom", Date: m.At, Who: registryWho}
	var extensions []extensionData
	switch m.Kind {
	case registry.PollExpired:
		change.Op = "expire"
	case registry.PollRedemption:
		change.Operation = "autoDelete"
	case registry.PollRestoreLapsed:
		change.Op = "restoreLapsed"
	case registry.PollPurge:
		if m.Action.Index != 0 { // <panData> says it
			return nil
		}
		change.State, change.Operation = "before", "autoPurge"
	default:
		return nil
	}
	if m.Kind == registry.PollRedemption || m.Kind == registry.PollRestoreLapsed {
		extensions = append(extensions, extensionData{uri: eppxml.NSRGP, xml: eppxml.AppendRGPInfData(nil, []eppxml.RGPStatus{{Value: string(registry.RGPRedemptionPeriod), EndsAt: m.ActAt}})})
	}
	if change.SvTRID = placeOfMessage(tx, m); change.SvTRID != "" {
		extensions = append(extensions, extensionData{uri: eppxml.NSChangePoll, xml: eppxml.AppendChangeData(nil, change)})
	}
	return extensions
}

// placeOfMessage names the entry of the log that the message tells of: that of the first version of the object which is
// not older. It returns "" if the history has none.
func placeOfMessage(tx *store.ReadTx, m *registry.PollMessage) string {
	place := ""
	tx.History(m.ROID, func(v *store.Version) bool {
		if v.At.Before(m.At) {
			return true
		}
		place = placeTRID(v.Term, v.Index, v.InEntry)
		return false
	})
	return place
}
