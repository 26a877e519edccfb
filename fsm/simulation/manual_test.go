package simulation_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// allowed returns applies. It marks an exception to an invariant, or a reason for a refusal, with
// the sentence of the manual that allows it. The page is a path below docs, without ".md".
func allowed(applies bool, _, _ string) bool { return applies }

// TestExceptionsAreInTheManual finds each call of allowed, and looks for its sentence on its page.
func TestExceptionsAreInTheManual(t *testing.T) {
	files, count := token.NewFileSet(), 0
	for _, path := range must(filepath.Glob("*_test.go")) {
		ast.Inspect(must(parser.ParseFile(files, path, nil, 0)), func(n ast.Node) bool {
			call, isCall := n.(*ast.CallExpr)
			if !isCall {
				return true
			}
			if name, isName := call.Fun.(*ast.Ident); !isName || name.Name != "allowed" {
				return true
			}
			count++
			page, sentence := literalOf(call.Args[1]), literalOf(call.Args[2])
			text, err := os.ReadFile(filepath.Join("..", "..", "docs", page+".md"))
			switch at := files.Position(call.Pos()); {
			case err != nil || sentence == "":
				t.Errorf("%v: give a page of the manual and a sentence of it, both as literals: %v", at, err)
			case !strings.Contains(plainText(string(text)), sentence):
				t.Errorf("%v: docs/%s.md does not say %q: quote the new sentence if it still allows this, or else remove the exception",
					at, page, sentence)
			}
			return true
		})
	}
	if count == 0 {
		t.Error("no exception was found")
	}
}

// literalOf returns the value of string literals that may be joined with +, and otherwise "".
func literalOf(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.BasicLit:
		return must(strconv.Unquote(e.Value))
	case *ast.BinaryExpr:
		if left, right := literalOf(e.X), literalOf(e.Y); left != "" && right != "" {
			return left + right
		}
	}
	return ""
}

// markup matches emphasis, backquotes, and the brackets and targets of links.
var markup = regexp.MustCompile("\\]\\([^)]*\\)|[][*`]")

// plainText returns a page as one line without markup.
func plainText(page string) string {
	return strings.Join(strings.Fields(markup.ReplaceAllString(page, "")), " ")
}
