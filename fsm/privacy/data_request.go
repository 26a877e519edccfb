package privacy

import (
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

const (
	// maxOpenDataRequests is far more than staff can answer in three days.
	maxOpenDataRequests = 2000
	// maxDataRequestAge catches a mistyped year in the time of receipt.
	maxDataRequestAge = 366 * core.Day
)

// dataRequestAdd records a request for withheld personal data. The time to answer it runs from its
// receipt.
func dataRequestAdd(ctx *core.Context, c *fsmpb.DataRequestAdd) (*fsmpb.Result, error) {
	if _, found := ctx.Tx().DataRequest(c.GetId()); found {
		return nil, core.Refuse(registry.CodeObjectExists, "id", c.GetId(), "there is a request with this reference; choose another")
	}
	received := ctx.Now()
	if c.GetReceivedAtMs() != 0 {
		received = time.UnixMilli(c.GetReceivedAtMs()).UTC()
	}
	if received.After(ctx.Now()) || ctx.Now().Sub(received) > maxDataRequestAge {
		return nil, core.Refuse(registry.CodeParameterRange, "received", received.Format(time.RFC3339),
			"want a time in the year before %s", ctx.Now().Format(time.RFC3339))
	}
	open := 0
	ctx.Tx().EachDataRequest(false, func(*registry.DataRequest) bool { open++; return open < maxOpenDataRequests })
	if open == maxOpenDataRequests {
		return nil, core.Refuse(registry.CodeParameterPolicy, "id", c.GetId(), "%d requests are open, which is the most: answer some first", maxOpenDataRequests)
	}
	ctx.Tx().PutDataRequest(nil, &registry.DataRequest{
		ID: c.GetId(), Requester: c.GetRequester(), Subject: c.GetSubject(), Purpose: c.GetPurpose(), ReceivedAt: received, RecordedBy: ctx.Actor().GetId(),
	})
	return core.OK(), nil
}

// dataRequestAnswer records that a request was answered. If data were given out, it adds an entry
// to the disclosure log.
func dataRequestAnswer(ctx *core.Context, c *fsmpb.DataRequestAnswer) (*fsmpb.Result, error) {
	old, found := ctx.Tx().DataRequest(c.GetId())
	switch {
	case !found:
		return nil, core.Refuse(registry.CodeObjectDoesNotExist, "id", c.GetId(), "there is no such request; see: cadastre disclosure request list")
	case !old.AnsweredAt.IsZero():
		return nil, core.Refuse(registry.CodeStatusProhibits, "id", c.GetId(), "the request was answered before; record a new one")
	}
	next := *old
	next.AnsweredAt, next.AnsweredBy, next.IsGranted, next.Reason = ctx.Now(), ctx.Actor().GetId(), c.GetGranted(), ctx.Reason()
	ctx.Tx().PutDataRequest(old, &next)
	if next.IsGranted {
		kind := registry.KindContact
		if _, isName := ctx.Tx().TLDOf(registry.DomainName(old.Subject)); isName {
			kind = registry.KindDomain
		}
		ctx.Tx().AddDisclosure(&registry.Disclosure{
			At: ctx.Now(), Requester: old.Requester, Purpose: old.Purpose, Kind: kind, Key: old.Subject, Via: registry.ViaRequest,
		})
	}
	return core.OK(), nil
}

func checkDataRequestID(k *core.Checker, id string) {
	k.Require(core.IsLine(id) && len(id) <= core.MaxCaseOctets, "id", id, "a request has a reference, one line of at most %d bytes", core.MaxCaseOctets)
}

func checkDataRequestAdd(k *core.Checker, c *fsmpb.DataRequestAdd) {
	checkDataRequestID(k, c.GetId())
	k.Require(core.IsLine(c.GetRequester()) && len(c.GetRequester()) <= core.MaxTextChars,
		"from", "", "say who asks, in one line of at most %d bytes", core.MaxTextChars)
	k.Require(core.IsLine(c.GetPurpose()) && len(c.GetPurpose()) <= maxPurposeOctets, "purpose",
		"", "say what the data are wanted for, in one line of at most %d bytes", maxPurposeOctets)
	_, notName := registry.ParseDomainName(c.GetSubject())
	_, notID := registry.ParseContactID(c.GetSubject())
	k.Require(notName == nil || notID == nil, "about", c.GetSubject(), "want a domain name or the id of a contact")
	k.TimeInRange("received", c.GetReceivedAtMs())
}

func checkDataRequestAnswer(k *core.Checker, c *fsmpb.DataRequestAnswer) {
	checkDataRequestID(k, c.GetId())
	k.Require(k.Reason != "", "reason", "", "say why the request is granted or refused")
}
