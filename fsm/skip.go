package fsm

import (
	"crypto/sha256"
	"encoding/hex"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// An entry at which applying panics would end every node, again at each start. An operator can have
// all nodes skip it: they then apply an envelope in its place that holds it as it was.

// skippedField is the number of Envelope.skipped.
const skippedField protowire.Number = 4

// digestLen are enough to tell a mistyped index; nobody has a reason to forge one.
const digestLen = 8

// EntryDigest names the data of an entry, whether it is skipped or not.
func EntryDigest(data []byte) string {
	if skipped := skippedData(data); len(skipped) > 0 {
		data = skipped
	}
	sum := sha256.Sum256(data)
	return hex.EncodeToString(sum[:digestLen])
}

// SkippedEntry returns what is applied in the place of an entry with the data.
func SkippedEntry(data []byte) []byte {
	if len(skippedData(data)) > 0 {
		return data
	}
	out := protowire.AppendVarint(protowire.AppendTag(nil, 1, protowire.VarintType), uint64(FormatVersion))
	return protowire.AppendBytes(protowire.AppendTag(out, skippedField, protowire.BytesType), data)
}

// skippedData returns the data of an entry that is skipped, nil of any other.
func skippedData(data []byte) []byte {
	envelope := &fsmpb.Envelope{}
	if proto.Unmarshal(data, envelope) != nil {
		return nil
	}
	return envelope.GetSkipped()
}

// skip refuses every command of a skipped entry, so that a node which asks again with the same
// request does not bring it back. Nothing else of it takes effect; the note makes the state differ
// from one in which it was applied, and the hold keeps its cause from coming back.
func skip(tx *store.Tx, data []byte) []*fsmpb.Result {
	tx.RecordSkipped(EntryDigest(data))
	tx.Keep()
	envelope := &fsmpb.Envelope{}
	if proto.Unmarshal(data, envelope) != nil {
		return nil // nobody can have proposed it
	}
	var registrars []registry.RegistrarID
	for _, command := range envelope.GetCommands() {
		if actor := command.GetActor(); actor.GetKind() == fsmpb.ActorKind_ACTOR_KIND_REGISTRAR {
			registrars = append(registrars, registry.RegistrarID(actor.GetId()))
		}
	}
	core.HoldAfterSkip(tx, registrars)
	tx.Keep()
	results := make([]*fsmpb.Result, len(envelope.GetCommands()))
	for i, command := range envelope.GetCommands() {
		tx.BeginCommand(uint32(i))
		id := RequestID(command)
		if results[i] = storedResult(tx, id); results[i] != nil {
			continue
		}
		at := tx.At()
		results[i] = &fsmpb.Result{Code: uint32(registry.CodeEntrySkipped), Term: at.Term, Index: at.Index, Position: at.InEntry, TimeMs: tx.Now().UnixMilli()}
		storeResult(tx, id, results[i])
		tx.Keep()
	}
	return results
}
