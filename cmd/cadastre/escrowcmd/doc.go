// Package escrowcmd has the commands that move data out of and into the registry: deposits, reports
// and imports.
//
// Start with escrow.go.
package escrowcmd
