package cluster

import "golang.org/x/sync/errgroup"

// MaxStatusCalls bounds how many nodes are asked at once.
const MaxStatusCalls = 16

// askEach asks nodes side by side, and returns their answers in their order. That a node does not
// answer is a finding, not an error: ask puts it into the answer.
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
