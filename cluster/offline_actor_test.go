package cluster

import (
	"errors"
	"testing"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// TestNoNodeSpeaksForTheOfflineActor: this actor needs no role, so it must never arrive over the
// network.
func TestNoNodeSpeaksForTheOfflineActor(t *testing.T) {
	err := mayPropose(&fsmpb.Command{
		Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OFFLINE, Id: "offline"},
		Body:  &fsmpb.Command_NodeRemove{NodeRemove: &fsmpb.NodeRemove{NodeId: "n2"}},
	})
	if !errors.Is(err, registry.CodeAuthorization) {
		t.Errorf("got %v", err)
	}
}
