package archtest_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"testing"
)

// isConstantTable reports whether spec declares one unexported variable whose value is a filled
// slice, array or map literal, a regular expression, a replacer or the rules of the state machine.
func isConstantTable(spec *ast.ValueSpec) bool {
	if len(spec.Names) != 1 || spec.Names[0].IsExported() || len(spec.Values) != 1 {
		return false
	}
	switch value := spec.Values[0].(type) {
	case *ast.CompositeLit:
		switch value.Type.(type) {
		case *ast.ArrayType, *ast.MapType:
			return len(value.Elts) > 0
		}
	case *ast.CallExpr:
		return slices.Contains([]string{"regexp.MustCompile", "strings.NewReplacer", "core.NewRules"}, types.ExprString(value.Fun))
	}
	return false
}

// modifiesArgument matches the functions that may write to their first argument.
var modifiesArgument = regexp.MustCompile(
	`^(append|clear|copy|delete|sort\.\w+|slices\.(Sort|SortFunc|SortStableFunc|Reverse|Insert|Replace|Delete\w*|Compact\w*)|maps\.(Copy|Insert|DeleteFunc))$`)

// writtenIdents returns the variables that a file assigns to, in whole or in part, takes the
// address of, or passes to a function that modifies its argument.
func writtenIdents(file *ast.File) (written []*ast.Ident) {
	var add func(e ast.Expr)
	add = func(e ast.Expr) {
		switch e := ast.Unparen(e).(type) {
		case *ast.Ident:
			written = append(written, e)
		case *ast.IndexExpr:
			add(e.X)
		case *ast.SliceExpr:
			add(e.X)
		case *ast.SelectorExpr:
			add(e.X)
		case *ast.StarExpr:
			add(e.X)
		}
	}
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.AssignStmt:
			for _, left := range n.Lhs {
				add(left)
			}
		case *ast.IncDecStmt:
			add(n.X)
		case *ast.UnaryExpr:
			if n.Op == token.AND {
				add(n.X)
			}
		case *ast.CallExpr:
			if len(n.Args) > 0 && modifiesArgument.MatchString(types.ExprString(n.Fun)) {
				add(n.Args[0])
			}
		}
		return true
	})
	return written
}

// TestTablesAreNeverWritten goes by names, so a local variable that is written must not have the
// name of a table in its package. Writes through another name for the same memory are not found.
func TestTablesAreNeverWritten(t *testing.T) {
	tables := map[[2]string]bool{} // package and name
	for _, s := range sources(t) {
		for _, decl := range s.file.Decls {
			d, ok := decl.(*ast.GenDecl)
			if !ok || d.Tok != token.VAR || s.made || s.test {
				continue
			}
			for _, spec := range d.Specs {
				if spec := spec.(*ast.ValueSpec); isConstantTable(spec) {
					tables[[2]string{s.pkg, spec.Names[0].Name}] = true
				}
			}
		}
	}
	for _, s := range sources(t) {
		for _, id := range writtenIdents(s.file) {
			if tables[[2]string{s.pkg, id.Name}] && id.Name != "_" {
				t.Errorf("%s:%d: the table %s is written or shadowed: clone it, or use another name", s.path, s.fset.Position(id.Pos()).Line, id.Name)
			}
		}
	}
}

func TestWritesAreFound(t *testing.T) {
	for code, want := range map[string]bool{
		"x = nil":                        true,
		"x[0].field++":                   true,
		"_ = &x[0]":                      true,
		"_ = append(x[:1], 0)":           true,
		"delete(x, 0)":                   true,
		"slices.Sort(x)":                 true,
		"y[x[0]] = x[1]":                 false,
		"_ = slices.Contains(x, 0)":      false,
		"_ = append(slices.Clone(x), 0)": false,
	} {
		file, err := parser.ParseFile(token.NewFileSet(), "", "package p; func f() { "+code+" }", 0)
		if err != nil {
			t.Fatal(err)
		}
		if got := slices.ContainsFunc(writtenIdents(file), func(id *ast.Ident) bool { return id.Name == "x" }); got != want {
			t.Errorf("%s: counts as a write: %v, want %v", code, got, want)
		}
	}
}
