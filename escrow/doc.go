// Package escrow writes a TLD's registration data as deposits for escrow agents and for those who
// rebuild a registry (RFC 8909, RFC 9022), and checks deposits. Equal states give equal octets. A
// deposit contains no password, authorisation information or private key: the functions that write
// an object list each exported field explicitly.
//
// Start with deposit.go.
package escrow
