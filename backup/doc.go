// Package backup writes, checks and unpacks backups: one file with the whole database, or a directory
// of parts with all rows and their changes. It also keeps the list of erasures beside them.
//
// Start with file.go.
package backup
