package archtest_test

import (
	"go/ast"
	"slices"
	"testing"
)

// TestPersonalDataNeedALook proves that the code which answers staff does not read the personal
// fields of a contact itself. It gets them from package history, which wants a record of the look.
func TestPersonalDataNeedALook(t *testing.T) {
	// Email and Fax are not among them, because registrars have fields of those names too.
	personal := []string{"Postal", "Voice", "AdditionalEmail", "SearchNames", "ShownName"}
	exempt := []string{
		"console/order_contact.go", // a registrar's form for its own contact
		"admin/jsondoc/portal.go",  // an applicant, whom admin gives out once the look is on record
		"query/listing/objects.go", // the names of organisation objects, which are public
	}
	for _, s := range sources(t) {
		if s.pkg == "console/portal" { // it answers the contacts themselves
			continue
		}
		if s.test || s.made || slices.Contains(exempt, s.path) || !slices.ContainsFunc([]string{"admin", "api", "console", "query/listing", "query/report", "query/check", "query/contactcopy"}, func(p string) bool { return within(s.pkg, p) }) {
			continue
		}
		ast.Inspect(s.file, func(n ast.Node) bool {
			if selector, ok := n.(*ast.SelectorExpr); ok && slices.Contains(personal, selector.Sel.Name) {
				t.Errorf("%s:%d reads %s: get personal data from query/history, with a Look", s.path, s.fset.Position(n.Pos()).Line, selector.Sel.Name)
			}
			return true
		})
	}
}
