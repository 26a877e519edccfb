package segments

import (
	"errors"
	"fmt"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft"

	"cadastre/internal/durable"
)

const (
	// segmentBytes is when the next segment is begun: large, so that there are few files for
	// a gigabyte of log, small, so that what a truncation leaves behind is small beside it.
	segmentBytes = 64 << 20
	// keptBufferBytes is what the buffer for encoding may keep between appends.
	keptBufferBytes = 4 << 20
	// roomBytes of zeros are written behind the end of the newest segment whenever an append
	// reaches beyond those that are there. Appends into them change neither the size nor the place of
	// the file, so that their syncs need not wait for the journal of the file system, and for whatever
	// other files have in it.
	roomBytes     = 1 << 20
	segmentSuffix = ".log"
)

// ErrDamaged is the cause of all errors about stored entries that are not what was
// written.
var ErrDamaged = errors.New("the stored entry is damaged")

// Log keeps the entries of the log in files that are appended to, with one sync for
// each append. An entry is checked whenever it is read.
type Log struct {
	dir   string
	limit int64 // size at which the next segment is begun
	room  int64 // zeros that are written ahead: see roomBytes
	// writing is held while the files are changed.
	writing sync.Mutex
	buffer  []byte
	// sealed is an entry whose segment takes no further ones.
	sealed atomic.Uint64

	// mu guards what follows; it is not held while the disk is waited for, except by reads.
	mu       sync.RWMutex
	segments []*segment // contiguous; only the last one is appended to
	first    uint64     // the first entry that counts, 0 if there are none
}

// segment is one file.
type segment struct {
	base    uint64 // index of the first entry
	file    *os.File
	offsets []uint32
	end     int64
	size    int64 // of the file: behind end there are zeros
}

func (s *segment) next() uint64 { return s.base + uint64(len(s.offsets)) }

// place returns where the record of an entry begins and ends.
func (s *segment) place(index uint64) (from, to int64) {
	at := int(index - s.base)
	if at+1 < len(s.offsets) {
		return int64(s.offsets[at]), int64(s.offsets[at+1])
	}
	return int64(s.offsets[at]), s.end
}

func segmentPath(dir string, base uint64) string {
	return filepath.Join(dir, fmt.Sprintf("%020d%s", base, segmentSuffix))
}

// Open opens the log in dir. What a crash left of a batch that was never synced is cut
// off, unless the log is for reading only.
func Open(dir string, readOnly bool) (*Log, error) {
	bases, err := listSegments(dir)
	if err != nil {
		return nil, err
	}
	l := &Log{dir: dir, limit: segmentBytes, room: roomBytes}
	for i, base := range bases {
		if err := l.load(base, i == len(bases)-1, readOnly); err != nil {
			return nil, errors.Join(err, l.Close())
		}
	}
	if len(l.segments) > 0 {
		l.first = l.loadFirst()
	}
	return l, nil
}

func listSegments(dir string) (bases []uint64, err error) {
	files, err := os.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("open the log: %w", err)
	}
	for _, f := range files {
		digits, ok := strings.CutSuffix(f.Name(), segmentSuffix)
		if !ok {
			continue
		}
		base, err := strconv.ParseUint(digits, 10, 64)
		if err != nil || base == 0 || segmentPath(dir, base) != filepath.Join(dir, f.Name()) {
			return nil, fmt.Errorf("open the log: %s is not a log file", filepath.Join(dir, f.Name()))
		}
		bases = append(bases, base)
	}
	slices.Sort(bases)
	return bases, nil
}

func (l *Log) load(base uint64, newest, readOnly bool) (err error) {
	path := segmentPath(l.dir, base)
	if n := len(l.segments); n > 0 && l.segments[n-1].next() != base {
		return Damage(l.segments[n-1].next(), l.dir, fmt.Errorf("%w: it is missing between its neighbours", ErrDamaged))
	}
	mode := os.O_RDWR
	if readOnly {
		mode = os.O_RDONLY
	}
	file, err := os.OpenFile(path, mode, 0)
	if err != nil {
		return fmt.Errorf("open the log: %w", err)
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, file.Close())
		}
	}()
	content, err := ReadAll(file)
	if err != nil {
		return fmt.Errorf("read the log %s: %w", path, err)
	}
	if newest && (len(content) < segmentHead || len(strings.Trim(string(content), "\x00")) == 0) {
		if readOnly { // begun and never written to
			return file.Close()
		}
		return errors.Join(file.Close(), os.Remove(path), durable.SyncDir(l.dir))
	}
	if err := checkSegmentHead(content, base); err != nil {
		return Damage(base, path, err)
	}
	found, err := scanRecords(content, base, newest)
	s := &segment{base: base, file: file, offsets: found.offsets, end: int64(found.end), size: int64(len(content))}
	if err != nil {
		return Damage(s.next(), path, err)
	}
	if newest && !readOnly {
		// What was written but not synced before the process ended is used from now on.
		if found.torn {
			err, s.size = file.Truncate(s.end), s.end
		}
		if err := errors.Join(err, WriteAgain(file, content[:s.end]), durable.SyncDir(l.dir)); err != nil {
			return fmt.Errorf("repair the log %s: %w", path, err)
		}
	}
	l.segments = append(l.segments, s)
	return nil
}

// Damage is the error for a stored entry that is not what was written.
func Damage(index uint64, path string, err error) error {
	return fmt.Errorf("log entry %d in %s: %w; rebuild the node from its peers with `cadastre node rebuild`", index, path, err)
}

// Close closes the files.
func (l *Log) Close() error {
	l.writing.Lock()
	defer l.writing.Unlock()
	l.mu.Lock()
	defer l.mu.Unlock()
	var errs []error
	for _, s := range l.segments {
		errs = append(errs, s.file.Close())
	}
	l.segments, l.first = nil, 0
	return errors.Join(errs...)
}

// Bounds returns the first and last index, zeros if the log is empty.
func (l *Log) Bounds() (first, last uint64, err error) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	last = l.last()
	if last < l.first || last == 0 {
		return 0, 0, nil
	}
	return l.first, last, nil
}

// last returns the last index, 0 if there are no entries. It runs under mu or writing.
func (l *Log) last() uint64 {
	for i := len(l.segments) - 1; i >= 0; i-- {
		if s := l.segments[i]; len(s.offsets) > 0 {
			return s.next() - 1
		}
	}
	return 0
}

// holding returns the place of the segment that holds the entry. It runs under mu or writing.
func (l *Log) holding(index uint64) (at int, ok bool) {
	at, exact := slices.BinarySearchFunc(l.segments, index, func(s *segment, index uint64) int {
		switch {
		case s.base < index:
			return -1
		case s.base > index:
			return 1
		}
		return 0
	})
	if !exact {
		at--
	}
	return at, at >= 0 && index >= l.first && index < l.segments[at].next()
}

// Read reads and checks an entry; raft.ErrLogNotFound if there is none.
func (l *Log) Read(index uint64, out *raft.Log) error {
	l.mu.RLock()
	defer l.mu.RUnlock()
	at, ok := l.holding(index)
	if !ok {
		return raft.ErrLogNotFound
	}
	s := l.segments[at]
	from, to := s.place(index)
	content := make([]byte, to-from)
	_, err := s.file.ReadAt(content, from)
	if err == nil {
		err = decodeRecord(content, index, out)
	}
	if err != nil {
		*out = raft.Log{} // nothing of it may be used
		return Damage(index, s.file.Name(), err)
	}
	return nil
}

// Append writes the entries, which follow one another, and returns when they are durable. What
// the log holds from the first of them on is replaced; entries from behind the end of the log,
// as after a checkpoint that overtook it, begin the log anew.
func (l *Log) Append(entries []*raft.Log) error {
	if len(entries) == 0 {
		return nil
	}
	l.writing.Lock()
	defer l.writing.Unlock()
	begin := entries[0].Index
	last := l.last()
	switch {
	case last == 0 && len(l.segments) == 0, begin == last+1:
	case last == 0, begin > last+1, begin <= l.first:
		if err := l.removeAll(); err != nil {
			return err
		}
		last = 0
	default:
		if err := l.cutSuffix(begin); err != nil {
			return err
		}
	}
	size := 0
	for i, entry := range entries {
		octets := len(entry.Data) + len(entry.Extensions)
		if entry.Index != begin+uint64(i) || octets > maxRecordBytes {
			return fmt.Errorf("entry %d of %d bytes cannot be number %d of those from %d on", entry.Index, octets, i, begin)
		}
		size += recordHead + octets
	}
	s, err := l.writable(begin, size)
	if err != nil {
		return err
	}
	buffer, lengths := l.encode(entries, s.end)
	if end := s.end + int64(len(buffer)); end > s.size {
		buffer = append(buffer, make([]byte, l.room)...)
		s.size = end + l.room
	}
	if _, err := s.file.WriteAt(buffer, s.end); err != nil {
		return err
	}
	if err := syncData(s.file); err != nil {
		return fmt.Errorf("sync %s: %w", s.file.Name(), err)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, length := range lengths {
		s.offsets = append(s.offsets, uint32(s.end))
		s.end += int64(length)
	}
	if last == 0 {
		l.first = begin
	}
	return nil
}

// encode returns the records of a batch that goes to the offset in its file, and how long each is.
func (l *Log) encode(entries []*raft.Log, offset int64) (buffer []byte, lengths []uint32) {
	buffer, lengths = l.buffer[:0], make([]uint32, len(entries))
	for i, entry := range entries {
		before := len(buffer)
		buffer = appendRecord(buffer, entry, i, offset+int64(before))
		lengths[i] = uint32(len(buffer) - before)
	}
	if cap(buffer) <= keptBufferBytes {
		l.buffer = buffer
	}
	return buffer, lengths
}

// writable returns the segment for so many octets more, a new one if the last is full.
func (l *Log) writable(begin uint64, octets int) (*segment, error) {
	if n := len(l.segments); n > 0 {
		s := l.segments[n-1]
		if s.next() == begin && (s.end < l.limit && s.base > l.sealed.Load() && s.end+int64(octets) < math.MaxUint32 || len(s.offsets) == 0) {
			return s, nil
		}
	}
	file, err := os.OpenFile(segmentPath(l.dir, begin), os.O_RDWR|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return nil, err
	}
	head := appendSegmentHead(nil, begin)
	_, err = file.Write(head)
	if err = errors.Join(err, file.Sync(), durable.SyncDir(l.dir)); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	s := &segment{base: begin, file: file, end: int64(len(head)), size: int64(len(head))}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.segments = append(l.segments, s)
	return s, nil
}

// Bytes returns what the files take.
func (l *Log) Bytes() (total uint64, err error) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	for _, s := range l.segments {
		total += uint64(s.end)
	}
	return total, nil
}

// Exists says whether there is a log of segments in dir.
func Exists(dir string) (bool, error) {
	_, err := os.Stat(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	return err == nil, err
}
