package store

import (
	"encoding/binary"
	"time"

	"cadastre/registry"
)

// The subject of a TaskRelock is a time, as eight bytes, followed by a name. The tasks therefore
// sort in the order in which they are due.

func relockSubject(at time.Time, name registry.DomainName) string {
	return string(binary.BigEndian.AppendUint64(nil, uint64(at.UnixMilli()))) + string(name)
}

// NextRelock returns the first name whose registry lock comes back by the given time.
func (tx *ReadTx) NextRelock(until time.Time) (at time.Time, name registry.DomainName, found bool) {
	task, found := tx.FirstTask(TaskRelock)
	if !found {
		return at, "", false
	}
	at = time.UnixMilli(int64(binary.BigEndian.Uint64([]byte(task.Subject[:8])))).UTC()
	return at, registry.DomainName(task.Subject[8:]), !at.After(until)
}

// PutRelock schedules the registry lock of a name to come back at the given time.
func (tx *Tx) PutRelock(at time.Time, name registry.DomainName) {
	tx.PutTask(TaskRelock, relockSubject(at, name), "")
}

// EndRelock deletes the task that PutRelock wrote.
func (tx *Tx) EndRelock(at time.Time, name registry.DomainName) {
	tx.EndTask(TaskRelock, relockSubject(at, name))
}
