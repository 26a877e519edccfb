package archtest_test

import (
	"go/ast"
	"go/types"
	"maps"
	"testing"
)

// mereNotes are the kinds of tasks that stand for no work, each with what it notes.
var mereNotes = map[string]string{
	"TaskAwaitsRegistrar": "a name has outlasted a deadline because its registrar cannot renew it",
	"TaskHostsWait":       "hosts lie below a name that is not registered",
	"TaskHostsRenamed":    "how many domains renames of hosts have rewritten just now",
	"TaskNoHolder":        "a name of the house registrar has no holder to ask",
	"TaskUnreleased":      "a ledger row that the repair has yet to match",
	"taskKeptHistory":     "a case keeps the old versions of a contact, at which the retention job looks each day",
	"taskRemovedTLD":      "the ROID of a TLD that is gone",
	"taskFrozenChange":    "when a name of a frozen TLD last changed",
	"taskOrderedPurge":    "a domain is purged without waiting for its periods",
	"taskLostSale":        "a name is kept for the registrar that sold it in a time that a restore has dropped",
	"taskHasLostSales":    "there is such a name",
	"taskHadAuction":      "a TLD has held a name for an auction",
}

// TestEveryTaskBelongsToAJob fails for a kind of task that could be stored and then never be done.
func TestEveryTaskBelongsToAJob(t *testing.T) {
	var kinds []string
	ofJobs := map[string]bool{}
	for _, s := range sources(t) {
		ast.Inspect(s.file, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.ValueSpec:
				if !s.test && len(n.Values) > 0 && n.Type != nil && isTaskKind(n.Type) {
					kinds = append(kinds, n.Names[0].Name)
				}
			case *ast.CallExpr:
				if fun := types.ExprString(n.Fun); !s.test && (fun == "Tasks" || fun == "core.Tasks") {
					for _, kind := range n.Args {
						ofJobs[types.ExprString(kind)] = true
					}
				}
			}
			return s.pkg == "store" || within(s.pkg, "fsm")
		})
	}
	stale := maps.Clone(mereNotes)
	for _, kind := range kinds {
		delete(stale, kind)
		switch isNote := mereNotes[kind] != ""; {
		case !isNote && !ofJobs["store."+kind]:
			t.Errorf("no job does %s: add it to the Tasks of a core.Job, or to mereNotes here if it is no work", kind)
		case isNote && ofJobs["store."+kind]:
			t.Errorf("%s belongs to a job: remove it from mereNotes", kind)
		}
	}
	for kind := range stale {
		t.Errorf("the store has no %s: remove it from mereNotes", kind)
	}
}

func isTaskKind(e ast.Expr) bool {
	name := types.ExprString(e)
	return name == "TaskKind" || name == "store.TaskKind"
}
