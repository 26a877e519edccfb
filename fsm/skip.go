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

// An entry that panics when it is applied would crash every node, and would do so again at each
// restart. An operator can have all nodes skip such an entry. The nodes then apply a substitute
// envelope, which holds the original data in its skipped field.

// skippedField is the number of Envelope.skipped.
const skippedField protowire.Number = 4

// digestLen is the number of bytes in the digest of an entry. That is enough to detect a mistyped
// index, and nobody has a reason to forge a digest.
const digestLen = 8

// EntryDigest returns a short hash of an entry's data. The hash is the same before and after the
// entry is skipped.
func EntryDigest(data []byte) string {
	if skipped := skippedData(data); len(skipped) > 0 {
		data = skipped
	}
	sum := sha256.Sum256(data)
	return hex.EncodeToString(sum[:digestLen])
}

// SkippedEntry returns the envelope that is applied instead of the entry with the given data.
func SkippedEntry(data []byte) []byte {
	if len(skippedData(data)) > 0 {
		return data
	}
	out := protowire.AppendVarint(protowire.AppendTag(nil, 1, protowire.VarintType), uint64(FormatVersion))
	return protowire.AppendBytes(protowire.AppendTag(out, skippedField, protowire.BytesType), data)
}

// skippedData returns the original data of a skipped entry, or nil if the entry is not skipped.
func skippedData(data []byte) []byte {
	envelope := &fsmpb.Envelope{}
	if proto.Unmarshal(data, envelope) != nil {
		return nil
	}
	return envelope.GetSkipped()
}

// skip stores a refusal for every command of a skipped entry, so that a node that retries the same
// request does not bring the command back. Nothing else in the entry takes effect. RecordSkipped
// makes the state differ from a state in which the entry was applied, and core.HoldAfterSkip keeps
// the cause of the panic from recurring.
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
