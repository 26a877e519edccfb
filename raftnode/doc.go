// Package raftnode replicates the log of commands: it runs hashicorp/raft over mutual TLS
// and a log of its own, feeds committed entries to the state machine, and offers the rest of the
// program five things: propose a command, confirm a read index, wait until an index is
// applied, change the membership, and run work on the leader only.
//
// It is the only importer of hashicorp/raft. Known defects of that library are wrapped here:
//
//   - Heartbeats take the ordinary path through raft's main thread; the transport's fast
//     path can change the term beside that thread (raft#695).
//   - Distant peers get a pipeline of this package; raft's own can wedge a follower (raft#612).
//   - Leadership for reads is confirmed by voters only; VerifyLeader counts non-voters.
//   - A leader whose disk hangs goes on sending heartbeats (raft#503), so stall.go cuts it off.
//   - A transfer of leadership to a voter that is behind can block raft for good, so successor.go waits for it first.
//   - The first failed write is final, and raft_storage.go keeps raft from panicking at it.
//   - After a checkpoint was installed, log entries that it overtook are removed, so that
//     a stale suffix can neither block replication (raft#697) nor be sent to others.
//
// The log is kept in segments that are appended to, with one sync for each append and a checksum
// in each record that is looked at whenever it is read. raft-boltdb syncs twice, and raft-wal
// takes a damaged record for the end of the log. Term and vote, which seldom change, are in a
// file of bbolt. A leader syncs its commands while it sends them; logqueue.go says why that is safe.
//
// Snapshots are virtual. The state is on disk and carries its own applied index, so "taking
// a snapshot" only makes the state durable before raft truncates its log; data is
// materialised, as a checkpoint stream, only for a peer that lags behind the log, for a new
// node, or for a backup.
//
// For a linearizable read a node asks the leader for an index, which the leader gives once a majority of the
// voters have confirmed that they still follow it. A voter that asks counts as one of them (readindex.go). Entries
// go to a distant node without waiting for earlier answers (pipeline.go). After a failure the voters stand for
// election in the order in which the leader ranked them (contact.go).
//
// Start with node.go.
package raftnode
