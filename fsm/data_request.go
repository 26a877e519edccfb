package fsm

import (
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

const (
	// maxOpenDataRequests is far more than staff can answer in three days.
	maxOpenDataRequests = 2000
	// maxDataRequestAge catches a mistyped year in the time of receipt.
	maxDataRequestAge = 366 * day
)

// dataRequestAdd records a request for withheld data, whose time runs from its receipt.
func (r *applier) dataRequestAdd(c *fsmpb.DataRequestAdd) (*fsmpb.Result, error) {
	if _, found := r.tx.DataRequest(c.GetId()); found {
		return nil, refuse(registry.CodeObjectExists, "id", c.GetId(), "there is a request with this reference; choose another")
	}
	received := r.now
	if c.GetReceivedAtMs() != 0 {
		received = time.UnixMilli(c.GetReceivedAtMs()).UTC()
	}
	if received.After(r.now) || r.now.Sub(received) > maxDataRequestAge {
		return nil, refuse(registry.CodeParameterRange, "received", received.Format(time.RFC3339), "want a time in the year before %s", r.now.Format(time.RFC3339))
	}
	open := 0
	r.tx.EachDataRequest(false, func(*registry.DataRequest) bool { open++; return open < maxOpenDataRequests })
	if open == maxOpenDataRequests {
		return nil, refuse(registry.CodeParameterPolicy, "id", c.GetId(), "%d requests are open, which is the most: answer some first", maxOpenDataRequests)
	}
	r.tx.PutDataRequest(nil, &registry.DataRequest{
		ID: c.GetId(), Requester: c.GetRequester(), Subject: c.GetSubject(), Purpose: c.GetPurpose(), ReceivedAt: received, RecordedBy: r.actor.GetId(),
	})
	return ok(), nil
}

// dataRequestAnswer records that a request was answered. Data that were given out are on record
// with all other disclosures.
func (r *applier) dataRequestAnswer(c *fsmpb.DataRequestAnswer) (*fsmpb.Result, error) {
	old, found := r.tx.DataRequest(c.GetId())
	switch {
	case !found:
		return nil, refuse(registry.CodeObjectDoesNotExist, "id", c.GetId(), "there is no such request; see: cadastre disclosure request list")
	case !old.AnsweredAt.IsZero():
		return nil, refuse(registry.CodeStatusProhibits, "id", c.GetId(), "the request was answered before; record a new one")
	}
	next := *old
	next.AnsweredAt, next.AnsweredBy, next.IsGranted, next.Reason = r.now, r.actor.GetId(), c.GetGranted(), r.reason
	r.tx.PutDataRequest(old, &next)
	if next.IsGranted {
		kind := registry.KindContact
		if _, isName := r.tx.TLDOf(registry.DomainName(old.Subject)); isName {
			kind = registry.KindDomain
		}
		r.tx.AddDisclosure(&registry.Disclosure{At: r.now, Requester: old.Requester, Purpose: old.Purpose, Kind: kind, Key: old.Subject, Via: registry.ViaRequest})
	}
	return ok(), nil
}

func (k *checker) dataRequestID(id string) {
	k.require(isLine(id) && len(id) <= maxCaseOctets, "id", id, "a request has a reference, one line of at most %d bytes", maxCaseOctets)
}

func (k *checker) dataRequestAdd(c *fsmpb.DataRequestAdd) {
	k.dataRequestID(c.GetId())
	k.require(isLine(c.GetRequester()) && len(c.GetRequester()) <= maxTextChars, "from", "", "say who asks, in one line of at most %d bytes", maxTextChars)
	k.require(isLine(c.GetPurpose()) && len(c.GetPurpose()) <= maxPurposeOctets, "purpose", "", "say what the data are wanted for, in one line of at most %d bytes", maxPurposeOctets)
	_, notName := registry.ParseDomainName(c.GetSubject())
	_, notID := registry.ParseContactID(c.GetSubject())
	k.require(notName == nil || notID == nil, "about", c.GetSubject(), "want a domain name or the id of a contact")
	k.timeInRange("received", c.GetReceivedAtMs())
}

func (k *checker) dataRequestAnswer(c *fsmpb.DataRequestAnswer) {
	k.dataRequestID(c.GetId())
	k.require(k.reason != "", "reason", "", "say why the request is granted or refused")
}
