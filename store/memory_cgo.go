//go:build cgo

package store

// With cgo, Pebble gets its cache and memory tables from the C library.
const isPebbleOutsideHeap = true
