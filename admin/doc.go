// Package admin is the operators' API for registry data: it executes their commands and answers
// their questions about objects, zones, keys, money and history. The command line calls it over
// gRPC, and the console within the node. Calls about members and certificates, and the access check
// for all calls, are in package cluster.
//
// Start with service.go.
package admin
