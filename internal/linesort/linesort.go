// Package linesort sorts more lines than fit into memory.
package linesort

import (
	"bufio"
	"bytes"
	"cmp"
	"container/heap"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
)

const (
	// defaultRunBytes is the amount sorted in memory before it is written to a file.
	defaultRunBytes = 64 << 20
	// An entry is the lengths of key and line, in headBytes, and then both. In memory its place
	// takes startBytes more.
	headBytes, startBytes = 8, 4
	// mergeBytes is the read-ahead of all files together, so that memory does not grow with their
	// number; each has at least minReadBytes.
	mergeBytes   = 1 << 20
	minReadBytes = 4 << 10
)

// Sorter sorts lines by keys.
type Sorter struct {
	Dir string // for what does not fit into memory; "": that of the system
	Run int    // bytes that are kept in memory; 0: defaultRunBytes
	// entries holds the entries in memory, in the format of a run, and starts their offsets.
	entries []byte
	starts  []uint32
	runs    []*os.File
}

// Add takes a line.
func (s *Sorter) Add(key []byte, line string) error {
	s.starts = append(s.starts, uint32(len(s.entries)))
	s.entries = binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(s.entries, uint32(len(key))), uint32(len(line)))
	s.entries = append(append(s.entries, key...), line...)
	if len(s.entries)+startBytes*len(s.starts) < cmp.Or(s.Run, defaultRunBytes) {
		return nil
	}
	return s.spill()
}

// entryAt returns the entry that begins at start, and its parts.
func entryAt(entries []byte, start uint32) (whole, key, line []byte) {
	rest := entries[start:]
	keyEnd := headBytes + binary.BigEndian.Uint32(rest)
	end := keyEnd + binary.BigEndian.Uint32(rest[4:])
	return rest[:end], rest[headBytes:keyEnd:keyEnd], rest[keyEnd:end]
}

func (s *Sorter) sort() {
	slices.SortFunc(s.starts, func(a, b uint32) int {
		_, keyA, lineA := entryAt(s.entries, a)
		_, keyB, lineB := entryAt(s.entries, b)
		if order := bytes.Compare(keyA, keyB); order != 0 {
			return order
		}
		return bytes.Compare(lineA, lineB)
	})
}

// spill writes what is in memory to a run.
func (s *Sorter) spill() error {
	s.sort()
	f, err := os.CreateTemp(s.Dir, ".sort-*")
	if err != nil {
		return fmt.Errorf("sort lines: %w", err)
	}
	s.runs = append(s.runs, f)
	if err := os.Remove(f.Name()); err != nil { // it stays for who has it open, and no longer
		return fmt.Errorf("sort lines: %w", err)
	}
	w := bufio.NewWriterSize(f, 1<<16)
	for _, start := range s.starts {
		whole, _, _ := entryAt(s.entries, start)
		_, _ = w.Write(whole) // Flush says what failed
	}
	s.entries, s.starts = s.entries[:0], s.starts[:0]
	if err := w.Flush(); err != nil {
		return fmt.Errorf("sort lines: %w", err)
	}
	_, err = f.Seek(0, io.SeekStart)
	return err
}

// Each calls fn for every line in order, with its key.
func (s *Sorter) Each(fn func(key []byte, line string) error) error {
	s.sort()
	merge := &runHeap{}
	for _, f := range s.runs {
		if err := merge.open(&sortedRun{r: bufio.NewReaderSize(f, max(minReadBytes, mergeBytes/len(s.runs)))}); err != nil {
			return err
		}
	}
	if err := merge.open(&sortedRun{entries: s.entries, starts: s.starts}); err != nil {
		return err
	}
	for merge.Len() > 0 {
		run := (*merge)[0]
		if err := fn(run.key, run.line); err != nil {
			return err
		}
		more, err := run.next()
		if err != nil {
			return err
		}
		if more {
			heap.Fix(merge, 0)
		} else {
			heap.Pop(merge)
		}
	}
	return nil
}

// Remove gives back the room on disk and in memory.
func (s *Sorter) Remove() {
	for _, f := range s.runs {
		_ = f.Close() // only read
	}
	s.entries, s.starts, s.runs = nil, nil, nil
}

// sortedRun is a sorted sequence, in a file or in memory.
type sortedRun struct {
	key     []byte
	line    string
	r       *bufio.Reader
	entries []byte
	starts  []uint32
}

// next goes on to the next line; false at the end.
func (r *sortedRun) next() (bool, error) {
	if r.r == nil {
		if len(r.starts) == 0 {
			return false, nil
		}
		_, key, line := entryAt(r.entries, r.starts[0])
		r.key, r.line, r.starts = key, string(line), r.starts[1:]
		return true, nil
	}
	var head [headBytes]byte
	if _, err := io.ReadFull(r.r, head[:]); err != nil {
		if errors.Is(err, io.EOF) {
			return false, nil
		}
		return false, fmt.Errorf("sort lines: %w", err)
	}
	n := binary.BigEndian.Uint32(head[:])
	both := make([]byte, n+binary.BigEndian.Uint32(head[4:]))
	if _, err := io.ReadFull(r.r, both); err != nil {
		return false, fmt.Errorf("sort lines: %w", err)
	}
	r.key, r.line = both[:n:n], string(both[n:])
	return true, nil
}

// runHeap has the run with the least line first.
type runHeap []*sortedRun

// open takes in a run that has not begun.
func (h *runHeap) open(run *sortedRun) error {
	more, err := run.next()
	if more {
		heap.Push(h, run)
	}
	return err
}

func (h *runHeap) Len() int           { return len(*h) }
func (h *runHeap) Less(i, j int) bool { return bytes.Compare((*h)[i].key, (*h)[j].key) < 0 }
func (h *runHeap) Swap(i, j int)      { (*h)[i], (*h)[j] = (*h)[j], (*h)[i] }

// Push implements heap.Interface.
func (h *runHeap) Push(x any) { *h = append(*h, x.(*sortedRun)) }

// Pop implements heap.Interface.
func (h *runHeap) Pop() any {
	last := (*h)[h.Len()-1]
	*h = (*h)[:h.Len()-1]
	return last
}
