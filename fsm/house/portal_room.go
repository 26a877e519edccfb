package house

import (
	"slices"
	"time"

	"cadastre/fsm/core"
	"cadastre/registry"
)

// Anybody can apply for a name, and any registrar can make contacts that ask for erasure. So each
// of them fills a queue of its own. Offers need none, because a name has at most one.

const (
	// MaxOpenRequests bounds the applications that wait for their link, and those that wait for staff.
	MaxOpenRequests = 5000
	// maxErasureRequests bounds those that wait from the contacts of one registrar. It is more than
	// staff can answer in the month that they have.
	maxErasureRequests = 1000
	// maxUnconfirmedOfAddress bounds the mail that strangers, or one registrant, can have sent to one address.
	maxUnconfirmedOfAddress = 5
	// maxRequestsOfAddress is more than a customer makes by hand in the three months that they are kept.
	maxRequestsOfAddress = 200
	// leastConfirmationTime is what an applicant has even during a flood. It allows for mail that is greylisted.
	leastConfirmationTime = time.Hour
)

// findRoomFor puts a new request into its queue, unless that or its address has too many.
func findRoomFor(ctx *core.Context, request *registry.PortalRequest) error {
	others := ctx.Tx().PortalRequestsOf(ctx.Tx().AddressKeyOf(request.Address))
	if ctx.Has(registry.LevelRequestQueues) {
		others = slices.DeleteFunc(others, func(o *registry.PortalRequest) bool {
			return o.Kind != request.Kind || o.Kind == registry.RequestHandover && o.Contact.Key() != request.Contact.Key()
		})
	}
	unconfirmed := slices.DeleteFunc(slices.Clone(others), func(o *registry.PortalRequest) bool { return o.State != registry.RequestUnconfirmed })
	if len(others) >= maxRequestsOfAddress || request.State == registry.RequestUnconfirmed && len(unconfirmed) >= maxUnconfirmedOfAddress {
		return core.Refuse(registry.CodeParameterPolicy, "limit", "", "too many requests are open for this address: follow the links in their mail first")
	}
	switch {
	case !ctx.Has(registry.LevelRequestQueues):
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
	most, count := MaxOpenRequests, 0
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
	if state == registry.RequestUnconfirmed && oldest != nil && ctx.Tx().LeaderNow().Sub(oldest.CreatedAt) >= leastConfirmationTime {
		ctx.Tx().DeletePortalRequest(oldest)
		return nil
	}
	return core.Refuse(registry.CodeParameterPolicy, "limit", "", "%d requests are %s, which is the most: try again later", most, state)
}
