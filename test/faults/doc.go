// Package faults runs clusters of real processes on a network and on disks that can be broken
// on purpose: every node has a network namespace of its own, whose links to the others can be
// cut in one direction or both, closed at single ports, or be as slow as those across a planet. On request it has a
// file system of its own, which can be frozen, run out of blocks or lose power. A careful
// registrar works meanwhile, and what it was promised is checked in the end, as is that the
// answers of all nodes are linearizable. It needs Linux, root and the programs ip, nsenter, nft and, for disks,
// mkfs.ext4, mount, fsfreeze and strace; Start says what is missing with ErrNoMeans.
//
// Start with cluster_linux.go.
package faults

import "errors"

// ErrNoMeans is returned where the machine lacks what the faults need.
var ErrNoMeans = errors.New("this machine cannot inject the faults")
