// Package rootcmd builds the root command from the groups of commands and runs one command line.
//
// Start with root.go.
package rootcmd
