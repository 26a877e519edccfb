package raftnode

import (
	"errors"

	"github.com/hashicorp/raft"
)

// raftStorage hides from raft the two storage errors at which raft panics, which would end the
// process and its name server. It makes the node fail instead. A failed node has no connections,
// writes nothing and applies nothing, so what raft wrongly believes until it is shut down has no
// effect.
type raftStorage struct{ raftLog }

// GetLog reads an entry. If the entry cannot be read, GetLog makes the node fail and returns a head
// without data. Code that later needs the data gets the error.
func (s raftStorage) GetLog(index uint64, out *raft.Log) error {
	err := s.raftLog.GetLog(index, out)
	if err == nil || (errors.Is(err, raft.ErrLogNotFound) && s.dog.err() == nil) {
		return err
	}
	s.dog.fail(err)
	*out = raft.Log{Index: index, Type: raft.LogCommand, Extensions: []byte(headMark)}
	return nil
}

// SetUint64 stores one of raft's variables. If the current term cannot be stored, it makes the node
// fail and returns nil.
func (s raftStorage) SetUint64(key []byte, value uint64) error {
	err := s.raftLog.SetUint64(key, value)
	if err == nil || string(key) != currentTermKey {
		return err
	}
	s.dog.fail(err)
	return nil
}
