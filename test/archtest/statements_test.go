package archtest_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"slices"
	"strings"
	"testing"
)

// exemptFromStatements lists the files of the first release that hide a statement. No file may be added.
const exemptFromStatements = "testdata/hidden_statements.txt"

func TestNoConditionHidesAStatement(t *testing.T) {
	list, err := os.ReadFile(exemptFromStatements)
	if err != nil {
		t.Fatal(err)
	}
	exempt := strings.Fields(string(list))
	for _, s := range sources(t) {
		if s.made || s.test {
			continue
		}
		hidden := hiddenStatements(s.file)
		if slices.Contains(exempt, s.path) {
			if len(hidden) == 0 {
				t.Errorf("%s hides no statement any more: take it out of %s", s.path, exemptFromStatements)
			}
			continue
		}
		for _, statement := range hidden {
			t.Errorf("%s: the condition does not test what this statement sets: give it a line of its own", s.fset.Position(statement.Pos()))
		}
	}
}

func TestHiddenStatementsAreFound(t *testing.T) {
	for code, want := range map[string]int{
		"if err := f(); err != nil {}":          0,
		"if s.n++; s.n > 3 {}":                  0,
		"if v := f(); ready {} else if v.ok {}": 0,
		"switch v := f(); { case v > 0: }":      0,
		"if s.menu = nil; s.url != 0 {}":        1,
		"if f(); ready {}":                      1,
		"switch s.n++; kind { case 1: }":        1,
	} {
		file, err := parser.ParseFile(token.NewFileSet(), "", "package p; func _() { "+code+" }", 0)
		if err != nil {
			t.Fatal(err)
		}
		if got := len(hiddenStatements(file)); got != want {
			t.Errorf("%s: %d hidden statements, want %d", code, got, want)
		}
	}
}

// hiddenStatements returns those at the start of an if or a switch that set nothing which it tests.
func hiddenStatements(file *ast.File) (hidden []ast.Stmt) {
	ast.Inspect(file, func(node ast.Node) bool {
		first, tested := conditionsOf(node)
		if first != nil && !setsAny(first, tested) {
			hidden = append(hidden, first)
		}
		return true
	})
	return hidden
}

func conditionsOf(node ast.Node) (first ast.Stmt, tested []ast.Expr) {
	switch node := node.(type) {
	case *ast.IfStmt:
		_, later := conditionsOf(node.Else)
		return node.Init, append(later, node.Cond)
	case *ast.SwitchStmt:
		if node.Tag != nil {
			tested = append(tested, node.Tag)
		}
		for _, clause := range node.Body.List {
			tested = append(tested, clause.(*ast.CaseClause).List...)
		}
		return node.Init, tested
	}
	return nil, nil
}

func setsAny(statement ast.Stmt, tested []ast.Expr) bool {
	var targets []string
	switch statement := statement.(type) {
	case *ast.AssignStmt:
		for _, target := range statement.Lhs {
			targets = append(targets, types.ExprString(target))
		}
	case *ast.IncDecStmt:
		targets = append(targets, types.ExprString(statement.X))
	}
	for _, condition := range tested {
		for node := range ast.Preorder(condition) {
			if part, ok := node.(ast.Expr); ok && slices.Contains(targets, types.ExprString(part)) {
				return true
			}
		}
	}
	return false
}
