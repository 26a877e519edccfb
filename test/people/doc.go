// Package people tests the care of personal data from outside. Seeded persons, registrars and staff use one real
// node, and each personal value is a unique marker. Then every kind of viewer reads all that it can reach.
//
// Start with story_test.go. The rules that must hold are in rules_test.go.
package people
