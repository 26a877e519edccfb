package store

import (
	"maps"
	"slices"

	"cadastre/registry"
)

// fill reads what the summaries lack: all contacts at the first call, and later the stale ones. It
// reads the latest state, because commits mark only what comes after that.
func (c *contactSummaries) fill(summarize func(*ContactTexts) ContactSummary) {
	c.filling.Lock()
	defer c.filling.Unlock()
	f := &summaryFiller{summaries: c, summarize: summarize}
	latest := f.begin()
	if latest == nil {
		return
	}
	defer func() { _ = latest.Close() }() // only releases memory
	defer f.end()
	defer c.long.add(c.abandon)() // when the database is about to be closed or replaced
	f.tx = newReadTx(latest)
	f.applied, _ = f.tx.Applied()
	if f.stale == nil {
		f.addAll()
	} else {
		f.tx.InOrder(f.addStale)
	}
	f.hasReturned = true
}

// summaryFiller adds the versions of one state to the summaries.
type summaryFiller struct {
	summaries *contactSummaries
	summarize func(*ContactTexts) ContactSummary
	tx        *ReadTx
	applied   uint64
	// stale has the ids to read, or is nil for all. later is the place of the first version that the
	// summaries may lack.
	stale map[string]staleness
	later registry.LogPlace
	texts ContactTexts
	// isStopped is set once the summaries are dropped. hasReturned stays false after a panic.
	isStopped, hasReturned bool
}

// begin takes over the stale ids. It returns the state to read, or nil if there is nothing to do.
func (f *summaryFiller) begin() source {
	c := f.summaries
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.isGivenUp || (c.isFilled && len(c.stale) == 0) {
		return nil
	}
	f.stale = c.stale
	f.later = registry.LogPlace{Index: c.filledAt + 1}
	c.stale = map[string]staleness{}
	return pebbleDB(c.db).NewSnapshot()
}

// end lets searches use what was read. After a panic the summaries are given up, since each later
// filling would meet the same contact.
func (f *summaryFiller) end() {
	c := f.summaries
	c.mu.Lock()
	defer c.mu.Unlock()
	if !f.hasReturned {
		c.giveUp()
	}
	c.isFilled = c.stale != nil
	c.filledAt = f.applied
	for id, lack := range f.stale {
		if lack != lacksAllVersions || c.stale[id] == lacksAllVersions {
			continue
		}
		if page, at, found := c.place([]byte(id)); found {
			c.pages[page][at].isEmptied = false
		}
	}
}

// add adds the present texts, unless the contact has been erased since the state was taken.
func (f *summaryFiller) add(id []byte) {
	more := f.summarize(&f.texts) // outside the lock, for which commits wait
	c := f.summaries
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.stale != nil && c.stale[string(id)] != lacksAllVersions {
		c.add(id, more, f.texts.sponsor)
	}
	f.isStopped = c.stale == nil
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

func (f *summaryFiller) addStale(tx *ReadTx) {
	for _, id := range slices.Sorted(maps.Keys(f.stale)) {
		switch {
		case f.isStopped:
			return
		case f.stale[id] == lacksAllVersions:
			f.addHistoryOf(tx, id, registry.LogPlace{})
		default:
			f.addHistoryOf(tx, id, f.later)
		}
	}
}

// addHistoryOf adds the row of an id, and its versions from a place in the log on.
func (f *summaryFiller) addHistoryOf(tx *ReadTx, id string, from registry.LogPlace) {
	if row, found := tx.get(tableContact.key().tail(id)); found {
		f.texts.read(row)
		f.add([]byte(id))
	}
	for _, roid := range tx.ROIDsOf(registry.KindContact, id) {
		tx.HistoryFrom(roid, from, func(v *Version) bool {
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
	var id, row []byte
	d := decoder{b: value}
	for d.next() {
		switch d.num {
		case fieldVersionKind:
			isContact = d.val == uint64(registry.KindContact)
		case fieldVersionKey:
			id = d.raw
		case fieldVersionRow:
			row = d.raw
		}
	}
	d.end("history")
	if isContact && row != nil {
		f.addEarlier(registry.ContactID(id), row)
	}
	return isContact
}
