// Package night builds the cluster of the operators' manual in network namespaces, on small disks, and plays what goes wrong at
// night: full disks, killed leaders, new certificate authorities, copied nodes. It prints each step with what it measured.
package night
