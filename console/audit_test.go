package console

import (
	"go/ast"
	"go/parser"
	"go/token"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// A search of the audit log would miss the changes whose action has a word that the list lacks.
func TestDifferenceWordsAreComplete(t *testing.T) {
	wording := strings.Fields("actionByDifference holdAction caseAction eventText transferEvent deletionEvent termEvent lockEvent checkEvent extensionText")
	word := regexp.MustCompile(`[a-z]+`)
	for _, name := range []string{"audit_action.go", "timeline_words.go"} {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		ast.Inspect(file, func(node ast.Node) bool {
			switch node := node.(type) {
			case *ast.FuncDecl:
				count := len(wording)
				wording = slices.DeleteFunc(wording, func(name string) bool { return name == node.Name.Name })
				return len(wording) < count
			case *ast.BasicLit:
				if isVerb := node.Value == `"tick"` || strings.Contains(node.Value, "_"); isVerb {
					break
				}
				for _, w := range word.FindAllString(strings.ToLower(node.Value), -1) {
					if !strings.Contains(differenceWords, w) {
						t.Errorf("differenceWords lacks %q of %s", w, node.Value)
					}
				}
			case *ast.ImportSpec:
				return false
			}
			return true
		})
	}
	if len(wording) > 0 {
		t.Errorf("these functions were not found: %v", wording)
	}
}
