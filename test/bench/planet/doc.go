// Package planet measures a cluster whose nodes are far apart, and etcd on the same network. It
// compares each time with the minimum that the distances allow. The network is that of test/faults.
//
// Start with planet_linux.go.
package planet
