//go:build !cgo

package store

// Without cgo, the cache and memory tables of Pebble are on the heap.
const isPebbleOutsideHeap = false
