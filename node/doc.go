// Package node is one node of a cluster: its settings, its parts, how they start and stop; also how
// a node is made, joined, restored, rebuilt or looked at while it does not run.
//
// DNS outlives the disk. A node whose storage makes no progress is cut off from Raft until it does.
// After a failed write, or at an entry that it cannot apply, it leaves Raft for good, and exits
// only when another node answers DNS (failure.go).
//
// Erased means gone. Within a week of an erasure each node rewrites its database and cuts its log
// (scrub.go), and a restore repeats the erasures that its backup lacks (erasures.go).
//
// Start with run.go.
package node
