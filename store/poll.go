package store

import "cadastre/registry"

// pollHead is the row of a registrar in tablePollQueue: its queue, and the last sequence
// number given out, so that none is given twice.
type pollHead struct {
	registry.PollQueue
	last uint64
}

func (tx *ReadTx) pollHead(id registry.RegistrarID) pollHead {
	return valueOrZero(tx, tablePollQueue.key().tail(string(id)), "poll queue", pollHeadFields)
}

func (tx *Tx) setPollHead(id registry.RegistrarID, h pollHead) {
	tx.set(tablePollQueue.key().tail(string(id)), writeRow(&h, pollHeadFields))
}

func pollHeadFields(f *fields, h *pollHead) {
	number(f, 1, &h.Count)
	number(f, 2, &h.Head)
	number(f, 3, &h.last)
}

// PollQueue returns how the registrar's message queue stands; one read of one row.
func (tx *ReadTx) PollQueue(id registry.RegistrarID) registry.PollQueue {
	return tx.pollHead(id).PollQueue
}

// PollQueues calls fn with how the queue of each registrar stands that ever had a message.
func (tx *ReadTx) PollQueues(fn func(id registry.RegistrarID, queue registry.PollQueue)) {
	tx.scan(tablePollQueue.key(), nil, func(rest, _ []byte) bool {
		id := registry.RegistrarID(rest)
		fn(id, tx.PollQueue(id))
		return true
	})
}

func pollKey(id registry.RegistrarID, sequence uint64) key {
	return tablePollMessage.key().str(string(id)).uint(sequence)
}

// PollMessage returns a message that waits for the registrar.
func (tx *ReadTx) PollMessage(id registry.RegistrarID, sequence uint64) (*registry.PollMessage, bool) {
	value, ok := tx.get(pollKey(id, sequence))
	if !ok {
		return nil, false
	}
	m := &registry.PollMessage{Registrar: id, Sequence: sequence}
	readRow("poll message", value, m, pollMessageFields)
	return m, true
}

// PutPollMessage appends the message to the queue of m.Registrar and returns its sequence
// number.
func (tx *Tx) PutPollMessage(m *registry.PollMessage) uint64 {
	h := tx.pollHead(m.Registrar)
	h.last = max(h.last, tx.NumberFloor().Floor) + 1
	if h.Count++; h.Count == 1 {
		h.Head = h.last
	}
	tx.setPollHead(m.Registrar, h)
	tx.set(pollKey(m.Registrar, h.last), writeRow(m, pollMessageFields))
	return h.last
}

// PollSequenceAfter returns the sequence number that follows that of a message in the registrar's
// queue. It is the next higher one, except where a restore has made the numbers jump.
func (tx *ReadTx) PollSequenceAfter(id registry.RegistrarID, sequence uint64) uint64 {
	next := sequence + 1
	if next <= tx.NumberFloor().Floor && !tx.has(pollKey(id, next)) {
		tx.scan(tablePollMessage.key().str(string(id)), pollKey(id, next), func(rest, _ []byte) bool {
			next = decodeUint("poll message", rest)
			return false
		})
	}
	return next
}

// DeletePollHead removes the first message of a queue that is not empty and returns how the
// queue stands then.
func (tx *Tx) DeletePollHead(id registry.RegistrarID) registry.PollQueue {
	h := tx.pollHead(id)
	if h.Count == 0 {
		return h.PollQueue
	}
	tx.del(pollKey(id, h.Head))
	if h.Count--; h.Count == 0 {
		h.Head = 0
	} else {
		h.Head = tx.PollSequenceAfter(id, h.Head)
	}
	tx.setPollHead(id, h)
	return h.PollQueue
}

// These numbers are also read without pollMessageFields.
const (
	fieldMessageAction      = 9 // the first of actionFields, which is the clTRID
	fieldMessageChange      = 30
	fieldMessageApplication = 110
)

func pollMessageFields(f *fields, m *registry.PollMessage) {
	f.time(1, &m.At)
	number(f, 2, &m.Kind)
	number(f, 3, &m.Object)
	text(f, 4, &m.Key)
	text(f, 5, &m.ROID)
	optional(f, 6, &m.Transfer, transferFields)
	f.time(7, &m.ExpiresAt)
	f.time(8, &m.ActAt)
	actionFields(f, fieldMessageAction, &m.Action)
	f.flag(13, &m.IsRefused)
	optional(f, fieldMessageChange, &m.Change, changeFields)
	optional(f, 20, &m.LowBalance, lowBalanceFields)
	optional(f, 120, &m.KeyRelay, keyRelayFields)
	optional(f, fieldMessageApplication, &m.Application, applicationStepFields)
	messages(f, 680, &m.Findings, findingFields)
}

// This number is also read without changeFields.
const fieldChangeReason = 7

func changeFields(f *fields, c *registry.Change) {
	number(f, 1, &c.State)
	text(f, 2, &c.Operation)
	text(f, 3, &c.Who)
	text(f, 4, &c.Case.Type)
	text(f, 5, &c.Case.Name)
	text(f, 6, &c.Case.ID)
	text(f, fieldChangeReason, &c.Reason)
	number(f, 8, &c.Cause)
	texts(f, 9, &c.Names)
	optional(f, 650, &c.Deadline, verificationDeadlineFields)
}

func keyRelayFields(f *fields, relay *registry.KeyRelay) {
	text(f, 1, &relay.From)
	messages(f, 2, &relay.Keys, func(f *fields, k *registry.RelayedKey) {
		message(f, 1, &k.Key, true, publicKeyFields)
		f.time(2, &k.Until)
		text(f, 3, &k.For)
	})
}

func lowBalanceFields(f *fields, b *registry.LowBalance) {
	f.signed(1, &b.BalanceMinor)
	f.signed(2, &b.ThresholdMinor)
	f.signed(3, &b.CreditLimitMinor)
	text(f, 4, &b.Currency)
	f.signed(50, &b.TaxMinor)
}

func applicationStepFields(f *fields, s *registry.ApplicationStep) {
	text(f, 1, &s.ID)
	phase(f, 2, &s.Phase)
	number(f, 3, &s.Status)
	text(f, 4, &s.StatusName)
	text(f, 5, &s.Reason)
}
