// Package identity says who is who in a cluster: the certificate authority, the names in certificates, the TLS configurations that
// ask for them, and certificate files that are renewed while a process runs.
//
// Start with identity.go.
package identity
