package offsite

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"

	"cadastre/backup/storage"
)

var errKilled = errors.New("killed")

// dyingStorage fails for good at one of its steps. A write has three: before it, halfway, and after it
// but before its acknowledgement.
type dyingStorage struct {
	storage.Storage
	w         *world
	stepsLeft int
}

func (d *dyingStorage) step() error {
	d.stepsLeft--
	if d.stepsLeft < 0 {
		return errKilled
	}
	return nil
}

func (d *dyingStorage) Put(ctx context.Context, name string, content []byte) error {
	if err := d.step(); err != nil {
		return err
	}
	d.w.must(d.Storage.Put(ctx, name+storage.PartialSuffix, content[:len(content)/2]))
	if err := d.step(); err != nil {
		return err
	}
	d.w.must(d.Storage.Put(ctx, name, content))
	return d.step()
}

func (d *dyingStorage) List(ctx context.Context, dir string, scope storage.Scope) ([]storage.Object, error) {
	if err := d.step(); err != nil {
		return nil, err
	}
	return d.Storage.List(ctx, dir, scope)
}

func (d *dyingStorage) Remove(ctx context.Context, object storage.Object) error {
	if err := d.step(); err != nil {
		return err
	}
	return d.Storage.Remove(ctx, object)
}

// The storage has only an expired chain. A node sends all rows, removes that chain, and sends changes.
func TestStoryKillAtEveryStepLeavesACopy(t *testing.T) {
	for _, victim := range []string{"node", "storage"} {
		t.Run(victim, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			steps := 0
			for w.killAfter(steps, victim == "node") {
				steps++
			}
			// Five and two writes, three listings, and the removal of five and two objects.
			if want := 7*3 + 3 + 7; steps != want {
				t.Errorf("there were %d steps, want %d", steps, want)
			}
		})
	}
}

func (w *world) killAfter(steps int, isNode bool) (wasKilled bool) {
	w.must(os.RemoveAll(filepath.Join(w.dir, w.file.ClusterID)))
	former := w.start("n0")
	w.send(former)
	old := w.send(former)
	w.age(15 * day)

	s := w.start("n1")
	directory, err := s.cfg.Open(w.Context())
	w.must(err)
	dying := &dyingStorage{Storage: directory, w: w, stepsLeft: steps}
	s.cfg.Open = func(context.Context) (storage.Storage, error) { return dying, nil }
	for i := 0; i < 2 && err == nil; i++ {
		w.work()
		err = s.round(w.Context())
	}
	if !errors.Is(err, errKilled) {
		w.must(err)
	}
	if got, promised := w.restore(Choice{}), max(old.Info.AppliedIndex, s.Status().AppliedIndex); got < promised {
		w.Fatalf("killed after %d steps: restored index %d, but the status showed %d", steps, got, promised)
	}
	for _, file := range w.stored("*/*" + manifestSuffix) {
		name := path.Join(path.Base(path.Dir(file)), strings.TrimSuffix(path.Base(file), manifestSuffix))
		if _, err := Find(w.Context(), w.file, Choice{Copy: name}); err != nil {
			w.Fatalf("killed after %d steps: a manifest has no whole copy: %v", steps, err)
		}
	}

	s.cfg.Open = w.file.Storage.Open
	if isNode {
		s = w.start("n1")
	}
	w.requireRestores(Choice{}, w.send(s))
	if w.has(old.chain()) || (!isNode && len(w.stored("*")) != 1) {
		w.Fatalf("killed after %d steps: the storage is left with %v", steps, w.stored("*"))
	}
	return err != nil
}

func TestChangesOfSeveralMergesRestore(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.start("n1")
	var copies []Manifest
	for range 40 {
		copies = append(copies, w.send(s))
	}
	w.must(s.round(t.Context())) // with nothing new
	if got, want := len(w.stored("*/*")), 2*40+3; got != want {
		t.Errorf("%d objects, want %d: rows and a manifest for each copy, and one kit", got, want)
	}
	w.requireRestores(Choice{}, copies[39])
	for _, number := range []int{0, 16, 17} {
		w.requireRestores(Choice{Before: copies[number+1].Info.StateAt}, copies[number])
	}
	w.requireRefused(Choice{Before: copies[0].Info.StateAt}, "no copy is from before", "the oldest is of")
	for _, file := range w.stored("*/*") {
		content, err := os.ReadFile(file)
		if err != nil || !bytes.HasPrefix(content, []byte("age-encryption.org/v1\n")) {
			t.Errorf("%s is not encrypted: %v", file, err)
		}
	}
}

func TestLargeContentIsCutIntoPieces(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	logo := make([]byte, pieceBytes)
	_, _ = rand.Read(logo)
	s := w.start("n1")
	s.cfg.Settings = func() Settings { return Settings{Files: map[string][]byte{"logo": logo}} }
	sent := w.send(s)
	found, err := Find(t.Context(), w.file, Choice{})
	w.must(err)
	if len(sent.Settings) != 2 || !bytes.Equal(found.Senders[0].Files["logo"], logo) {
		t.Errorf("%d pieces gave %d other bytes", len(sent.Settings), len(found.Senders[0].Files["logo"]))
	}
}

func TestWhatBeginsANewChain(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.start("n1")
	for cause, bringAbout := range map[string]func(){
		"a day":   func() { s.chain.endsAt = s.chain.endsAt.Add(-day) },
		"a scrub": func() { w.must(w.store.UnsentLog().Discard()) },
		"a lost piece": func() {
			w.must(os.Remove(filepath.Join(w.dir, s.chain.name, "000-rows-0.age")))
			w.work()
			w.requireError(s.round(t.Context()), "the storage has lost data")
			if at := s.Status().StateAt; !at.IsZero() {
				t.Errorf("the status still shows a copy of %s", at)
			}
		},
	} {
		w.send(s)
		bringAbout()
		if sent := w.send(s); len(sent.Parts) != 1 {
			t.Errorf("after %s, the copy has %d parts", cause, len(sent.Parts))
		}
		w.requireRestores(Choice{}, w.send(s))
	}
}

func TestAFullDiskCostsNoChanges(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.start("n1")
	w.send(s)
	roomy := s.cfg.SpareBytes
	s.cfg.SpareBytes = func() (uint64, error) { return 0, nil }
	for range 3 {
		w.work()
		w.requireError(s.round(t.Context()), "has no room")
	}
	s.cfg.SpareBytes = roomy
	sent := w.send(s)
	w.requireRestores(Choice{}, sent)
	if len(sent.Parts) != 2 {
		t.Errorf("the copy has %d parts, want 2", len(sent.Parts))
	}
}

func TestOnlyACurrentNodeRemovesOnlyExpiredChains(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	expired := w.send(w.start("gone"))
	note := path.Join(expired.chain(), "note.txt")
	w.must(os.WriteFile(filepath.Join(w.dir, note), nil, 0o600))
	other := w.start("n2")
	w.send(other)
	w.age(2 * day)
	kept := w.send(other)
	w.age(13 * day)

	cutOff := w.start("n3")
	cutOff.cfg.ConfirmCurrent = func(context.Context) error { return errors.New("no leader") }
	w.send(cutOff)
	w.requireRestores(Choice{Copy: expired.CopyName()}, expired)

	w.send(w.start("n1"))
	if left := w.stored("*-gone-*/*"); len(left) != 1 || !w.has(note) {
		t.Errorf("of the expired chain, %v is left; want only the note", left)
	}
	w.requireRestores(Choice{Copy: kept.CopyName()}, kept)
}

// withoutVersions is a storage whose listing of versions is of no use.
type withoutVersions struct{ storage.Storage }

func (s withoutVersions) List(ctx context.Context, dir string, scope storage.Scope) ([]storage.Object, error) {
	objects, err := s.Storage.List(ctx, dir, scope)
	for i := range objects {
		objects[i].VersionsUnknown = "the reason"
	}
	return objects, err
}

func TestPruningWithoutVersionsGoesOnAndSaysSo(t *testing.T) {
	w := newWorld(t)
	old := w.send(w.start("n1"))
	w.age(15 * day)
	s := w.start("n1")
	s.cfg.Open = func(ctx context.Context) (storage.Storage, error) {
		opened, err := w.file.Storage.Open(ctx)
		return withoutVersions{opened}, err
	}
	w.send(s)
	w.send(s) // this round does not prune
	if w.has(old.Name) || s.Status().VersionsUnknown != "the reason" {
		t.Errorf("the old copy is there: %t; status: %+v", w.has(old.Name), s.Status())
	}
}
