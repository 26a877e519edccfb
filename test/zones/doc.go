// Package zones tests signed zones from outside. Seeded registrars, staff and an operator work on example and
// co.example, and after each step the zone transfers are compared with what EPP says and with what resolvers need.
//
// Start with story_test.go, which has the steps, and look_test.go, which has the rules that must hold.
package zones
