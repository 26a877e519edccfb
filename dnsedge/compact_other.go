//go:build !linux

package dnsedge

// useHugePages does nothing on this system.
func useHugePages([]byte) {}

// newHugeBlock returns ordinary memory on this system.
func newHugeBlock(size int) []byte { return make([]byte, size) }
