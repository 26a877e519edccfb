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
		if name != "registry/amount.go" && name != "registry/money.go" && !strings.HasSuffix(name, ".pb.go") {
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

// onlyEncodes reports whether a call puts an amount into a row or a cursor, from which it is read back as it was.
func onlyEncodes(path string, node ast.Node) bool {
	call, isCall := node.(*ast.CallExpr)
	if !isCall {
		return false
	}
	name := types.ExprString(call.Fun)
	return strings.HasPrefix(path, "store/") && (name == "uint64" || name == "protowire.EncodeZigZag") ||
		slices.Contains([]string{"api/registrars.go", "console/registrar_transfers.go"}, path) && strings.HasPrefix(name, "fmt.S")
}

// TestStoryAmountsAreNoPlainNumbers finds operators, conversions and printing that would be wrong for an
// amount with a third decimal. The file in testdata shows that each kind of mistake is found.
func TestStoryAmountsAreNoPlainNumbers(t *testing.T) {
	const mistakes = "test/archtest/testdata/amounts.go"
	p := loadProgram(t)
	p.add(t, module+"/mistakes", []string{mistakes})
	flow := &amountFlow{info: p.info, holds: map[*types.Var]bool{}, isGrown: true}
	for flow.isGrown {
		flow.isGrown = false
		for _, file := range p.files {
			flow.follow(file, nil)
		}
	}
	var found []int
	for _, file := range p.files {
		path := strings.TrimPrefix(p.fset.File(file.Pos()).Name(), "../../")
		for node := range ast.Preorder(file) {
			switch {
			case !flow.isMisuse(node) || onlyEncodes(path, node):
			case path == mistakes:
				found = append(found, p.fset.Position(node.Pos()).Line)
			default:
				t.Errorf("%s:%d treats an amount as a plain number; use the functions of registry/amount.go", path, p.fset.Position(node.Pos()).Line)
			}
		}
	}
	if want := []int{11, 12, 13, 14, 15, 18}; !slices.Equal(found, want) {
		t.Errorf("%s has mistakes on the lines %v, and %v were found", mistakes, want, found)
	}
}
