package store

import (
	"time"

	"cadastre/registry"
)

// AuthFailures counts wrong attempts at authorisation information since a time of the
// leaders' clock; the zero value is none.
type AuthFailures struct {
	Count uint32
	Since time.Time
}

func authFailureKey(registrar registry.RegistrarID, object registry.ROID) []byte {
	return key{}.str(string(registrar)).tail(string(object))
}

// AuthFailures returns the attempts of a registrar at an object; no object stands for all
// objects, no registrar for all registrars.
func (tx *ReadTx) AuthFailures(registrar registry.RegistrarID, object registry.ROID) AuthFailures {
	return valueOrZero(tx, tableAuthFailure.key().bytes(authFailureKey(registrar, object)), "authorisation failures", authFailuresFields)
}

// PutAuthFailures writes a count, which is purged by its Since.
func (tx *Tx) PutAuthFailures(registrar registry.RegistrarID, object registry.ROID, f AuthFailures) {
	k := authFailureKey(registrar, object)
	if old := tx.AuthFailures(registrar, object); !old.Since.Equal(f.Since) {
		if !old.Since.IsZero() {
			tx.del(tableAuthFailureByAge.key().uint(uint64(old.Since.UnixMilli())).bytes(k))
		}
		tx.set(tableAuthFailureByAge.key().uint(uint64(f.Since.UnixMilli())).bytes(k), nil)
	}
	tx.set(tableAuthFailure.key().bytes(k), writeRow(&f, authFailuresFields))
}

// PurgeAuthFailures removes up to limit counts that began before the given time and returns
// how many.
func (tx *Tx) PurgeAuthFailures(before time.Time, limit int) int {
	var ages [][]byte
	bound := uint64(max(0, before.UnixMilli()))
	tx.scan(tableAuthFailureByAge.key(), nil, func(rest, _ []byte) bool {
		if len(rest) < 8 {
			corrupt("age of authorisation failures", errRow)
		}
		if decodeUint("age of authorisation failures", rest[:8]) >= bound {
			return false
		}
		ages = append(ages, rest)
		return len(ages) < limit
	})
	for _, rest := range ages {
		tx.del(tableAuthFailureByAge.key().bytes(rest))
		tx.del(tableAuthFailure.key().bytes(rest[8:]))
	}
	return len(ages)
}

func authFailuresFields(f *fields, a *AuthFailures) {
	number(f, 1, &a.Count)
	f.time(2, &a.Since)
}
