package gossip

import (
	"encoding/json"
	"slices"
	"strings"
	"sync"

	"github.com/hashicorp/memberlist"
)

// heardHints are those of the nodes that are alive. memberlist tells of each change while nobody else can read the node that
// it hands over: the list that it returns changes under its reader.
type heardHints struct {
	// addresses learn where each was heard.
	addresses *knownAddresses

	mu     sync.Mutex
	byNode map[string]Hint
}

// NotifyJoin implements memberlist.EventDelegate.
func (h *heardHints) NotifyJoin(node *memberlist.Node) {
	h.addresses.record(node)
	hint := Hint{NodeID: node.Name, State: hintAlive}
	var meta hintMeta
	if err := json.Unmarshal(node.Meta, &meta); err == nil {
		hint.Role, hint.RaftAddress, hint.GRPCAddress = meta.Role, meta.Raft, meta.GRPC
		hint.EPPAddress, hint.DNSAddress, hint.AppliedIndex = meta.EPP, meta.DNS, meta.Applied
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.byNode == nil {
		h.byNode = map[string]Hint{}
	}
	h.byNode[hint.NodeID] = hint
}

// NotifyUpdate implements memberlist.EventDelegate.
func (h *heardHints) NotifyUpdate(node *memberlist.Node) { h.NotifyJoin(node) }

// NotifyLeave implements memberlist.EventDelegate; a node that has died leaves too.
func (h *heardHints) NotifyLeave(node *memberlist.Node) {
	h.mu.Lock()
	defer h.mu.Unlock()
	delete(h.byNode, node.Name)
}

// list returns the hints by node id.
func (h *heardHints) list() []Hint {
	h.mu.Lock()
	defer h.mu.Unlock()
	hints := make([]Hint, 0, len(h.byNode))
	for _, hint := range h.byNode {
		hints = append(hints, hint)
	}
	slices.SortFunc(hints, func(a, b Hint) int { return strings.Compare(a.NodeID, b.NodeID) })
	return hints
}
