package fsm

import (
	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// keepResult keeps what the command answered for a repeated request. From
// registry.LevelResultsWithoutText on the replicated part says how it ended and not in which words,
// so that programs that word a refusal differently come to the same state.
func keepResult(tx *store.Tx, id store.RequestID, result *fsmpb.Result) {
	if id.Origin == "" {
		return
	}
	var words []byte
	said := result.GetErrors()
	if len(said) > 0 && tx.FeatureLevel() >= registry.LevelResultsWithoutText {
		words = encodeResult(&fsmpb.Result{Errors: said})
		result.Errors = nil
	}
	tx.PutResult(id, encodeResult(result), words, tx.LeaderNow())
	result.Errors = said
}

// keptResult returns what the request was answered before, nil if it was not.
func keptResult(tx *store.Tx, id store.RequestID) *fsmpb.Result {
	if id.Origin == "" {
		return nil
	}
	row, found := tx.Result(id)
	if !found {
		return nil
	}
	kept := &fsmpb.Result{}
	if err := proto.Unmarshal(row, kept); err != nil {
		panic(&store.Fault{Op: "decode kept result", Err: err})
	}
	return kept
}

func encodeResult(result *fsmpb.Result) []byte {
	row, err := proto.MarshalOptions{Deterministic: true}.Marshal(result)
	if err != nil {
		panic(&store.Fault{Op: "encode result", Err: err})
	}
	return row
}
