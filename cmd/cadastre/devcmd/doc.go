// Package devcmd has "cadastre dev" and "cadastre demo", which run a whole cluster on one machine.
//
// Start with dev.go.
package devcmd
