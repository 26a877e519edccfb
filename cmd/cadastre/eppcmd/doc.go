// Package eppcmd has "cadastre epp", which speaks to a node as a registrar does.
//
// Start with epp.go.
package eppcmd
