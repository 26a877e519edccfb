package nodecmd

import (
	"os"
	"path/filepath"
	"testing"
)

func TestStartCommand(t *testing.T) {
	installed := t.TempDir()
	if err := os.WriteFile(filepath.Join(installed, "cadastre.service"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	const packaged = "/etc/cadastre/node.toml"
	for _, tt := range []struct {
		units, config, data string
		isRoot              bool
		want                string
	}{
		{installed, packaged, "/var/lib/cadastre/state", true, "chown -R cadastre: '/var/lib/cadastre' && systemctl enable --now cadastre"},
		{installed, packaged, "/srv/my data", true, "chown -R cadastre: '/srv/my data' && systemctl enable --now cadastre"},
		{installed, packaged, "/srv/data", false, "systemctl enable --now cadastre"},
		{installed, "n1.toml", "data", true, "cadastre server --config n1.toml"},
		{t.TempDir(), packaged, "data", true, "cadastre server --config " + packaged},
	} {
		if got := startCommandFor([]string{tt.units}, tt.config, tt.data, tt.isRoot); got != tt.want {
			t.Errorf("got %q, want %q", got, tt.want)
		}
	}
}
