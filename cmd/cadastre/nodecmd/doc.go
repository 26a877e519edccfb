// Package nodecmd has the commands that set up, run, back up and repair one node.
//
// Start with server.go.
package nodecmd
