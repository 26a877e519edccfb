package store

import (
	"bytes"
	"hash/maphash"
	"slices"

	"cadastre/registry"
)

// referenceGroups is the number of sums in a ReferenceCheck. One missing object casts doubt on all
// references that share its sum.
const referenceGroups = 1024

// ReferenceCheck proves that the contacts and hosts of domains exist, without a lookup for each
// domain. It adds up hashes of the domains' references, and subtracts the hashes of the index rows
// whose contact or host exists. The indexes are sorted by contact or host, so each of those is
// looked up once and in order. A damaged index can cause needless doubt, but cannot hide a missing
// object.
type ReferenceCheck struct {
	seed maphash.Seed
	sums [referenceGroups]uint64
	seen []uint64
}

// NewReferenceCheck returns a check to which all domains are to be added.
func NewReferenceCheck() *ReferenceCheck { return &ReferenceCheck{seed: maphash.MakeSeed()} }

func (r *ReferenceCheck) target(t table, name string) uint64 {
	return maphash.String(r.seed, name) + uint64(t)
}

func (r *ReferenceCheck) reference(target, domain uint64) uint64 {
	return maphash.Comparable(r.seed, [2]uint64{target, domain})
}

// Add counts the references of a domain.
func (r *ReferenceCheck) Add(d *registry.Domain) {
	r.seen = r.seen[:0]
	domain := maphash.String(r.seed, string(d.Name))
	add := func(target uint64) {
		if !slices.Contains(r.seen, target) { // a contact can have several roles
			r.seen = append(r.seen, target)
			r.sums[target%referenceGroups] += r.reference(target, domain)
		}
	}
	if d.Registrant != "" {
		add(r.target(tableContact, d.Registrant.Key()))
	}
	for _, c := range d.Contacts {
		add(r.target(tableContact, c.ID.Key()))
	}
	for _, server := range d.NameServers {
		add(r.target(tableHost, string(server)))
	}
}

// Resolve reports whether all references lead to an object. It calls next for each row that it
// reads, and stops when that returns false.
func (r *ReferenceCheck) Resolve(tx *ReadTx, next func() bool) bool {
	_ = CatchFault(func() { // what cannot be read stays in doubt, and the check of its table reports it
		r.subtract(tx, tableContactUse, tableContact, next)
		r.subtract(tx, tableHostUse, tableHost, next)
	})
	return r.sums == [referenceGroups]uint64{}
}

func (r *ReferenceCheck) subtract(tx *ReadTx, index, objects table, next func() bool) {
	name := ""
	found := false
	tx.walk(index, func(rest, _ []byte) bool {
		object, domain, _ := bytes.Cut(rest, []byte{separator})
		if string(object) != name {
			name, found = string(object), tx.has(objects.key().bytes(object))
		}
		target := r.target(objects, name)
		if found {
			r.sums[target%referenceGroups] -= r.reference(target, maphash.Bytes(r.seed, bytes.TrimPrefix(domain, []byte(idleMark))))
		}
		return next()
	})
}

// DoubtsContact reports whether a contact of a domain must be looked up after Resolve.
func (r *ReferenceCheck) DoubtsContact(id registry.ContactID) bool {
	return r.sums[r.target(tableContact, id.Key())%referenceGroups] != 0
}

// DoubtsHost reports whether a name server of a domain must be looked up after Resolve.
func (r *ReferenceCheck) DoubtsHost(name registry.DomainName) bool {
	return r.sums[r.target(tableHost, string(name))%referenceGroups] != 0
}
