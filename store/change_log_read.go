package store

import (
	"bufio"
	"cmp"
	"container/heap"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"os"
)

// ErrChangesUnknown is matched by the errors that say that the change log cannot tell all that has
// changed.
var ErrChangesUnknown = errors.New("the list of changed rows is incomplete")

// ChangedRow is a row that differs from an earlier state.
type ChangedRow struct {
	Key, Value []byte
	IsDeleted  bool
	// OldBytes is the size that the row had with its key, 0 if it is new.
	OldBytes int64
}

// IsLocalRow reports whether a key of EachStoredRow belongs to the node's own bookkeeping. Such rows
// come first, and are neither in the state hash nor in the change log.
func IsLocalRow(key []byte) bool { return isLocal(table(key[0])) }

// EachChange calls fn, by key, for the rows in which the view tx differs from the earlier state
// with the index since and the state hash hash. The rows are known to be complete only if it
// returns nil: the changes then lead from that hash to the view's. It returns an error if fn stops
// it.
func (l *ChangeLog) EachChange(tx *ReadTx, since uint64, hash []byte, fn func(ChangedRow) bool) error {
	if len(hash) != len(tx.StateHash()) {
		return fmt.Errorf("%w: %x is no state hash", ErrChangesUnknown, hash)
	}
	until, _ := tx.Applied()
	sum := stateHashFromBytes(hash)[0]
	last := ""
	err := l.each(func(c keyChange) bool {
		if c.index <= since || c.index > until || c.key == last { // a row's first change has its old value
			return true
		}
		last = c.key
		k := []byte(c.key)
		value, found := read(tx.source, k)
		var newBytes, newHash uint64
		if found {
			newBytes, newHash = uint64(len(k)+len(value)), hashRow(c.key, value)[0]
		}
		isSame := newBytes == c.oldBytes && newHash == c.oldHash
		if !isSame && !fn(ChangedRow{Key: k, Value: value, IsDeleted: !found, OldBytes: int64(c.oldBytes)}) {
			return false
		}
		sum += newHash - c.oldHash
		return true
	})
	if err != nil {
		return fmt.Errorf("%w: %w", ErrChangesUnknown, err)
	}
	if sum != tx.storedHash()[0] {
		return ErrChangesUnknown
	}
	return nil
}

// each calls fn for the records of both files in the order of compareChanges, by merging their
// runs, until fn returns false.
func (l *ChangeLog) each(fn func(keyChange) bool) error {
	// only these sizes are read, because a run that is appended later might be seen in part
	sizes := map[*os.File]int64{}
	defer func() {
		for f := range sizes {
			_ = f.Close() // only read
		}
	}()
	err := l.flushThen(func() error {
		for _, name := range []string{l.name + olderLogSuffix, l.name} {
			f, err := os.Open(l.path(name))
			if err == nil {
				sizes[f], err = f.Seek(0, io.SeekEnd)
			}
			if err != nil && !errors.Is(err, fs.ErrNotExist) {
				return err
			}
		}
		return nil
	})
	var runs changeRuns
	for f, size := range sizes {
		err = cmp.Or(err, runs.add(f, size))
	}
	for err == nil && len(runs) > 0 && fn(runs[0].keyChange) {
		if _, end := runs[0].in.Peek(1); errors.Is(end, io.EOF) {
			heap.Pop(&runs)
		} else {
			err = runs[0].next()
			heap.Fix(&runs, 0)
		}
	}
	return err
}

// changeRun reads one run of the change log. keyChange is its current record.
type changeRun struct {
	keyChange
	in *bufio.Reader
}

func (r *changeRun) next() error {
	length, err := binary.ReadUvarint(r.in)
	if err != nil || length == 0 || length > uint64(r.in.Size()) {
		return cmp.Or(err, errRow)
	}
	k, err := r.in.Peek(int(length))
	r.key = string(k)
	_, _ = r.in.Discard(len(k)) // cannot fail: the bytes are in the buffer
	for _, n := range [...]*uint64{&r.index, &r.oldBytes, &r.oldHash} {
		if err == nil {
			*n, err = binary.ReadUvarint(r.in)
		}
	}
	return err
}

// changeRuns is a heap of runs, ordered by their current records.
type changeRuns []*changeRun

// add checks the runs of a file and puts them on the heap.
func (h *changeRuns) add(f io.ReaderAt, size int64) error {
	for at := int64(0); at < size; {
		var header [runHeaderBytes]byte
		if _, err := f.ReadAt(header[:], at); err != nil {
			return err
		}
		start := at + runHeaderBytes
		length := int64(binary.BigEndian.Uint32(header[:]))
		sum := crc32.NewIEEE()
		if _, err := io.Copy(sum, io.NewSectionReader(f, start, length)); err != nil {
			return err
		}
		if sum.Sum32() != binary.BigEndian.Uint32(header[4:]) {
			return errors.New("it does not match its checksum")
		}
		run := &changeRun{in: bufio.NewReader(io.NewSectionReader(f, start, length))}
		if err := run.next(); err != nil {
			return err
		}
		heap.Push(h, run)
		at = start + length
	}
	return nil
}

func (h *changeRuns) Len() int { return len(*h) }
func (h *changeRuns) Less(i, j int) bool {
	return compareChanges((*h)[i].keyChange, (*h)[j].keyChange) < 0
}
func (h *changeRuns) Swap(i, j int) { (*h)[i], (*h)[j] = (*h)[j], (*h)[i] }
func (h *changeRuns) Push(run any)  { *h = append(*h, run.(*changeRun)) }

func (h *changeRuns) Pop() (run any) {
	run = (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return run
}
