// Package rdecsv reads the files of deposits in the CSV model (RFC 9022 section 4.6), for those who check and those who import them.
//
// Start with files.go.
package rdecsv
