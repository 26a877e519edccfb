package dnsedge

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"sync"
)

const (
	// maxChainClasses bounds the kinds of NSEC3 records: lists of types times keys times TTLs. A zone loaded anew
	// begins again.
	maxChainClasses = 1 << 14
	// nsec3Params are the octets of an NSEC3 RDATA before its next hash: SHA-1, flags, no iterations, no salt, length.
	nsec3Params = 6
)

// chainChange is a record of the chain on its way into a page; no body removes it.
type chainChange struct {
	hash nameHash
	body []byte
}

// chainTxn gathers changes to a chain. The base stays as it is.
type chainTxn struct {
	base    *chain
	classes []*chainClass
	byKey   map[string]int // classes by their content; nil until one is looked for
	changes []chainChange
	// shared has the classes instead, if this is one of several parts of a chain that is loaded.
	shared *sharedClasses
	// class and classKey are those of the record at hand; bodies has room for those to come.
	class    chainClass
	classKey []byte
	bodies   []byte
}

// bodiesOctets is how much room for bodies is allocated at a time.
const bodiesOctets = 4 << 10

// sharedClasses numbers the classes of a chain that several goroutines load.
type sharedClasses struct {
	mu  sync.Mutex
	txn chainTxn
}

func (s *sharedClasses) number(k *chainClass) (uint16, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.txn.number(k)
}

func newChainTxn(base *chain) *chainTxn {
	return &chainTxn{base: base, classes: base.classes}
}

func (k *chainClass) appendKey(b []byte) []byte {
	b = binary.BigEndian.AppendUint32(b, k.ttl)
	b = binary.BigEndian.AppendUint16(b, uint16(len(k.tail)))
	b = append(append(b, k.head...), k.tail...)
	for i := range k.sigs {
		s := &k.sigs[i]
		b = binary.BigEndian.AppendUint32(b, s.ttl)
		b = append(append(b, s.head[:]...), s.tag[:]...)
		b = binary.BigEndian.AppendUint16(b, uint16(s.bytes))
	}
	return b
}

// parseHashLabel reads the first label of an NSEC3 owner name, in lower case.
func parseHashLabel(label []byte) (hash nameHash, err error) {
	const digitBits = 5
	isHash := len(label)*digitBits == hashOctets*8
	var pending, bits, at uint
	for i := 0; isHash && i < len(label); i++ {
		digit := label[i] - '0'
		if digit > 9 {
			digit = label[i] - 'a' + 10
			isHash = 'a' <= label[i] && label[i] <= 'v'
		}
		if pending, bits = pending<<digitBits|uint(digit), bits+digitBits; bits >= 8 {
			bits -= 8
			hash[at] = byte(pending >> bits)
			at++
		}
	}
	if !isHash {
		return hash, fmt.Errorf("%q is no SHA-1 hash in base32hex (RFC 5155 section 3)", label)
	}
	return hash, nil
}

// setLabel is set for a key of the zone, whose one label must be a hash.
func (x *chainTxn) setLabel(key []byte, rrs records) error {
	if len(key) == 0 || len(key) != 1+int(key[0]) {
		return errors.New("an NSEC3 record is not right below the apex (RFC 5155 section 3)")
	}
	hash, err := parseHashLabel(key[1:])
	if err != nil {
		return err
	}
	return x.set(hash, rrs)
}

// set replaces the record of a hash by the NSEC3 record with signatures that rrs holds, in stored form but as records of
// the owner; none removes it.
func (x *chainTxn) set(hash nameHash, rrs records) error {
	if len(rrs) == 0 {
		x.changes = append(x.changes, chainChange{hash: hash})
		return nil
	}
	k := &x.class // it aliases rrs until the next call
	k.sigs = k.sigs[:0]
	if cap(x.bodies) < chainBodyHead+len(rrs) {
		x.bodies = make([]byte, 0, max(bodiesOctets, chainBodyHead+len(rrs)))
	}
	body := x.bodies[:chainBodyHead]
	var next []byte
	for len(rrs) > 0 {
		rtype, ttl, rdata, rest := rrs.next()
		switch {
		case rtype == typeNSEC3 && next == nil:
			k.ttl, next = ttl, rdata[nsec3Params:nsec3Params+hashOctets]
			k.head, k.tail = rdata[:nsec3Params], rdata[nsec3Params+hashOctets:]
		case rtype == typeRRSIG && covers(rdata, typeNSEC3):
			s := chainSig{ttl: ttl, head: [8]byte(rdata), tag: [2]byte(rdata[sigHead-2:]), bytes: len(rdata) - sigHead}
			k.sigs = append(k.sigs, s)
			body = append(append(body, rdata[8:8+sigTimes]...), rdata[sigHead:]...)
		default:
			return fmt.Errorf("a record of type %d in the NSEC3 chain, or a second one", rtype)
		}
		rrs = rest
	}
	if next == nil {
		return errors.New("signatures in the NSEC3 chain without their record")
	}
	class, err := x.number(k)
	if err != nil {
		return err
	}
	binary.BigEndian.PutUint16(body, class)
	copy(body[2:], next)
	x.changes, x.bodies = append(x.changes, chainChange{hash: hash, body: body}), body[len(body):]
	return nil
}

// number returns the number of a class, of which it keeps a copy if it is new.
func (x *chainTxn) number(k *chainClass) (uint16, error) {
	if x.byKey == nil {
		x.byKey = make(map[string]int, len(x.classes))
		for i, k := range x.classes {
			x.byKey[string(k.appendKey(nil))] = i
		}
	}
	x.classKey = k.appendKey(x.classKey[:0])
	if i, known := x.byKey[string(x.classKey)]; known {
		return uint16(i), nil
	}
	if x.shared != nil {
		i, err := x.shared.number(k)
		if err == nil {
			x.byKey[string(x.classKey)] = int(i)
		}
		return i, err
	}
	i := len(x.classes)
	if i == maxChainClasses {
		return 0, fmt.Errorf("more than %d kinds of NSEC3 records", maxChainClasses)
	}
	x.classes = append(slices.Clip(x.classes), &chainClass{ttl: k.ttl, head: slices.Clone(k.head), tail: slices.Clone(k.tail), sigs: slices.Clone(k.sigs)})
	x.byKey[string(x.classKey)] = i
	return uint16(i), nil
}

// commit builds the next chain; of several changes of a hash the last counts.
func (x *chainTxn) commit() *chain {
	if len(x.changes) == 0 {
		return x.base
	}
	if byHash := func(a, b chainChange) int { return bytes.Compare(a.hash[:], b.hash[:]) }; !slices.IsSortedFunc(x.changes, byHash) {
		slices.SortStableFunc(x.changes, byHash)
	}
	next := new(*x.base)
	next.classes = x.classes
	for rest := x.changes; len(rest) > 0; {
		at, n := chainDirOf(&rest[0].hash), 1
		for n < len(rest) && chainDirOf(&rest[n].hash) == at {
			n++
		}
		old := next.dirs[at]
		if old == nil {
			old = &chainDir{pages: make([]chainPage, 1)}
		}
		next.put(at, old.with(rest[:n]))
		rest = rest[n:]
	}
	return next
}

// with returns the directory after the changes, which are sorted.
func (d *chainDir) with(changes []chainChange) *chainDir {
	next := &chainDir{pages: slices.Clone(d.pages), records: d.records, loose: d.loose}
	var merged []chainChange
	for rest := changes; len(rest) > 0; {
		at, n := d.page(&rest[0].hash), 1
		for n < len(rest) && d.page(&rest[n].hash) == at {
			n++
		}
		merged = d.pages[at].merge(merged[:0], rest[:n])
		next.pages[at] = makeChainPage(merged)
		next.records += len(merged) - d.pages[at].count()
		next.loose += len(next.pages[at])
		rest = rest[n:]
	}
	if pages := len(next.pages); next.records > 2*chainPageMean*pages {
		next.split()
		next.loose = next.octets()
	}
	next.loose = min(next.loose, next.octets())
	return next
}

// all returns the records in the order of their hashes.
func (d *chainDir) all() []chainChange {
	all := make([]chainChange, 0, d.records)
	for _, p := range d.pages {
		all = p.merge(all, nil)
	}
	return all
}

// split spreads the records over as many pages as they should have.
func (d *chainDir) split() {
	all := d.all()
	pages := len(d.pages)
	for pages*chainPageMean < d.records {
		pages *= 2
	}
	d.pages = make([]chainPage, pages)
	for rest := all; len(rest) > 0; {
		at, n := d.page(&rest[0].hash), 1
		for n < len(rest) && d.page(&rest[n].hash) == at {
			n++
		}
		d.pages[at] = makeChainPage(rest[:n])
		rest = rest[n:]
	}
}

// merge appends the records of the page as they are after the changes.
func (p chainPage) merge(dst, changes []chainChange) []chainChange {
	count := p.count()
	for i := 0; i < count || len(changes) > 0; {
		order := 1
		if i < count {
			order = -1
			if len(changes) > 0 {
				order = bytes.Compare(p.hash(i), changes[0].hash[:])
			}
		}
		if order < 0 {
			l := p.link(i, count)
			dst = append(dst, chainChange{hash: *l.hash, body: l.body})
			i++
			continue
		}
		if order == 0 {
			i++
		}
		last := changes[0]
		for len(changes) > 0 && changes[0].hash == last.hash {
			last, changes = changes[0], changes[1:]
		}
		if last.body != nil {
			dst = append(dst, last)
		}
	}
	return dst
}

func makeChainPage(records []chainChange) chainPage {
	if len(records) == 0 {
		return nil
	}
	start := chainPageHead + (hashOctets+chainOffset)*len(records)
	size := start
	for i := range records {
		size += len(records[i].body)
	}
	p := make(chainPage, 0, size)
	p = binary.BigEndian.AppendUint16(p, uint16(len(records)))
	for i := range records {
		p = append(p, records[i].hash[:]...)
	}
	for i := range records {
		p = binary.BigEndian.AppendUint32(p, uint32(start))
		start += len(records[i].body)
	}
	for i := range records {
		p = append(p, records[i].body...)
	}
	return p
}
