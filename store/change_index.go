package store

import (
	"cmp"
	"encoding/binary"
	"hash/crc32"
	"hash/maphash"
	"math"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"cadastre/registry"
	"cadastre/registry/idn"
)

// Only its version says who made a change and of what, and versions lie in the order of their
// objects. A filter that reads them in the order of time expands a block for each. So a node keeps
// a mark of each change in memory. PrepareSearches makes the marks, and so does a filter that finds
// little: first by one pass over the history in its own order, and later by following the log.
//
// A mark only rules changes out: callers still read and test the rest. It holds nothing that an
// erasure changes, except for 64 bits that are hashed from the reason, so it never has to be redone.
const (
	// indexStepRows bounds the versions that one call adds, to about a second of work. A change that
	// is looked up by itself counts as indexLookUpRows.
	indexStepRows, indexLookUpRows = 400_000, 15
	// markBytes is the size of a changeMark.
	markBytes = 24
	// indexedDays is how far back the index should reach. Most filters ask for the last year at most.
	indexedDays = 365
	// unknownTraits is the number of all traits that no longer found room. They rule nothing out.
	unknownTraits = 0
)

// ChangeTraits are what many changes have in common.
type ChangeTraits struct {
	verb, actor, person, node string
	verbNumber, actorKind     uint32
	// Sponsor and FormerSponsor are those of a domain, host, contact or organisation after and before
	// the change, "" where it did not exist.
	Sponsor, FormerSponsor registry.RegistrarID
	// Kind is 0 for a change of the cluster itself.
	Kind registry.ObjectKind
	// IsByContact is set if the person who acted is a contact, who is then not named.
	IsByContact bool
	// IsNew and Deleted say that the object did not exist before or after the change.
	IsNew, Deleted bool
	// ChangesTransfer and ChangesPhase are set if the change altered these fields.
	ChangesTransfer, ChangesPhase bool
}

// Cause returns the command, the actor and the node of the changes.
func (t *ChangeTraits) Cause() *Cause {
	return &Cause{Verb: t.verb, VerbNumber: t.verbNumber, ActorKind: t.actorKind, Actor: t.actor, Person: t.person, Node: t.node}
}

// changeMark describes one change.
type changeMark struct {
	index uint64
	// reason has the reasonBits of the reason, 0 if there is none.
	reason uint64
	// name is where the object's name begins in markedChanges.names.
	name uint32
	// object tells most changes of an entry apart, and traits is a place in markedChanges.traits.
	object, traits uint16
}

func objectMark(roid registry.ROID) uint16 { return uint16(crc32.ChecksumIEEE([]byte(roid))) }

// markedChanges are the marks of the entries from an index on, in the order of the log. Once they are
// complete, the lists only grow, so a copy of this struct can be read without a lock.
type markedChanges struct {
	from   uint64
	marks  []changeMark
	traits []ChangeTraits
	// names are in lower case, and each ends with a separator.
	names []byte
}

// changeIndex makes and holds the marks of a store.
type changeIndex struct {
	// maxBytes bounds the marks and names. When it is reached, older changes are left out.
	maxBytes int
	// isOutgrown is set once changes of the last indexedDays were left out.
	isOutgrown atomic.Bool

	mu sync.Mutex
	markedChanges
	// before is the first entry that has no marks, or gets none from the pass; 0 before that begins.
	before  uint64
	numbers map[ChangeTraits]uint16
	// lastName is the name that was added last, and lastNameAt its place.
	lastName   string
	lastNameAt uint32
	// pass is nil once the history has been read.
	pass *indexPass
}

// indexPass is the state of the pass over the history.
type indexPass struct {
	// next is the key at which it goes on.
	next key
	// made has the traits of first versions in tableVersions, by a hash of the ROID.
	made map[uint64]uint16
	seed maphash.Seed
	// roid and state are those of the previous row of tableHistory.
	roid  registry.ROID
	state objectState
	// version is room for each row in turn.
	version Version
}

// objectState is what traits compare between two versions.
type objectState struct {
	exists          bool
	sponsor         registry.RegistrarID
	phase, transfer uint32
}

// stateOf reads only these fields of a version, which may be nil.
func stateOf(v *Version) (s objectState) {
	if s.exists = v != nil && !v.Deleted; !s.exists || !hasSponsor(v.Kind) {
		return s
	}
	is := func(d *decoder, kind registry.ObjectKind, num protowire.Number) bool {
		return d.num == num && v.Kind == kind
	}
	for d := (&decoder{b: v.row}); d.next(); {
		switch {
		case d.num == fieldSponsor:
			s.sponsor = registry.RegistrarID(d.raw)
		case is(d, registry.KindDomain, fieldDomainPhase):
			s.phase = uint32(d.val)
		case is(d, registry.KindDomain, fieldDomainTransfer), is(d, registry.KindContact, fieldContactTransfer):
			s.transfer = crc32.ChecksumIEEE(d.raw) | 1
		}
	}
	return s
}

func hasSponsor(kind registry.ObjectKind) bool {
	return kind == registry.KindDomain || kind == registry.KindHost || kind == registry.KindContact || kind == registry.KindOrg
}

// HasSponsor reports whether the changes are of a domain, host, contact or organisation.
func (t *ChangeTraits) HasSponsor() bool { return hasSponsor(t.Kind) }

// update does a step towards having the marks of all entries that the view has, and returns them
// if it has got there.
func (x *changeIndex) update(tx *ReadTx) (marked markedChanges, isComplete bool) {
	x.mu.Lock()
	defer x.mu.Unlock()
	isSound := false
	defer func() {
		if !isSound { // a read has failed halfway
			x.restart(x.from)
		}
	}()
	applied, _ := tx.Applied()
	if x.before == 0 {
		x.before = applied + 1
		x.traits = []ChangeTraits{unknownTraits: {}}
		x.numbers = map[ChangeTraits]uint16{}
		x.pass = &indexPass{next: tableVersions.key().uint(x.from), made: map[uint64]uint16{}, seed: maphash.MakeSeed()}
	}
	budget := indexStepRows
	// A view from before the pass began lacks some of its rows.
	for x.pass != nil && applied+1 >= x.before && x.mayGoOn(budget) {
		x.continuePass(tx, &budget)
	}
	if x.pass == nil && x.before <= applied {
		x.follow(tx, &budget)
	}
	isSound = true
	if x.isFull() {
		x.makeRoom(tx)
	}
	return x.markedChanges, x.pass == nil && x.before > applied
}

// makeRoom starts again without the older half of the changes. It spares those of the last
// indexedDays, unless there are no others.
func (x *changeIndex) makeRoom(tx *ReadTx) {
	marks := slices.Clone(x.marks) // selections may be reading them
	sortMarks(marks)
	from := marks[len(marks)/2].index + 1
	// With whole days, an index that barely fits starts again only once a day.
	today := tx.Now().Truncate(24 * time.Hour)
	firstWanted := tx.EntryAfter(today.AddDate(0, 0, -indexedDays))
	if firstWanted > x.from {
		from = min(from, firstWanted)
	} else {
		x.isOutgrown.Store(true)
	}
	x.restart(from)
}

func (x *changeIndex) isFull() bool {
	return len(x.marks)*markBytes+len(x.names) > min(x.maxBytes, math.MaxInt32)
}

func (x *changeIndex) mayGoOn(budget int) bool { return budget > 0 && !x.isFull() }

// restart drops all marks. The next pass makes those of the entries from an index on.
func (x *changeIndex) restart(from uint64) {
	x.markedChanges = markedChanges{from: from}
	x.before = 0
	x.lastName = ""
	x.pass = nil
}

func sortMarks(marks []changeMark) {
	slices.SortFunc(marks, func(a, b changeMark) int { return cmp.Compare(a.index, b.index) })
}

// continuePass reads rows of one table within the budget. The first versions come first, because the
// others are compared with them.
func (x *changeIndex) continuePass(tx *ReadTx, budget *int) {
	p := x.pass
	t := table(p.next[0])
	isEnded := true
	tx.scan(t.key(), p.next, func(rest, value []byte) bool {
		if isEnded = x.mayGoOn(*budget); !isEnded {
			p.next = t.key().bytes(rest)
			return false
		}
		count := len(x.marks)
		switch t {
		case tableVersions:
			x.addFirstVersions(decodeUint("first versions of an entry", rest), value)
		case tableChanges:
			x.addClusterChanges(decodeUint("changes", rest[:min(len(rest), 8)]), entryRow{rest: skipBytes(rest, 8), value: value})
		default:
			x.addVersion(tx, rest, value)
		}
		*budget -= max(1, len(x.marks)-count)
		return true
	})
	switch {
	case !isEnded:
	case t == tableVersions:
		p.next = tableChanges.key().uint(x.from)
	case t == tableChanges:
		p.next = tableHistory.key()
	default:
		sortMarks(x.marks)
		x.pass = nil
	}
}

func (x *changeIndex) addFirstVersions(index uint64, value []byte) {
	if index >= x.before {
		return
	}
	eachFirstVersion(value, func(roid registry.ROID, v *Version) bool {
		state := stateOf(v)
		traits := x.add(index, roid, v, objectState{}, state)
		if traits != unknownTraits && state == (objectState{exists: true, sponsor: state.sponsor}) {
			x.pass.made[maphash.String(x.pass.seed, string(roid))] = traits
		}
		return true
	})
}

func (x *changeIndex) addClusterChanges(index uint64, row entryRow) {
	if index >= x.before {
		return
	}
	changes := changesOfRow(row)
	for i := range changes {
		if c := &changes[i]; c.ROID == "" {
			x.add(index, "", &Version{Cause: c.Cause}, objectState{}, objectState{})
		}
	}
}

func (x *changeIndex) addVersion(tx *ReadTx, rest, value []byte) {
	p := x.pass
	roid, place := cutVersionKey(rest)
	index := binary.BigEndian.Uint64(place)
	v := &p.version
	readTextRow("history", value, v, versionFields)
	state := stateOf(v)
	if x.from <= index && index < x.before {
		if roid != p.roid {
			p.state = x.firstState(tx, roid)
		}
		x.add(index, roid, v, p.state, state)
	}
	*v = Version{}
	p.roid = roid
	p.state = state
}

// firstState returns the state of an object before its first row in tableHistory.
func (x *changeIndex) firstState(tx *ReadTx, roid registry.ROID) objectState {
	if traits, found := x.pass.made[maphash.String(x.pass.seed, string(roid))]; found {
		return objectState{exists: true, sponsor: x.traits[traits].Sponsor}
	}
	return stateOf(tx.firstVersion(roid))
}

// follow adds the marks of the entries that were applied since the last call, within the budget.
func (x *changeIndex) follow(tx *ReadTx, budget *int) {
	isEnded := true
	tx.ChangesFrom(x.before, func(index uint64, changes []Change) bool {
		for i := range changes {
			if c := &changes[i]; c.ROID == "" {
				x.add(index, "", &Version{Cause: c.Cause}, objectState{}, objectState{})
			} else {
				x.add(index, c.ROID, c.Content, stateOf(tx.VersionBefore(c)), stateOf(c.Content))
			}
		}
		x.before = index + 1
		*budget -= len(changes) * indexLookUpRows
		isEnded = x.mayGoOn(*budget)
		return isEnded
	})
	if isEnded {
		applied, _ := tx.Applied()
		x.before = applied + 1
	}
}

// add marks a change, and returns the number of its traits.
func (x *changeIndex) add(index uint64, roid registry.ROID, v *Version, before, after objectState) uint16 {
	t := ChangeTraits{
		verb: v.Verb, verbNumber: v.VerbNumber, actorKind: v.ActorKind, actor: v.Actor, person: v.Person, node: v.Node,
		Kind: v.Kind, Sponsor: after.sponsor, FormerSponsor: before.sponsor, IsNew: !before.exists, Deleted: v.Deleted,
		ChangesTransfer: before.transfer != after.transfer, ChangesPhase: before.phase != after.phase,
	}
	if t.IsByContact = registry.ParseAgent(v.Person).Contact != ""; t.IsByContact {
		t.person = ""
	}
	mark := changeMark{index: index, name: x.nameAt(v.Key), object: objectMark(roid), traits: x.numberOf(&t)}
	reason := v.Reason
	if v.Report != nil {
		reason += " " + v.Report.Reason
	}
	if reason != "" { // an erasure can only take words away, and put its own in their place
		mark.reason = reasonBits(reason) | reasonBits(registry.ErasedText)
	}
	x.marks = append(x.marks, mark)
	return mark.traits
}

func (x *changeIndex) numberOf(t *ChangeTraits) uint16 {
	number, isKnown := x.numbers[*t]
	if isKnown || len(x.traits) > math.MaxUint16 {
		return number
	}
	own := *t
	for _, text := range []*string{&own.verb, &own.actor, &own.person, &own.node} {
		*text = strings.Clone(*text) // it is a part of the whole version
	}
	number = uint16(len(x.traits))
	x.traits = append(x.traits, own)
	x.numbers[own] = number
	return number
}

// nameAt returns the place of a name, which it adds unless the previous change had the same.
func (x *changeIndex) nameAt(name string) uint32 {
	if name == x.lastName && len(x.names) > 0 {
		return x.lastNameAt
	}
	x.lastName = strings.Clone(name)
	x.lastNameAt = uint32(len(x.names))
	if strings.Contains(name, idn.Prefix) {
		name += " " + idn.Display(name)
	}
	x.names = append(append(x.names, strings.ToLower(name)...), separator)
	return x.lastNameAt
}

// reasonBits sets a bit for each three bytes in a row that are within a word, whatever their case.
// So a text has all the bits of each of its parts.
func reasonBits(text string) (bits uint64) {
	var three uint32
	length := 0
	for _, b := range []byte(strings.ToLower(text)) {
		if isInWord := b >= 0x80 || ('a' <= b && b <= 'z') || ('0' <= b && b <= '9'); !isInWord {
			length = 0
			continue
		}
		three = three<<8&0xffffff | uint32(b)
		if length++; length >= 3 {
			bits |= 1 << (three * 2654435761 >> 26)
		}
	}
	return bits
}
