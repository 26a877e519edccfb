// Package segments keeps the entries of the Raft log in files that are appended to. Every entry is checked when it is read, and what
// a crash cut off is told from damage.
//
// Start with log.go.
package segments
