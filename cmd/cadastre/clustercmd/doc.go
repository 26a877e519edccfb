// Package clustercmd has the commands for the cluster as a whole: members, certificates, the clock
// and health.
//
// Start with cluster_group.go.
package clustercmd
