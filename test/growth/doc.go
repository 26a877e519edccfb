// Package growth tests what grows with a registry's age and size. It runs a register of constant size
// for years, and counts the bytes that this stores and the rows that each job reads.
//
// Start with world_test.go.
package growth
