// Package segments keeps the entries of the Raft log in files that are appended to. Every entry is
// checked when it is read, and an end that a crash has cut off is distinguished from damage.
//
// Start with log.go.
package segments
