// Package gossip finds the other nodes and spreads hints about them, such as their addresses. It
// never decides who is a member.
//
// Start with gossip.go.
package gossip
