package raftnode

import (
	"slices"
	"sync"
	"time"
)

const (
	// nearRoundTrip is the round trip up to which a peer gets one message at a time. Waiting for it
	// costs about as much as its disk does, and more messages would only be smaller (raft#541).
	nearRoundTrip = 2 * time.Millisecond
	// windowBytesPerSecond is the rate that the window allows on any link, between minWindowBytes and
	// maxWindowBytes. The latter bounds the memory for a peer, and is reached at 335 ms.
	windowBytesPerSecond = 50_000_000
	minWindowBytes       = 1 << 20
	maxWindowBytes       = 16 << 20
	// burstMessages is how many messages with entries may be under way beyond those that the peer
	// stores in a round trip: a command and its publication come together.
	burstMessages = 3
	// minServiceTime is the least time that a peer is taken to need for a message.
	minServiceTime = time.Millisecond
	// serviceSamples is of how many such times the median counts, which leaves out lost packets.
	serviceSamples = 15
	// maxPipelinedMessages bounds all messages under way, also those without entries.
	maxPipelinedMessages = 512
)

// window says how much may be on the way to a peer. The bytes follow the round trip. So does the
// number of messages: the peer syncs its log once for each, so any more than it handles in a round
// trip would queue up there, instead of being merged into one here.
type window struct {
	mu          sync.Mutex
	messages    int
	withEntries int
	bytes       int
	answeredAt  time.Time
	// service is how long the peer took for messages with entries, beyond the way there and back.
	service     durations
	serviceTime time.Duration
}

func (w *window) add(m *pipelined) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.messages++
	w.bytes += m.bytes
	if m.bytes > 0 {
		w.withEntries++
	}
}

// remove takes out a message that was answered now.
func (w *window) remove(m *pipelined, now time.Time, roundTrip time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.messages--
	w.bytes -= m.bytes
	if m.bytes > 0 {
		w.withEntries--
		// The peer began with it when it arrived, or when it was done with the one before.
		w.service.add(min(now.Sub(m.start)-roundTrip, now.Sub(w.answeredAt)), serviceSamples)
		sorted := slices.Sorted(slices.Values(w.service.latest))
		w.serviceTime = sorted[len(sorted)/2]
	}
	w.answeredAt = now
}

// isFull reports whether the next message must wait for an answer.
func (w *window) isFull(roundTrip time.Duration) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	messages := 1
	if roundTrip > nearRoundTrip {
		messages = burstMessages + int(roundTrip/max(w.serviceTime, minServiceTime))
	}
	bytes := min(max(int(roundTrip.Seconds()*windowBytesPerSecond), minWindowBytes), maxWindowBytes)
	return w.withEntries >= messages || w.bytes >= bytes || w.messages >= maxPipelinedMessages
}
