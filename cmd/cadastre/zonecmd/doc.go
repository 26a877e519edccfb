// Package zonecmd has the commands for zones and their DNSSEC keys.
//
// Start with zone.go.
package zonecmd
