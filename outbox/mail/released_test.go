package mail

import (
	"fmt"
	"reflect"
	"regexp"
	"testing"

	"cadastre/query/texts"
	"cadastre/test/released"
)

// TestReleasedTemplates: operators' own templates still find their names, the functions, and the fields
// with their types. Each built-in one also still shows its fields, so the tests of its text notice a
// field that is no longer filled.
func TestReleasedTemplates(t *testing.T) {
	all, err := loadTemplates("")
	if err != nil {
		t.Fatal(err)
	}
	var lines []string
	for language, kinds := range all {
		for kind, parsed := range kinds {
			lines = append(lines, fmt.Sprintf("template %s/%s.txt", language, kind))
			for _, action := range regexp.MustCompile(`{{.*?}}`).FindAllString(parsed.Root.String(), -1) {
				for _, field := range regexp.MustCompile(`\.[A-Z]\w*`).FindAllString(action, -1) {
					lines = append(lines, fmt.Sprintf("kind %s has %s", kind, field))
				}
			}
		}
	}
	for name, function := range templateFunctions(texts.Locale{}) {
		lines = append(lines, fmt.Sprintf("function %s %T", name, function))
	}
	ownType := regexp.MustCompile(`mail\.\w+`) // whose name no template sees
	for owner, kind := range map[string]reflect.Type{"mail": reflect.TypeFor[letter](), "item": reflect.TypeFor[Item]()} {
		for field := range kind.Fields() {
			if field.IsExported() {
				holds := ownType.ReplaceAllString(field.Type.String(), "object")
				lines = append(lines, fmt.Sprintf("field of %s .%s %s", owner, field.Name, holds))
			}
		}
	}
	released.Require(t, "../../testdata/released/mail-templates.txt", lines)
}
