package store

import (
	"slices"

	"cadastre/registry"
)

// From registry.LevelProposalLife on, these tables let open proposals be found without reading
// those that have ended. Only ended proposals are ever deleted.
const (
	tableOpenProposal table = 0xe8 // queue, number
	// whether the author is a registrar, author → how many of the author's proposals are open
	tableProposalCount table = 0xe9
	// registrar (only for a registrar's request), position in the order of ending → number
	tableEndedProposal table = 0xea
)

const counterEndedProposals = "ended-proposals"

// maxEndedProposals is the number of ended proposals that are kept. The outcome of older proposals
// remains in the audit trail.
const maxEndedProposals = 10_000

// maxEndedRequests is the number of reviewed requests that are kept for each registrar. They do not
// count towards maxEndedProposals.
const maxEndedRequests = 2000

// ProposalQueue is a kind of open proposals. Its values are stored on disk.
type ProposalQueue uint8

// The queues.
const (
	// QueueOfStaff has the commands and calls of operators that are not done yet.
	QueueOfStaff ProposalQueue = 1
	// QueueOfRegistrars has registrars' changes that wait for review.
	QueueOfRegistrars ProposalQueue = 2
	// QueueOfUnsettled has the proposals that were carried out at once, and are neither confirmed
	// nor undone yet.
	QueueOfUnsettled ProposalQueue = 3
)

// proposalQueue returns the queue that a proposal is in, 0 for one that has ended or is nil.
func proposalQueue(p *registry.Proposal) ProposalQueue {
	switch {
	case p == nil || !p.IsOpen():
		return 0
	case p.IsUnsettled():
		return QueueOfUnsettled
	case p.Group == registry.ApproveRegistration:
		return QueueOfRegistrars
	default:
		return QueueOfStaff
	}
}

func (q ProposalQueue) key() key { return append(tableOpenProposal.key(), byte(q)) }

func (tx *ReadTx) hasProposalQueues() bool {
	return tx.FeatureLevel() >= registry.LevelProposalLife
}

// EachOpenProposal calls fn for the proposals of the queue after the number, the oldest first,
// until it returns false.
func (tx *ReadTx) EachOpenProposal(queue ProposalQueue, after uint64, fn func(*registry.Proposal) bool) {
	if !tx.hasProposalQueues() {
		tx.ProposalsAfter(after, func(p *registry.Proposal) bool { return proposalQueue(p) != queue || fn(p) })
		return
	}
	tx.scan(queue.key(), queue.key().uint(after+1), func(rest, _ []byte) bool {
		p, found := tx.Proposal(decodeUint("open proposal", rest))
		if !found {
			corrupt("open proposal", errRow)
		}
		return fn(p)
	})
}

// openProposalBatch is how many numbers of each queue OpenProposalsAfter merges at a time.
const openProposalBatch = 256

// OpenProposalsAfter calls fn for the open proposals of all queues after the number, the oldest
// first, until it returns false.
func (tx *ReadTx) OpenProposalsAfter(after uint64, fn func(*registry.Proposal) bool) {
	if !tx.hasProposalQueues() {
		tx.ProposalsAfter(after, func(p *registry.Proposal) bool { return !p.IsOpen() || fn(p) })
		return
	}
	for {
		var numbers []uint64
		for _, queue := range []ProposalQueue{QueueOfStaff, QueueOfRegistrars, QueueOfUnsettled} {
			limit := len(numbers) + openProposalBatch
			tx.scan(queue.key(), queue.key().uint(after+1), func(rest, _ []byte) bool {
				numbers = append(numbers, decodeUint("open proposal", rest))
				return len(numbers) < limit
			})
		}
		if len(numbers) == 0 {
			return
		}
		slices.Sort(numbers)
		for _, after = range numbers[:min(len(numbers), openProposalBatch)] {
			if p, found := tx.Proposal(after); found && !fn(p) {
				return
			}
		}
	}
}

// ProposalsAfter calls fn for all proposals after the number, the oldest first, until it returns
// false.
func (tx *ReadTx) ProposalsAfter(after uint64, fn func(*registry.Proposal) bool) {
	tx.scan(tableProposal.key(), tableProposal.key().uint(after+1), func(rest, value []byte) bool {
		return fn(decodeProposal(decodeUint("proposal", rest), value))
	})
}

// proposalCountKey returns the key of the count of open proposals by the author of p. A registrar
// and an operator of the same name have different keys.
func proposalCountKey(p *registry.Proposal) key {
	kind := QueueOfStaff
	if p.Group == registry.ApproveRegistration {
		kind = QueueOfRegistrars
	}
	return append(tableProposalCount.key(), byte(kind)).tail(p.Author)
}

// OpenProposalsOfAuthor returns how many proposals of the author of p are open. It is 0 below
// registry.LevelProposalLife.
func (tx *ReadTx) OpenProposalsOfAuthor(p *registry.Proposal) uint64 {
	return tx.uintOrZero(proposalCountKey(p), "count of proposals")
}

// requeueProposal updates the queues and the author's count after the state of a proposal has
// changed. old is nil for a proposal that is in no index yet.
func (tx *Tx) requeueProposal(old, next *registry.Proposal) {
	from := proposalQueue(old)
	to := proposalQueue(next)
	if old != nil && from == to {
		return
	}
	count := tx.OpenProposalsOfAuthor(next)
	if from != 0 {
		tx.del(from.key().uint(next.Number))
		count--
	}
	if to != 0 {
		tx.set(to.key().uint(next.Number), []byte{})
		count++
	} else {
		tx.keepEndedProposal(next, next.Group == registry.ApproveRegistration && tx.FeatureLevel() >= registry.LevelSharedBounds)
	}
	if count == 0 {
		tx.del(proposalCountKey(next))
	} else {
		tx.set(proposalCountKey(next), uintRow(count))
	}
}

// keepEndedProposal records that a proposal has ended, and deletes the proposal that ended longest
// ago if too many are kept. If byAuthor is true, the proposal counts towards its author's
// maxEndedRequests, and otherwise towards the common maxEndedProposals.
func (tx *Tx) keepEndedProposal(p *registry.Proposal, byAuthor bool) {
	prefix := tableEndedProposal.key()
	counter := counterEndedProposals
	most := uint64(maxEndedProposals)
	if byAuthor {
		prefix = prefix.str(p.Author)
		counter = counter + "/" + p.Author
		most = maxEndedRequests
	}
	place := tx.nextNumber(counter)
	tx.set(slices.Clone(prefix).uint(place), uintRow(p.Number))
	if place <= most {
		return
	}
	oldest := prefix.uint(place - most)
	if value, found := tx.get(oldest); found {
		tx.del(tableProposal.key().uint(decodeUint("ended proposal", value)))
		tx.del(oldest)
	}
}

// BeginProposalQueues indexes the proposals from below registry.LevelProposalLife, of which there
// is a bounded number. The ended ones count towards the common maxEndedProposals, so that the
// upgrade deletes none of them.
func (tx *Tx) BeginProposalQueues() {
	tx.EachProposal(func(p *registry.Proposal) bool {
		if proposalQueue(p) == 0 {
			tx.keepEndedProposal(p, false)
		} else {
			tx.requeueProposal(nil, p)
		}
		return true
	})
}
