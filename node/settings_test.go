package node

import (
	"flag"
	"testing"

	"cadastre/internal/settingsdoc"
)

var writeSettings = flag.Bool("rewrite", false, "write the reference of a node's settings anew")

// TestSettingsReference checks that the reference has every setting of a node, each described in
// whole sentences.
func TestSettingsReference(t *testing.T) {
	tables, err := settingsdoc.Tables(defaultConfig(), settingsdoc.WithReload)
	if err == nil {
		err = settingsdoc.Section("../docs/reference/node-settings.md", "settings", tables, *writeSettings)
	}
	if err != nil {
		t.Error(err)
	}
}
