// Package sweep times every page of the console and the site, every GET route of the HTTP API and
// every reading command, on a registry that has lived for a while. It finds them in the program's
// own tables, so that a new one is timed without a change here, unless it needs a new kind of
// object. It needs Linux, and runs in a network namespace that has only loopback.
//
// Start with sweep_linux.go. samples_linux.go has the objects and values that features are given.
package sweep
