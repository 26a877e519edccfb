// Package zone has the commands that publish a TLD's zone and change its DNSSEC keys.
//
// It owns the published records with their serial, the pause of a zone that would lose too many
// names (hold.go), the states of the keys (key.go, keys_restored.go, ds.go), and whether a zone is
// live (walk.go). It signs nothing and has no private key: the leader's publisher computes the
// records and proposes each step. The core only marks the names that have to be published again.
//
// It uses the hooks PolicyChanging, to refuse a change of signing that would break validation,
// TLDChanging and TLDChanged, to end the state of being live and to drop or resume keys, and
// LevelRaised. It has no job.
//
// Start with publish.go.
package zone
