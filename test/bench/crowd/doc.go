// Package crowd opens ten times as many connections as each public port of a node allows. It
// measures how long newcomers wait meanwhile, and how much memory the connections take.
//
// Start with crowd_linux.go.
package crowd
