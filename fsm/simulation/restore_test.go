package simulation_test

import (
	"slices"

	"cadastre/backup"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/privacy"
	"cadastre/registry"
	"cadastre/store"
)

// checkRestore makes the state from before the later half of the erasures again, as a backup has
// it, repeats the erasures as a restore does, and wants all erased persons gone from it.
func (w *world) checkRestore() {
	var erasedAt []uint64
	for _, p := range w.books.persons {
		if p.erasedAt != 0 {
			erasedAt = append(erasedAt, p.erasedAt)
		}
	}
	if len(erasedAt) == 0 {
		return
	}
	slices.Sort(erasedAt)
	restored := newWorld()
	defer restored.close()
	restored.machine.MaxBound, restored.now, restored.index, restored.isUnwatched = w.machine.MaxBound, w.now, w.index, true
	restored.replay(w.log[:slices.IndexFunc(w.log, func(e fsm.Entry) bool { return e.Index >= erasedAt[len(erasedAt)/2] })])
	var listed, have []registry.Erasure
	w.view(func(tx *store.ReadTx) { listed = tx.Erasures() })
	restored.view(func(tx *store.ReadTx) { have, restored.now = tx.Erasures(), tx.LeaderNow() })
	offline := &fsmpb.Actor{Kind: byOffline().kind, Id: "offline"}
	for _, e := range backup.MissingErasures(have, listed) {
		if result := restored.send(command(offline, &fsmpb.ErasureRepeat{Erasure: privacy.ErasureToProto(&e)}, "erasure_repeat")); !succeeded(result) {
			w.books.fail(erased+" after a restore", "", "an erasure is not repeated: %v", result.GetErrors())
		}
	}
	restored.settle()
	if restored.closeCases() {
		w.checkErased(restored.findMentions(), &state{}, " after a restore")
	}
}

// closeCases reports whether staff could close all cases.
func (w *world) closeCases() (areClosed bool) {
	var files []*store.CaseFile
	w.view(func(tx *store.ReadTx) { files = tx.CaseFilesAfter("", stepsOfWorld) })
	for _, file := range files {
		if file.ClosedAt.IsZero() {
			w.insist(operator(root), &fsmpb.CaseClose{Id: file.ID}, "case_close")
		}
	}
	w.view(func(tx *store.ReadTx) { areClosed = !tx.HasOpenCases() })
	return areClosed
}
