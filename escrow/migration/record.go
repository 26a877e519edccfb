package migration

import (
	"encoding/binary"
	"errors"
	"fmt"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/internal/linesort"
	"cadastre/registry"
)

const (
	// sortBytes limits the memory of each sorter.
	sortBytes = 4 << 20
	// maxGroupRecords limits the number of records about one object in all files together. It
	// allows a hundred rows in each deposit of a year.
	maxGroupRecords = 40_000
	// kindReserved is the kind of the names that nobody can register.
	kindReserved = registry.KindReservedName
)

var kinds = []registry.ObjectKind{registry.KindRegistrar, registry.KindContact, registry.KindHost, registry.KindDomain, kindReserved}

func kindName(kind registry.ObjectKind) string {
	if kind == kindReserved {
		return "reserved name"
	}
	return kind.String()
}

// role is the relation of a record to its object. The records of an object are sorted by it.
type role uint8

const (
	roleDeletion  role = iota
	roleObject         // the object
	rolePart           // a row that adds to it
	roleZone           // what a zone file has at and below the domain
	roleRelink         // a contact of the domain, in Key, has another id here, in Roid, or is not here
	roleMissing        // in a dry run, domains name the host or contact, and the source does not bring it
	roleAttribute      // a host that a domain has as an attribute with addresses
	roleBelow          // a host below the domain, with its registrar
	roleGlue           // a host below the domain that was imported with addresses
	roleUnread         // a host below the domain, whose row cannot be read
	roleForeign        // a host below another TLD, whose addresses were left out
	roleHeld           // a following TLD has the object
	roleMention        // the object is only named by another one
)

// record holds the data about one object from one position in a file. All readers produce records,
// which are then sorted so that the records of an object come together.
type record struct {
	*fsmpb.ImportedObject
	role                role
	deposit, file, line int
	// problem has a line for each thing that could not be read.
	problem string
	// loss describes data that were read and cannot be imported, as addLoss writes it.
	loss string
	// digest stands for the imported cells of a table's row. It is 0 for any other record.
	digest uint64
	// isTrial marks a copy about which nothing is reported. It never enters a pile.
	isTrial bool
}

func (r *record) kind() registry.ObjectKind { return registry.ObjectKind(r.GetKind()) }

// group returns the key that the records of one object share.
func (r *record) group() string { return groupKey(r.kind(), r.GetKey()) }

func groupKey(kind registry.ObjectKind, key string) string { return string(rune(kind)) + key }

// sibling returns a new, empty record with the same position in the files as r.
func (r *record) sibling(kind registry.ObjectKind, key string, as role) *record {
	o := &fsmpb.ImportedObject{Kind: uint32(kind), Key: key}
	switch kind {
	case registry.KindDomain:
		o.Domain = &fsmpb.DomainCreate{}
	case registry.KindHost:
		o.Host = &fsmpb.HostCreate{}
	case registry.KindContact:
		o.Contact = &fsmpb.ContactCreate{}
	case registry.KindRegistrar:
		o.Registrar = &fsmpb.RegistrarCreate{Public: &fsmpb.RegistrarPublic{}}
	}
	return &record{ImportedObject: o, role: as, deposit: r.deposit, file: r.file, line: r.line}
}

// place registers a file, and returns a record that stands for its beginning. Records for the
// file's objects are made from it with sibling.
func (m *importer) place(file string, deposit int) *record {
	m.files = append(m.files, file)
	return &record{deposit: deposit, file: len(m.files) - 1}
}

// pile sorts records on disk by their group, then by role, then in the order in which they were
// added.
type pile struct {
	linesort.Sorter
	added  uint64
	buffer []byte
}

const (
	// keyTailBytes follow the group in a key: a separator, the role and the number.
	keyTailBytes = 10
	// headBytes is the size of the five numbers and the digest that precede the problem, the loss
	// and the object in an encoded record.
	headBytes = 28
)

func (p *pile) add(group string, r *record) (err error) {
	p.added++
	key := append(append(make([]byte, 0, len(group)+keyTailBytes), group...), 0, byte(r.role))
	p.buffer = p.buffer[:0]
	for _, n := range [...]int{r.deposit, r.file, r.line, len(r.problem), len(r.loss)} {
		p.buffer = binary.BigEndian.AppendUint32(p.buffer, uint32(n))
	}
	p.buffer = binary.BigEndian.AppendUint64(p.buffer, r.digest)
	if p.buffer, err = (proto.MarshalOptions{}).MarshalAppend(append(append(p.buffer, r.problem...), r.loss...), r.ImportedObject); err != nil {
		return fmt.Errorf("sort what line %d says: %w", r.line, err)
	}
	return p.Add(binary.BigEndian.AppendUint64(key, p.added), string(p.buffer))
}

func decodeRecord(key, value []byte) (*record, error) {
	number := func(i int) int { return int(binary.BigEndian.Uint32(value[4*i:])) }
	if len(value) < headBytes || len(value) < headBytes+number(3)+number(4) {
		return nil, errors.New("a temporary file is damaged")
	}
	r := &record{ImportedObject: &fsmpb.ImportedObject{}, role: role(key[len(key)-keyTailBytes+1]), deposit: number(0), file: number(1), line: number(2)}
	r.digest = binary.BigEndian.Uint64(value[headBytes-8:])
	problemEnd := headBytes + number(3)
	lossEnd := problemEnd + number(4)
	r.problem, r.loss = string(value[headBytes:problemEnd]), string(value[problemEnd:lossEnd])
	return r, proto.Unmarshal(value[lossEnd:], r.ImportedObject)
}

// eachGroup reads a pile and empties it. It calls object once with the records of each group, and
// then calls mention for each of the group's records with roleMention. Mentions are passed one at a
// time because their number has no limit.
func (m *importer) eachGroup(p *pile, object func([]*record) error, mention func(*record) error) error {
	defer p.Remove()
	var records []*record
	group := ""
	isOpen := false
	end := func() error {
		if !isOpen {
			return nil
		}
		isOpen = false
		return object(records)
	}
	err := p.Each(func(key []byte, line string) error {
		r, err := decodeRecord(key, []byte(line))
		if err != nil {
			return err
		}
		if next := key[:len(key)-keyTailBytes]; string(next) != group {
			if err := end(); err != nil {
				return err
			}
			group, records, isOpen = string(next), records[:0], true
		}
		if r.role == roleMention {
			if err := end(); err != nil {
				return err
			}
			return mention(r)
		}
		if records = append(records, r); len(records) > maxGroupRecords {
			return fmt.Errorf("%s:%d: more than %d rows are about the %s %q", m.files[r.file], r.line, maxGroupRecords, kindName(r.kind()), r.GetKey())
		}
		return m.failed()
	})
	if err != nil {
		return err
	}
	return end()
}
