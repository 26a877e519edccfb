// Package customers tests direct sales from outside. Seeded customers, a bank and a bookkeeper use one real
// node for years of a manual clock, through the command line, the API and the site only.
//
// Start with story_test.go. The rules that must hold are in audit_test.go.
package customers
