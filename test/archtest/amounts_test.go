package archtest_test

import (
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// typedProgram has the program's files with their types. Other modules are read as they were compiled.
type typedProgram struct {
	fset     *token.FileSet
	info     *types.Info
	files    []*ast.File
	own      map[string]*types.Package
	compiled types.Importer
}

func (p *typedProgram) Import(path string) (*types.Package, error) {
	if pkg, isOwn := p.own[path]; isOwn {
		return pkg, nil
	}
	return p.compiled.Import(path)
}

// add checks a package whose files are named from the repository's root.
func (p *typedProgram) add(t *testing.T, path string, names []string) {
	var files []*ast.File
	for _, name := range names {
		file, err := parser.ParseFile(p.fset, "../../"+name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, file)
		if !slices.Contains([]string{"registry/amount.go", "registry/money.go", "registry/money/amount.go"}, name) && !strings.HasSuffix(name, ".pb.go") {
			p.files = append(p.files, file)
		}
	}
	pkg, err := (&types.Config{Importer: p, FakeImportC: true}).Check(path, p.fset, files, p.info)
	if err != nil {
		t.Fatal(err)
	}
	p.own[path] = pkg
}

func loadProgram(t *testing.T) *typedProgram {
	const format = "{{.ImportPath}}\t{{.Export}}\t{{join .GoFiles \" \"}} {{join .CgoFiles \" \"}}"
	out, err := exec.CommandContext(t.Context(), "go", "list", "-deps", "-export", "-f", format, module+"/cmd/cadastre").Output()
	if err != nil {
		t.Fatal(err)
	}
	exports := map[string]string{}
	p := &typedProgram{fset: token.NewFileSet(), own: map[string]*types.Package{}, info: &types.Info{
		Types: map[ast.Expr]types.TypeAndValue{}, Defs: map[*ast.Ident]types.Object{}, Uses: map[*ast.Ident]types.Object{},
	}}
	p.compiled = importer.ForCompiler(p.fset, "gc", func(path string) (io.ReadCloser, error) { return os.Open(exports[path]) })
	for line := range strings.Lines(string(out)) { // each package comes after those that it imports
		columns := strings.Split(line, "\t")
		exports[columns[0]] = columns[1]
		if dir, isOwn := strings.CutPrefix(columns[0], module+"/"); isOwn {
			var names []string
			for name := range strings.FieldsSeq(columns[2]) {
				names = append(names, dir+"/"+name)
			}
			p.add(t, columns[0], names)
		}
	}
	return p
}

// isMinor reports whether an object is named as the released form of an amount, or is a function that returns it.
func isMinor(o types.Object) bool {
	if o == nil {
		return false
	}
	if function, is := o.Type().(*types.Signature); is && function.Results().Len() > 0 && isMinor(function.Results().At(0)) {
		return true
	}
	return strings.Contains(strings.ToLower(o.Name()), "minor") || (o.Name() == "CreditLimit" && o.Pkg().Name() == "registry")
}

// named returns what an expression names or calls, also through a sign, a pointer or an index.
func (p *typedProgram) named(e ast.Expr) types.Object {
	switch e := ast.Unparen(e).(type) {
	case *ast.Ident:
		return p.info.ObjectOf(e)
	case *ast.SelectorExpr:
		return p.named(e.Sel)
	case *ast.CallExpr:
		if slices.Contains([]string{"cmp.Or", "new"}, types.ExprString(e.Fun)) {
			return p.named(e.Args[0])
		}
		return p.named(e.Fun)
	case *ast.IndexExpr:
		return p.named(e.X)
	case *ast.StarExpr:
		return p.named(e.X)
	case *ast.UnaryExpr:
		return p.named(e.X)
	}
	return nil
}

func (p *typedProgram) holdsMinor(e ast.Expr) bool {
	t := p.info.TypeOf(e)
	return t != nil && strings.TrimLeft(t.String(), "*") == "int64" && isMinor(p.named(e))
}

// misusesMinor reports whether a node calculates with the released form, prints it, or copies it to a name that hides what it is.
func (p *typedProgram) misusesMinor(node ast.Node) bool {
	switch s := node.(type) {
	case *ast.BinaryExpr:
		return s.Op != token.EQL && s.Op != token.NEQ && types.ExprString(s.Y) != "0" && (p.holdsMinor(s.X) || p.holdsMinor(s.Y))
	case *ast.IncDecStmt:
		return p.holdsMinor(s.X)
	case *ast.KeyValueExpr:
		field, isField := p.named(s.Key).(*types.Var)
		return p.holdsMinor(s.Value) && isField && !isMinor(field)
	case *ast.AssignStmt:
		for n, value := range s.Rhs {
			_, isOneOfSeveral := p.info.TypeOf(value).(*types.Tuple)
			isCopied := p.holdsMinor(value) || (isOneOfSeveral && isMinor(p.named(value)))
			if (s.Tok != token.ASSIGN && s.Tok != token.DEFINE && (isCopied || p.holdsMinor(s.Lhs[n]))) ||
				(isCopied && !p.holdsMinor(s.Lhs[n]) && types.ExprString(s.Lhs[n]) != "_") {
				return true
			}
		}
	case *ast.CallExpr:
		return p.misusesArgument(s)
	}
	return false
}

func (p *typedProgram) misusesArgument(call *ast.CallExpr) bool {
	name := types.ExprString(call.Fun)
	if slices.Contains(releasedArithmetic, strings.TrimPrefix(name, "registry.")) {
		return strings.HasPrefix(name, "registry.") // only the released package itself cannot use money.Amount
	}
	if slices.Contains([]string{"new", "append", "cmp.Or", "proto.Int64"}, name) || (name == "max" && types.ExprString(call.Args[0]) == "0") {
		return false
	}
	function, isFunction := p.info.TypeOf(call.Fun).(*types.Signature)
	for n, argument := range call.Args {
		if p.holdsMinor(argument) && (!isFunction || !isMinor(function.Params().At(min(n, function.Params().Len()-1)))) {
			return true
		}
	}
	return false
}

var releasedArithmetic = []string{"Sum", "Times", "CompareAmounts", "IsLess", "IsMore", "IsBetween", "Least", "Most"}

// onlyCopies reports whether a call puts an amount into a field, a row or a cursor, from which it is read back as it was.
func onlyCopies(path string, node ast.Node) bool {
	call, isCall := node.(*ast.CallExpr)
	if !isCall {
		return false
	}
	name := types.ExprString(call.Fun)
	return name == "setIf" || (strings.HasPrefix(path, "store/") && (name == "uint64" || name == "f.signed")) ||
		(slices.Contains([]string{"api/registrars.go", "console/registrar_transfers.go"}, path) && strings.HasPrefix(name, "fmt.S"))
}

// TestStoryAmountsAreNoPlainNumbers guards the int64 fields that the compiler cannot: they are only
// copied, compared with 0 or converted to money.Amount. The file in testdata has each kind of mistake.
func TestStoryAmountsAreNoPlainNumbers(t *testing.T) {
	const mistakes = "test/archtest/testdata/amounts.go"
	p := loadProgram(t)
	p.add(t, module+"/mistakes", []string{mistakes})
	var found []int
	for _, file := range p.files {
		path := strings.TrimPrefix(p.fset.File(file.Pos()).Name(), "../../")
		for node := range ast.Preorder(file) {
			switch {
			case !p.misusesMinor(node) || onlyCopies(path, node):
			case path == mistakes:
				found = append(found, p.fset.Position(node.Pos()).Line)
			default:
				t.Errorf("%s:%d treats an amount as a plain number; convert it with money.Of", path, p.fset.Position(node.Pos()).Line)
			}
		}
	}
	if want := []int{10, 11, 12, 13, 14, 15, 16, 17}; !slices.Equal(found, want) {
		t.Errorf("%s has mistakes on the lines %v, and %v were found", mistakes, want, found)
	}
}
