package raftnode

import (
	"errors"

	"cadastre/store"
)

// CheckLog returns the error with which Open would refuse the log of a stopped node, or nil. It
// changes no file.
func CheckLog(dir string, st *store.Store) error {
	_, errSkips := readSkips(dir)
	_, err := InspectLocal(dir, st)
	return errors.Join(errSkips, err)
}
