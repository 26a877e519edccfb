package main

// The database takes its cached blocks from the C library. The GNU one keeps up to eight pools for each processor, and
// memory that is free in one is of no use to the others, so that the cache would take twice its share of memory_mb or
// more. Threads choose their pool as they start, which is before any Go code runs.

/*
#include <malloc.h>

__attribute__((constructor)) static void use_one_pool(void) {
#ifdef M_ARENA_MAX
	mallopt(M_ARENA_MAX, 1);
#endif
}
*/
import "C"
