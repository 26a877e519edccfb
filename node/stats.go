package node

import (
	"context"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/health"
	"cadastre/internal/pause"
)

// sampleInterval is how often the counters are read for the figures of the last hour. It also
// limits how exact the times of events are.
const sampleInterval = time.Second

// recordStats feeds the recorder until ctx ends.
func (n *node) recordStats(ctx context.Context) error {
	n.recorder.Record(&clusterpb.Event{AtMs: time.Now().UnixMilli(), Kind: clusterpb.Event_STARTED, About: n.cfg.NodeID})
	for wait := time.Duration(0); pause.For(ctx, wait) == nil; wait = sampleInterval {
		n.recorder.Sample(time.Now(), n.totals())
	}
	return nil
}

func (n *node) totals() *health.Totals {
	t := &health.Totals{CommitSeconds: health.ReadHistogram(n.raft.Stats().CommitSeconds)}
	t.Leader, _ = n.raft.Leader()
	if n.epp != nil {
		for _, verb := range n.epp.Stats().Commands {
			t.Commands += health.ReadHistogram(verb.Seconds).GetSampleCount()
		}
	}
	if n.dns != nil {
		stats := n.dns.Stats()
		t.DNSAnswers = stats.UDP.Responses + stats.TCP.Responses
		t.RateLimited = stats.RateLimited
	}
	if n.whois != nil {
		t.RateLimited += n.whois.Stats().Limited
	}
	if n.rdap != nil {
		t.RateLimited += n.rdap.Stats().Limited
	}
	return t
}
