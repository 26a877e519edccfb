// Package planet measures a cluster whose nodes are far apart, beside etcd on the same network,
// and relates each time to the least that the distances allow. The network is that of test/faults.
//
// Start with planet_linux.go.
package planet
