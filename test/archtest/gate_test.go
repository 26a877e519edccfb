package archtest_test

import (
	"go/ast"
	"path/filepath"
	"slices"
	"testing"
)

// TestObjectsAreWrittenByTheGate keeps every write of a domain, host or contact behind the gate in
// fsm: only the write methods of its changes call the store's, and only the gate calls those.
func TestObjectsAreWrittenByTheGate(t *testing.T) {
	writes := []string{
		"PutDomain", "DeleteDomain", "PutHost", "DeleteHost", "ForgetHostName", "PutContact", "DeleteContact",
		"PutOrg", "DeleteOrg", "PutApplication", "DeleteApplication",
	}
	files, seen := []string{"gate_changes.go", "gate_other_changes.go"}, 0
	for _, s := range sources(t) {
		if s.test || s.pkg != "fsm" {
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
				case !is:
				case slices.Contains(writes, sel.Sel.Name) && name == "write" && slices.Contains(files, filepath.Base(s.path)):
					seen++
				case slices.Contains(writes, sel.Sel.Name), sel.Sel.Name == "write" && name != "gate":
					t.Errorf("%s:%d calls %s past the gate: use putDomain, putHost, putContact, putOrg or putApplication",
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
