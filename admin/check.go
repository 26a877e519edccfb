package admin

import (
	"cmp"
	"context"
	"time"

	"google.golang.org/grpc"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/query/check"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// maxChecks bounds the checks that a node runs at a time: each keeps up to two processors busy.
	maxChecks = 1
	// maxCheckTime bounds how long a check keeps old versions of rows on disk.
	maxCheckTime = 6 * time.Hour
	// checkProgressInterval is how often a check sends its progress and the problems it has found.
	checkProgressInterval = time.Second
)

// Check checks this node's state as it is now. It needs no leader, so that it also helps when the
// cluster has none.
func (s *Service) Check(_ *clusterpb.CheckRequest, stream grpc.ServerStreamingServer[clusterpb.CheckChunk]) error {
	select {
	case s.checks <- struct{}{}:
		defer func() { <-s.checks }()
	default:
		return cluster.Refuse(registry.CodeUnavailable, "node", s.nodeID, "this node is being checked already; check another node, or try again later")
	}
	ctx, cancel := context.WithTimeout(stream.Context(), maxCheckTime)
	defer cancel()
	return s.store.LongView(ctx, func(ctx context.Context, tx *store.ReadTx) error {
		out := newRowSender(ctx, stream)
		out.chunk.NodeId, out.chunk.FeatureLevel = s.nodeID, tx.FeatureLevel()
		out.chunk.AppliedIndex, _ = tx.Applied()
		var sentAt time.Time
		progress := func(part check.Part, rows uint64) {
			out.chunk.Part = string(part)
			out.chunk.Rows = rows
			if time.Since(sentAt) >= checkProgressInterval {
				_ = out.flush() // a stream that fails also ends ctx
				sentAt = time.Now()
			}
		}
		err := check.Run(ctx, tx, check.Options{Progress: progress}, func(p check.Problem) {
			problem := &clusterpb.CheckProblem{Kind: string(p.Kind), Object: p.Object, Message: p.Message, Fix: p.Fix, Repairable: p.IsRepairable}
			chunk := out.chunkFor(problem)
			chunk.Problems = append(chunk.Problems, problem)
		})
		if err != nil {
			return cmp.Or(out.err, err)
		}
		out.chunk.Done = true
		return out.flush()
	})
}
