package store

import (
	"encoding/hex"

	"cadastre/registry"
)

// tableSponsored has the domains of each registrar in the order of their creation, from
// registry.LevelSponsorIndex on. A new row comes at the end of its registrar's rows, which costs a
// create far less than inserting a row in the order of names. Domains whose ROIDs were made by
// another registry have no place in the log and come first.
const tableSponsored table = 0xD0 // registrar, place in the log, name

const (
	// sponsoredStep bounds the existing domains that one tick adds to tableSponsored. With five
	// ticks a second, a million domains take seven minutes.
	sponsoredStep = 500
	// placeBytes is the length of a place in the log in a key: the entry, and the command in it.
	placeBytes = 12
	// PlaceDigits is the length of the part of an EachNameOf position that comes before the name.
	PlaceDigits = 2 * placeBytes
)

func sponsoredKey(d *registry.Domain) key {
	index, inEntry, isPlace := placeOf(d.ROID)
	if !isPlace {
		index = 0
		inEntry = 0
	}
	return tableSponsored.key().str(string(d.Sponsor)).uint(index).uint32(inEntry).tail(string(d.Name))
}

// moveSponsored updates a domain's row in tableSponsored for a change from old to d. old is nil for
// a new domain, and d is nil for a removed one.
func (tx *Tx) moveSponsored(old, d *registry.Domain) {
	if (old != nil && d != nil && old.Sponsor == d.Sponsor && old.ROID == d.ROID) || tx.FeatureLevel() < registry.LevelSponsorIndex {
		return
	}
	if old == nil {
		tx.insert(sponsoredKey(d), nil)
		return
	}
	tx.del(sponsoredKey(old))
	if d != nil {
		tx.set(sponsoredKey(d), nil)
	}
}

// BeginSponsored starts the task with which the following ticks index the domains that exist when
// the level is raised.
func (tx *Tx) BeginSponsored() {
	if tx.anyRow(tableDomain.key()) {
		tx.PutTask(TaskSponsored, "", "")
	}
}

// BackfillSponsored adds up to sponsoredStep more domains to tableSponsored. A domain that was
// created or moved in the meantime already has its row, and gets the same row again.
func (tx *Tx) BackfillSponsored() {
	cursor, found := tx.Task(TaskSponsored, "")
	if !found {
		return
	}
	var rows []key // collected first, so that writes do not disturb the scan
	tx.EachDomainAfter(cursor, func(d *registry.Domain) bool {
		rows = append(rows, sponsoredKey(d))
		cursor = string(d.Name)
		return len(rows) < sponsoredStep
	})
	for _, row := range rows {
		tx.set(row, nil)
	}
	if len(rows) < sponsoredStep {
		tx.EndTask(TaskSponsored, "")
		return
	}
	tx.PutTask(TaskSponsored, "", cursor)
}

// HasNamesByRegistrar reports whether the index behind EachNameOf is complete. It becomes complete
// some time after the level is raised.
func (tx *ReadTx) HasNamesByRegistrar() bool {
	_, underway := tx.Task(TaskSponsored, "")
	return tx.FeatureLevel() >= registry.LevelSponsorIndex && !underway
}

// EachNameOf calls fn for the domains of a registrar in the order of their creation, until fn
// returns false. To continue a walk, pass as after a place that fn was given. A string that is no
// such place starts the walk at the beginning.
func (tx *ReadTx) EachNameOf(id registry.RegistrarID, after string, fn func(place string, name registry.DomainName) bool) {
	var start key
	if len(after) > PlaceDigits {
		if place, err := hex.DecodeString(after[:PlaceDigits]); err == nil {
			start = tableSponsored.key().str(string(id)).bytes(place).str(after[PlaceDigits:])
		}
	}
	tx.scan(tableSponsored.key().str(string(id)), start, func(rest, _ []byte) bool {
		if len(rest) <= placeBytes {
			corrupt("domain of a registrar", errRow)
		}
		name := string(rest[placeBytes:])
		return fn(hex.EncodeToString(rest[:placeBytes])+name, registry.DomainName(name))
	})
}
