// Package api serves the registry as JSON over HTTPS, below /v1/. It calls the same admin service
// and EPP server as the console, as the same person, so that roles, approvals, limits and the
// history are the same in all of them.
//
// A route is one row of a table and one function. The checks of its input and its part of the
// OpenAPI file follow from the Go types of that function.
//
// Start with routes.go.
package api
