package archtest_test

import (
	"go/ast"
	"go/types"
	"path/filepath"
	"slices"
	"testing"
)

// TestObjectsAreWrittenByTheGate keeps every write of a domain, host or contact behind the gate in
// fsm/core: only the write methods of its changes call the store's, and only the gate calls those.
func TestObjectsAreWrittenByTheGate(t *testing.T) {
	writes := []string{
		"PutDomain", "DeleteDomain", "PutHost", "DeleteHost", "ForgetHostName", "PutContact", "DeleteContact",
		"PutOrg", "DeleteOrg", "PutApplication", "DeleteApplication",
	}
	contexts := []string{"r", "ctx", "c", "m.writer"}
	files, seen := []string{"gate_changes.go", "gate_other_changes.go"}, 0
	for _, s := range sources(t) {
		if s.test || !within(s.pkg, "fsm") {
			continue
		}
		for _, decl := range s.file.Decls {
			name := ""
			if fn, is := decl.(*ast.FuncDecl); is {
				name = fn.Name.Name
			}
			ast.Inspect(decl, func(n ast.Node) bool {
				sel, is := n.(*ast.SelectorExpr)
				switch {
				case !is, sel.Sel.Name == "PutContact" && slices.Contains(contexts, types.ExprString(sel.X)): // whose PutContact leads to the gate
				case slices.Contains(writes, sel.Sel.Name) && name == "write" && slices.Contains(files, filepath.Base(s.path)):
					seen++
				case slices.Contains(writes, sel.Sel.Name), sel.Sel.Name == "write" && name != "gate":
					t.Errorf("%s:%d calls %s past the gate: use putDomain, putHost, PutContact, putOrg or putApplication",
						s.path, s.fset.Position(n.Pos()).Line, sel.Sel.Name)
				}
				return true
			})
		}
	}
	if seen < len(writes) {
		t.Errorf("found %d writes in the gate, want at least %d: has it moved?", seen, len(writes))
	}
}
