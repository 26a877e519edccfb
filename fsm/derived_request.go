package fsm

import (
	"encoding/binary"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/store"
)

// Origin stands in a derived request id where other ids have the name of a node. No node can have
// such a name.
type Origin string

// The front ends that derive request ids.
const (
	OriginConsole Origin = "/console"
	OriginSite    Origin = "/site"
	OriginAPI     Origin = "/api"
)

// DeriveRequestID returns the id of a command of a form or an API request. hash identifies that
// request, and counter the command within it. The node that sends the command, via, does not affect
// where the result is stored, so each node finds the result of a request that is sent again.
//
// During an upgrade the previous release must derive the same id, so a front end keeps its hash.
func DeriveRequestID(origin Origin, hash []byte, counter uint64, via string) *fsmpb.RequestID {
	return &fsmpb.RequestID{OriginNode: string(origin), BootEpoch: binary.BigEndian.Uint64(hash), Counter: counter, ViaNode: via}
}

// FindResult returns the stored result of a request, or nil if there is none.
func FindResult(tx *store.ReadTx, id *fsmpb.RequestID) (*fsmpb.Result, error) {
	stored, found := tx.Result(RequestID(&fsmpb.Command{RequestId: id}))
	if !found {
		return nil, nil
	}
	result := &fsmpb.Result{}
	if err := proto.Unmarshal(stored, result); err != nil {
		return nil, err
	}
	return result, nil
}
