// Package seed copies a state from other nodes, and checks it against its hash.
//
// Start with pull.go.
package seed
