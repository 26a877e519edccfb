package segments

// A file is deleted only as a whole, so entries that were removed from the log stay on the disk as
// long as later entries of their segment do.

// OldestStored returns the first entry that is still in a file, 0 if there is none.
func (l *Log) OldestStored() uint64 {
	l.mu.RLock()
	defer l.mu.RUnlock()
	if len(l.segments) == 0 {
		return 0
	}
	return l.segments[0].base
}

// Seal returns the first entry of the first segment that begins after index. If there is no such
// segment yet, it reports false, and makes the next append begin a new segment.
func (l *Log) Seal(index uint64) (next uint64, found bool) {
	l.sealed.Store(index)
	l.mu.RLock()
	defer l.mu.RUnlock()
	for _, s := range l.segments {
		if s.base > index && len(s.offsets) > 0 {
			return s.base, true
		}
	}
	return 0, false
}
