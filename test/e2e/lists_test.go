package e2e

import (
	"encoding/csv"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"cadastre/cmd/cadastre/cli"
	"cadastre/cmd/cadastre/rootcmd"
	"cadastre/test/devtest"
)

func commandsWithCSV(cmd *cobra.Command) (paths []string) {
	if cmd.Flag("csv") != nil {
		paths = append(paths, strings.TrimPrefix(cmd.CommandPath(), "cadastre "))
	}
	for _, child := range cmd.Commands() {
		paths = append(paths, commandsWithCSV(child)...)
	}
	return paths
}

func TestStoryEveryListPrintsCSV(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t), "--nodes", "1")
	c.MustCLI("epp", "create", "host", "ns1.host.invalid")
	c.MustCLI("epp", "create", "domain", "a.example", "--ns", "ns1.host.invalid")
	c.MustCLI("registrar", "set", "registrar-a", "--name", "=1+1")
	needs := map[string]string{
		"host users":    "ns1.host.invalid",
		"key list":      "example",
		"premium list":  "--tld example",
		"reserved list": "--tld example",
		"zone health":   "example",
	}
	cells := map[string]string{
		"cluster members": "n1",
		"domain list":     "a.example",
		"host users":      "a.example",
		"registrar list":  "'=1+1",
		"tld list":        "example",
	}
	headings := regexp.MustCompile(`^[a-z_]+(,[a-z_]+)+\n`)
	for _, path := range commandsWithCSV(rootcmd.New(&cli.App{})) {
		if path == "plan show" { // there is no plan here
			continue
		}
		args := append(strings.Fields(path+" "+needs[path]), "--csv", "--dev", c.Dir)
		result := devtest.Run(t, program(t), args...)
		rows, err := csv.NewReader(strings.NewReader(result.Stdout)).ReadAll()
		if result.Code != cli.ExitOK || err != nil || !headings.MatchString(result.Stdout) {
			t.Errorf("%s: %+v, %v", path, result, err)
		}
		if cell := cells[path]; cell != "" && !slices.Contains(slices.Concat(rows...), cell) {
			t.Errorf("%s has no cell %q: %q", path, cell, rows)
		}
	}
}
