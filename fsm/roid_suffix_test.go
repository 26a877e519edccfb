package fsm_test

import (
	"fmt"
	"strings"
	"testing"

	"cadastre/registry"
)

// roidType of RFC 5730 is (\w|_){1,80}-\w{1,8}, and \w of XML Schema is no underscore. The first
// release took one in the suffix.
func TestUnderscoreInTheROIDSuffix(t *testing.T) {
	w := newWorldAt(t, registry.MinFeatureLevel)
	put := func(suffix string) string {
		return w.run(fmt.Sprintf(`operator tld_put @tld.json {"roid_suffix": %q}`, suffix))
	}
	before := put("CO_UK")
	w.must(`operator feature_level_raise {"level": 5}`)
	if kept := put("CO_UK"); !strings.HasPrefix(before, "ok") || !strings.HasPrefix(kept, "ok") {
		t.Errorf("at level 4: %s; unchanged at level 5: %s", before, kept)
	}
	if changed := put("ORG_UK"); !strings.Contains(changed, "no underscore") {
		t.Errorf("a new one at level 5: %s", changed)
	}
}
