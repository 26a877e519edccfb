// Package promises plays a random story on three real nodes, and checks it against the ten promises
// of docs/promises.md. The story uses only public interfaces. It begins on the last release, which
// it upgrades, and has faults and a restore. Customers, imports, thefts, erasures and key rollovers
// all meet in this story, while the neighbouring packages test each of them in more ways.
//
// Start with story_linux_test.go.
package promises
