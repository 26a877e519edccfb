// Package freeport gives a test an address for a server that listens later, or again after a
// restart.
//
// A port that the kernel has chosen is not suitable for that: once it is closed, the kernel may
// give it to any other listener or connection.
package freeport

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"testing"
)

// The ports lie above those of dev clusters, and below those that the kernel chooses from.
const first, end = 32000, 32768

// Address returns an address on 127.0.0.1 that is free for TCP and UDP. No other test gets it until
// this one ends, in any process.
func Address(t testing.TB) string {
	t.Helper()
	for _, pair := range rand.Perm((end - first) / 2) {
		// Whoever listens on the even port of a pair owns the odd one.
		port := first + 2*pair
		claim, err := net.Listen("tcp", fmt.Sprint("127.0.0.1:", port))
		if err != nil {
			continue
		}
		t.Cleanup(func() { _ = claim.Close() }) // nothing was accepted
		if address := fmt.Sprint("127.0.0.1:", port+1); isFree(address) {
			return address
		}
	}
	t.Fatalf("no port from %d to %d is free on 127.0.0.1", first, end-1)
	return ""
}

func isFree(address string) bool {
	tcp, err := net.Listen("tcp", address)
	if err != nil {
		return false
	}
	defer func() { _ = tcp.Close() }() // nothing was accepted
	udp, err := new(net.ListenConfig).ListenPacket(context.Background(), "udp", address)
	return err == nil && udp.Close() == nil
}
