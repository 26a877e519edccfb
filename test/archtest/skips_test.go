package archtest_test

import (
	"go/ast"
	"strings"
	"testing"
)

// `make test` shows of a package that passes only the lines with this word.
func TestSkipsAreSaidAloud(t *testing.T) {
	for _, s := range sources(t) {
		ast.Inspect(s.file, func(n ast.Node) bool {
			call, isCall := n.(*ast.CallExpr)
			if !isCall || (!isSkip(call) && !isLog(call)) {
				return true
			}
			var first *ast.BasicLit
			ast.Inspect(call, func(n ast.Node) bool {
				if literal, isLiteral := n.(*ast.BasicLit); isLiteral && first == nil {
					first = literal
				}
				return first == nil
			})
			if isLog(call) && (first == nil || !strings.HasPrefix(strings.ToUpper(first.Value), `"SKIP`)) {
				return true // an ordinary line of the log
			}
			if first == nil || !strings.HasPrefix(first.Value, `"SKIPPED: `) {
				t.Errorf(`%s:%d: begin the reason with "SKIPPED: "`, s.path, s.fset.Position(call.Pos()).Line)
			}
			return true
		})
	}
}

func isSkip(call *ast.CallExpr) bool {
	method, isMethod := call.Fun.(*ast.SelectorExpr)
	if !isMethod {
		return false
	}
	receiver, isNamed := method.X.(*ast.Ident)
	return isNamed && (receiver.Name == "t" || receiver.Name == "tb") && strings.HasPrefix(method.Sel.Name, "Skip")
}

// isLog reports whether the call logs a line, as a test does that skips only one of its checks.
func isLog(call *ast.CallExpr) bool {
	method, isMethod := call.Fun.(*ast.SelectorExpr)
	return isMethod && (method.Sel.Name == "Log" || method.Sel.Name == "Logf")
}
