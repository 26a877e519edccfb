package cluster

import (
	"context"
	"slices"

	"golang.org/x/sync/errgroup"

	"cadastre/cluster/clusterpb"
)

// MaxStatusCalls bounds how many nodes are asked at once.
const MaxStatusCalls = 16

// askEach asks the nodes concurrently, and returns their answers in the order of the nodes. A node
// that does not answer causes no error: ask has to put that fact into its answer.
func askEach[Node, Answer any](nodes []Node, ask func(Node) Answer) []Answer {
	answers := make([]Answer, len(nodes))
	var asking errgroup.Group
	asking.SetLimit(MaxStatusCalls)
	for i, node := range nodes {
		asking.Go(func() error {
			answers[i] = ask(node)
			return nil
		})
	}
	_ = asking.Wait() // none fails
	return answers
}

// Statuses returns the statuses of those of the nodes that answer in time.
func (p *Peers) Statuses(ctx context.Context, nodeIDs []string) []*clusterpb.StatusResponse {
	answers := askEach(nodeIDs, func(id string) *clusterpb.StatusResponse {
		ctx, cancel := p.withTimeout(ctx, StatusTimeout, id)
		defer cancel()
		status, _ := p.Status(ctx, id) // nil after an error
		return status
	})
	return slices.DeleteFunc(answers, func(s *clusterpb.StatusResponse) bool { return s == nil })
}
