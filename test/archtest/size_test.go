package archtest_test

import (
	"go/ast"
	"go/token"
	"regexp"
	"strings"
	"testing"
)

const (
	maxFileLines     = 800
	maxFunctionLines = 100
)

func TestSizes(t *testing.T) {
	for _, s := range sources(t) {
		if s.made {
			continue
		}
		if s.lines > maxFileLines {
			t.Errorf("%s has %d lines, more than %d", s.path, s.lines, maxFileLines)
		}
		for _, decl := range s.file.Decls {
			f, ok := decl.(*ast.FuncDecl)
			if !ok || s.test || isTable(f) {
				continue // tables are long, those of test cases too
			}
			first, last := s.fset.Position(f.Pos()).Line, s.fset.Position(f.End()).Line
			if last-first+1 > maxFunctionLines {
				t.Errorf("%s: function %s has %d lines, more than %d", s.path, f.Name.Name, last-first+1, maxFunctionLines)
			}
		}
	}
}

// isTable says whether the function does nothing but return a row for each type of its argument.
func isTable(f *ast.FuncDecl) bool {
	if f.Body == nil || len(f.Body.List) != 2 {
		return false
	}
	table, ok := f.Body.List[0].(*ast.TypeSwitchStmt)
	if !ok {
		return false
	}
	for _, clause := range table.Body.List {
		rows := clause.(*ast.CaseClause).Body
		if len(rows) != 1 {
			return false
		}
		if _, ok := rows[0].(*ast.ReturnStmt); !ok {
			return false
		}
	}
	_, ok = f.Body.List[1].(*ast.ReturnStmt)
	return ok
}

func TestNoInitAndNoMutableGlobals(t *testing.T) {
	constant := regexp.MustCompile(`^(_|[eE]rr[A-Z].*)$`)
	for _, s := range sources(t) {
		if s.made || s.test {
			continue
		}
		for _, decl := range s.file.Decls {
			switch d := decl.(type) {
			case *ast.FuncDecl:
				if d.Name.Name == "init" && d.Recv == nil {
					t.Errorf("%s has an init function: wiring is explicit", s.path)
				}
			case *ast.GenDecl:
				if d.Tok != token.VAR {
					continue
				}
				for _, spec := range d.Specs {
					for _, name := range spec.(*ast.ValueSpec).Names {
						if !constant.MatchString(name.Name) && !isEmbed(d) && !isConstantTable(spec.(*ast.ValueSpec)) {
							t.Errorf("%s: package variable %s is no unexported table: state belongs to values that are passed around", s.path, name.Name)
						}
					}
				}
			}
		}
	}
}

func isEmbed(d *ast.GenDecl) bool {
	return d.Doc != nil && strings.Contains(d.Doc.List[len(d.Doc.List)-1].Text, "go:embed")
}

func TestEveryPackageIsDocumented(t *testing.T) {
	documented := map[string]bool{}
	for _, s := range sources(t) {
		if s.test {
			continue
		}
		documented[s.pkg] = documented[s.pkg] || s.made || s.file.Doc != nil
	}
	for pkg, ok := range documented {
		if !ok {
			t.Errorf("package %s has no package comment", pkg)
		}
	}
}
