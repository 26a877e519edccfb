package raftnode

import (
	"slices"
	"sync"
	"time"
)

const (
	// nearRoundTrip is the round trip up to which a peer gets one message at a time. Waiting for
	// such a round trip costs about as much as the peer's disk does, and sending more messages
	// would only make each smaller (raft#541).
	nearRoundTrip = 2 * time.Millisecond
	// windowBytesPerSecond is the rate that the window allows on any link. The window's size is
	// this rate times the round trip, kept between minWindowBytes and maxWindowBytes. The maximum
	// bounds the memory for a peer, and is reached at a round trip of 335 ms.
	windowBytesPerSecond = 50_000_000
	minWindowBytes       = 1 << 20
	maxWindowBytes       = 16 << 20
	// burstMessages is how many messages with entries may be under way beyond those that the peer
	// stores in a round trip: a command and its publication come together.
	burstMessages = 3
	// minServiceTime is the least time that a peer is assumed to need to handle a message.
	minServiceTime = time.Millisecond
	// serviceSamples is the number of a peer's latest service times of which the median is taken.
	// The median leaves out delays from lost packets.
	serviceSamples = 15
	// maxPipelinedMessages bounds all messages under way, also those without entries.
	maxPipelinedMessages = 512
)

// window limits how much may be on the way to a peer. Both the bytes and the number of messages
// grow with the round trip. The number of messages is limited because the peer syncs its log once
// for each. Any more than it handles in a round trip would queue up at the peer, instead of being
// merged into one message here.
type window struct {
	mu          sync.Mutex
	messages    int
	withEntries int
	bytes       int
	answeredAt  time.Time
	// service has the latest times that the peer took for messages with entries, without the round
	// trip. serviceTime is their median.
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
		// The peer began with the message when it arrived, or when the peer was done with the
		// previous one.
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
