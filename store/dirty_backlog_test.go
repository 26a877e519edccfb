package store_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

const dirtyInMemory = 50_000

func markDirty(tx *store.Tx, prefix string, count int) {
	for i := range count {
		tx.MarkDirty("example", registry.DomainName(fmt.Sprintf("%s%05d.example", prefix, i)))
	}
}

// TestBacklog has more names wait than memory holds, and publishes them as a leader does.
func TestBacklog(t *testing.T) {
	const backlog = 2500
	dir := t.TempDir()
	st := open(t, dir)
	write(t, st, 1, func(tx *store.Tx) {
		tx.SetFeatureLevel(registry.LevelLargeZones)
		tx.PutTLD(&registry.TLD{Name: "example", ROID: "T1-EX"})
		markDirty(tx, "m", dirtyInMemory)
	})
	write(t, st, 2, func(tx *store.Tx) { markDirty(tx, "b", backlog); markDirty(tx, "m", 10) })
	write(t, st, 3, func(tx *store.Tx) { markDirty(tx, "b", 10); tx.Keep(); markDirty(tx, "dropped", 10); tx.Drop() })
	write(t, st, 4, func(tx *store.Tx) {
		tx.Clean("example", "b00009.example", 2) // dirty again since
		tx.Clean("example", "b01500.example", 2)
		if !tx.IsDirty("example", "b00009.example") || tx.IsDirty("example", "b01500.example") {
			t.Error("cleaning does not go by the index that was read")
		}
	})
	seen := map[registry.DomainName]int{"b01500.example": 1}
	for index := uint64(5); ; index++ {
		if index == 7 {
			if err := st.Close(); err != nil {
				t.Fatal(err)
			}
			st = open(t, dir)
		}
		var owners []registry.DomainName
		view(t, st, func(tx *store.ReadTx) {
			owners = tx.Dirty("example", 2000)
			if got, want := tx.CountDirty("example"), dirtyInMemory+backlog-len(seen); got != uint64(want) || tx.HasDirty() != (want > 0) {
				t.Fatalf("%d names wait, want %d", got, want)
			}
			if index == 5 && (!tx.HasBacklog("example") || !tx.AwaitingPublication()("example", "b00001.example")) {
				t.Error("the backlog does not show")
			}
			if index == 8 && (tx.HasBacklog("example") || !slices.Equal(tx.VerifyStateHash(), tx.StateHash())) {
				t.Error("the backlog has not had half of three turns, or the state hash is wrong")
			}
		})
		if len(owners) == 0 {
			break
		}
		write(t, st, index, func(tx *store.Tx) {
			for _, owner := range owners {
				if seen[owner]++; seen[owner] > 1 {
					t.Fatalf("%s came twice", owner)
				}
				tx.Clean("example", owner, index-1)
			}
		})
	}
}

// TestBacklogIsTheSameOnAllNodes applies entries together and one by one, and below its level.
func TestBacklogIsTheSameOnAllNodes(t *testing.T) {
	apply := func(level uint32, perUpdate int) (hash []byte, hasBacklog bool) {
		entries := []func(tx *store.Tx){
			func(tx *store.Tx) { tx.SetFeatureLevel(level); markDirty(tx, "m", dirtyInMemory) },
			func(tx *store.Tx) { markDirty(tx, "b", 5); tx.Clean("example", "m00000.example", 1) },
			func(tx *store.Tx) { markDirty(tx, "b", 7) },
			func(tx *store.Tx) { markDirty(tx, "b", 9) },
		}
		st, index := open(t, store.InMemory), uint64(0)
		for group := range slices.Chunk(entries, perUpdate) {
			err := st.Update(func(tx *store.Tx) error {
				for _, entry := range group {
					index++
					tx.BeginEntry(index, 1)
					entry(tx)
					tx.EndEntry()
				}
				return nil
			})
			if err != nil {
				t.Fatal(err)
			}
		}
		view(t, st, func(tx *store.ReadTx) { hash, hasBacklog = tx.StateHash(), tx.HasBacklog("example") })
		return hash, hasBacklog
	}
	apart, hasBacklog := apply(registry.LevelLargeZones, 1)
	if together, _ := apply(registry.LevelLargeZones, 4); !hasBacklog || !slices.Equal(apart, together) {
		t.Errorf("backlog: %v; the hashes are %x and %x", hasBacklog, apart, together)
	}
	if _, hasBacklog := apply(5, 4); hasBacklog {
		t.Error("level 5 has a backlog")
	}
}

// TestJournalIsKeptForADay publishes every five seconds, first at level 5.
func TestJournalIsKeptForADay(t *testing.T) {
	const window, aDay = 8192, 17280
	st, serial := open(t, store.InMemory), uint32(0)
	publish := func(level uint32, times int, gap time.Duration, wantKept uint32) {
		t.Helper()
		write(t, st, uint64(serial)+1, func(tx *store.Tx) {
			tx.SetFeatureLevel(level)
			for range times {
				serial++
				tx.SetNow(tx.Now().Add(gap))
				tx.Publish("example", serial, "", []store.OwnerRecords{{Owner: "example", RRs: []byte{byte(serial)}}})
				tx.Keep()
			}
		})
		view(t, st, func(tx *store.ReadTx) {
			oldest := serial - wantKept + 1
			pubs, reaches := tx.Journal("example", uint64(oldest-1))
			_, hasOldest := tx.PublicationOf("example", oldest)
			_, hasOlder := tx.PublicationOf("example", oldest-1)
			if !reaches || len(pubs) != int(wantKept) || !hasOldest || hasOlder || tx.OldestPublication("example") != uint64(oldest) {
				t.Errorf("at serial %d the journal begins at %d, want %d", serial, tx.OldestPublication("example"), oldest)
			}
		})
	}
	write(t, st, 1, func(tx *store.Tx) { tx.SetNow(now()) })
	publish(5, window+10, 5*time.Second, window)
	publish(registry.LevelLargeZones, aDay+10, 5*time.Second, aDay)
	publish(registry.LevelLargeZones, 1, 24*time.Hour, aDay+1-8) // a publication deletes eight at most
	publish(registry.LevelLargeZones, 1400, time.Second, window)

	write(t, st, uint64(serial)+1, func(tx *store.Tx) {
		tx.SetNow(now()) // all are kept again
		for range 150 {
			serial++
			tx.Publish("example", serial, "", nil)
		}
		tx.RemoveTLD(&registry.TLD{Name: "example", ROID: "T1-EX"})
		if !tx.ForgetLists("example", 10) || tx.ForgetLists("example", 10) || tx.OldestPublication("example") != 0 {
			t.Errorf("the journal of a removed TLD begins at %d", tx.OldestPublication("example"))
		}
	})
}

// TestJournalIsBoundedInBytes publishes rows of a little over 1000 bytes, all at the same time.
func TestJournalIsBoundedInBytes(t *testing.T) {
	const window, rowBytes = 8192, 1000
	st, serial := open(t, store.InMemory), uint32(0)
	write(t, st, 1, func(tx *store.Tx) {
		tx.SetFeatureLevel(registry.LevelLargeZones)
		tx.SetNow(now())
		publish := func(times int) (kept uint64) {
			for range times {
				serial++
				tx.Publish("example", serial, "", []store.OwnerRecords{{Owner: "example", RRs: make([]byte, rowBytes/2)}}) // and as much before
				tx.Keep()
			}
			return uint64(serial) + 1 - tx.OldestPublication("example")
		}
		publish(10)
		tx.LeaveJournalRoom("example", 0)
		if kept := publish(window - 10); kept != window {
			t.Errorf("%d publications are kept, want the last %d however large they are", kept, window)
		}
		tx.LeaveJournalRoom("example", 100*rowBytes)
		if kept := publish(300); kept < window+90 || kept > window+100 {
			t.Errorf("%d more are kept where a little less than 100 fit", kept-window)
		}
	})
}

// TestBacklogBesideOtherZones has one zone fill the memory, as one that is held may, and then go.
func TestBacklogBesideOtherZones(t *testing.T) {
	st := open(t, store.InMemory)
	write(t, st, 1, func(tx *store.Tx) {
		tx.SetFeatureLevel(registry.LevelLargeZones)
		markDirty(tx, "m", dirtyInMemory)
	})
	write(t, st, 2, func(tx *store.Tx) { markDirty(tx, "b", 600); tx.MarkDirty("example2", "z.example2") })
	write(t, st, 3, func(tx *store.Tx) { tx.MarkDirty("example2", "a.example2") })
	view(t, st, func(tx *store.ReadTx) {
		if index, found := tx.OldestDirty("example2"); index != 2 || !found {
			t.Errorf("the oldest change that waits is of entry %d (%v), want 2", index, found)
		}
		if index, found := tx.OldestDirty("example"); index > 1 || !found {
			t.Errorf("behind a long backlog, the oldest change is of entry %d (%v), want at most 1", index, found)
		}
		first := tx.Dirty("example", 1000)[:100] // a publication of signed names takes no more than some hundred
		if backlog := slices.DeleteFunc(first, func(name registry.DomainName) bool { return !strings.HasPrefix(string(name), "b") }); len(backlog) != 50 {
			t.Errorf("the backlog has %d of the first 100 places", len(backlog))
		}
	})
	index := uint64(4)
	for more := true; more && index < 20; index++ {
		write(t, st, index, func(tx *store.Tx) { more = tx.ForgetLists("example", 20_000) })
	}
	write(t, st, index, func(tx *store.Tx) { tx.MarkDirty("example3", "a.example3") })
	view(t, st, func(tx *store.ReadTx) {
		if gone, other := tx.CountDirty("example"), tx.CountDirty("example2"); gone != 0 || other != 2 || tx.HasBacklog("example3") {
			t.Errorf("%d names of a removed zone wait and %d of another; memory is full: %v", gone, other, tx.HasBacklog("example3"))
		}
		if !slices.Equal(tx.VerifyStateHash(), tx.StateHash()) {
			t.Error("the state hash is wrong")
		}
	})
}

// TestBulkLeavesMemoryToOthers: once there is room in memory again, a registrar's change gets it, not an import.
func TestBulkLeavesMemoryToOthers(t *testing.T) {
	st := open(t, t.TempDir())
	write(t, st, 1, func(tx *store.Tx) {
		tx.SetFeatureLevel(registry.LevelImportBacklog)
		tx.MarkDirtyInBulk("example", "small-import.example")
		markDirty(tx, "m", dirtyInMemory-1)
	})
	write(t, st, 2, func(tx *store.Tx) { markDirty(tx, "b", 1); tx.Clean("example", "m00000.example", 1) })
	write(t, st, 3, func(tx *store.Tx) {
		for _, name := range []registry.DomainName{"imported.example", "imported.example", "m00001.example"} {
			tx.MarkDirtyInBulk("example", name)
		}
		tx.MarkDirty("example", "created.example")
	})
	view(t, st, func(tx *store.ReadTx) {
		var got []string
		tx.EachInBacklog("example", "", func(owner []byte) bool { got = append(got, string(owner)); return true })
		if want := []string{"b00000.example", "imported.example"}; !slices.Equal(got, want) || tx.CountDirty("example") != dirtyInMemory+2 {
			t.Errorf("the backlog has %q of %d names, want %q of %d", got, tx.CountDirty("example"), want, dirtyInMemory+2)
		}
	})
}

// TestCreateDoesNotWaitForAnImport has a name that sorts last arrive behind ten thousand imported ones.
func TestCreateDoesNotWaitForAnImport(t *testing.T) {
	st := open(t, store.InMemory)
	for entry := range uint64(20) {
		write(t, st, entry+1, func(tx *store.Tx) {
			tx.SetFeatureLevel(registry.LevelImportBacklog)
			for i := range 500 {
				tx.MarkDirtyInBulk("example", registry.DomainName(fmt.Sprintf("m%d-%d.example", entry, i)))
			}
		})
	}
	write(t, st, 21, func(tx *store.Tx) { tx.MarkDirty("example", "z.example") })
	view(t, st, func(tx *store.ReadTx) {
		if !slices.Contains(tx.Dirty("example", 4002), "z.example") { // half of the places are the backlog's
			t.Error("more than 2000 imported names wait in memory before the registrar's")
		}
	})
}
