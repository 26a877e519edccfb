package load

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"os"
	"strconv"
	"time"
)

// memoryInterval is the interval between two samples of the node's memory.
const memoryInterval = 20 * time.Millisecond

// WatchMemory runs work, and returns the resident memory of a process before the work and its
// highest value during the work.
func WatchMemory(pid int, work func() error) (beforeKB, highestKB int64, err error) {
	if beforeKB, err = MemoryKB(pid); err != nil {
		return 0, 0, err
	}
	ended := make(chan error, 1)
	go func() { ended <- work() }()
	highestKB = beforeKB
	for tick, running := time.Tick(memoryInterval), true; running && err == nil; {
		select {
		case err = <-ended:
			running = false
		case <-tick:
		}
		now, readErr := MemoryKB(pid)
		highestKB = max(highestKB, now)
		err = errors.Join(err, readErr)
	}
	return beforeKB, highestKB, err
}

// LargestMB returns the resident memory of the largest of the processes. Processes that have ended
// are ignored.
func LargestMB(pids ...int) (mb float64) {
	for _, pid := range pids {
		if kb, err := MemoryKB(pid); err == nil {
			mb = max(mb, float64(kb)/1024)
		}
	}
	return mb
}

// MemoryKB returns the resident memory of a process.
func MemoryKB(pid int) (int64, error) {
	status, err := os.Open(fmt.Sprintf("/proc/%d/status", pid))
	if err != nil {
		return 0, err
	}
	defer func() { _ = status.Close() }() // only read
	for lines := bufio.NewScanner(status); lines.Scan(); {
		if rest, found := bytes.CutPrefix(lines.Bytes(), []byte("VmRSS:")); found {
			return strconv.ParseInt(string(bytes.Fields(rest)[0]), 10, 64)
		}
	}
	return 0, fmt.Errorf("process %d has no memory", pid)
}
