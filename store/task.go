package store

import (
	"strings"
	"time"

	"cadastre/registry"
)

// TaskKind says what work ticks carry on. Stored and append-only; 4 is taken. Each kind belongs to
// a job of the tick, unless it is a mere note.
type TaskKind byte

// The kinds.
const (
	TaskAddGraceMonths TaskKind = 1   // takes old months out of tableAddGrace
	TaskRepublish      TaskKind = 2   // has all of a TLD's zone computed anew
	TaskHostReturn     TaskKind = 3   // gives a host under a sacrificial domain its former name
	TaskNameCounts     TaskKind = 5   // counts the names that were there before
	TaskSponsored      TaskKind = 34  // has the domains from before registry.LevelSponsorIndex found by their registrar
	TaskHostsFollow    TaskKind = 10  // gives the hosts below a domain to its sponsor
	TaskHostsAdopt     TaskKind = 11  // looks for hosts that lie in a TLD by now
	TaskHostsWait      TaskKind = 12  // notes that there are hosts below a name that is not registered
	TaskHostsRenamed   TaskKind = 13  // notes how many domains renames of hosts have rewritten just now
	TaskHostsPublish   TaskKind = 70  // has the addresses of all hosts computed anew
	TaskContactNames   TaskKind = 80  // writes the names by which searches find contacts anew
	TaskAudit          TaskKind = 90  // has versions from before registry.LevelAuditIndex found by time
	TaskContactsCopy   TaskKind = 91  // gives the names of a TLD contacts of their own registrar
	TaskContactLeft    TaskKind = 92  // does so for the names of a contact that went to another registrar
	TaskExpiryNotices  TaskKind = 93  // a NoticeScan
	TaskCase           TaskKind = 95  // lays a case over its names, or takes it away
	TaskRelock         TaskKind = 96  // brings back a registry lock
	TaskForgetLists    TaskKind = 94  // deletes the lists of labels of a TLD that is gone
	TaskThaw           TaskKind = 100 // makes due again what was parked during a freeze
	TaskLockedNames    TaskKind = 101 // adds the indexes of registry.LevelGate, and pauses the names that were locked before it
	TaskMirrored       TaskKind = 163 // forgets which objects the source of a TLD had, once it no longer follows
	TaskStoppedTime    TaskKind = 102 // writes the periods that a freeze has extended
	TaskParking        TaskKind = 106 // has the names without name servers of a TLD computed anew
	TaskFormerUses     TaskKind = 114 // fills the indexes of registry.LevelErasure
	TaskErase          TaskKind = 115 // an erasureJob
	TaskRetention      TaskKind = 116 // a retentionWalk
	// The daily walks over what is done with.
	TaskOldApplications TaskKind = 61
	TaskOldTokens       TaskKind = 62
	// TaskDetailsReminders finds the holders who are to be asked to check their data.
	TaskDetailsReminders TaskKind = 237
)

// Task is work that is too much for one entry; its subject tells tasks of a kind apart and
// its cursor how far it has come.
type Task struct {
	Subject, Cursor string
}

func taskKey(kind TaskKind, subject string) key {
	return tableTask.key().bytes([]byte{byte(kind)}).tail(subject)
}

// Task returns how far the task has come, and whether there is one.
func (tx *ReadTx) Task(kind TaskKind, subject string) (cursor string, found bool) {
	value, found := tx.get(taskKey(kind, subject))
	return string(value), found
}

// FirstTask returns the first task of the kind, by subject.
func (tx *ReadTx) FirstTask(kind TaskKind) (first Task, found bool) {
	tx.scan(taskKey(kind, ""), nil, func(rest, value []byte) bool {
		first, found = Task{Subject: string(rest), Cursor: string(value)}, true
		return false
	})
	return first, found
}

// Tasks returns up to limit tasks of the kind, by subject.
func (tx *ReadTx) Tasks(kind TaskKind, limit int) []Task {
	var tasks []Task
	tx.EachTask(kind, func(task Task) bool {
		tasks = append(tasks, task)
		return len(tasks) < limit
	})
	return tasks
}

// EachTask calls fn for the tasks of the kind, by subject, until it returns false.
func (tx *ReadTx) EachTask(kind TaskKind, fn func(Task) bool) {
	tx.scan(taskKey(kind, ""), nil, func(rest, value []byte) bool {
		return fn(Task{Subject: string(rest), Cursor: string(value)})
	})
}

// PutTask begins a task or notes how far it has come.
func (tx *Tx) PutTask(kind TaskKind, subject, cursor string) {
	tx.set(taskKey(kind, subject), []byte(cursor))
}

// EndTask forgets a task.
func (tx *Tx) EndTask(kind TaskKind, subject string) { tx.del(taskKey(kind, subject)) }

// PublishedAfter returns up to limit owners of the zone after the given one, by name.
func (tx *ReadTx) PublishedAfter(tld registry.DomainName, after string, limit int) []registry.DomainName {
	var owners []registry.DomainName
	prefix := tableZone.key().str(string(tld))
	var start key
	if after != "" {
		start = append(tableZone.key().str(string(tld)).tail(after), 0)
	}
	tx.scan(prefix, start, func(rest, _ []byte) bool {
		owners = append(owners, registry.DomainName(rest))
		return len(owners) < limit
	})
	return owners
}

// IsDirty says whether what is published at owner may be outdated.
func (tx *ReadTx) IsDirty(tld, owner registry.DomainName) bool {
	if tx.has(tableDirty.key().str(string(tld)).tail(string(owner))) {
		return true
	}
	_, found := tx.backlogged(tld, owner)
	return found
}

// PurgeAddGraceMonths removes what was counted for the limit of refunds in months before the
// last one. It looks at each row once in a month, and at up to limit of them at a time.
func (tx *Tx) PurgeAddGraceMonths(now time.Time, limit int) {
	month := now.UTC().Format(monthLayout)
	state, _ := tx.Task(TaskAddGraceMonths, "")
	begun, cursor, underway := strings.Cut(state, "/")
	if begun == month && !underway {
		return
	}
	if begun != month {
		cursor = ""
	}
	first := time.Date(now.UTC().Year(), now.UTC().Month()-1, 1, 0, 0, 0, 0, time.UTC).Format(monthLayout)
	seen, last := 0, ""
	tx.scan(tableAddGrace.key(), tableAddGrace.key().tail(cursor), func(rest, _ []byte) bool {
		if seen == limit {
			return false
		}
		seen++
		last = string(rest)
		if len(rest) < len(monthLayout) {
			corrupt("add grace month", errRow)
		}
		if string(rest[len(rest)-len(monthLayout):]) < first {
			tx.del(tableAddGrace.key().tail(last))
		}
		return true
	})
	if seen == limit {
		month += "/" + last + "\x00" // the first key after it
	}
	tx.PutTask(TaskAddGraceMonths, "", month)
}
