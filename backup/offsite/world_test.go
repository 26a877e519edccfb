package offsite

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"cadastre/backup"
	"cadastre/cluster/identity"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone/keystore"
)

const day = 24 * time.Hour

// world is a registry with a CA, a recovery file and a directory as its storage.
type world struct {
	*testing.T
	caDir, dir string
	file       *RecoveryFile
	store      *store.Store
	keys       *keystore.Keys
	random     *rand.Rand
	index      uint64
	now        time.Time
	restoredAt time.Time
	// rows are those of each index.
	rows map[uint64]map[string]string
}

func newWorld(t *testing.T) *world {
	w := &world{
		T: t, caDir: t.TempDir(), dir: t.TempDir(), random: rand.New(rand.NewPCG(1, 2)),
		now: time.Now().Add(-day).Truncate(time.Second), rows: map[uint64]map[string]string{},
	}
	ca, err := identity.InitCA(w.caDir, "")
	w.must(err)
	w.file, err = NewRecoveryFile(w.caDir)
	w.must(err)
	w.file.Storage.Destination = w.dir
	w.store, err = store.Open(t.TempDir())
	w.must(err)
	t.Cleanup(func() { _ = w.store.Close() })
	w.keys = w.newKeys()
	w.write(func(tx *store.Tx) {
		tx.SetClusterID(ca.ClusterID())
		tx.SetFeatureLevel(registry.MaxFeatureLevel)
		tx.PutTLD(&registry.TLD{Name: "example"})
	})
	return w
}

func (w *world) must(err error) {
	w.Helper()
	if err != nil {
		w.Fatal(err)
	}
}

func (w *world) newKeys() *keystore.Keys {
	seal := filepath.Join(w.TempDir(), "seal.key")
	w.must(keystore.NewSealKey(seal))
	files, err := keystore.Open(w.TempDir(), seal)
	w.must(err)
	return keystore.NewKeys(files, nil)
}

func (w *world) rowsOf(st *store.Store) map[string]string {
	rows := map[string]string{}
	w.must(st.View(func(tx *store.ReadTx) error {
		tx.EachStoredRow(func(key, value []byte) bool {
			rows[string(key)] = string(value)
			return true
		})
		return nil
	}))
	return rows
}

// write applies an entry, a minute after the last.
func (w *world) write(fn func(*store.Tx)) {
	w.index++
	w.now = w.now.Add(time.Minute)
	w.must(w.store.Update(func(tx *store.Tx) error {
		tx.BeginEntry(w.index, 1)
		tx.SetNow(w.now)
		tx.SetLeaderNow(w.now)
		fn(tx)
		tx.Keep()
		tx.EndEntry()
		return nil
	}))
	w.rows[w.index] = w.rowsOf(w.store)
}

// work creates, changes and deletes some of a few names.
func (w *world) work() {
	w.write(func(tx *store.Tx) {
		for i := range uint32(5) {
			tx.BeginCommand(i)
			name := registry.DomainName(fmt.Sprintf("name-%d.example", w.random.IntN(40)))
			if old, found := tx.Domain(name); found && w.random.IntN(2) == 0 {
				tx.DeleteDomain(old)
			} else {
				tx.PutDomain(old, &registry.Domain{
					Provenance: registry.Provenance{ROID: registry.ROID(name), Sponsor: "reg-a"},
					Name:       name, TLD: "example", Registrant: registry.ContactID(fmt.Sprint(w.random.Uint32())),
				})
			}
			tx.Keep()
		}
	})
}

func (w *world) credentials(caDir string, kind identity.Kind, name string) *identity.Credentials {
	ca, err := identity.LoadCA(caDir)
	w.must(err)
	bundle, err := ca.Issue(kind, name, nil, day)
	w.must(err)
	dir := w.TempDir()
	w.must(bundle.Write(dir))
	creds, err := identity.LoadCredentials(identity.PathsIn(dir, name), slog.New(slog.DiscardHandler))
	w.must(err)
	return creds
}

// start returns the sender of a node that has just started.
func (w *world) start(node string) *Sender {
	return NewSender(SenderConfig{
		Credentials: w.credentials(w.caDir, identity.KindNode, node), Log: slog.New(slog.DiscardHandler),
		Open: w.file.Storage.Open, Recipient: w.file.Recipient(), Interval: time.Minute, Retain: 14 * day,
		Store: w.store, Keys: w.keys, Settings: func() Settings { return Settings{TOML: "site = '" + node + "'"} },
		RestoredAt: func(*store.ReadTx) time.Time { return w.restoredAt },
		ReadAll: func(ctx context.Context, fn func(context.Context, *store.ReadTx) error) error {
			return w.store.View(func(tx *store.ReadTx) error { return fn(ctx, tx) })
		},
		ConfirmCurrent: func(context.Context) error { return nil },
		SpoolDir:       filepath.Join(w.TempDir(), "unsent"),
		SpareBytes:     func() (uint64, error) { return 1 << 30, nil },
	})
}

// send does some work, and sends a copy of it.
func (w *world) send(s *Sender) Manifest {
	w.Helper()
	w.work()
	w.must(s.round(w.Context()))
	return s.chain.last
}

// restore requires that the choice gives exactly the rows which the state had, and returns their index.
func (w *world) restore(choice Choice) uint64 {
	w.Helper()
	found, err := Find(w.Context(), w.file, choice)
	w.must(err)
	dir := w.TempDir()
	fetched, err := found.Fetch(w.Context(), dir)
	w.must(err)
	info, err := backup.Unpack(fetched, filepath.Join(dir, "state"))
	w.must(err)
	st, err := store.Open(filepath.Join(dir, "state"))
	w.must(err)
	defer st.Close()
	if !maps.Equal(w.rowsOf(st), w.rows[info.AppliedIndex]) {
		w.Fatalf("the restored rows are not those of index %d", info.AppliedIndex)
	}
	return info.AppliedIndex
}

func (w *world) requireRestores(choice Choice, want Manifest) {
	w.Helper()
	if got := w.restore(choice); got != want.Info.AppliedIndex {
		w.Fatalf("restored index %d, want %d", got, want.Info.AppliedIndex)
	}
}

func (w *world) requireRefused(choice Choice, texts ...string) {
	w.Helper()
	_, err := Find(w.Context(), w.file, choice)
	w.requireError(err, texts...)
}

func (w *world) requireError(err error, texts ...string) {
	w.Helper()
	for _, text := range texts {
		if err == nil || !strings.Contains(err.Error(), text) {
			w.Fatalf("got %v, want an error with %q", err, text)
		}
	}
}

func (w *world) stored(pattern string) []string {
	paths, err := filepath.Glob(filepath.Join(w.dir, w.file.ClusterID, pattern))
	w.must(err)
	return paths
}

// age makes all that is stored older, by the storage's clock.
func (w *world) age(by time.Duration) {
	for _, path := range w.stored("*/*") {
		info, err := os.Stat(path)
		w.must(err)
		w.must(os.Chtimes(path, time.Time{}, info.ModTime().Add(-by)))
	}
}

func (w *world) has(name string) bool {
	_, err := os.Stat(filepath.Join(w.dir, name))
	return !errors.Is(err, fs.ErrNotExist)
}
