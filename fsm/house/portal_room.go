package house

import (
	"slices"
	"time"

	"cadastre/fsm/core"
	"cadastre/registry"
)

// Anybody can apply for a name, and any registrar can make contacts that ask for erasure. So applications
// have a queue of their own, and each registrar has a queue for the requests for erasure. Offers need no queue,
// because a name has at most one offer.

const (
	// MaxOpenRequests bounds the applications that wait for their link, and the applications that wait for staff.
	MaxOpenRequests = 5000
	// maxErasureRequests bounds the waiting requests for erasure from the contacts of one registrar. It is more
	// than staff can answer in the month that they have.
	maxErasureRequests = 1000
	// maxUnconfirmedOfAddress bounds the mail that strangers, or one registrant, can have sent to one address.
	maxUnconfirmedOfAddress = 5
	// maxRequestsOfAddress bounds the requests with one address. It is more than a customer makes by hand in the
	// three months for which requests are kept.
	maxRequestsOfAddress = 200
	// leastConfirmationTime is the time that an applicant has to follow the link even during a flood. It allows for
	// mail that is greylisted.
	leastConfirmationTime = time.Hour
)

// findRoomFor assigns a new request to its queue. It refuses if the queue or the request's address has too many requests.
func findRoomFor(ctx *core.Context, request *registry.PortalRequest) error {
	others := ctx.Tx().PortalRequestsOf(ctx.Tx().AddressKeyOf(request.Address))
	if ctx.Has(registry.LevelRequestQueues) {
		others = slices.DeleteFunc(others, func(o *registry.PortalRequest) bool {
			isOfferOfOther := o.Kind == registry.RequestHandover && o.Contact.Key() != request.Contact.Key()
			return o.Kind != request.Kind || isOfferOfOther
		})
	}
	unconfirmed := 0
	for _, o := range others {
		if o.State == registry.RequestUnconfirmed {
			unconfirmed++
		}
	}
	hasTooManyLinks := request.State == registry.RequestUnconfirmed && unconfirmed >= maxUnconfirmedOfAddress
	if len(others) >= maxRequestsOfAddress || hasTooManyLinks {
		return core.Refuse(registry.CodeParameterPolicy, "limit", "",
			"too many requests are open for this address: follow the links in their mail first")
	}
	switch {
	case !ctx.Has(registry.LevelRequestQueues): // all requests share the queue ""
	case request.Kind == registry.RequestHandover:
		return nil
	case request.Kind == registry.RequestErasure:
		contact, _ := ctx.Tx().Contact(request.Contact) // completeErasure has found it
		request.Queue = string(request.Kind) + " " + string(contact.Sponsor)
	default:
		request.Queue = string(request.Kind)
	}
	return requireRoomIn(ctx, request.Queue, request.State)
}

// requireRoomIn refuses a further request if its queue is full. An old application that nobody has
// confirmed makes room instead, so that a flood ends when its sender stops.
func requireRoomIn(ctx *core.Context, queue string, state registry.RequestState) error {
	most := MaxOpenRequests
	var count int
	switch queue {
	case "": // the request is from before LevelRequestQueues
		count = ctx.Tx().CountPortalRequests(state, most)
	case string(registry.RequestApplication):
		count = ctx.Tx().CountQueuedRequests(queue, state, most)
	default:
		most = maxErasureRequests
		count = ctx.Tx().CountQueuedRequests(queue, state, most)
	}
	if count < most {
		return nil
	}
	oldest := ctx.Tx().OldestQueuedRequest(queue, registry.RequestUnconfirmed)
	canMakeRoom := state == registry.RequestUnconfirmed && oldest != nil
	if canMakeRoom && ctx.Tx().LeaderNow().Sub(oldest.CreatedAt) >= leastConfirmationTime {
		ctx.Tx().DeletePortalRequest(oldest)
		return nil
	}
	return core.Refuse(registry.CodeParameterPolicy, "limit", "",
		"%d requests are %s, which is the most: try again later", most, state)
}
