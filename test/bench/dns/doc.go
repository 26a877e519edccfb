// Package dns measures the name server beside NSD and Knot (Debian: nsd, knot, dnsperf) on the same zone with the same
// questions, each server alone on one processor and the load on another, and a Go program that only echoes.
//
// Start with dns_linux.go.
package dns
