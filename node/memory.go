package node

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"path"
	"strconv"
	"strings"
	"time"

	"cadastre/internal/gcpace"
	"cadastre/store"
)

const (
	// minMemoryMB is what the smallest caches, the log's buffers and the program take together.
	minMemoryMB = 512
	// unknownMemoryBytes is the memory assumed for a machine that does not report its own.
	unknownMemoryBytes = 8 << 30
	// programBytes are taken by the program's code and the like, outside the heap and the caches.
	programBytes = 64 << 20
	// logCacheShare is the divisor of memory_mb that gives the size of the cache for the newest log
	// entries. The cache is on the heap.
	logCacheShare = 32
	// memoryInterval is how often the node looks whether memory_mb is enough.
	memoryInterval = time.Minute
)

func (c *Config) validateMemory() error {
	if c.MemoryMB != 0 && c.MemoryMB < minMemoryMB {
		return fmt.Errorf(`key "memory_mb": %d is too little: give at least %d, or leave the key out for half of the machine's memory`, c.MemoryMB, minMemoryMB)
	}
	return nil
}

// memoryBytes returns what memory_mb says, or its default.
func (c *Config) memoryBytes() int64 {
	if c.MemoryMB != 0 {
		return int64(c.MemoryMB) << 20
	}
	return max(minMemoryMB<<20, machineMemory(os.DirFS("/"))/2)
}

// HeapBytes returns the part of memory_mb that is left for the Go heap.
func (c *Config) HeapBytes() int64 {
	memory := c.memoryBytes()
	return memory - store.SizesFor(memory).OutsideHeap() - programBytes
}

// machineMemory returns the memory of the machine, or the lowest limit of the process's control group
// and those above it.
func machineMemory(root fs.FS) int64 {
	read := func(name string) string {
		text, _ := fs.ReadFile(root, name) // what is not there sets no limit
		return string(text)
	}
	least := int64(unknownMemoryBytes)
	var totalKB int64
	if _, err := fmt.Sscanf(read("proc/meminfo"), "MemTotal: %d kB", &totalKB); err == nil {
		least = totalKB << 10
	}
	for line := range strings.Lines(read("proc/self/cgroup")) {
		_, rest, _ := strings.Cut(strings.TrimSpace(line), ":")
		controllers, group, _ := strings.Cut(rest, ":")
		file, known := map[string]string{"": "memory.max", "memory": "memory.limit_in_bytes"}[controllers] // versions 2 and 1
		for dir, isLast := path.Join("/", group), !known; !isLast; dir, isLast = path.Dir(dir), dir == "/" {
			if limit, err := strconv.ParseInt(strings.TrimSpace(read(path.Join("sys/fs/cgroup", controllers, dir, file))), 10, 64); err == nil {
				least = min(least, limit)
			}
		}
	}
	return least
}

// watchMemory warns when the node begins to need more than memory_mb.
func (n *node) watchMemory(ctx context.Context) error {
	memory := n.cfg.memoryBytes()
	heap := n.cfg.HeapBytes()
	ticker := time.NewTicker(memoryInterval)
	defer ticker.Stop()
	for wasOver := false; ; {
		select {
		case <-ctx.Done():
			return nil
		case <-ticker.C:
		}
		over := gcpace.Needed() - heap
		if over > 0 && !wasOver {
			n.logger.Warn(`the node needs more memory than its setting allows, and takes it: raise "memory_mb"`, "memory_mb", memory>>20, "needed_mb", (memory+over)>>20)
		}
		wasOver = over > 0
	}
}
