// Package scale fills one node for each of several sizes and prints what the sizing page states:
// times of the fill, the first publication and a start, memory, disk, rates of commands, backups, and
// the name server beside others. It keeps the nodes' data between runs. It needs Linux.
//
// Start with scale_linux.go.
package scale
