// Package node is one node of a cluster: its settings, its parts, how they start and stop; also how a node is made, joined, restored,
// rebuilt or looked at while it does not run.
//
// Start with run.go.
package node
