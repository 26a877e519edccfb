package fsm

import (
	"google.golang.org/protobuf/proto"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// storeResult keeps what the command answered for a repeated request. From
// registry.LevelResultsWithoutText on the replicated part says how it ended and not in which words,
// so that programs that word a refusal differently come to the same state.
func storeResult(tx *store.Tx, id store.RequestID, result *fsmpb.Result) {
	if id.Origin == "" {
		return
	}
	var text []byte
	details := result.GetErrors()
	if len(details) > 0 && tx.FeatureLevel() >= registry.LevelResultsWithoutText {
		text = encodeResult(&fsmpb.Result{Errors: details})
		result.Errors = nil
	}
	for _, replicated := range result.GetErrors() { // the release that replicated the words had no keys of rules
		replicated.Rule = nil
	}
	tx.PutResult(id, encodeResult(result), text, tx.LeaderNow())
	result.Errors = details
}

// storedResult returns what the request was answered before, nil if it was not.
func storedResult(tx *store.Tx, id store.RequestID) *fsmpb.Result {
	if id.Origin == "" {
		return nil
	}
	row, found := tx.Result(id)
	if !found {
		return nil
	}
	stored := &fsmpb.Result{}
	if err := proto.Unmarshal(row, stored); err != nil {
		panic(&store.Fault{Op: "decode kept result", Err: err})
	}
	return stored
}

// repeatedResult answers a command whose request id has a result already. Digests exist from
// registry.LevelAPI on.
func repeatedResult(command *fsmpb.Command, kept *fsmpb.Result) *fsmpb.Result {
	if kept.GetRequestDigest() == command.GetRequestId().GetDigest() {
		return kept
	}
	result := core.Refusal(core.Refuse(registry.CodeConflict, "request_id", "", "the id was used for a different request"))
	result.Term = kept.GetTerm()
	result.Index = kept.GetIndex()
	result.Position = kept.GetPosition()
	result.TimeMs = kept.GetTimeMs()
	return result
}

func encodeResult(result *fsmpb.Result) []byte {
	row, err := proto.MarshalOptions{Deterministic: true}.Marshal(result)
	if err != nil {
		panic(&store.Fault{Op: "encode result", Err: err})
	}
	return row
}
