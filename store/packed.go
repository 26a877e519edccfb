package store

import (
	"cmp"
	"slices"
	"sort"
	"strconv"
	"strings"
	"time"

	"cadastre/registry"
)

// Rows of a whole entry: the first versions of the objects
// that it made, and its postings. Both are kept for ever and hardly ever read, so that a row
// for each would cost most where nobody looks: in the tables that are written anew as they
// are merged.
const (
	tableVersions      table = 0xA8 // entry → first versions of the objects made by it
	tablePostings      table = 0xA9 // last number → consecutive rows of the ledger
	tablePostingsByAcc table = 0xAA // account, last number → it has rows among those postings
)

// packed are the parts of such rows of the entry that is being applied. Those of the command
// come with what else it staged, or go with it.
type packed struct {
	versions, stagedVersions []packedVersion
	ledger, stagedLedger     []LedgerRow
	changes, stagedChanges   []Change
	// byAccount has the numbers of each account's rows, among the first so many of ledger and
	// stagedLedger. It is filled when somebody asks.
	byAccount map[Account][]uint64
	indexed   int
}

type packedVersion struct {
	Version
	roid registry.ROID
}

func (p *packed) keep() {
	p.versions = append(p.versions, p.stagedVersions...)
	p.ledger = append(p.ledger, p.stagedLedger...)
	p.changes = append(p.changes, p.stagedChanges...)
}

func (p *packed) drop() {
	p.dropLedgerAfter(0)
	clear(p.stagedVersions)
	clear(p.stagedChanges)
	p.stagedVersions, p.stagedChanges = p.stagedVersions[:0], p.stagedChanges[:0]
}

// dropLedgerAfter forgets the staged rows of the ledger but the first count.
func (p *packed) dropLedgerAfter(count int) {
	for ; p.indexed > len(p.ledger)+count; p.indexed-- {
		row := p.ledgerRowAt(p.indexed - 1)
		for _, account := range [...]Account{row.From, row.To} {
			at, _ := slices.BinarySearch(p.byAccount[account], row.Number)
			p.byAccount[account] = p.byAccount[account][:at]
		}
	}
	clear(p.stagedLedger[count:])
	p.stagedLedger = p.stagedLedger[:count]
}

// ledgerRowAt returns the row at a place of ledger followed by stagedLedger.
func (p *packed) ledgerRowAt(at int) *LedgerRow {
	if at < len(p.ledger) {
		return &p.ledger[at]
	}
	return &p.stagedLedger[at-len(p.ledger)]
}

// numbersOf returns, in order, the numbers of the rows that the entry has added to an account.
func (p *packed) numbersOf(account Account) []uint64 {
	if p.byAccount == nil {
		p.byAccount = map[Account][]uint64{}
	}
	for ; p.indexed < len(p.ledger)+len(p.stagedLedger); p.indexed++ {
		row := p.ledgerRowAt(p.indexed)
		p.byAccount[row.From] = append(p.byAccount[row.From], row.Number)
		if row.To != row.From {
			p.byAccount[row.To] = append(p.byAccount[row.To], row.Number)
		}
	}
	return p.byAccount[account]
}

// clear makes it ready for the next entry.
func (p *packed) clear() {
	p.drop()
	clear(p.versions)
	clear(p.ledger)
	clear(p.changes)
	p.versions, p.ledger, p.changes = p.versions[:0], p.ledger[:0], p.changes[:0]
	p.byAccount, p.indexed = nil, 0
}

// version returns the first version of an object made by the entry.
func (p *packed) version(roid registry.ROID) *packedVersion {
	for _, list := range [...][]packedVersion{p.stagedVersions, p.versions} {
		for i := range list {
			if list[i].roid == roid {
				return &list[i]
			}
		}
	}
	return nil
}

// posting returns a row that the entry added to the ledger.
func (p *packed) posting(number uint64) *LedgerRow {
	for _, list := range [...][]LedgerRow{p.stagedLedger, p.ledger} {
		at, found := sort.Find(len(list), func(i int) int { return cmp.Compare(number, list[i].Number) })
		if found {
			return new(list[at])
		}
	}
	return nil
}

// putVersion keeps the first version of an object.
func (p *packed) putVersion(v *packedVersion) {
	for i := range p.stagedVersions {
		if p.stagedVersions[i].roid == v.roid { // a command says twice what it makes
			p.stagedVersions[i] = *v
			return
		}
	}
	p.stagedVersions = append(p.stagedVersions, *v)
}

// placeOf returns the place in the log from which a ROID was made, if it looks like one that
// was: a letter, the index and the place in the entry, both to the base of 36.
func placeOf(roid registry.ROID) (index uint64, inEntry uint32, ok bool) {
	text, _, _ := strings.Cut(string(roid), "-")
	head, tail, found := strings.Cut(text, "_")
	if !found || len(head) < 2 {
		return 0, 0, false
	}
	index, err := strconv.ParseUint(head[1:], 36, 64)
	if err != nil {
		return 0, 0, false
	}
	at, err := strconv.ParseUint(tail, 36, 32)
	return index, uint32(at), err == nil
}

// firstVersion returns the version with which an object began, if it is in the row of its
// entry; nil if not.
func (tx *ReadTx) firstVersion(roid registry.ROID) *Version {
	index, _, ok := placeOf(roid)
	if !ok {
		return nil
	}
	if tx.cache != nil {
		if v := tx.cache.packed.version(roid); v != nil {
			found := v.Version
			return &found
		}
	}
	value, found := tx.get(tableVersions.key().uint(index))
	if !found {
		return nil
	}
	return findVersion(index, value, roid)
}

// writePacked writes what the entry has of such rows.
func (tx *Tx) writePacked() {
	p := &tx.cache.packed
	tx.writeChanges()
	if len(p.versions) > 0 {
		tx.insert(tableVersions.key().uint(tx.at.Index), encodeVersions(p.versions))
	}
	if len(p.ledger) > 0 {
		last := p.ledger[len(p.ledger)-1].Number
		tx.insert(tablePostings.key().uint(last), encodePostings(p.ledger))
		for i := range p.ledger {
			for _, account := range [...]Account{p.ledger[i].From, p.ledger[i].To} {
				if k := postingsByAccountKey(account, last); isIndexed(account) && tx.staged.find(k) == nil {
					tx.insert(k, nil)
				}
			}
		}
	}
	p.clear()
}

func postingsByAccountKey(account Account, last uint64) key {
	return tablePostingsByAcc.key().str(string(account)).uint(last)
}

// versionCause is what versions that follow one another mostly have in common.
type versionCause struct {
	Cause
	term uint64
}

func (v *packedVersion) common() versionCause {
	return versionCause{Cause: Cause{Verb: v.Verb, VerbNumber: v.VerbNumber, ActorKind: v.ActorKind, Actor: v.Actor, Person: v.Person, Node: v.Node, At: v.At}, term: v.Term}
}

// withoutCommon returns the version without the fields of common. All other fields stay, so a new
// field of Cause cannot get lost.
func (v *packedVersion) withoutCommon() packedVersion {
	own := *v
	own.Verb, own.VerbNumber, own.ActorKind, own.Actor, own.Person, own.Node = "", 0, 0, "", "", ""
	own.At, own.Term = time.Time{}, 0
	return own
}

func packedVersionFields(f *fields, v *packedVersion) {
	text(f, fieldPackedROID, &v.roid)
	number(f, 14, &v.InEntry)
	versionFields(f, &v.Version)
}

// The fields of rows for a whole entry: what is common to the items that follow, and an item.
const (
	fieldPackedCommon = 1
	fieldPackedItem   = 2
	fieldPackedROID   = 13 // the first of an item
)

func encodeVersions(versions []packedVersion) []byte {
	octets := 0
	for i := range versions {
		octets += len(versions[i].row) + len(versions[i].Key) + usualRowOctets/4
	}
	f := fields{out: encoder{b: make([]byte, 0, octets+usualRowOctets)}}
	var own packedVersion
	for i := range versions {
		v := &versions[i]
		if common := v.common(); i == 0 || common != versions[i-1].common() {
			message(&f, fieldPackedCommon, &Version{Cause: common.Cause, Term: common.term}, true, versionFields)
		}
		own = v.withoutCommon()
		message(&f, fieldPackedItem, &own, true, packedVersionFields)
	}
	return f.out.b
}

// findVersion returns the version of an object from the row of an entry, nil if it is not
// there. The content of the others is passed over.
func findVersion(index uint64, value []byte, roid registry.ROID) *Version {
	var common, version packedVersion
	found := false
	decodeRow("first versions of an entry", value, func(d *decoder) {
		for !found && d.next() {
			switch d.num {
			case fieldPackedCommon:
				common = packedVersion{}
				readField(d, &common.Version, versionFields)
			case fieldPackedItem:
				item := decoder{b: d.raw}
				if found = item.next() && item.num == fieldPackedROID && string(item.raw) == string(roid); found {
					version = common
					readField(d, &version, packedVersionFields)
				}
			default:
				d.unknown()
			}
		}
	})
	if !found {
		return nil
	}
	version.Index = index
	return &version.Version
}

// eachFirstVersion calls fn for the versions in the row of an entry until it returns false.
func eachFirstVersion(value []byte, fn func(registry.ROID, *Version) bool) {
	decodeRow("first versions of an entry", value, func(d *decoder) {
		var common packedVersion
		for d.next() {
			switch d.num {
			case fieldPackedCommon:
				common = packedVersion{}
				readField(d, &common.Version, versionFields)
			case fieldPackedItem:
				version := common
				readField(d, &version, packedVersionFields)
				if !fn(version.roid, &version.Version) {
					d.b = nil // the rest is not looked at
				}
			default:
				d.unknown()
			}
		}
	})
}

// usualPostingOctets is what a row of the ledger has of its own.
const usualPostingOctets = 40

// encodePostings makes one row of consecutive rows of the ledger. Their numbers follow from
// that of the last, which is in the key.
func encodePostings(rows []LedgerRow) []byte {
	shared := func(r *LedgerRow) LedgerRow {
		common := *r
		common.Number, common.Object, common.Undoes, common.PaysFrom = 0, "", 0, time.Time{}
		return common
	}
	f := fields{out: encoder{b: make([]byte, 0, (len(rows)+2)*usualPostingOctets)}}
	var common, own LedgerRow
	for i := range rows {
		r := &rows[i]
		if next := shared(r); i == 0 || next != common {
			common = next
			message(&f, fieldPackedCommon, &common, true, ledgerFields)
		}
		own.Object, own.Undoes, own.PaysFrom = r.Object, r.Undoes, r.PaysFrom
		message(&f, fieldPackedItem, &own, true, ledgerFields)
	}
	return f.out.b
}
