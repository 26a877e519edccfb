package store

import (
	"crypto/sha256"
	"slices"

	"cadastre/registry"
	"cadastre/registry/idn/unicode15"
)

// An order has a job for each of a person's contacts, which may be thousands of copies. From
// registry.LevelSharedSearch on, one job searches the tables for the jobs that follow it and have no
// other values. A record that quotes these values without saying whom it is about is erased only if
// it is about a contact or its names. The leading job passes such a record on, and the job of that
// contact finds it under its subject.

// tablePassedOn has rows only until the last job that shares a search has ended.
const tablePassedOn table = 0x2e // digest of a subject, key of a record

const (
	// largeEntryChanges is the number of changes above which a search remembers that it has read a log
	// entry. The index of reasons leads to an entry once for each of its changes.
	largeEntryChanges = 32
	// maxLargeEntries bounds the entries that a search remembers. Beyond it, some are read again.
	maxLargeEntries = 100
	// subjectDigestBytes makes it unlikely that two subjects share a digest, which would only cost time.
	subjectDigestBytes = 12
)

// searchRole says who searches the tables for a job. The values are stored on disk.
type searchRole uint8

const (
	// roleOpen is that of a job that searches for itself, or has not found all its followers yet.
	roleOpen searchRole = iota
	roleLeads
	roleFollows
)

// eachLaterJob calls fn for the jobs whose number is above the given one, until fn returns false.
func (tx *ReadTx) eachLaterJob(number uint64, fn func(*erasureJob) bool) {
	tx.scan(taskKey(TaskErase, ""), taskKey(TaskErase, string(uintRow(number+1))), func(_, value []byte) bool {
		return fn(readNew("erasure under way", value, erasureJobFields))
	})
}

// findFollowers goes on looking for the jobs of the same order that a search for the values can serve
// as well. It reports whether it has found them all.
func (tx *ReadTx) findFollowers(job *erasureJob, values *registry.PersonalValues, budget *int) (isDone bool) {
	if job.number == 0 || job.role != roleOpen || job.search.hasBegun() || tx.FeatureLevel() < registry.LevelSharedSearch {
		return true
	}
	isDone = true
	tx.eachLaterJob(max(job.number, job.lastFollower), func(next *erasureJob) bool {
		if !next.At.Equal(job.At) {
			return false
		}
		versions, isLast := tx.versionsToErase(next)
		if !isLast || !values.Covers(tx.ownValuesToErase(next, versions)) {
			return false
		}
		job.lastFollower = next.number
		*budget -= 3*costScan + len(versions)
		isDone = *budget > 0
		return isDone
	})
	if isDone {
		job.role = roleLeads
	}
	return isDone
}

// handOver lets the next job use the search that has served a finished job. After the last follower, it
// deletes what was passed on, and reports false if the budget ends first.
func (tx *Tx) handOver(job *erasureJob, budget *int) (isDone bool) {
	if job.role == roleOpen || job.lastFollower == 0 {
		return true
	}
	if job.lastFollower == job.number {
		return tx.forgetPassedOn(budget)
	}
	var follower *erasureJob
	tx.eachLaterJob(job.number, func(next *erasureJob) bool {
		follower = next
		return false
	})
	follower.role = roleFollows
	follower.lastFollower = job.lastFollower
	follower.search.largeEntries = job.search.largeEntries
	tx.putErasureJob(follower)
	return true
}

func (tx *Tx) forgetPassedOn(budget *int) (isDone bool) {
	var keys []key
	isDone = true
	tx.scan(tablePassedOn.key(), nil, func(rest, _ []byte) bool {
		keys = append(keys, tablePassedOn.key().bytes(rest))
		*budget -= costWrite
		isDone = *budget > 0
		return isDone
	})
	for _, k := range keys {
		tx.del(k)
	}
	return isDone
}

// passedOnPrefix takes a name or an id. A subject may be anything that somebody has typed, so the key has its digest.
func passedOnPrefix(name string) key {
	digest := sha256.Sum256([]byte(unicode15.Lower(name)))
	return tablePassedOn.key().bytes(digest[:subjectDigestBytes])
}

// passOn leaves the record that is being searched to the followers, if the search has any.
func (s *search) passOn(subject string) {
	if !s.hasFollowers || s.row == nil {
		return
	}
	if v := s.tx.LastVersionOf(registry.ROID(subject)); v != nil {
		subject = v.Key
	}
	*s.budget -= costScan + costWrite
	s.write.set(passedOnPrefix(subject).bytes(s.row), nil)
}

// passedOn searches a record to which a row of tablePassedOn points.
func (s *search) passedOn(pointer key, _ []byte) {
	k := pointer[1+subjectDigestBytes:]
	if table(k[0]) == tableChanges {
		s.entry(decodeUint("reason", k[1:]))
		return
	}
	*s.budget -= costScan
	value, found := s.tx.get(k)
	for _, t := range textTables {
		if found && t.table == table(k[0]) {
			t.search(s, k, value)
		}
	}
}

// rememberEntry notes a log entry that the search need not read again.
func (s *search) rememberEntry(index uint64, changes int) {
	if changes > largeEntryChanges && s.level >= registry.LevelSharedSearch && !slices.Contains(s.largeEntries, index) {
		forgotten := max(0, len(s.largeEntries)+1-maxLargeEntries)
		s.largeEntries = append(s.largeEntries[forgotten:], index)
	}
}
