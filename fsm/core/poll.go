package core

import (
	"strconv"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// Notify puts a message into the queue of a registrar.
func (r *Context) Notify(m registry.PollMessage) { r.queueMessage(m, nil) }

func (r *Context) queueMessage(m registry.PollMessage, about *registry.Domain) {
	r.polled(&m, about)
	m.At = r.now
	r.tx.PutPollMessage(&m)
}

// notifyDomain tells the registrar what the message says, about the domain.
func (r *Context) notifyDomain(told registry.RegistrarID, d *registry.Domain, m registry.PollMessage) {
	if r.tx.IsMirror(d.TLD) { // the old registry tells them
		return
	}
	m.Registrar, m.Object, m.Key, m.ROID = told, registry.KindDomain, string(d.Name), d.ROID
	r.queueMessage(m, d)
}

func (r *Context) notifyContactTransfer(told registry.RegistrarID, c *registry.Contact) {
	r.Notify(registry.PollMessage{
		Registrar: told, Kind: registry.PollTransfer, Object: registry.KindContact, Key: string(c.ID), ROID: c.ROID, Transfer: c.Transfer,
	})
}

// notifyPurge tells the sponsor that a deleted domain is gone, and which command of its own
// had deleted it.
func (r *Context) notifyPurge(d *registry.Domain, action registry.Action, at time.Time) {
	r.notifyDomain(d.Sponsor, d, registry.PollMessage{Kind: registry.PollPurge, ExpiresAt: d.ExpiresAt, ActAt: at, Action: action})
}

// MaxLaterVersions bounds a search through an object's latest versions.
const MaxLaterVersions = 100

// deletionOf returns the version with which the deletion of a domain began, nil if it is not found.
func (r *Context) deletionOf(d *registry.Domain) *store.Version {
	seen := 0
	limit := maxVersionsSinceDeletion(&r.tx.ReadTx)
	var deletion *store.Version
	r.tx.HistoryBack(d.ROID, func(v *store.Version) bool {
		seen++
		if v.Domain().Phase == registry.PhaseNone || seen == limit {
			return false
		}
		deletion = v
		return true
	})
	if seen == limit || (deletion != nil && isImported(deletion)) { // it was deleted in another registry
		return nil
	}
	return deletion
}

// actionOfDeletion returns the registrar's command by which a domain was deleted, the zero value if time or an operator did it.
func actionOfDeletion(deletion *store.Version) registry.Action {
	if deletion == nil || !isDomainDelete(&deletion.Cause) {
		return registry.Action{}
	}
	return registry.Action{CLTRID: deletion.CLTRID, Term: deletion.Term, Index: deletion.Index, InEntry: deletion.InEntry}
}

// pollAck takes the first message out of the acting registrar's queue. Only the first one
// can be acknowledged, so that no message is lost that was never read (RFC 5730 section
// 2.9.2.3). People, who see the whole queue, may acknowledge the older ones with it.
func (r *Context) pollAck(c *fsmpb.PollAck) (*fsmpb.Result, error) {
	if c.GetWithOlder() {
		if err := r.dropOlderMessages(c.GetSequence()); err != nil {
			return nil, err
		}
	}
	if queue := r.tx.PollQueue(r.RegistrarID()); queue.Count == 0 || queue.Head != c.GetSequence() {
		return nil, Refuse(registry.CodeObjectDoesNotExist, "msgID", strconv.FormatUint(c.GetSequence(), 10), "it is not the first message of the queue")
	}
	r.tx.DeletePollHead(r.RegistrarID())
	return OK(), nil
}

// dropOlderMessages makes a waiting message the first of the acting registrar's queue.
func (r *Context) dropOlderMessages(sequence uint64) error {
	id, number := r.RegistrarID(), strconv.FormatUint(sequence, 10)
	if _, found := r.tx.PollMessage(id, sequence); !found {
		return Refuse(registry.CodeObjectDoesNotExist, "msgID", number, "no message with this number waits")
	}
	for dropped, queue := 1, r.tx.PollQueue(id); queue.Count > 0 && queue.Head < sequence; dropped++ {
		if dropped == store.MaxAcknowledged {
			return Refuse(registry.CodeParameterRange, "msgID", number, "at most %d messages can be acknowledged at once: acknowledge up to %d first", store.MaxAcknowledged, queue.Head)
		}
		queue = r.tx.DeletePollHead(id)
	}
	return nil
}
