package store

import (
	"strings"
	"time"

	"cadastre/internal/dnswire"
	"cadastre/registry"
)

const (
	tableZoneMove      table = 0x38 // name → ZoneMove
	tableZoneMoveOrder table = 0x39 // ZoneMove.Until or 0, zone, name
	tableZoneMoveCount table = 0x3a // MoveKind, zone or host → number of moves
)

// MoveKind says how the place of a name in its zone has changed within the last hour. Its values
// are stored on disk.
type MoveKind uint8

// The kinds.
const (
	MoveArrived MoveKind = 1
	MoveLeft    MoveKind = 2
	// MoveWithheld is for a name that would have left, and stays while its zone is paused.
	MoveWithheld MoveKind = 3
	// usesHost is not a kind of move. It marks the counter of the withheld names that use a certain
	// name server.
	usesHost MoveKind = 4
)

// ZoneMove is a name that has entered or left its zone lately.
type ZoneMove struct {
	Name registry.DomainName
	Kind MoveKind
	// Until is when the move is forgotten. It is zero for a withheld name.
	Until time.Time
	// Servers are the hosts whose glue a withheld name keeps.
	Servers []registry.DomainName
}

func zoneMoveFields(f *fields, m *ZoneMove) {
	text(f, 1, &m.Name)
	number(f, 2, &m.Kind)
	f.time(3, &m.Until)
	texts(f, 4, &m.Servers)
}

func zoneMoveOrder(until time.Time) key {
	return tableZoneMoveOrder.key().uint(uint64(max(until.UnixMilli(), 0)))
}

func (m *ZoneMove) orderKey() key {
	return zoneMoveOrder(m.Until).str(string(m.Name.Parent())).tail(string(m.Name))
}

func zoneMoveCount(kind MoveKind) key { return tableZoneMoveCount.key().bytes([]byte{byte(kind)}) }

// countKeys returns the counters that include the move.
func (m *ZoneMove) countKeys() []key {
	keys := []key{zoneMoveCount(m.Kind).tail(string(m.Name.Parent()))}
	for _, host := range m.Servers {
		keys = append(keys, zoneMoveCount(usesHost).tail(string(host)))
	}
	return keys
}

// ZoneMove returns the move of a name, and reports whether it has one.
func (tx *ReadTx) ZoneMove(name registry.DomainName) (ZoneMove, bool) {
	return getValue(tx, tableZoneMove.key().tail(string(name)), "zone move", zoneMoveFields)
}

// PutZoneMove writes the move of a name. The name must not have a move yet.
func (tx *Tx) PutZoneMove(m ZoneMove) {
	tx.set(tableZoneMove.key().tail(string(m.Name)), writeRow(&m, zoneMoveFields))
	tx.set(m.orderKey(), writeRow(&m, zoneMoveFields))
	for _, k := range m.countKeys() {
		tx.set(k, uintRow(tx.uintOrZero(k, "count of zone moves")+1))
	}
}

// DeleteZoneMove deletes a move. m must be the move as it was read.
func (tx *Tx) DeleteZoneMove(m ZoneMove) {
	tx.del(tableZoneMove.key().tail(string(m.Name)))
	tx.del(m.orderKey())
	for _, k := range m.countKeys() {
		if count := tx.uintOrZero(k, "count of zone moves"); count > 1 {
			tx.set(k, uintRow(count-1))
		} else {
			tx.del(k)
		}
	}
}

// CountZoneMoves returns the number of a zone's moves of one kind.
func (tx *ReadTx) CountZoneMoves(zone registry.DomainName, kind MoveKind) uint64 {
	return tx.uintOrZero(zoneMoveCount(kind).tail(string(zone)), "count of zone moves")
}

// WithholdingZones returns the zones that have withheld names.
func (tx *ReadTx) WithholdingZones() (zones []registry.DomainName) {
	tx.scan(zoneMoveCount(MoveWithheld), nil, func(rest, _ []byte) bool {
		zones = append(zones, registry.DomainName(rest))
		return true
	})
	return zones
}

// WithheldNames returns up to limit of a zone's withheld names.
func (tx *ReadTx) WithheldNames(zone registry.DomainName, limit int) (moves []ZoneMove) {
	tx.scan(zoneMoveOrder(time.Time{}).str(string(zone)), nil, func(_, value []byte) bool {
		moves = append(moves, readValue("zone move", value, zoneMoveFields))
		return len(moves) < limit
	})
	return moves
}

// ZoneMovesUntil returns up to limit moves that are to be forgotten by the time until, the earliest
// first.
func (tx *ReadTx) ZoneMovesUntil(until time.Time, limit int) (moves []ZoneMove) {
	tx.scan(tableZoneMoveOrder.key(), zoneMoveOrder(time.UnixMilli(1)), func(_, value []byte) bool {
		m := readValue("zone move", value, zoneMoveFields)
		if m.Until.After(until) {
			return false
		}
		moves = append(moves, m)
		return len(moves) < limit
	})
	return moves
}

// Withheld returns the published records that a pause keeps at an owner: the NS and DS records of a
// withheld name, and the addresses of its name servers.
func (tx *ReadTx) Withheld(tld, owner registry.DomainName) (kept []byte) {
	move, _ := tx.ZoneMove(owner)
	keepsCut, keepsGlue := move.Kind == MoveWithheld, tx.CountZoneMoves(owner, usesHost) > 0
	if !keepsCut && !keepsGlue {
		return nil
	}
	for rrs, _ := tx.Published(tld, owner); len(rrs) > 0; {
		rrtype, record, rest := cutRecord(rrs)
		if (keepsCut && (rrtype == rrtypeNS || rrtype == rrtypeDS)) || (keepsGlue && (rrtype == rrtypeA || rrtype == rrtypeAAAA)) {
			kept = append(kept, record...)
		}
		rrs = rest
	}
	return kept
}

// PublishedServers returns the name servers that are published for a name.
func (tx *ReadTx) PublishedServers(tld, name registry.DomainName) (servers []registry.DomainName) {
	for rrs, _ := tx.Published(tld, name); len(rrs) > 0; {
		r, rest, err := dnswire.CutRecord(rrs)
		if err == nil && r.Type == rrtypeNS {
			servers = append(servers, nameOfWire(r.Data))
		}
		rrs = rest
	}
	return servers
}

func nameOfWire(wire []byte) registry.DomainName {
	var labels []string
	for len(wire) > 0 && wire[0] > 0 && int(wire[0]) < len(wire) {
		labels = append(labels, string(wire[1:1+wire[0]]))
		wire = wire[1+wire[0]:]
	}
	return registry.DomainName(strings.Join(labels, "."))
}

// zoneMoves recounts the zone moves, and compares the results with the stored counts.
func (c *counterCheck) zoneMoves() {
	counts := map[string]uint64{}
	var moves uint64
	c.tx.scan(tableZoneMove.key(), nil, func(_, value []byte) bool {
		m := readValue("zone move", value, zoneMoveFields)
		for _, k := range m.countKeys() {
			counts[string(k)]++
		}
		moves++
		return c.next()
	})
	c.compare("order of the names that entered or left zones", c.countRows(tableZoneMoveOrder.key()), moves)
	c.compareTables(counts, func(k string) string { return "names that entered or left a zone, at " + k[2:] }, tableZoneMoveCount)
}
