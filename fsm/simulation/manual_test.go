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

// allowed returns applies. It marks the place where a check makes the exception of that name, which
// is a literal.
func allowed(_ string, applies bool) bool { return applies }

// TestExceptionsAreListedAndUsed compares the calls of allowed with the table.
func TestExceptionsAreListedAndUsed(t *testing.T) {
	isUsed := map[string]bool{}
	for _, e := range exceptions {
		if _, isTwice := isUsed[e.name]; isTwice || !strings.HasSuffix(e.reason, ".") {
			t.Errorf("the exception %q needs a name of its own, and a sentence as its reason", e.name)
		}
		isUsed[e.name] = false
	}
	files := token.NewFileSet()
	for _, path := range must(filepath.Glob("*_test.go")) {
		for n := range ast.Preorder(must(parser.ParseFile(files, path, nil, parser.SkipObjectResolution))) {
			name, isCall := exceptionOf(n)
			if _, isListed := isUsed[name]; isCall && isListed {
				isUsed[name] = true
			} else if isCall {
				t.Errorf("%v: give the name of one of the exceptions as a literal, not %q", files.Position(n.Pos()), name)
			}
		}
	}
	for _, e := range exceptions {
		if !isUsed[e.name] {
			t.Errorf("no check uses the exception %q: remove it", e.name)
		}
	}
}

// exceptionOf returns the name in a call of allowed, "" if that is no literal.
func exceptionOf(n ast.Node) (name string, isCall bool) {
	call, isCall := n.(*ast.CallExpr)
	if !isCall {
		return "", false
	}
	if function, isName := call.Fun.(*ast.Ident); !isName || function.Name != "allowed" {
		return "", false
	}
	if literal, is := call.Args[0].(*ast.BasicLit); is {
		name = must(strconv.Unquote(literal.Value))
	}
	return name, true
}

// TestExceptionsAreInTheManual looks for the section of each exception on its page.
func TestExceptionsAreInTheManual(t *testing.T) {
	for _, e := range exceptions {
		if e.page == "" && e.section == "" {
			t.Logf("not in the manual: %s: %s", e.name, e.reason)
			continue
		}
		text, err := os.ReadFile(filepath.Join("..", "..", "docs", e.page+".md"))
		if err != nil {
			t.Errorf("%s: %v", e.name, err)
			continue
		}
		heading := regexp.MustCompile(`(?m)^#+ ` + regexp.QuoteMeta(e.section) + `$`)
		if !heading.Match(text) {
			t.Errorf("%s: docs/%s.md has no section %q: name the one that allows this, or remove the exception",
				e.name, e.page, e.section)
		}
	}
}
