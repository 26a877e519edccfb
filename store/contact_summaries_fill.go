package store

import (
	"maps"
	"slices"

	"cadastre/registry"
)

// maxReadSingly is the most erased contacts whose histories are read one by one. Beyond it, one pass
// over all contacts is likely to be faster.
const maxReadSingly = 2000

// fill reads the summaries that are missing: all at the first call, and later those that erasures
// have emptied. It reads the latest state, because commits add only what comes after that.
func (c *contactSummaries) fill(summarize func(*ContactTexts) ContactSummary) {
	c.filling.Lock()
	defer c.filling.Unlock()
	latest, erased := c.beginFilling(summarize)
	if latest == nil {
		return
	}
	defer func() { _ = latest.Close() }() // only releases memory
	defer c.long.add(func() {             // the database is about to be closed or replaced
		c.mu.Lock()
		defer c.mu.Unlock()
		c.giveUp()
	})()
	f := &summaryFiller{summaries: c, tx: newReadTx(latest)}
	if c.isFilled && len(erased) <= maxReadSingly {
		for id := range erased {
			f.addHistoryOf(id)
		}
	} else {
		f.addAll()
	}
	c.isFilled = true
	c.mu.Lock()
	defer c.mu.Unlock()
	for id := range erased {
		if page, at, found := c.place([]byte(id)); found && !c.erased[id] {
			c.pages[page][at].isEmptied = false
		}
	}
}

// beginFilling returns the state to read, or nil if there is nothing to do.
func (c *contactSummaries) beginFilling(summarize func(*ContactTexts) ContactSummary) (latest source, erased map[string]bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.isGivenUp || (c.isFilled && len(c.erased) == 0) {
		return nil, nil
	}
	if c.summarize == nil {
		c.summarize = summarize
	}
	erased, c.erased = c.erased, map[string]bool{}
	return pebbleDB(c.db).NewSnapshot(), erased
}

// summaryFiller adds the versions of one state to the summaries.
type summaryFiller struct {
	summaries *contactSummaries
	tx        *ReadTx
	texts     ContactTexts
	// isStopped is set once the summaries are given up.
	isStopped bool
}

// add adds the present texts, unless the contact has been erased since the state was taken.
func (f *summaryFiller) add(id []byte) {
	c := f.summaries
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.isGivenUp && !c.erased[string(id)] {
		c.add(id, &f.texts)
	}
	f.isStopped = c.isGivenUp
}

// addEarlier adds a version from the history, where the marks of erasures are not searched.
func (f *summaryFiller) addEarlier(id registry.ContactID, row []byte) {
	f.texts.read(row)
	f.texts.Names = slices.DeleteFunc(f.texts.Names, IsMarkOfErasure)
	f.add([]byte(id.Key()))
}

// IsMarkOfErasure reports whether a name or an e-mail address is what an erasure leaves of it.
func IsMarkOfErasure(text []byte) bool {
	return string(text) == registry.ErasedText || string(text) == registry.ErasedEmail
}

func (f *summaryFiller) addHistoryOf(id string) {
	if row, found := f.tx.get(tableContact.key().tail(id)); found {
		f.texts.read(row)
		f.add([]byte(id))
	}
	for _, roid := range f.tx.ROIDsOf(registry.KindContact, id) {
		f.tx.History(roid, func(v *Version) bool {
			if !v.Deleted {
				f.addEarlier(registry.ContactID(id), v.row)
			}
			return true
		})
	}
}

// addAll reads each table in the order of its keys, so that no block is expanded twice. The only
// version of a contact that was never changed is its row.
func (f *summaryFiller) addAll() {
	f.tx.walk(tableContact, func(id, row []byte) bool {
		f.texts.read(row)
		f.add(id)
		return !f.isStopped
	})
	changed := f.addLaterVersions()
	for _, index := range slices.Sorted(maps.Keys(changed)) {
		if f.isStopped {
			return
		}
		made, _ := f.tx.get(tableVersions.key().uint(index))
		decodeRow("first versions of an entry", made, func(d *decoder) {
			for d.next() {
				if d.num == fieldPackedItem && changed[index][registry.ROID(rawField(d.raw, fieldPackedROID))] {
					f.addVersion(d.raw)
				}
			}
		})
	}
}

// addLaterVersions adds the contacts' versions in tableHistory. It returns those contacts by the
// entries that made them, which have their first versions.
func (f *summaryFiller) addLaterVersions() (changed map[uint64]map[registry.ROID]bool) {
	var lowest, highest string // unless they are imported, the ROIDs of contacts lie together
	f.tx.eachStoredRowIn(contactROIDsPrefix(), prefixEnd(contactROIDsPrefix()), func(_, roid []byte) bool {
		if lowest == "" || string(roid) < lowest {
			lowest = string(roid)
		}
		if string(roid) > highest {
			highest = string(roid)
		}
		return !f.isStopped
	})
	changed = map[uint64]map[registry.ROID]bool{}
	f.tx.scan(tableHistory.key(), tableHistory.key().tail(lowest), func(rest, value []byte) bool {
		roid, _ := cutVersionKey(rest)
		if string(roid) > highest || f.isStopped {
			return false
		}
		isContact := f.addVersion(value)
		if index, _, isPlace := placeOf(roid); isPlace && isContact {
			if changed[index] == nil {
				changed[index] = map[registry.ROID]bool{}
			}
			changed[index][roid] = true
		}
		return true
	})
	return changed
}

// addVersion adds a stored version if it is a contact's. It decodes only three of versionFields.
func (f *summaryFiller) addVersion(value []byte) (isContact bool) {
	const kindField, keyField, rowField = 8, 9, 11
	var id, row []byte
	d := decoder{b: value}
	for d.next() {
		switch d.num {
		case kindField:
			isContact = d.val == uint64(registry.KindContact)
		case keyField:
			id = d.raw
		case rowField:
			row = d.raw
		}
	}
	d.end("history")
	if isContact && row != nil {
		f.addEarlier(registry.ContactID(id), row)
	}
	return isContact
}
