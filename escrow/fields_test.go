package escrow_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"cadastre/registry"
)

// fieldsLeftOut are the fields that a deposit neither carries nor counts by their name, each with the
// reason why a rebuilt registry does not miss it.
func fieldsLeftOut() map[string]string {
	return map[string]string{
		"Domain.PhaseEndsAt":          "it is written as the end of a grace period",
		"Domain.OwnUnderCase":         "those statuses are written with the others",
		"Domain.ExpiryWaits":          "the import sees from the dates that the term has ended",
		"Domain.WaitsForRegistrar":    "the import sees from the dates that the deadline has passed",
		"Domain.IsDeletedByStaff":     "without the mark, the name only stays deleted for longer if its registrar cannot act",
		"Domain.WeekGivenFor":         "the week itself is written; without the mark, one more failed transfer may leave one",
		"Domain.PeriodsAsOf":          "it dates the freezes of the old registry",
		"Domain.EndedUngranted":       "the name is written as pendingDelete, and is purged",
		"Domain.AutomaticDSAt":        "it only shortens a TTL for two days, as docs/reference/delegations.md says",
		"Registrar.AwaitsActivation":  "every imported registrar has to be activated",
		"Registrar.LostAccessChanges": "every imported registrar is shut out until it is activated",
		"Registrar.PassedTests":       "staff activate imported registrars without tests",
		"Registrar.PinsCertificates":  "staff set the credentials again, which are counted",

		"Registrar.IssuedCertificates": "it only dates certificates of the old registry's CA, which are counted",
	}
}

// TestEveryFieldIsCarriedOrCounted fails for a field of a deposited object that this package never
// reads, so that a rebuilt registry would lose it without a word.
func TestEveryFieldIsCarriedOrCounted(t *testing.T) {
	isRead, leftOut := selectorsOfPackage(t), fieldsLeftOut()
	for _, object := range []any{registry.Domain{}, registry.Host{}, registry.Contact{}, registry.Registrar{}} {
		kind := reflect.TypeOf(object)
		for _, field := range reflect.VisibleFields(kind) {
			name := kind.Name() + "." + field.Name
			if _, hasReason := leftOut[name]; !hasReason && !isRead[field.Name] {
				t.Errorf("deposits lose %s: write it, count it with notHeld, or say in fieldsLeftOut why nobody misses it", name)
			}
			delete(leftOut, name)
		}
	}
	for name := range leftOut {
		t.Errorf("fieldsLeftOut has %s, which is no field", name)
	}
}

// selectorsOfPackage returns the names that follow a dot in the code that writes deposits.
func selectorsOfPackage(t *testing.T) map[string]bool {
	t.Helper()
	files, err := filepath.Glob("*.go")
	if err != nil {
		t.Fatal(err)
	}
	names := map[string]bool{}
	for _, name := range files {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for node := range ast.Preorder(file) {
			if selector, is := node.(*ast.SelectorExpr); is {
				names[selector.Sel.Name] = true
			}
		}
	}
	return names
}
