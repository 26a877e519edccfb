package offsite

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/miekg/dns"

	"cadastre/backup"
	"cadastre/backup/storage"
	"cadastre/cluster/identity"
	"cadastre/registry"
	"cadastre/store"
)

func (w *world) edit(name string, change func([]byte) []byte) {
	content, err := os.ReadFile(filepath.Join(w.dir, name))
	w.must(err)
	w.must(os.WriteFile(filepath.Join(w.dir, name), change(content), 0o600))
}

func flipLastBit(content []byte) []byte {
	content[len(content)-1] ^= 1
	return content
}

func TestABadPartNamesTheNewestWholeState(t *testing.T) {
	t.Parallel()
	for want, harm := range map[string]func(*world, *Sender){
		"001-rows-0.age is missing": func(w *world, s *Sender) {
			w.send(s)
			w.send(s)
			w.must(os.Remove(filepath.Join(w.dir, s.chain.name, "001-rows-0.age")))
		},
		"001-rows-0.age: it is damaged": func(w *world, s *Sender) {
			w.send(s)
			w.edit(s.chain.name+"/001-rows-0.age", flipLastBit)
		},
		"the manifests of later copies are missing": func(w *world, s *Sender) {
			w.must(os.Remove(filepath.Join(w.dir, w.send(s).Name)))
			w.must(os.Remove(filepath.Join(w.dir, w.send(s).Name)))
		},
		"manifest: it is damaged": func(w *world, s *Sender) { w.edit(w.send(s).Name, flipLastBit) },
		"encrypted for another recovery file": func(w *world, s *Sender) {
			other, err := NewRecoveryFile(w.caDir)
			w.must(err)
			s.cfg.Recipient = other.Recipient()
			w.send(s)
		},
		"is no node of this cluster": func(w *world, s *Sender) {
			s.cfg.Credentials = w.credentials(w.caDir, identity.KindRegistrar, "node-1")
			w.send(s)
		},
		"that this recovery file does not have": func(w *world, s *Sender) {
			dir := w.TempDir()
			_, err := identity.InitCA(dir, w.file.ClusterID)
			w.must(err)
			s.cfg.Credentials = w.credentials(dir, identity.KindNode, "node-1")
			w.send(s)
		},
		"signed for another place": func(w *world, s *Sender) {
			older, err := os.ReadFile(filepath.Join(w.dir, s.chain.last.Name))
			w.must(err)
			w.edit(w.send(s).Name, func([]byte) []byte { return older })
		},
		"its signature is wrong": func(w *world, s *Sender) {
			sent := w.send(s)
			signed, err := s.cfg.Credentials.SignDocument([]byte("something else"))
			w.must(err)
			signed.Document, err = json.Marshal(sent)
			w.must(err)
			plain, err := json.Marshal(signed)
			w.must(err)
			sealed, err := encrypt(w.file.Recipient(), plain)
			w.must(err)
			w.edit(sent.Name, func([]byte) []byte { return sealed })
		},
	} {
		t.Run(want, func(t *testing.T) {
			w := newWorld(t)
			s := w.start("node-1")
			whole := w.send(s)
			harm(w, s)
			w.requireRefused(Choice{}, want, "--copy "+whole.CopyName())
			w.requireRestores(Choice{Copy: whole.CopyName()}, whole)
		})
	}
}

func TestEachVoterGivesItsOwnNewestSettings(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.write(func(tx *store.Tx) {
		for _, id := range []string{"n1", "n2", "n3", "n4"} {
			tx.PutNode(&registry.Node{ID: id, Role: registry.RoleVoter})
		}
	})
	w.send(w.start("n1"))
	restarted := w.start("n1")
	restarted.cfg.Settings = func() Settings { return Settings{TOML: "edited"} }
	w.send(restarted)
	w.send(w.start("n2"))
	w.send(w.start("n3"))
	found, err := Find(w.Context(), w.file, Choice{Excluded: []string{"n3"}})
	w.must(err)
	var got []string
	for _, sender := range found.Senders {
		got = append(got, sender.Node+": "+sender.TOML)
	}
	got = append(got, found.Unknown...)
	want := []string{"n2: site = 'n2'", "n1: edited", "n3: it is excluded", "n4: the storage has no copy from it"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestCompetingHistoriesWaitForAPerson(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.requireRefused(Choice{}, "has no complete copy")
	w.send(w.start("n1"))
	w.restoredAt = w.now.Add(time.Second)
	restored := w.send(w.start("spare"))
	w.requireRestores(Choice{}, restored)

	w.restoredAt = time.Time{}
	original := w.send(w.start("n1"))
	w.requireRefused(Choice{}, "side by side", restored.CopyName(), original.CopyName())
	w.restoredAt = restored.RestoredAt
	w.send(w.start("spare"))
	w.requireRefused(Choice{}, "side by side", original.CopyName())
	found, err := Find(t.Context(), w.file, Choice{Copy: original.CopyName()})
	w.must(err)
	if found.Newest.Name != original.Name {
		t.Errorf("keys and erasures come from %s, which is of the other history", found.Newest.Name)
	}
	w.requireRestores(Choice{Excluded: []string{"spare"}}, original)
	w.requireRefused(Choice{Excluded: []string{"sparre"}}, "check its name")
}

func TestACopyFromAWrongClockIsNotTheNewest(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.start("n1")
	w.now = w.now.AddDate(1, 0, 0)
	w.send(s)
	w.now = w.now.AddDate(-1, 0, -1)
	newest := w.send(s)
	w.requireRefused(Choice{}, "dated in the future", "--before")
	found, err := Find(t.Context(), w.file, Choice{Before: time.Now()})
	w.must(err)
	if found.Copy.Name != newest.Name || found.Newest.Name != newest.Name {
		t.Errorf("rows from %s and keys from %s, want both from %s", found.Copy.Name, found.Newest.Name, newest.Name)
	}
}

func TestAnEarlierStateGetsTheNewestKeysAndErasures(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.start("n1")
	early := w.send(s)
	key, err := w.keys.Generate("example", registry.KeyKSK, dns.ECDSAP256SHA256)
	w.must(err)
	key.State = registry.KeyActive
	w.write(func(tx *store.Tx) {
		tx.PutZoneKey(key)
		tx.BeginErasure(&registry.Erasure{Kind: registry.ErasureOfContact, ROID: "C1-EXAMPLE"}, "admin")
	})
	w.send(s)
	newcomer := w.start("n2")
	newcomer.cfg.Keys = w.newKeys() // it has fetched none yet
	w.send(newcomer)

	found, err := Find(t.Context(), w.file, Choice{Copy: early.CopyName()})
	w.must(err)
	private, err := w.keys.Private(key)
	w.must(err)
	if len(found.LaterKeys) != 1 || len(found.LaterErasures) != 1 || !bytes.Equal(found.Keys[0].Private, private) {
		t.Errorf("later keys %v, later erasures %v, or the private key is wrong", found.LaterKeys, found.LaterErasures)
	}
	forNode, err := json.Marshal(found.Plan)
	w.must(err)
	if bytes.Contains(forNode, []byte(w.file.Secrets[0])) || len(found.FileKeys) != 3 {
		t.Errorf("the node gets the secret, or %d keys for the rows of two copies and the erasures", len(found.FileKeys))
	}
	var plan Plan
	w.must(json.Unmarshal(forNode, &plan))
	dir := t.TempDir()
	_, err = plan.Fetch(t.Context(), dir)
	w.must(err)
	erasures, err := backup.ReadErasureList(backup.ErasureListPath(dir, w.file.ClusterID), w.file.ClusterID)
	if err != nil || len(erasures) != 1 || erasures[0].ROID != "C1-EXAMPLE" {
		t.Errorf("the list beside the backup has %v: %v", erasures, err)
	}
}

func TestAnEarlierStateKeepsItsOwnKeys(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.start("n1")
	key, err := w.keys.Generate("example", registry.KeyKSK, dns.ECDSAP256SHA256)
	w.must(err)
	key.State = registry.KeyActive
	w.write(func(tx *store.Tx) { tx.PutZoneKey(key) })
	early := w.send(s)
	key.State = registry.KeyRemoved
	w.write(func(tx *store.Tx) { tx.PutZoneKey(key) })
	w.send(s)
	found, err := Find(t.Context(), w.file, Choice{Copy: early.CopyName()})
	w.must(err)
	if len(found.EndedKeys) != 1 || len(found.Keys) != 1 || found.Keys[0].IsMissing() {
		t.Errorf("the keys are %v, of which %v have ended", found.Keys, found.EndedKeys)
	}
}

func TestARemovedNodeCountsOnlyForItsTime(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	removed := w.start("n3")
	before := w.send(removed)
	w.now = time.Now()
	w.write(func(tx *store.Tx) { tx.RevokeNode("n3", w.now) })
	honest := w.send(w.start("n1"))
	w.restoredAt = w.now.Add(time.Second)
	w.send(removed)
	w.requireRefused(Choice{}, "its signer was removed", "--copy "+honest.CopyName())
	found, err := Find(t.Context(), w.file, Choice{Before: honest.Info.StateAt})
	w.must(err)
	if found.Copy.Name != before.Name || found.Newest.Name != honest.Name {
		t.Errorf("rows from %s and keys from %s", found.Copy.Name, found.Newest.Name)
	}
}

func TestANewSecretLosesNoCopy(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	older := w.send(w.start("n1"))
	stolen := *w.file
	w.must(w.file.NewSecret())
	w.must(w.file.WriteCA(w.caDir))
	w.must(stolen.WriteCA(w.caDir))
	kept, err := ReadRecoveryFile(filepath.Join(w.caDir, RecoveryFileName))
	w.must(err)
	w.file = kept
	w.requireRestores(Choice{}, w.send(w.start("n1")))
	w.requireRestores(Choice{Copy: older.CopyName()}, older)
	w.file = &stolen
	w.requireRefused(Choice{}, "encrypted for another recovery file")
}

func TestAReplacedCACountsOnlyForItsTime(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	underOld := w.start("n1")
	before := w.send(underOld)
	next, _, err := identity.NextCA(w.caDir)
	w.must(err)
	w.must(identity.PromoteNext(w.caDir))
	w.must(next.DropOld(w.caDir))
	after := w.send(w.start("n2"))
	sum := checksum(next.Certificate().Raw)
	w.requireRefused(Choice{}, "--trust-ca "+sum)
	w.requireRestores(Choice{TrustedCA: sum}, after)

	stale := w.file.Fingerprint()
	w.must(w.file.TakeCA(w.caDir))
	if w.file.Fingerprint() == stale {
		t.Error("a drill with the old file would count for the new one")
	}
	w.requireRestores(Choice{}, after)
	w.requireRestores(Choice{Copy: before.CopyName()}, before)
	w.now = time.Now().Add(time.Hour)
	w.send(underOld)
	w.requireRefused(Choice{}, "the CA that was replaced", after.CopyName())
}

// FuzzRecoveryFile: whatever is accepted has the content that was written.
func FuzzRecoveryFile(f *testing.F) {
	dir := f.TempDir()
	if _, err := identity.InitCA(dir, ""); err != nil {
		f.Fatal(err)
	}
	file, err := NewRecoveryFile(dir)
	if err != nil {
		f.Fatal(err)
	}
	file.Registry = "model = 'open'"
	if err := file.WriteCA(dir); err != nil {
		f.Fatal(err)
	}
	whole, err := os.ReadFile(filepath.Join(dir, RecoveryFileName))
	if err != nil {
		f.Fatal(err)
	}
	if _, err := decodeRecoveryFile(bytes.NewReader(bytes.ReplaceAll(whole, []byte("\n"), []byte("\r\n")))); err != nil {
		f.Fatalf("with the line ends of Windows: %v", err)
	}
	f.Add(whole)
	f.Add(whole[:len(whole)/2])
	f.Add(bytes.Replace(whole, []byte("'open'"), []byte("'city'"), 1))
	f.Fuzz(func(t *testing.T, content []byte) {
		if read, err := decodeRecoveryFile(bytes.NewReader(content)); err == nil && read.Registry != file.Registry {
			t.Errorf("a changed file is accepted: %q", read.Registry)
		}
	})
}

func TestAFailedSearchSaysThatItSawNoOldVersions(t *testing.T) {
	w := newWorld(t)
	sent := w.send(w.start("n1"))
	from, err := w.file.Storage.Open(w.Context())
	w.must(err)
	defer from.Close()
	w.must(from.Remove(w.Context(), storage.Object{Name: sent.Name}))
	_, err = findIn(w.Context(), withoutVersions{from}, w.file, Choice{})
	w.requireError(err, "has no complete copy", "were not searched: the reason")
}

func TestGoingBackKnowsWhetherItCanReadTheNewestCopy(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	first := w.start("n1")
	early := w.send(first)
	w.send(first)
	require := func(what string, choice Choice, hasRows, knowsSales bool) {
		t.Helper()
		choice.Copy = early.CopyName()
		found, err := Find(t.Context(), w.file, choice)
		w.must(err)
		if found.HasNewestRows != hasRows || found.KnowsLostSales() != knowsSales {
			t.Errorf("%s: has the rows: %t, knows the sales: %t, because of %v", what, found.HasNewestRows, found.KnowsLostSales(), found.NewestFault)
		}
		if hasRows {
			_, err = found.FetchNewest(t.Context(), t.TempDir())
			w.must(err)
		}
	}
	require("a whole copy", Choice{}, true, true)
	w.send(w.start("n2"))
	require("a later copy of an excluded node", Choice{Excluded: []string{"n2"}}, true, false)
	w.edit(first.chain.name+"/001-rows-0.age", flipLastBit)
	require("damaged rows", Choice{Excluded: []string{"n2"}}, false, false)
}
