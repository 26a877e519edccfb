package raftnode

import (
	"errors"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"

	"cadastre/registry"
)

func TestCommandsAboveTheLevelAreNotProposed(t *testing.T) {
	t.Parallel() // it waits most of the time
	c := newSteadyCluster(t, nil)
	c.voters(1)
	n := c.nodes["n1"]
	first := clusterInit()
	first.GetClusterInit().FeatureLevel = registry.MinFeatureLevel
	n.propose(t, first)
	newer := tick()
	newer.ProtoReflect().SetUnknown(protowire.AppendVarint(protowire.AppendTag(nil, 4711, protowire.VarintType), 1))
	before := n.node.AppliedIndex()
	for range 2 {
		if _, err := n.node.Propose(testContext(t), newer); !errors.Is(err, registry.CodeFeatureLevel) {
			t.Fatalf("at level %d: %v", registry.MinFeatureLevel, err)
		}
	}
	if after := n.node.AppliedIndex(); after != before {
		t.Errorf("the log grew from %d to %d", before, after)
	}
}
