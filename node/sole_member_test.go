package node

import (
	"testing"

	"cadastre/registry"
)

// TestKeeper: one node stays a member until this one has joined, and never one that is in
// its way.
func TestKeeper(t *testing.T) {
	self := registry.Node{ID: "n1", RaftAddress: "a:1", GRPCAddress: "a:2"}
	moved := registry.Node{ID: "n1", RaftAddress: "b:1", GRPCAddress: "b:2"}
	other := registry.Node{ID: "n2", RaftAddress: "c:1", GRPCAddress: "c:2"}
	inTheWay := registry.Node{ID: "n3", RaftAddress: "a:1", GRPCAddress: "a:2"}
	for _, tt := range []struct {
		name  string
		nodes []registry.Node
		want  string
	}{
		{"itself", []registry.Node{self, other}, "n1"},
		{"itself alone", []registry.Node{self}, "n1"},
		{"moved", []registry.Node{moved, other}, "n2"},
		{"another machine's address", []registry.Node{inTheWay, other}, "n2"},
		{"moved and alone", []registry.Node{moved}, ""},
		{"another alone at its address", []registry.Node{inTheWay}, ""},
	} {
		if got, ok := (&takeover{self: self}).keeper(tt.nodes); got.ID != tt.want || ok != (tt.want != "") {
			t.Errorf("%s: %q, %v, want %q", tt.name, got.ID, ok, tt.want)
		}
	}
}
