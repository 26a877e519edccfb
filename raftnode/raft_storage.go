package raftnode

import (
	"errors"

	"github.com/hashicorp/raft"
)

// raftStorage keeps from raft the two errors at which it panics, which would end the process and its
// name server. It first makes the node fail. A failed node has no connections, writes nothing and
// applies nothing, so what raft believes in the moment until it is shut down has no effect.
type raftStorage struct{ raftLog }

// GetLog returns the head of an entry that cannot be read. Whoever needs its data gets the error.
func (s raftStorage) GetLog(index uint64, out *raft.Log) error {
	err := s.raftLog.GetLog(index, out)
	if err == nil || errors.Is(err, raft.ErrLogNotFound) && s.dog.err() == nil {
		return err
	}
	s.dog.fail(err)
	*out = raft.Log{Index: index, Type: raft.LogCommand, Extensions: []byte(headMark)}
	return nil
}

// SetUint64 does not tell raft that its term could not be stored.
func (s raftStorage) SetUint64(key []byte, value uint64) error {
	err := s.raftLog.SetUint64(key, value)
	if err == nil || string(key) != currentTermKey {
		return err
	}
	s.dog.fail(err)
	return nil
}
