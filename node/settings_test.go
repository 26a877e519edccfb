package node

import (
	"flag"
	"testing"

	"cadastre/test/reference"
)

var writeSettings = flag.Bool("rewrite", false, "write the reference of a node's settings anew")

// TestSettingsReference checks that the reference has every setting of a node, each described in
// whole sentences.
func TestSettingsReference(t *testing.T) {
	tables, err := reference.Tables(defaultConfig())
	if err == nil {
		err = reference.Section("../docs/reference/node-settings.md", "settings", tables, *writeSettings)
	}
	if err != nil {
		t.Error(err)
	}
}
