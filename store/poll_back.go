package store

import "cadastre/registry"

// MaxAcknowledged bounds the messages that one command takes out of a poll queue, to a few
// milliseconds of work.
const MaxAcknowledged = 2000

// EachPollNumberBefore calls fn for the numbers of the registrar's messages below the given one, the
// newest first, until it returns false.
func (tx *ReadTx) EachPollNumberBefore(id registry.RegistrarID, before uint64, fn func(sequence uint64) bool) {
	queue := tx.PollQueue(id)
	if queue.Count == 0 || before <= queue.Head {
		return
	}
	tx.scanBack(tablePollMessage.key().str(string(id)), pollKey(id, before), func(rest, _ []byte) bool {
		sequence := decodeUint("poll message", rest)
		return fn(sequence) && sequence > queue.Head // deleted rows lie before the head
	})
}
