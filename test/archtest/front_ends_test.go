package archtest_test

import (
	"slices"
	"strings"
	"testing"
)

// TestFrontEndsReadThroughQuery keeps the console and the API from reading the store in any further
// file. Code that reads it directly has to remember by itself what to hide from the viewer, and to
// record looks at personal data. The list of the files that still do may only shrink.
func TestFrontEndsReadThroughQuery(t *testing.T) {
	const list = "test/archtest/testdata/store_importers.txt"
	listed := strings.Fields(readPage(t, list))
	var importers []string
	for _, s := range sources(t) {
		if s.test || (!within(s.pkg, "console") && !within(s.pkg, "api")) || !slices.Contains(s.imports, module+"/store") {
			continue
		}
		if importers = append(importers, s.path); !slices.Contains(listed, s.path) {
			t.Errorf("%s imports store: read through query/visible, another package of query/ or an admin call, and do not add the file to %s", s.path, list)
		}
	}
	for _, path := range listed {
		if !slices.Contains(importers, path) {
			t.Errorf("%s no longer imports store: remove it from %s", path, list)
		}
	}
}
