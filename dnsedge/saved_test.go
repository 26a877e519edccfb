package dnsedge

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/miekg/dns"
)

func readSaved(t testing.TB, file []byte) (*Zone, error) {
	index, err := readSavedIndex(bytes.NewReader(file), int64(len(file)))
	if err != nil {
		return nil, err
	}
	return index.readZone(t.Context(), bytes.NewReader(file))
}

func savedBytes(t testing.TB, z *Zone, groupOctets int) []byte {
	t.Helper()
	var file bytes.Buffer
	if err := z.save(&file, "mark", groupOctets); err != nil {
		t.Fatal(err)
	}
	return file.Bytes()
}

// A zone that was saved answers as before, and takes changes as before.
func TestSavedZoneIsTheSame(t *testing.T) {
	text := signedZoneText
	for i := range 300 {
		text += fmt.Sprintf("d%d.example. 60 IN NS ns.hoster.net.\n", i)
	}
	for _, how := range []signing{{}, {optOut: true}, {nsec: true}} {
		zone := buildZone(t, "example", ownersOf(t, signZone(t, "example.", how, parseRRs(t, text))))
		changes := ownersOf(t, signZone(t, "example.", how, parseRRs(t, text+"new.example. 60 IN A 192.0.2.1\n")))
		changed, err := zone.Apply(changes)
		if err != nil {
			t.Fatal(err)
		}
		for _, groups := range []int{1, 5000, groupOctets} {
			read, err := readSaved(t, savedBytes(t, zone, groups))
			if err != nil {
				t.Fatal(err)
			}
			readChanged, err := read.Apply(changes)
			if err != nil {
				t.Fatal(err)
			}
			changedRead, err := readSaved(t, savedBytes(t, changed, groups))
			if err != nil {
				t.Fatal(err)
			}
			for what, pair := range map[string][2]*Zone{"read": {read, zone}, "read and changed": {readChanged, changed}, "changed and read": {changedRead, changed}} {
				if difference := differ(t, pair[0], pair[1]); difference != "" {
					t.Errorf("%+v in groups of %d, %s: %s", how, groups, what, difference)
				}
			}
		}
	}
}

// differ returns what two zones differ in.
func differ(t testing.TB, got, want *Zone) string {
	totals := func(z *Zone) [5]int {
		return [...]int{int(z.serial), z.Names(), z.octets(), z.chain.records, z.order.names}
	}
	if totals(got) != totals(want) {
		return fmt.Sprint(totals(got), " instead of ", totals(want))
	}
	if !maps.Equal(nodesOf(got), nodesOf(want)) || !maps.Equal(linksOf(got), linksOf(want)) {
		return "the names or the chain"
	}
	var r Responder
	for _, name := range []string{"example", "signed.example", "d7.example", "new.example", "none.example", "zz.example"} {
		query := pack(t, newQuery(name, dns.TypeDS).SetEdns0(1232, true))
		if !bytes.Equal(r.Respond(nil, query, NewView(got), Client{}), r.Respond(nil, query, NewView(want), Client{})) {
			return "the answer about " + name
		}
	}
	return ""
}

func TestDamagedSavedZoneIsRefused(t *testing.T) {
	file := savedBytes(t, signedView(t, signing{}).Zone("example"), 1000)
	for at := len(file) - 1; at >= 0; at -= 1 + (len(file)-1-at)/savedTrailer%23 {
		damaged := slices.Clone(file)
		damaged[at] ^= 1 << (at % 8)
		for what, content := range map[string][]byte{"a wrong bit": damaged, "its end": file[:at], "a missing byte": slices.Delete(slices.Clone(file), at, at+1)} {
			if _, err := readSaved(t, content); err == nil {
				t.Fatalf("a file of %d bytes with %s at %d is read", len(file), what, at)
			}
		}
	}
}

// saving is a source with a saver, which the test drives.
type saving struct {
	*transferZone
	t       *testing.T
	cfg     SaveConfig
	history string // stands for the build and the state; empty: the journal has nothing
	isFull  bool
	saver   *saver
	view    *View
}

// newSaving returns a source whose zone was saved at serial 101.
func newSaving(t *testing.T) *saving {
	s := &saving{transferZone: newTransferZone(), t: t, history: "first"}
	s.cfg = SaveConfig{Dir: filepath.Join(t.TempDir(), "zones"), HasRoom: func(uint64) bool { return !s.isFull },
		InTurn: func(ctx context.Context, _ string, fn func(context.Context) error) error { return fn(ctx) },
		Mark: func(_ string, serial uint32) (string, error) {
			if s.history == "" || serial > s.serial {
				return "", nil
			}
			return fmt.Sprint(s.history, serial), nil
		}}
	s.step(t, "a.example. 60 IN NS ns.net.\n")
	s.start()
	s.wantFiles("at the first look")
	s.wantFiles("at the second look", 101)
	return s
}

// start does what a server does, and reports whether the zone came from its file.
func (s *saving) start() (isFromFile bool) {
	loads := s.loads
	s.saver = newSaver(s.cfg, discard(), func() *View { return s.view })
	s.saver.minOctets = 0
	s.view = s.saver.restore(s.t.Context(), slowSource{memSource: s.memSource}, NewView())
	s.follow()
	return s.loads == loads
}

func (s *saving) follow() {
	var err error
	if s.view, err = refresh(s.t.Context(), s.memSource, s.view); err != nil {
		s.t.Fatal(err)
	}
}

// churn publishes a serial that counts as so many changes.
func (s *saving) churn(changes int) {
	s.step(s.t, "")
	s.follow()
	s.view.Zone("example").changes += changes - 1
}

// wantFiles has the saver look once, and compares the serials of all files in the directory.
func (s *saving) wantFiles(when string, want ...uint32) {
	s.t.Helper()
	if err := s.saver.look(s.t.Context()); err != nil {
		s.t.Fatalf("%s: %v", when, err)
	}
	var serials []uint32
	entries, _ := os.ReadDir(s.cfg.Dir)
	for _, entry := range entries {
		file, _ := os.ReadFile(filepath.Join(s.cfg.Dir, entry.Name()))
		zone, err := readSaved(s.t, file)
		if err != nil {
			s.t.Fatalf("%s: %s: %v", when, entry.Name(), err)
		}
		serials = append(serials, zone.serial)
	}
	if !slices.Equal(serials, want) {
		s.t.Fatalf("%s: files of the serials %v, want %v", when, serials, want)
	}
}

func TestStartFromSavedZone(t *testing.T) {
	for name, test := range map[string]struct {
		happen     func(s *saving) error
		isFromFile bool
	}{
		"nothing happened": {func(*saving) error { return nil }, true},
		"the zone went on": {func(s *saving) error {
			s.step(s.t, "b.example. 60 IN NS ns.net.\n")
			s.step(s.t, "c.example. 60 IN NS ns.net.\n", "a.example")
			return nil
		}, true},
		"a crash while writing": {func(s *saving) error { return os.WriteFile(s.saver.path("example")+".1", []byte("half"), 0o600) }, true},
		"no file":               {func(s *saving) error { return os.RemoveAll(s.cfg.Dir) }, false},
		"a torn file":           {func(s *saving) error { return os.Truncate(s.saver.path("example"), 100) }, false},
		"the journal ends":      {func(s *saving) error { s.step(s.t, ""); s.noDelta = true; return nil }, false},
		"another history with the same serial": {func(s *saving) error {
			s.transferZone, s.history = newTransferZone(), "second"
			s.step(s.t, "other.example. 60 IN NS ns.net.\n")
			return nil
		}, false},
		"the state is behind": {func(s *saving) error {
			s.transferZone = newTransferZone()
			s.serial = 50
			s.step(s.t, "")
			return nil
		}, false},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSaving(t)
			if err := test.happen(s); err != nil {
				t.Fatal(err)
			}
			if isFromFile := s.start(); isFromFile != test.isFromFile {
				t.Errorf("from the file: %v", isFromFile)
			}
			want := buildZone(t, "example", slices.Collect(maps.Values(s.zones["example"].owners)))
			if got := s.view.Zone("example"); got.serial != s.serial || !maps.Equal(nodesOf(got), nodesOf(want)) {
				t.Errorf("serial %d with %q, want %d with %q", got.serial, nodesOf(got), s.serial, nodesOf(want))
			}
			if test.isFromFile {
				s.wantFiles("after the start", 101)
				return
			}
			s.wantFiles("after the start")
			s.wantFiles("at the next look", s.serial)
		})
	}
}

func TestWhenZonesAreSaved(t *testing.T) {
	s := newSaving(t)
	s.churn(minStaleOwners)
	s.wantFiles("just not stale", 101)
	s.wantFiles("calm, and just not stale", 101)
	s.churn(1)
	s.wantFiles("stale", 103)
	s.churn(2 * minStaleOwners)
	s.wantFiles("stale but busy", 103)
	s.churn(uselessTimes * minStaleOwners)
	s.wantFiles("far behind and busy")

	s.isFull = true
	if err := s.saver.look(t.Context()); err == nil || !strings.Contains(err.Error(), "too little room") {
		t.Errorf("with a full disk: %v", err)
	}
	s.isFull = false
	s.wantFiles("calm again", 105)

	s.saver.HasRoom = func(uint64) bool { s.churn(minStaleOwners + 1); return true }
	if err := s.saver.write(t.Context(), "example"); !errors.Is(err, errZoneMovedOn) {
		t.Errorf("overtaken while it is written: %v", err)
	}
	s.saver.HasRoom = s.cfg.HasRoom
	s.wantFiles("after it was overtaken", 105)
	s.history = ""
	s.wantFiles("past the journal's reach")
	s.history = "first"
	s.wantFiles("within it", 106)
	s.view = NewView()
	s.wantFiles("without the zone")
}

func TestServerStartsFromSavedZone(t *testing.T) {
	s := newSaving(t)
	s.step(t, "b.example. 60 IN NS ns.net.\n")
	server := serve(t, s.memSource, func(c *Config) { c.Save = &s.cfg })
	<-server.Loaded()
	var loads int
	s.change(func() { loads = s.loads })
	if zones := server.Stats().Zones; loads != 1 || len(zones) != 1 || zones[0].Serial != 102 || len(server.Unfit(time.Now())) > 0 {
		t.Errorf("%+v after %d loads, want serial 102 and only the first load; %q", zones, loads, server.Unfit(time.Now()))
	}
}
