// Package document has the policy of a TLD as a TOML document: it is read, checked, written and compared as operators see it.
//
// Start with document.go.
package document
