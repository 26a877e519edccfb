package dnsedge

import (
	"unsafe"

	"golang.org/x/sys/unix"
)

const hugePage = 2 << 20 // of amd64 and arm64

// useHugePages asks the kernel to map the memory with huge pages, as far as it covers whole ones. It is a hint:
// what fails changes nothing but speed.
func useHugePages(b []byte) {
	skip := int(-uintptr(unsafe.Pointer(unsafe.SliceData(b))) & (hugePage - 1))
	if len(b) < skip+hugePage {
		return
	}
	b = b[skip : skip+(len(b)-skip)&^(hugePage-1)]
	// The second is for kernels before 6.1. It outlasts the block, and can then bring back memory that the runtime
	// has released.
	if unix.Madvise(b, unix.MADV_COLLAPSE) != nil {
		_ = unix.Madvise(b, unix.MADV_HUGEPAGE)
	}
}

// newHugeBlock returns zeroed memory that has huge pages already, so that filling it takes few page faults.
func newHugeBlock(size int) []byte {
	b := make([]byte, size)
	for i := 0; i < size; i += hugePage {
		b[i] = 0 // the kernel makes no huge page of memory that is wholly untouched
	}
	useHugePages(b)
	return b
}
