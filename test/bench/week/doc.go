// Package week runs a signed zone for a week of the manual clock, with a replica and NSD as a
// secondary behind one slow link, and prints what crosses that link in each hour. It needs Linux,
// root and nsd.
//
// Start with week_linux.go.
package week
