package reference

import (
	"flag"
	"fmt"
	"go/ast"
	"go/constant"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
)

const repository = "../../"

var rewrite = flag.Bool("rewrite", false, "write the references of limits and lifetimes anew")

// TestConstantsReference checks the numbers in the pages on limits and lifetimes. A table row that
// ends in <!-- package.Constant unit --> has the value of that constant in its second column. The
// unit is count, bytes, duration, seconds or days.
func TestConstantsReference(t *testing.T) {
	row := regexp.MustCompile(`(?m)^(\|[^|\n]*\|)[^|\n]*(\|.*<!-- ([\w/]+)\.(\w+) (\w+) -->)$`)
	constants := map[string]map[string]ast.Expr{} // by package
	for _, name := range []string{"limits.md", "expiry.md"} {
		path := repository + "docs/reference/" + name
		page, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if rows, marks := len(row.FindAll(page, -1)), strings.Count(string(page), "<!--"); rows != marks || rows == 0 {
			t.Errorf("%s has %d comments, of which %d name a constant at the end of a row", name, marks, rows)
		}
		current := row.ReplaceAllStringFunc(string(page), func(line string) string {
			part := row.FindStringSubmatch(line)
			if constants[part[3]] == nil {
				constants[part[3]] = constantsOf(t, part[3])
			}
			value, isKnown := constant.Int64Val(constant.ToInt(evaluate(t, constants[part[3]], ast.NewIdent(part[4]))))
			if !isKnown {
				t.Errorf("%s names %s.%s, which is not a numeric constant", name, part[3], part[4])
				return line
			}
			return part[1] + " " + text(value, part[5]) + " " + part[2]
		})
		if current != string(page) && !*rewrite {
			t.Errorf("%s is out of date: run make reference", name)
		} else if current != string(page) {
			if err := os.WriteFile(path, []byte(current), 0o644); err != nil {
				t.Fatal(err)
			}
		}
	}
}

// constantsOf returns the expressions of a package's constants, by name.
func constantsOf(t *testing.T, pkg string) map[string]ast.Expr {
	t.Helper()
	constants := map[string]ast.Expr{}
	paths, _ := filepath.Glob(repository + pkg + "/*.go") // the pattern is valid
	for _, path := range paths {
		if strings.HasSuffix(path, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for _, decl := range file.Decls {
			if general, ok := decl.(*ast.GenDecl); ok && general.Tok == token.CONST {
				for _, spec := range general.Specs {
					for i, value := range spec.(*ast.ValueSpec).Values {
						constants[spec.(*ast.ValueSpec).Names[i].Name] = value
					}
				}
			}
		}
	}
	return constants
}

// evaluate computes arithmetic on literals, the constants of the package and of fsm/core, and units of time.
func evaluate(t *testing.T, constants map[string]ast.Expr, expr ast.Expr) constant.Value {
	switch e := expr.(type) {
	case *ast.BasicLit:
		return constant.MakeFromLiteral(e.Value, e.Kind, 0)
	case *ast.Ident:
		return evaluate(t, constants, constants[e.Name])
	case *ast.SelectorExpr:
		if unit, ok := map[string]time.Duration{"Second": time.Second, "Minute": time.Minute, "Hour": time.Hour}[e.Sel.Name]; ok {
			return constant.MakeInt64(int64(unit))
		}
		if types.ExprString(e.X) == "core" {
			return evaluate(t, constantsOf(t, "fsm/core"), e.Sel)
		}
	case *ast.BinaryExpr:
		x, y := evaluate(t, constants, e.X), evaluate(t, constants, e.Y)
		if bits, ok := constant.Uint64Val(y); e.Op == token.SHL && ok {
			return constant.Shift(x, e.Op, uint(bits))
		}
		return constant.BinaryOp(x, e.Op, y)
	}
	return constant.MakeUnknown()
}

func text(n int64, unit string) string {
	type step struct {
		size int64
		name string
	}
	const day = 24 * 3600
	steps := []step{{365 * day, "year"}, {day, "day"}, {3600, "hour"}, {60, "minute"}, {1, "second"}}
	switch unit {
	case "count":
		digits := fmt.Sprint(n)
		for i := len(digits) - 3; i > 0; i -= 3 {
			digits = digits[:i] + "," + digits[i:]
		}
		return digits
	case "bytes":
		steps = []step{{1 << 20, "MiB"}, {1 << 10, "KiB"}, {1, "byte"}}
	case "duration":
		n /= int64(time.Second)
	case "days":
		n *= day
	}
	for _, s := range steps {
		if n%s.size == 0 && (n == s.size || strings.HasSuffix(s.name, "iB")) {
			return fmt.Sprint(n/s.size, " ", s.name)
		} else if n%s.size == 0 {
			return fmt.Sprint(n/s.size, " ", s.name, "s")
		}
	}
	return fmt.Sprint(n)
}
