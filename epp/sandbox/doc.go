// Package sandbox runs a small test registry for each registrar that wants one, with the rules of
// the real TLDs and a clock of its own.
//
// Each test registry is a child process that runs the real state machine and EPP server in a
// directory of its own, without Raft, keys or ports ([Serve]). The node's [Supervisor] talks to the
// process over its standard input and output, one request at a time, so that the process uses at
// most one processor and ends with the node. The Supervisor holds the EPP ports: it admits clients
// by the registrar's real record, and restarts a test registry that has stopped.
//
// Start with supervisor.go.
package sandbox
