package store

import (
	"slices"

	"cadastre/registry"
)

// From registry.LevelProposalLife on, open proposals are found without reading those that have
// ended, and only the latter are ever forgotten.
const (
	tableOpenProposal  table = 0xe8 // queue, number
	tableProposalCount table = 0xe9 // whether a registrar, author → how many of its proposals are open
	tableEndedProposal table = 0xea // the registrar if it is a request of one, place in the order of ending → number
)

const counterEndedProposals = "ended-proposals"

// maxEndedProposals is the number of ended proposals that are kept. The audit trail keeps what came
// of older ones.
const maxEndedProposals = 10_000

// maxEndedRequests is that number for the reviewed requests of each registrar, which are counted apart.
const maxEndedRequests = 2000

// ProposalQueue is a kind of open proposals. Stored.
type ProposalQueue uint8

// The queues.
const (
	// QueueOfStaff has the commands and calls of operators that are not done yet.
	QueueOfStaff ProposalQueue = 1
	// QueueOfRegistrars has registrars' changes that wait for review.
	QueueOfRegistrars ProposalQueue = 2
	// QueueOfUnsettled has what was done at once, and is neither confirmed nor undone.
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

// proposalCountKey keeps a registrar apart from an operator of the same name.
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

// requeueProposal follows a change of state. old is nil for a proposal that is in no index yet.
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

// keepEndedProposal notes that a proposal has ended, and forgets the one that ended longest ago if
// there are too many, of all or of its author.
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

// BeginProposalQueues indexes the proposals from below registry.LevelProposalLife, whose number was
// bounded. Those that have ended keep the common bound, so that none is forgotten by the upgrade.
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
