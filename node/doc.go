// Package node is one node of a cluster: its settings, its parts, and how they start and stop. It
// also creates, joins, restores, rebuilds and inspects a node that is not running.
//
// A node keeps answering DNS when its disk fails. A node whose storage makes no progress is cut off
// from Raft until the storage recovers. After a failed write, or at an entry that it cannot apply,
// the node leaves Raft for good, and exits only when another node answers DNS (failure.go).
//
// Erased data also leaves the files. Within a week of an erasure each node rewrites its database
// and cuts its log (scrub.go), and a restore repeats the erasures that its backup lacks
// (erasures.go).
//
// Start with run.go.
package node
