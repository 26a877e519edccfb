package house

import (
	"strings"
	"time"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

// A name without a holder cannot be billed, so it waits for staff (core.ExpiryAwaitsStaff). Each such name
// has a note, so that staff can be shown the names that expire soon without a walk over all names.

// noHolderNoticeDays is how long before its expiry staff are told of a name without a holder. A new holder
// then still gets the usual first notice.
const noHolderNoticeDays = 60

// noteOf returns the key of a name's note. The keys sort by the day of the expiry.
func noteOf(d *registry.Domain) string {
	return d.ExpiresAt.UTC().Format(time.DateOnly) + " " + string(d.Name)
}

// AwaitsHolder reports whether a name, which may be nil, waits for staff once it has expired.
func AwaitsHolder(tx *store.ReadTx, d *registry.Domain) bool {
	if d == nil || d.Registrant != "" || d.Phase != registry.PhaseNone {
		return false
	}
	tld, found := tx.TLD(d.TLD)
	return found && tld.Policy.DirectEnabled && core.ExpiryOf(tx, tld, d).Action == core.ExpiryAwaitsStaff
}

// noteMissingHolder adds, moves or removes the note of a name that has changed. Either version may be nil.
func noteMissingHolder(ctx *core.Context, old, next *registry.Domain) {
	if old != nil && old.Registrant == "" {
		_, isNoted := ctx.Tx().Task(store.TaskNoHolder, noteOf(old))
		if isNoted {
			ctx.Tx().EndTask(store.TaskNoHolder, noteOf(old))
		}
	}
	if AwaitsHolder(ctx.Read(), next) {
		ctx.Tx().PutTask(store.TaskNoHolder, noteOf(next), "")
	}
}

// NamesWithoutHolder returns up to limit names that wait for staff and have expired or soon will, the
// earliest first. It is no part of Apply.
func NamesWithoutHolder(tx *store.ReadTx, limit int) (names []*registry.Domain) {
	lastDay := tx.Now().UTC().AddDate(0, 0, noHolderNoticeDays).Format(time.DateOnly)
	tx.EachTask(store.TaskNoHolder, func(note store.Task) bool {
		day, name, _ := strings.Cut(note.Subject, " ")
		if day > lastDay {
			return false
		}
		d, found := tx.Domain(registry.DomainName(name))
		if found && noteOf(d) == note.Subject && AwaitsHolder(tx, d) { // the policy may have changed since
			names = append(names, d)
		}
		return len(names) < limit
	})
	return names
}
