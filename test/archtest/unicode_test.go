package archtest_test

import (
	"go/ast"
	"go/token"
	"slices"
	"strings"
	"testing"
)

// TestNoUnicodeOfTheToolchain proves that what every node must decide alike uses the tables of
// registry/idn/unicode15, not those that come with Go or a library and change with them: two builds
// of one release would decide differently.
func TestNoUnicodeOfTheToolchain(t *testing.T) {
	libraries := []string{"unicode", "golang.org/x/text", "golang.org/x/net/idna"}
	functions := map[string][]string{
		"strings": {"ToLower", "ToUpper", "ToTitle", "Title", "EqualFold", "Fields", "FieldsSeq", "TrimSpace"},
		"bytes":   {"ToLower", "ToUpper", "ToTitle", "Title", "EqualFold", "Fields", "FieldsSeq", "TrimSpace"},
		"strconv": {"Quote", "QuoteRune", "QuoteToGraphic", "AppendQuote", "AppendQuoteRune", "IsPrint", "IsGraphic"},
	}
	for _, s := range sources(t) {
		if s.test || s.made || within(s.pkg, "registry/idn/unicode15") || within(s.pkg, "registry/policy/document") || !isDeterministic(s.pkg) {
			continue
		}
		for _, name := range s.imports {
			if slices.ContainsFunc(libraries, func(l string) bool { return name == l || (l != "unicode" && within(name, l)) }) {
				t.Errorf("%s imports %s, whose tables change with the toolchain: use registry/idn/unicode15", s.path, name)
			}
		}
		ast.Inspect(s.file, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.SelectorExpr:
				if x, ok := n.X.(*ast.Ident); ok && slices.Contains(functions[x.Name], n.Sel.Name) {
					t.Errorf("%s:%d: %s.%s looks into tables that change with the toolchain: use registry/idn/unicode15", s.path, s.fset.Position(n.Pos()).Line, x.Name, n.Sel.Name)
				}
			case *ast.BasicLit: // refusals and rules; what zone says is read by people alone, as is registry.Error
				if n.Kind == token.STRING && strings.Contains(n.Value, "%q") && !within(s.pkg, "zone") && s.path != "registry/errors.go" {
					t.Errorf("%s:%d: what %%q escapes changes with the toolchain: use unicode15.Quote", s.path, s.fset.Position(n.Pos()).Line)
				}
			}
			return true
		})
	}
}
