// Package cluster makes nodes one cluster beside the Raft log itself: the gRPC server and its
// access check, forwarding of proposals and reads to the leader, joining and removing of nodes, and
// the rules by which a joined node becomes a voter. The calls about registry data are in package
// admin.
//
// Everything is denied unless a rule admits it. Who may connect is decided by the identity in the
// certificate during the handshake; who may call what by the tables in access.go and package calls;
// and whether a node is still a member by the replicated state. Membership of the Raft group has
// one source of truth, the Raft configuration: gossip never changes it.
//
// Some admin calls read what the node has. A follower therefore applies what any admin call has
// changed before it answers, except for the batches of an import (await_applied.go). The leader
// ranks the voters by priority and measured round trips, and hands over to a better one
// (placement.go).
//
// Start with forward.go.
package cluster
