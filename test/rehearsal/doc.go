// Package rehearsal tests rehearsals together with the stand-in node and the command line that they use.
//
// Start with rehearsal_test.go.
package rehearsal
