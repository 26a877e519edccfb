package dnsedge

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"cadastre/internal/durable"
	"cadastre/internal/evenwrite"
	"cadastre/internal/panics"
	"cadastre/internal/pause"
)

// SaveConfig configures the saving of large zones in files. At start, the server reads such a file
// and applies the journal from the file's serial on, which is many times faster than loading the
// zone from the source.
type SaveConfig struct {
	// Dir holds the files. It is made when the first is written.
	Dir string
	// Mark returns a text that identifies both the publication of a serial and the program. A file
	// is used only if Mark still returns the text that the file was written with. The text is empty
	// if the journal does not have the serial.
	Mark func(tld string, serial uint32) (string, error)
	// HasRoom reports whether a file of that size may be written.
	HasRoom func(bytes uint64) bool
	// InTurn calls fn when it is this node's turn to do heavy work. Nodes need to take turns
	// because their files all become stale at the same time.
	InTurn func(ctx context.Context, what string, fn func(context.Context) error) error
}

const (
	savedSuffix = ".pages"
	// minSavedOctets is the size from which a zone is saved. A smaller one loads in a quarter of a second.
	minSavedOctets = 8 << 20
	// saveInterval is how often the files are compared with the zones, and saveRetry the wait after a failure.
	saveInterval = 5 * time.Second
	saveRetry    = 10 * time.Minute
	// savedBytesPerSecond limits how fast a file is written, which leaves most of the disk's
	// bandwidth to the log and the database.
	savedBytesPerSecond = 64 << 20
	// A file is written anew when one in staleShare of the zone's owners has changed, and at least
	// minStaleOwners. That bounds what a start reads of the journal.
	staleShare     = 128
	minStaleOwners = 20_000
	// A zone is not saved while it is busy, as during an import, because the file would be stale as
	// soon as it is written. A zone is busy if, within one saveInterval, it has more than
	// 1/busyShare of the changes that make a file stale.
	busyShare = 16
	// A file is useless after uselessTimes as many changes as make it stale. Applying that many
	// from the journal takes about as long as loading the zone.
	uselessTimes = 32
	// A file is truncated in steps of freedBytes, with freedPause between them, because telling a
	// disk about freed blocks keeps it busy.
	freedBytes = 32 << 20
	freedPause = 50 * time.Millisecond
)

var errZoneMovedOn = errors.New("the zone changed too much meanwhile")

// zoneVersion identifies a version of a zone without keeping its pages in memory.
type zoneVersion struct {
	seed    tableSeed // differs for each load from the source
	changes int
}

func (z *Zone) version() zoneVersion { return zoneVersion{z.names.seed, z.changes} }

// isWithin reports whether z was derived from the version of by at most the given number of changes
// of owners.
func (z *Zone) isWithin(changes int, of zoneVersion) bool {
	return z != nil && z.names.seed == of.seed && z.changes-of.changes <= changes
}

// staleAfter returns after how many changes of owners a file of the zone is stale.
func (z *Zone) staleAfter() int {
	return max(minStaleOwners, (z.names.nodes+z.chain.records)/staleShare)
}

func (z *Zone) octets() int { return z.names.octets + z.chain.octets }

// savedFile describes the version of a zone that a file holds.
type savedFile struct {
	zoneVersion
	serial uint32
	mark   string
}

// saver reads the zones' files at start, and then keeps the files up to date. It must be used by
// one goroutine at a time.
type saver struct {
	SaveConfig
	log       *slog.Logger
	served    func() *View
	minOctets int
	files     map[string]savedFile   // the files that a start could use, by TLD
	seen      map[string]zoneVersion // the versions of the zones when due last ran
}

func newSaver(cfg SaveConfig, log *slog.Logger, served func() *View) *saver {
	return &saver{SaveConfig: cfg, log: log, served: served, minOctets: minSavedOctets, files: map[string]savedFile{}}
}

func (s *saver) path(tld string) string { return filepath.Join(s.Dir, tld+savedSuffix) }

// restore returns the view with those zones added that can be read from their files and brought up
// to date from the journal.
func (s *saver) restore(ctx context.Context, source Source, view *View) *View {
	states, _ := source.Zones(ctx) // the refresh that follows reports an error
	for _, state := range states {
		began := time.Now()
		switch zone, err := s.restoreZone(ctx, source, state); {
		case err == nil:
			view = view.with(zone)
			s.log.Info("zone read from its file", "zone", state.TLD, "changes_since", zone.changes, "took", time.Since(began).Round(time.Millisecond))
		case !errors.Is(err, fs.ErrNotExist) && ctx.Err() == nil:
			s.log.Info("the zone is loaded from the database, since its file is of no use", "file", s.path(state.TLD), "reason", err)
		}
	}
	return view
}

func (s *saver) restoreZone(ctx context.Context, source Source, state ZoneState) (zone *Zone, err error) {
	defer panics.Return(&err)
	zone, file, err := s.read(ctx, state.TLD)
	for err == nil && int32(zone.serial-state.Serial) < 0 {
		if zone, err = applyJournal(ctx, source, zone); err == nil && zone == nil {
			err = errors.New("the journal does not lead on from it")
		}
		err = errors.Join(err, ctx.Err())
	}
	if err != nil {
		return nil, err
	}
	s.files[state.TLD] = file
	return zone, nil
}

// read returns a zone as it was saved. It fails unless the file's mark shows that the source has
// published exactly that version.
func (s *saver) read(ctx context.Context, tld string) (*Zone, savedFile, error) {
	f, err := os.Open(s.path(tld))
	if err != nil {
		return nil, savedFile{}, err
	}
	defer func() { _ = f.Close() }() // it was only read
	info, err := f.Stat()
	if err != nil {
		return nil, savedFile{}, err
	}
	index, err := readSavedIndex(f, info.Size())
	if err != nil {
		return nil, savedFile{}, err
	}
	mark, err := s.Mark(tld, index.Serial)
	switch {
	case err != nil:
		return nil, savedFile{}, err
	case mark == "":
		return nil, savedFile{}, fmt.Errorf("the journal does not have its serial %d", index.Serial)
	case mark != index.Mark || tld != index.TLD:
		return nil, savedFile{}, errors.New("it was written by another build of the program, or from another database")
	}
	zone, err := index.readZone(ctx, f)
	return zone, savedFile{zoneVersion{seed: index.Seed}, index.Serial, mark}, err
}

// run keeps the files recent until the context ends.
func (s *saver) run(ctx context.Context) {
	for wait := time.Duration(0); pause.For(ctx, wait) == nil; {
		wait = saveInterval
		if err := s.look(ctx); err != nil && ctx.Err() == nil {
			s.log.Warn("a zone could not be saved, so the next start may take longer", "error", err, "again_in", saveRetry)
			wait = saveRetry
		}
	}
}

// look removes the files that no start would use, and writes those that are missing or stale.
func (s *saver) look(ctx context.Context) (err error) {
	defer panics.Return(&err)
	due, err := s.due()
	if err == nil {
		err = s.sweep(ctx)
	}
	if err != nil {
		return err
	}
	for _, tld := range due {
		failed := s.InTurn(ctx, "copy of zone "+tld, func(ctx context.Context) error { return s.write(ctx, tld) })
		if failed != nil && !errors.Is(failed, errZoneMovedOn) {
			err = errors.Join(err, fmt.Errorf("save zone %s: %w", tld, failed))
		}
	}
	return err
}

// due forgets the files that are of no use, and returns the TLDs whose files are to be written now.
func (s *saver) due() (tlds []string, err error) {
	files := map[string]savedFile{}
	seen := map[string]zoneVersion{}
	for _, z := range s.served().zones {
		if z.octets() < s.minOctets {
			continue
		}
		file, stale := s.files[z.tld], z.staleAfter()
		isUseful := z.isWithin(uselessTimes*stale, file.zoneVersion)
		if isUseful {
			mark, err := s.Mark(z.tld, file.serial)
			if err != nil {
				return nil, err
			}
			isUseful = mark == file.mark
		}
		if isUseful {
			files[z.tld] = file
		}
		if isCalm := z.isWithin(stale/busyShare, s.seen[z.tld]); isCalm && (!isUseful || !z.isWithin(stale, file.zoneVersion)) {
			tlds = append(tlds, z.tld)
		}
		seen[z.tld] = z.version()
	}
	s.files = files
	s.seen = seen
	return tlds, nil
}

// sweep removes all zone files that are not in s.files, including any that a crash left half
// written.
func (s *saver) sweep(ctx context.Context) error {
	entries, err := os.ReadDir(s.Dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	for _, entry := range entries {
		tld, isWhole := strings.CutSuffix(entry.Name(), savedSuffix)
		isOurs := entry.Type().IsRegular() && strings.Contains(entry.Name(), savedSuffix)
		if _, isUseful := s.files[tld]; isOurs && (!isWhole || !isUseful) {
			path := filepath.Join(s.Dir, entry.Name())
			err = errors.Join(err, freeSlowly(ctx, path, func() error { return os.Remove(path) }))
		}
	}
	return err
}

// write saves a zone as it is served now. The former file stays until the new one is whole.
func (s *saver) write(ctx context.Context, tld string) error {
	zone := s.served().Zone(tld)
	began := time.Now()
	if zone == nil {
		return errZoneMovedOn
	}
	if !s.HasRoom(uint64(zone.octets())) {
		return fmt.Errorf("the disk has too little room for %d MB", zone.octets()>>20)
	}
	mark, err := s.Mark(tld, zone.serial)
	if err != nil {
		return err
	}
	if mark == "" {
		return errZoneMovedOn
	}
	if err := os.MkdirAll(s.Dir, 0o700); err != nil {
		return err
	}
	f, err := os.CreateTemp(s.Dir, tld+savedSuffix+".*")
	if err != nil {
		return err
	}
	out := evenwrite.New(f, 0)
	version := zone.version()
	stale := zone.staleAfter()
	file := savedFile{version, zone.serial, mark}
	err = zone.save(writerFunc(func(p []byte) (int, error) {
		// give up: until the write ends, it keeps the pages that were replaced since from being
		// freed
		if !s.served().Zone(tld).isWithin(stale, version) {
			return 0, errZoneMovedOn
		}
		if err := pause.For(ctx, time.Duration(len(p))*time.Second/savedBytesPerSecond); err != nil {
			return 0, err
		}
		return out.Write(p)
	}), mark, groupOctets)
	if err == nil {
		err = f.Sync()
	}
	if err = errors.Join(err, f.Close()); err == nil {
		err = freeSlowly(ctx, s.path(tld), func() error { return os.Rename(f.Name(), s.path(tld)) })
	}
	if err != nil {
		_ = freeSlowly(ctx, f.Name(), func() error { return os.Remove(f.Name()) }) // or else the next sweep does
		return err
	}
	s.files[tld] = file
	s.log.Info("zone saved for the next start", "zone", tld, "serial", file.serial, "took", time.Since(began).Round(time.Millisecond))
	return durable.SyncDir(s.Dir)
}

type writerFunc func(p []byte) (int, error)

func (w writerFunc) Write(p []byte) (int, error) { return w(p) }

// freeSlowly calls unlink, which removes or replaces the file at the path, and then frees that file in steps.
func freeSlowly(ctx context.Context, path string, unlink func() error) error {
	f, err := os.OpenFile(path, os.O_WRONLY|syscall.O_NOFOLLOW, 0)
	if err != nil {
		return unlink()
	}
	defer func() { _ = f.Close() }() // which frees the rest
	if err := unlink(); err != nil {
		return err
	}
	if info, err := f.Stat(); err == nil {
		size := info.Size() - freedBytes
		for size > 0 && f.Truncate(size) == nil && pause.For(ctx, freedPause) == nil {
			size -= freedBytes
		}
	}
	return nil
}
