// Package rdecsv reads the files of deposits in the CSV model (RFC 9022 section 4.6). It serves
// both the verification and the import of deposits.
//
// Start with files.go.
package rdecsv
