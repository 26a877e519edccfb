// Package soak mixes faults of processes, networks and disks at random under load, on
// real processes in network namespaces, and checks that nothing acknowledged is lost.
package soak
