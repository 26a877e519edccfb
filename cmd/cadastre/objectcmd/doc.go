// Package objectcmd has the commands with which staff inspect and change domains, hosts and
// contacts.
//
// Start with object.go.
package objectcmd
