package core

import (
	"slices"
	"strings"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// featureLevelRaise raises the cluster's level. That the members support it was asked of
// each before; here it is sure that there are no others.
func (r *Context) featureLevelRaise(c *fsmpb.FeatureLevelRaise) (*fsmpb.Result, error) {
	if c.GetLevel() <= r.tx.FeatureLevel() {
		return OK(), nil
	}
	if err := r.requireSameMembers(c.GetNodeIds()); err != nil {
		return nil, err
	}
	r.haltUnlessSupported(c.GetLevel())
	formerLevel := r.level
	r.beforeRaiseFromOlder(c.GetLevel())
	r.party = ByRegistry
	r.setLevel(c.GetLevel())
	r.levelRaised(formerLevel)
	r.afterRaiseFromOlder(formerLevel)
	return OK(), nil
}

// requireSameMembers refuses a raise unless exactly the present members were asked.
func (r *Context) requireSameMembers(ids []string) error {
	var members []string
	for _, node := range r.tx.Nodes() {
		members = append(members, node.ID)
	}
	asked := slices.Sorted(slices.Values(ids))
	if !slices.Equal(members, asked) {
		return Refuse(registry.CodeConflict, "node_ids", strings.Join(asked, " "), "the members have changed meanwhile: %s", strings.Join(members, " "))
	}
	return nil
}

// haltUnlessSupported ends a node whose program is too old for the level.
func (r *Context) haltUnlessSupported(level uint32) {
	if err := registry.CheckFeatureLevel(level); err != nil {
		panic(&Halt{Index: r.tx.At().Index, Reason: err.Error()})
	}
}
