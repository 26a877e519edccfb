// Package e2e has the tests that run the built program, alone or as a cluster of real processes.
// The program is built once for all of them.
//
// Start with main_test.go.
package e2e
