// Package escrow writes what the register holds of a TLD as deposits for escrow agents and for those who rebuild a registry
// (RFC 8909, RFC 9022), and checks deposits. Equal states give equal octets. No password, authorisation information or private key
// is in a deposit: the functions that write an object name each field that leaves.
//
// Start with deposit.go.
package escrow
