package events

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"cadastre/registry"
	"cadastre/store"
)

// Now is the cursor for the end of a feed.
const Now = "now"

// These are the values of Error.Field that refuse a cursor which was once valid.
const (
	fieldRestored = "cursor_before_restore"
	fieldTooOld   = "cursor_too_old"
)

// Gone returns "cursor_before_restore" or "cursor_too_old" for the refusal of a cursor from which the
// feed cannot go on without a gap, and "" for all other errors.
func Gone(err error) string {
	if e, is := errors.AsType[*registry.Error](err); is && (e.Field == fieldRestored || e.Field == fieldTooOld) {
		return e.Field
	}
	return ""
}

// epochs holds the names of the epochs ("lives") of a feed. A new epoch begins with each restore,
// because a restore may have undone events that readers have seen. Cursors and ids have the form
// EPOCH-INDEX-COUNT, where EPOCH is a hash that identifies the feed, followed by a hash that
// identifies the epoch.
type epochs struct {
	restores []store.Restore
	names    []string
}

// hashDigits is the length of each of the two hashes.
const hashDigits = 6

func shortHash(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:hashDigits/2])
}

// epochsOf returns the epochs of the registry's feed or, given a TLD's ROID, those of the feed of
// its zone.
func epochsOf(tx *store.ReadTx, zone registry.ROID) *epochs {
	feed := shortHash(tx.ClusterID() + " " + string(zone))
	e := &epochs{restores: tx.Restores(), names: []string{feed + shortHash("")}}
	for _, r := range e.restores {
		e.names = append(e.names, feed+shortHash(fmt.Sprint(r.Index, r.Floor)))
	}
	return e
}

func placeText(epoch string, p registry.EventPlace) string {
	return epoch + "-" + strconv.FormatUint(p.Index, 10) + "-" + strconv.FormatUint(uint64(p.Count), 10)
}

// cursor returns the cursor of a place, which is good until the next restore.
func (e *epochs) cursor(p registry.EventPlace) string { return placeText(e.names[len(e.names)-1], p) }

// id returns the id of the event before a place. It stays the same through restores.
func (e *epochs) id(p registry.EventPlace) string {
	life := len(e.restores)
	for life > 0 && p.Index < e.restores[life-1].Index {
		life--
	}
	return placeText(e.names[life], p)
}

func badCursor(text, reason string) error {
	return &registry.Error{Code: registry.CodeParameterSyntax, Field: "after", Value: text, Reason: reason}
}

// parse returns the place of a cursor and the number of its epoch. The number is -1 for an epoch
// that this state has never had, as after another restore of the same backup.
func (e *epochs) parse(text string) (p registry.EventPlace, life int, _ error) {
	parts := strings.Split(text, "-")
	if len(parts) != 3 || len(parts[0]) != 2*hashDigits {
		return p, 0, badCursor(text, `this is no cursor; give one that an earlier answer had, or "now"`)
	}
	index, indexErr := strconv.ParseUint(parts[1], 10, 63)
	count, countErr := strconv.ParseUint(parts[2], 10, 31)
	if indexErr != nil || countErr != nil {
		return p, 0, badCursor(text, `this is no cursor; give one that an earlier answer had, or "now"`)
	}
	if parts[0][:hashDigits] != e.names[0][:hashDigits] {
		return p, 0, badCursor(text, "the cursor is of another registry, or of the feed of another zone")
	}
	for life = len(e.names) - 1; life >= 0 && e.names[life] != parts[0]; {
		life--
	}
	return registry.EventPlace{Index: index, Count: uint32(count)}, life, nil
}

func restored(text, advice string) error {
	return &registry.Error{
		Code: registry.CodeStatusProhibits, Field: fieldRestored, Value: text,
		Reason: "the registry was restored after it gave this cursor, so events that you have seen may be undone: " + advice,
	}
}

// Cursor returns the cursor of a place in the registry's feed.
func Cursor(tx *store.ReadTx, p registry.EventPlace) string { return epochsOf(tx, "").cursor(p) }

// PlaceOf returns the place of a cursor of the registry's feed; "" is its beginning. The state must
// have all that was committed.
func PlaceOf(tx *store.ReadTx, cursor string) (registry.EventPlace, error) {
	applied, _ := tx.Applied()
	switch cursor {
	case "":
		return registry.EventPlace{}, nil
	case Now:
		return registry.EventPlace{Index: applied + 1}, nil
	}
	e := epochsOf(tx, "")
	p, life, err := e.parse(cursor)
	switch {
	case err != nil:
		return p, err
	case life < 0:
		return p, restored(cursor, "compare your data with the registry's, and go on from a time")
	case life < len(e.restores):
		if end := (registry.EventPlace{Index: e.restores[life].Index}); p.Compare(end) > 0 {
			p = end
		}
		return p, restored(cursor, "compare your data with the registry's, and go on after "+e.cursor(p))
	case p.Index > applied+1:
		return p, badCursor(cursor, "the registry has not given this cursor: it lies in the future")
	}
	return p, nil
}
