// Package seed copies a state, from other nodes or out of a backup, and checks it against its hash.
//
// Start with pull.go.
package seed
