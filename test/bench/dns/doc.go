// Package dns compares a whole node with NSD and Knot (Debian: nsd, knot, dnsperf) and with a Go
// program that only echoes. All get the same zone and the same questions, with their rate limits
// on. The servers take turns on one processor, and the load runs on another.
//
// Start with dns_linux.go.
package dns
