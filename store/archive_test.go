package store

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/registry"
	"cadastre/test/size"
)

var archiveSeeds = flag.Uint64("archive-seeds", 2, "random histories that TestArchiveReadsAsRowsDo tries")

func TestArchivedTablesAgree(t *testing.T) {
	for number := range 256 {
		if listed := slices.Contains(archivedTables, table(number)); listed != isArchived(table(number)) {
			t.Errorf("table %#x: listed %v, but isArchived says otherwise", number, listed)
		}
	}
}

// TestBlockFormat fixes the format of blocks, which stay on disk for ever.
func TestBlockFormat(t *testing.T) {
	// 9 bytes as they are; 8 from 9 back; "Y"; 8 more at the same distance; nothing.
	text, block := "abcdefgh-abcdefghYabcdefgh", "\x1a\x09abcdefgh-\x11\x09\x01Y\x10\x00"
	if got := string(compress([]byte(text))); got != block {
		t.Errorf("%q becomes %q, want %q", text, got, block)
	}
	if got, ok := expand([]byte(block)); !ok || string(got) != text {
		t.Errorf("%q comes back as %q", block, got)
	}
}

// TestHashIgnoresCompression gives one node a block as another program might have written it, with no
// repetitions. The two agree before and after a row in it is replaced, and a damaged block does not.
func TestHashIgnoresCompression(t *testing.T) {
	rows := []storedRow{
		{key: tableChanges.key().uint(2), value: bytes.Repeat([]byte("row"), 50)},
		{key: tableChanges.key().uint(4), value: bytes.Repeat([]byte("row"), 60)},
	}
	ours := encodeBlock(rows)
	text, _ := expand(ours)
	theirs := append(binary.AppendUvarint(binary.AppendUvarint(nil, uint64(len(text))), uint64(len(text))), text...)
	hashes := func(block []byte) (all []string) {
		st, err := Open(InMemory)
		if err != nil {
			t.Fatal(err)
		}
		defer st.Close()
		for i, write := range []func(*Tx){
			func(tx *Tx) { tx.insert(blockKey(rows[1].key), block) },
			func(tx *Tx) { tx.set(rows[0].key, []byte("erased")) },
		} {
			errWrite := st.Update(func(tx *Tx) error {
				tx.BeginEntry(uint64(i+1), 1)
				write(tx)
				tx.EndEntry()
				return nil
			})
			errRead := st.View(func(tx *ReadTx) error {
				all = append(all, hex.EncodeToString(tx.StateHash()), hex.EncodeToString(tx.VerifyStateHash()))
				return nil
			})
			if errWrite != nil || errRead != nil {
				t.Fatal(errWrite, errRead)
			}
		}
		return all
	}
	if a, b := hashes(ours), hashes(theirs); !slices.Equal(a, b) || a[0] != a[1] || a[2] != a[3] || a[0] == a[2] {
		t.Errorf("the kept and the computed hashes are\n%q and\n%q", a, b)
	}
	k, otherText := string(blockKey(rows[1].key)), slices.Clone(theirs)
	otherText[len(otherText)-1]++
	if hashRow(k, ours) == hashRow(k, otherText) || hashRow(k, ours) == hashRow(k, ours[:len(ours)-2]) {
		t.Error("a damaged block has the hash of the whole one")
	}
}

func FuzzBlock(f *testing.F) {
	for _, seed := range []string{"", "a", strings.Repeat("a", 300), strings.Repeat("abc", 9) + "x", "\x1a\x09abcdefgh-\x11\x09\x01Y\x10\x00", "\x05\x01a\x09\x02\x00"} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		if back, ok := expand(compress(text)); !ok || !bytes.Equal(back, text) {
			t.Errorf("%q comes back as %q", text, back)
		}
		if len(text) > 2 && text[1] < 0x80 { // a length that is quickly allocated
			expand(text)
		}
	})
}

// similarValue has random bytes between pieces that all values have.
func similarValue(random *rand.Rand, limit int) (value []byte) {
	const common = "ns1.hosting.example registrar-1 clientTransferProhibited aaaaaaaaaaaaaaaaaaaaaaaa"
	for size := random.IntN(limit); len(value) < size; {
		from := random.IntN(len(common))
		value = append(value, common[from:from+random.IntN(len(common)-from)]...)
		for range random.IntN(6) {
			value = append(value, byte(random.Uint32()))
		}
	}
	return value
}

// archiveModel holds the archived tables as they were before there were blocks: a row under each key.
type archiveModel struct {
	*testing.T
	random *rand.Rand
	rows   map[string]string
	keys   []string // in the order in which they came
	index  uint64
	now    time.Time
}

func (m *archiveModel) add(tx *Tx) {
	t, k := archivedTables[m.random.IntN(len(archivedTables))], key(nil)
	switch t {
	case tableHistory:
		k = t.key().str(fmt.Sprint("D", m.random.IntN(40))).uint(m.index).uint32(m.random.Uint32())
	case tablePostings:
		k = t.key().uint(tx.nextNumber(counterLedger))
	case tablePostingsByAcc:
		k = t.key().str(fmt.Sprint("registrar:", m.random.IntN(5))).uint(tx.nextNumber(counterLedger))
	default:
		k = t.key().uint(m.index).uint32(m.random.Uint32())
	}
	value := similarValue(m.random, []int{1, 600, 600, 2500, 2500, 2500, 2500, 2500, 2500, 3 * blockBytes}[m.random.IntN(10)])
	tx.insert(k, value)
	m.rows[string(k)], m.keys = string(value), append(m.keys, string(k))
}

// change replaces or deletes a row, wherever it is.
func (m *archiveModel) change(tx *Tx) {
	k := m.keys[m.random.IntN(len(m.keys))]
	if m.random.IntN(3) == 0 {
		tx.del(key(k))
		delete(m.rows, k)
		return
	}
	value := similarValue(m.random, 2500)
	tx.set(key(k), value)
	m.rows[k] = string(value)
}

// compare reads around one key in all ways.
func (m *archiveModel) compare(tx *ReadTx) {
	k := m.keys[m.random.IntN(len(m.keys))]
	want, isThere := m.rows[k]
	if got, found := tx.get(key(k)); found != isThere || string(got) != want {
		m.Fatalf("entry %d: row %q has %d bytes and is there: %v; want %d, %v", m.index, k, len(got), found, len(want), isThere)
	}
	prefix := k[:[]int{1, 3, 4, len(k)}[m.random.IntN(4)]]
	bound, limit := []string{"", k, k + "\x00"}[m.random.IntN(3)], 1+m.random.IntN(60)
	var from, before []string
	for _, other := range slices.Sorted(maps.Keys(m.rows)) {
		if strings.HasPrefix(other, prefix) && other >= bound {
			from = append(from, other)
		}
		if strings.HasPrefix(other, prefix) && (bound == "" || other < bound) {
			before = append(before, other)
		}
	}
	slices.Reverse(before)
	m.compareScan("from", tx.scan, prefix, bound, from, limit)
	m.compareScan("before", tx.scanBack, prefix, bound, before, limit)
}

func (m *archiveModel) compareScan(what string, scan func(prefix, bound key, fn func(rest, value []byte) bool), prefix, bound string, want []string, limit int) {
	var got []string
	scan(key(prefix), append(key(nil), bound...), func(rest, value []byte) bool {
		if got = append(got, prefix+string(rest)); m.rows[prefix+string(rest)] != string(value) {
			m.Errorf("entry %d: a scan has another value for %q", m.index, prefix+string(rest))
		}
		return len(got) < limit
	})
	if want = want[:min(limit, len(want))]; !slices.Equal(got, want) {
		m.Fatalf("entry %d: rows of %q %s %q:\n%q, want\n%q", m.index, prefix, what, bound, got, want)
	}
}

func (m *archiveModel) applyEntry(tx *Tx) {
	m.index++
	tx.BeginEntry(m.index, 1)
	tx.SetFeatureLevel(registry.LevelArchive)
	if m.random.IntN(25) == 0 {
		m.now = m.now.Add(24 * time.Hour)
	}
	tx.SetNow(m.now)
	for range 1 + m.random.IntN(12) {
		m.add(tx)
	}
	for range 4 {
		switch m.random.IntN(5) {
		case 0:
			m.change(tx)
		case 1:
			tx.ContinueArchive()
		case 2:
			tx.Keep()
		default:
			m.compare(&tx.ReadTx)
		}
	}
	tx.EndEntry()
}

// runArchiveModel applies the entries of a seed, so many in each transaction, and returns the state hash.
func runArchiveModel(t *testing.T, seed uint64, together int) (hash []byte) {
	const entries = 140
	st, err := Open(InMemory)
	if err != nil {
		t.Fatal(err)
	}
	defer st.Close()
	m := &archiveModel{T: t, random: rand.New(rand.NewPCG(seed, 0)), rows: map[string]string{}, now: time.Unix(1e9, 0)}
	for m.index < entries {
		_ = st.Update(func(tx *Tx) error {
			for range together {
				m.applyEntry(tx)
			}
			return nil
		})
	}
	err = st.View(func(tx *ReadTx) error {
		for range 50 {
			m.compare(tx)
		}
		found := map[string]string{}
		tx.EachRow(func(k string, value []byte) {
			if isArchived(table(k[0])) {
				found[k] = string(value)
			}
		})
		var stored uint64
		tx.EachStoredRow(func(k, value []byte) bool {
			if !isLocal(table(k[0])) {
				stored += uint64(len(k) + len(value))
			}
			return true
		})
		if size := tx.DataBytes(func() bool { return true }); size != stored {
			t.Errorf("seed %d: the size of the data is given as %d, but %d bytes are stored", seed, size, stored)
		}
		inBlocks := 0
		tx.VerifyArchive(func() bool { inBlocks++; return true })
		if hash = tx.StateHash(); !maps.Equal(found, m.rows) || !bytes.Equal(hash, tx.VerifyStateHash()) || inBlocks < len(found)/4 {
			t.Errorf("seed %d: %d rows, %d of them in blocks; want the %d of the model, and their hash", seed, len(found), inBlocks, len(m.rows))
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return hash
}

// TestArchiveReadsAsRowsDo compares reads with a map while rows are added, changed, deleted and moved
// into blocks. Nodes that put the entries into other transactions come to the same state.
func TestArchiveReadsAsRowsDo(t *testing.T) {
	for seed := range size.Of(1, *archiveSeeds) {
		if !bytes.Equal(runArchiveModel(t, seed, 1), runArchiveModel(t, seed, 7)) {
			t.Errorf("seed %d: the state depends on how entries are put together", seed)
		}
	}
}

func TestDamagedArchiveIsFound(t *testing.T) {
	row := func(index uint64) storedRow {
		return storedRow{key: tableChanges.key().uint(index), value: []byte("row")}
	}
	block := encodeBlock([]storedRow{row(2), row(4)})
	for what, damage := range map[string]storedRow{
		"nothing":           row(3),
		"a row twice":       row(2),
		"a block cut short": {blockKey(row(4).key), block[:len(block)-2]},
		"another last key":  {blockKey(row(9).key), encodeBlock([]storedRow{row(8)})},
		"blocks overlap":    {blockKey(row(5).key), encodeBlock([]storedRow{row(3), row(5)})},
	} {
		st, err := Open(InMemory)
		if err != nil {
			t.Fatal(err)
		}
		_ = st.Update(func(tx *Tx) error {
			tx.insert(blockKey(row(4).key), block)
			tx.insert(damage.key, damage.value)
			tx.Keep()
			return nil
		})
		_ = st.View(func(tx *ReadTx) error {
			if err := CatchFault(func() { tx.VerifyArchive(func() bool { return true }) }); (err == nil) != (what == "nothing") {
				t.Errorf("%s: %v", what, err)
			}
			return nil
		})
		st.Close()
	}
}
