// Package probe asks the name servers of registered domains, and judges their answers.
//
// A Client sends the queries of one node within its limits. A Session is the Client as used for one
// TLD, and its Test judges a delegation. The Probers of all nodes together visit every domain once a
// day and hand it to their jobs, of which the weekly test is one. Nothing here is part of the state
// machine: results reach the state as commands.
//
// Start with check.go.
package probe
