// Package cli has what the groups of commands share: the streams and exit statuses of a run, the
// flags that find a cluster, and helpers for output, prompts and arguments.
//
// Start with app.go.
package cli
