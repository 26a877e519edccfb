package store

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// storedField is a line of a field list.
type storedField struct {
	// path leads from the list's value to the field, such as Cause.Reason.
	path string
	// list is set if another list has the parts of the field.
	list string
}

// schema is what the source of this package stores.
type schema struct {
	tables map[string]table
	lists  map[string][]storedField
	// rows are the lists that make a row, and not only a part of one.
	rows map[string]bool
}

func readSchema(t *testing.T) *schema {
	t.Helper()
	names, err := filepath.Glob("*.go")
	if err != nil {
		t.Fatal(err)
	}
	s, bodies := &schema{tables: map[string]table{}, lists: map[string][]storedField{}, rows: map[string]bool{}}, map[string]*ast.BlockStmt{}
	for _, name := range names {
		if strings.HasSuffix(name, "_test.go") || name == "fields.go" {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		ast.Inspect(file, func(node ast.Node) bool {
			s.declare(node, bodies)
			return true
		})
	}
	for name, body := range bodies {
		s.lists[name] = s.fieldsIn(body, "")
	}
	isPart := map[string]bool{}
	for _, fields := range s.lists {
		for _, field := range fields {
			isPart[field.list] = true
		}
	}
	for name := range s.lists {
		s.rows[name] = s.rows[name] || !isPart[name]
	}
	return s
}

// declare notes a table, a field list, or that a list makes a row.
func (s *schema) declare(node ast.Node, bodies map[string]*ast.BlockStmt) {
	switch n := node.(type) {
	case *ast.ValueSpec:
		if n.Type != nil && types.ExprString(n.Type) == "table" && len(n.Values) == 1 && n.Names[0].Name != "lastTable" {
			number, _ := strconv.ParseUint(types.ExprString(n.Values[0]), 0, 8)
			s.tables[n.Names[0].Name] = table(number)
		}
	case *ast.FuncDecl:
		for _, params := range []*ast.FieldList{n.Recv, n.Type.Params} {
			if params.NumFields() > 0 && types.ExprString(params.List[0].Type) == "*fields" {
				bodies[n.Name.Name], s.lists[n.Name.Name] = n.Body, nil
			}
		}
	case *ast.CallExpr:
		if callee := types.ExprString(n.Fun); callee == "writeRow" || callee == "appendRow" {
			s.rows[types.ExprString(n.Args[len(n.Args)-1])] = true
		}
	}
}

// fieldsIn returns the fields that the body of a list reads and writes.
func (s *schema) fieldsIn(body ast.Node, prefix string) (found []storedField) {
	ast.Inspect(body, func(node ast.Node) bool {
		call, isCall := node.(*ast.CallExpr)
		if !isCall || len(call.Args) < 2 {
			return true
		}
		callee, isMethod := strings.CutPrefix(types.ExprString(call.Fun), "f.")
		args := call.Args
		if !isMethod {
			if types.ExprString(args[0]) != "f" {
				return true
			}
			args = args[1:]
		}
		field, last := storedField{path: prefix + pathOf(args[min(1, len(args)-1)])}, args[len(args)-1]
		for _, name := range []string{callee, types.ExprString(last)} {
			if _, isList := s.lists[name]; isList {
				field.list = name
			}
		}
		if inline, isInline := last.(*ast.FuncLit); isInline {
			found = append(found, s.fieldsIn(inline.Body, field.path+".")...)
		} else if !slices.Contains(found, field) {
			found = append(found, field)
		}
		return false
	})
	return found
}

// pathOf returns Cause.Reason for &c.Cause.Reason, and the name of a variable that is stored whole.
func pathOf(place ast.Expr) string {
	for {
		switch e := place.(type) {
		case *ast.UnaryExpr:
			place = e.X
		case *ast.CallExpr: // a conversion, or a method that encodes the value
			if method, isMethod := e.Fun.(*ast.SelectorExpr); isMethod && len(e.Args) == 0 {
				place = method.X
			} else {
				place = e.Args[0]
			}
		default:
			variable, path, hasPath := strings.Cut(types.ExprString(e), ".")
			if !hasPath {
				return variable
			}
			return path
		}
	}
}
