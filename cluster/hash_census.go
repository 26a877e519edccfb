package cluster

import (
	"context"
	"encoding/hex"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm/core"
	"cadastre/internal/pause"
)

const (
	// censusTimeout bounds asking the voters; a majority answers within a round trip.
	censusTimeout = time.Second
	// censusPause is the time between two questions to a voter that is not as far yet.
	censusPause = 20 * time.Millisecond
)

// HashCensus compares the leader's state hash with those of the other voters before the leader
// has all nodes compare theirs with it: a node that differs from it ends, so that a leader with
// the one wrong state would end all the others.
type HashCensus struct {
	NodeID string
	Raft   Raft
	Peers  *Peers
	Log    *slog.Logger
}

// Confirm says whether a majority of the voters, this node included, has the state hash at the
// index. If a majority has another one, this node's state is wrong, and the error is an
// *core.Halt that says so.
func (c *HashCensus) Confirm(ctx context.Context, index uint64, hash []byte) (bool, error) {
	servers, err := c.Raft.Servers()
	if err != nil {
		return false, fmt.Errorf("read the raft configuration: %w", err)
	}
	ctx, cancel := c.Peers.withTimeout(ctx, censusTimeout, voterIDs(servers)...)
	var asking sync.WaitGroup
	defer asking.Wait()
	defer cancel()
	needed := countVoters(servers)/2 + 1
	votersWith := map[string]int{} // by hash
	answers := make(chan []byte, len(servers))
	asked := 0
	for _, sv := range servers {
		switch {
		case !votes(sv):
		case sv.ID == c.NodeID:
			votersWith[string(hash)]++
		default:
			asked++
			asking.Go(func() { answers <- c.ask(ctx, sv.ID, index) })
		}
	}
	for votersWith[string(hash)] < needed && asked > 0 {
		answer := <-answers
		asked--
		if len(answer) == 0 {
			continue
		}
		votersWith[string(answer)]++
		if string(answer) != string(hash) && votersWith[string(answer)] >= needed {
			return false, &core.Halt{Index: index, Diverged: true,
				Reason: fmt.Sprintf("this node's state differs from that of %d of %d voters", votersWith[string(answer)], countVoters(servers))}
		}
	}
	if votersWith[string(hash)] >= needed {
		return true, nil
	}
	if len(votersWith) > 1 {
		c.Log.Error("voters have different states and no majority says which is right; start the voters that are down", "applied_index", index, "own_hash", hex.EncodeToString(hash))
	}
	return false, nil
}

// ask returns the state hash of a voter at the index, nil if it does not tell in time.
func (c *HashCensus) ask(ctx context.Context, id string, index uint64) []byte {
	client, err := c.Peers.Client(ctx, id)
	if err != nil {
		return nil
	}
	for {
		resp, err := client.SeedHash(ctx, &clusterpb.SeedHashRequest{Index: index})
		if err != nil || len(resp.GetHash()) > 0 {
			return resp.GetHash()
		}
		if pause.For(ctx, censusPause) != nil {
			return nil
		}
	}
}
