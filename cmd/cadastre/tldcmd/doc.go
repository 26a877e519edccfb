// Package tldcmd has the commands for TLDs: policies, premium and reserved names, launches and
// allocation tokens.
//
// Start with tld.go.
package tldcmd
