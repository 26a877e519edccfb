package fsm

import (
	"google.golang.org/protobuf/proto"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// storeResult stores a command's result, so that a repeated request gets the same answer. From
// registry.LevelResultsWithoutText on, the replicated part has only the outcome and not the error
// texts, so that versions of the program that word a refusal differently reach the same state.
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
	for _, replicated := range result.GetErrors() { // the release that replicated error texts had no Rule field
		replicated.Rule = nil
	}
	tx.PutResult(id, encodeResult(result), text, tx.LeaderNow())
	result.Errors = details
}

// storedResult returns the earlier result of the request, or nil if there is none.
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

// repeatedResult answers a command whose request id already has a result. It returns that result,
// or a refusal if the digests show that the id was used for a different request. Requests have
// digests from registry.LevelAPI on.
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
