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
	// defaultRunOctets is what is sorted in memory before it goes to a file. Sixteen million records make some 30 files.
	defaultRunOctets = 64 << 20
	// lineOctets is what an entry takes besides its text.
	lineOctets = 64
	// mergeOctets is what is read ahead of all files together, so that memory does not grow with them; minReadOctets of each.
	mergeOctets   = 1 << 20
	minReadOctets = 4 << 10
)

// Sorter sorts lines by keys.
type Sorter struct {
	Dir    string // for what does not fit into memory; "": that of the system
	Run    int    // octets that are kept in memory; 0: defaultRunOctets
	lines  []sortedLine
	octets int
	runs   []*os.File
}

type sortedLine struct {
	key  []byte
	line string
}

// Add takes a line.
func (s *Sorter) Add(key []byte, line string) error {
	s.lines = append(s.lines, sortedLine{key, line})
	s.octets += len(key) + len(line) + lineOctets
	if s.octets < cmp.Or(s.Run, defaultRunOctets) {
		return nil
	}
	return s.spill()
}

func (s *Sorter) sort() {
	slices.SortFunc(s.lines, func(a, b sortedLine) int { return cmp.Or(bytes.Compare(a.key, b.key), cmp.Compare(a.line, b.line)) })
}

// spill writes what is in memory to a run: key and line, each with its length before it.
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
	for _, l := range s.lines {
		head := binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(nil, uint32(len(l.key))), uint32(len(l.line)))
		_, err = w.Write(head)
		if err == nil {
			_, err = w.Write(l.key)
		}
		if err == nil {
			_, err = w.WriteString(l.line)
		}
		if err != nil {
			return fmt.Errorf("sort lines: %w", err)
		}
	}
	s.lines, s.octets = s.lines[:0], 0
	if err := w.Flush(); err != nil {
		return fmt.Errorf("sort lines: %w", err)
	}
	_, err = f.Seek(0, io.SeekStart)
	return err
}

// Each calls fn for every line in order, with its key.
func (s *Sorter) Each(fn func(key []byte, line string) error) error {
	if len(s.runs) > 0 { // what is read ahead of the files takes the place of the lines in memory
		if err := s.spill(); err != nil {
			return err
		}
		s.lines = nil
	}
	s.sort()
	merge := &runHeap{}
	for _, f := range s.runs {
		if err := merge.open(&sortedRun{r: bufio.NewReaderSize(f, max(minReadOctets, mergeOctets/len(s.runs)))}); err != nil {
			return err
		}
	}
	if err := merge.open(&sortedRun{memory: s.lines}); err != nil {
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
	s.lines, s.octets, s.runs = nil, 0, nil
}

// sortedRun is a sorted sequence, in a file or in memory.
type sortedRun struct {
	sortedLine
	r      *bufio.Reader
	memory []sortedLine
}

// next goes on to the next line; false at the end.
func (r *sortedRun) next() (bool, error) {
	if r.r == nil {
		if len(r.memory) == 0 {
			return false, nil
		}
		r.sortedLine, r.memory = r.memory[0], r.memory[1:]
		return true, nil
	}
	var head [8]byte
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
