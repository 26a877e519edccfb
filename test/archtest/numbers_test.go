package archtest_test

import (
	"go/ast"
	"go/token"
	"go/types"
	"strconv"
	"strings"
	"testing"
)

// TestStoredNumbersAreUsedOnce: two fields of one number are written and read back alike while both
// are set, and are mixed up when one is not. So it is with the prefixes of tables and the kinds of
// tasks.
func TestStoredNumbersAreUsedOnce(t *testing.T) {
	functions, constants := map[string]*ast.FuncDecl{}, map[string]numbers{"table": {}, "TaskKind": {}}
	var rows []*ast.BlockStmt
	for _, s := range sources(t) {
		if s.pkg != "store" || s.test {
			continue
		}
		ast.Inspect(s.file, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.ValueSpec:
				if kind, ok := n.Type.(*ast.Ident); ok && constants[kind.Name] != nil && len(n.Values) == 1 {
					constants[kind.Name].note(t, n.Values[0], n.Names[0].Name)
				}
			case *ast.FuncDecl:
				if listsFields(n.Type) {
					functions[n.Name.Name], rows = n, append(rows, n.Body)
				}
			case *ast.FuncLit:
				if listsFields(n.Type) {
					rows = append(rows, n.Body)
				}
			}
			return true
		})
	}
	largest := 0
	for _, row := range rows {
		used := numbers{}
		used.noteFields(t, row, functions)
		largest = max(largest, len(used))
	}
	if largest < 60 || len(constants["table"]) < 40 || len(constants["TaskKind"]) < 15 {
		t.Errorf("this test has lost sight of the store: %d fields in the largest row, constants %v", largest, constants)
	}
}

func listsFields(f *ast.FuncType) bool {
	return f.Params.NumFields() > 0 && types.ExprString(f.Params.List[0].Type) == "*fields"
}

// numbers says what has each.
type numbers map[int64]string

// note reports whether the expression is a number.
func (used numbers) note(t *testing.T, e ast.Expr, what string) bool {
	literal, ok := e.(*ast.BasicLit)
	if !ok || literal.Kind != token.INT {
		return false
	}
	n, _ := strconv.ParseInt(literal.Value, 0, 64)
	if other, taken := used[n]; taken && other != what {
		t.Errorf("store: %s and %s have the same number", other, what)
	}
	used[n] = what
	return true
}

// noteFields goes through the list of a row, and through the functions that continue it.
func (used numbers) noteFields(t *testing.T, list *ast.BlockStmt, functions map[string]*ast.FuncDecl) {
	ast.Inspect(list, func(n ast.Node) bool {
		if call, ok := n.(*ast.CallExpr); ok && len(call.Args) > 1 {
			switch name := types.ExprString(call.Fun); {
			case strings.HasPrefix(name, "f.") && strings.Count(name, ".") == 1:
				used.note(t, call.Args[0], types.ExprString(call))
			case types.ExprString(call.Args[0]) != "f" || used.note(t, call.Args[1], types.ExprString(call)):
			case functions[name] != nil && types.ExprString(functions[name].Type.Params.List[1].Type) != "protowire.Number":
				used.noteFields(t, functions[name].Body, functions)
			}
		}
		_, isOtherRow := n.(*ast.FuncLit)
		return !isOtherRow
	})
}
