package store

import (
	"encoding/binary"
	"math"

	"cadastre/registry"
)

// Disclosure of personal data.
const (
	tableGrant      table = 0xB0 // id → grant
	tableGrantOf    table = 0xB1 // key of a requester, id: grants of the requester
	tableDisclosure table = 0xB2 // number → answer with personal data
)

// MaxDisclosures is how many answers with personal data are kept on record: years of them. The
// oldest make room.
const MaxDisclosures = 1_000_000

// counterDisclosures numbers the answers on record.
const counterDisclosures = "disclosures"

// DisclosureGrant returns the grant of the id, in force or not.
func (tx *ReadTx) DisclosureGrant(id string) (*registry.DisclosureGrant, bool) {
	return getRow(tx, tableGrant.key().tail(id), decodeGrant)
}

// DisclosureGrantOf returns the latest grant of the requester with the key, such as the fingerprint of a
// certificate, in force or not.
func (tx *ReadTx) DisclosureGrantOf(requesterKey []byte) (grant *registry.DisclosureGrant, found bool) {
	tx.scan(tableGrantOf.key().bytes(requesterKey), nil, func(rest, _ []byte) bool {
		g, ok := tx.DisclosureGrant(string(rest))
		if ok && (!found || g.RevokedAt.IsZero() && (!grant.RevokedAt.IsZero() || g.ExpiresAt.After(grant.ExpiresAt))) {
			grant, found = g, true
		}
		return true
	})
	return grant, found
}

// DisclosureGrants returns all grants, by id.
func (tx *ReadTx) DisclosureGrants() []*registry.DisclosureGrant {
	return allRows(tx, tableGrant.key(), decodeGrant)
}

// CountDisclosureGrants returns how many there are.
func (tx *ReadTx) CountDisclosureGrants() int {
	return tx.countRows(tableGrant.key(), math.MaxInt)
}

// PutDisclosureGrant writes a grant.
func (tx *Tx) PutDisclosureGrant(g *registry.DisclosureGrant) {
	tx.set(tableGrant.key().tail(g.ID), writeRow(g, grantFields))
	tx.set(tableGrantOf.key().bytes(g.RequesterKey()).tail(g.ID), nil)
}

// DeleteDisclosureGrant forgets a grant; the answers that it led to stay.
func (tx *Tx) DeleteDisclosureGrant(g *registry.DisclosureGrant) {
	tx.del(tableGrant.key().tail(g.ID))
	tx.del(tableGrantOf.key().bytes(g.RequesterKey()).tail(g.ID))
}

func decodeGrant(value []byte) *registry.DisclosureGrant {
	return readNew("disclosure grant", value, grantFields)
}

func grantFields(f *fields, g *registry.DisclosureGrant) {
	text(f, 1, &g.ID)
	text(f, 2, &g.Requester)
	if f.in != nil {
		f.bytes(3, &g.CertificateSHA256)
	} else {
		f.out.elem(3, g.CertificateSHA256) // also where it is empty
	}
	text(f, 4, &g.Purpose)
	texts(f, 5, &g.TLDs)
	f.time(6, &g.CreatedAt)
	text(f, 7, &g.CreatedBy)
	f.time(8, &g.ExpiresAt)
	f.time(9, &g.RevokedAt)
	number(f, 10, &g.Disclosures)
	text(f, 11, &g.OpenID.Issuer)
	text(f, 12, &g.OpenID.Subject)
	text(f, 13, &g.OpenID.Email)
	text(f, 14, &g.Reason)
	text(f, 15, &g.RevokedBy)
	text(f, 16, &g.RevokedFor)
	f.flag(17, &g.IsSuspended)
}

// AddDisclosure puts an answer on record under the next number, and drops the one that is too old.
func (tx *Tx) AddDisclosure(entry *registry.Disclosure) {
	number := tx.nextNumber(counterDisclosures)
	tx.insert(tableDisclosure.key().uint(number), writeRow(entry, disclosureFields))
	if old := tx.numberBefore(counterDisclosures, number, MaxDisclosures); old > 0 {
		tx.del(tableDisclosure.key().uint(old))
	}
}

// Disclosures returns up to limit answers on record before the number, 0 for the newest, newest first;
// of one grant, or of all if grant is "". Fewer than limit are all there are: for those of one grant it looks at all that is on
// record, MaxDisclosures at most.
func (tx *ReadTx) Disclosures(grant string, before uint64, limit int) []registry.Disclosure {
	if before == 0 {
		before = tx.lastNumber(counterDisclosures) + 1
	}
	var found []registry.Disclosure
	tx.scanBack(tableDisclosure.key(), tableDisclosure.key().uint(before), func(rest, value []byte) bool {
		number := binary.BigEndian.Uint64(rest)
		if grant == "" || grantOfDisclosure(value) == grant {
			found = append(found, decodeDisclosure(number, value))
		}
		return len(found) < limit
	})
	return found
}

// grantOfDisclosure reads only which grant an answer was under.
func grantOfDisclosure(value []byte) (grant string) {
	decodeRow("disclosure", value, func(d *decoder) {
		for grant == "" && d.next() {
			if d.num == 2 {
				grant = d.str()
			}
		}
	})
	return grant
}

// lastNumber returns the last value of a named counter, 0 if it was never used.
func (tx *ReadTx) lastNumber(counter string) uint64 {
	return tx.uintOrZero(tableMeta.key().tail("counter/").tail(counter), counter)
}

func decodeDisclosure(number uint64, value []byte) registry.Disclosure {
	entry := registry.Disclosure{Number: number}
	readRow("disclosure", value, &entry, disclosureFields)
	return entry
}

func disclosureFields(f *fields, entry *registry.Disclosure) {
	f.time(1, &entry.At)
	text(f, 2, &entry.GrantID)
	text(f, 3, &entry.Requester)
	text(f, 4, &entry.Purpose)
	number(f, 5, &entry.Kind)
	text(f, 6, &entry.Key)
	text(f, 7, &entry.Node)
	text(f, 8, &entry.Address)
	text(f, 9, &entry.QueryPurpose)
	text(f, 650, &entry.Via)
}
