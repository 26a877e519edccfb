// Package sandbox runs a small registry for each registrar that wants one, with the rules of the real TLDs and a clock of its own.
//
// Each is a child process with the real state machine and EPP server over a folder of its own, and without Raft, keys or ports ([Serve]). The
// node's [Keeper] speaks to it over its standard input and output, one request at a time, so that it takes one processor at most and ends with
// the node. The keeper holds the EPP ports: it admits clients by the registrar's real record, and wakes a registry that has stopped.
//
// Start with supervisor.go.
package sandbox
