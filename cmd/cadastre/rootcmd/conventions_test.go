package rootcmd

import (
	"context"
	"errors"
	"io"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/spf13/cobra"
	"google.golang.org/grpc"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
)

func commandsByPath() map[string]*cobra.Command {
	all := map[string]*cobra.Command{}
	for _, cmd := range listedCommands(New(&cli.App{})) {
		all[strings.TrimPrefix(cmd.CommandPath(), "cadastre ")] = cmd
	}
	return all
}

func TestEveryCommandHasADryRunOrAReason(t *testing.T) {
	const list = "testdata/without_dry_run.txt"
	content, err := os.ReadFile(list)
	if err != nil {
		t.Fatal(err)
	}
	exempt := slices.DeleteFunc(strings.Split(string(content), "\n"), func(line string) bool { return line == "" || line[0] == '#' })
	all := commandsByPath()
	for path, cmd := range all {
		switch hasDryRun, isExempt := cmd.Flag("dry-run") != nil, slices.Contains(exempt, path); {
		case !hasDryRun && !isExempt:
			t.Errorf("add %q to triedCommands if it cannot be undone, and otherwise to %s", path, list)
		case hasDryRun && isExempt:
			t.Errorf("%q has --dry-run: remove it from %s", path, list)
		case hasDryRun != (cmd.Flag("yes") != nil):
			t.Errorf("%q must have both --dry-run and --yes, or neither", path)
		}
	}
	for _, path := range slices.Concat(exempt, triedCommands) {
		if all[path] == nil {
			t.Errorf("%q is listed, but is not a command", path)
		}
	}
}

func TestEveryFileFlagReadsStandardInput(t *testing.T) {
	// What commands need before they read their file, beside the flags below.
	needs := map[string]string{
		"case open": "c1", "case release": "c1", "dev": "--dir unused", "domain transfer": "--to other", "domain set": "--registrant other",
		"domain status": "--add serverHold", "epp update domain": "--add-status clientHold", "house update domain": "--add-status clientHold",
	}
	errRead := errors.New("standard input was read")
	for path, cmd := range commandsByPath() {
		for _, name := range []string{"file", "names"} {
			flag := cmd.Flag(name)
			if flag == nil || (path == "rehearse" && name == "names") { // it writes that file
				continue
			}
			if (name == "file" && flag.Shorthand != "f") || !strings.Contains(flag.Usage, "standard input") {
				t.Errorf("%q: --file must also be -f, and the help of --%s must mention standard input", path, name)
			}
			args := append(strings.Fields(path+" "+needs[path]), "--"+name, "-")
			for other, value := range map[string]string{"reason": "test", "tld": "example", "dry-run": "true"} {
				if cmd.Flag(other) != nil && path != "setup" && path != "dev" { // their files name the TLD
					args = append(args, "--"+other+"="+value)
				}
			}
			var out strings.Builder
			Run(withoutCluster(t), args, iotest.ErrReader(errRead), io.Discard, &out)
			if !strings.Contains(out.String(), errRead.Error()) {
				t.Errorf("%q did not read standard input; open the file with App.OpenInput, or complete needs: %s", args, out.String())
			}
		}
	}
}

// withoutCluster returns a context in which a command connects to nothing.
func withoutCluster(t *testing.T) context.Context {
	return cli.InRehearsal(t.Context(), func() (clusterpb.AdminClient, error) { return oneTLD{}, nil })
}

// oneTLD answers the only call that comes before a file is read: prices need their currency.
type oneTLD struct{ clusterpb.AdminClient }

func (oneTLD) ListTLDs(context.Context, *clusterpb.ListTLDsRequest, ...grpc.CallOption) (*clusterpb.ListTLDsResponse, error) {
	return &clusterpb.ListTLDsResponse{Tlds: []*clusterpb.TLD{{Name: "example", Policy: &fsmpb.TLDPolicy{Currency: "EUR"}}}}, nil
}

// listedCommands leaves out the commands that only hold others. prepare gives those the same
// function as the root.
func listedCommands(top *cobra.Command) []*cobra.Command {
	return slices.DeleteFunc(commandsUnder(top), func(cmd *cobra.Command) bool {
		return !cmd.Runnable() || reflect.ValueOf(cmd.RunE).Pointer() == reflect.ValueOf(cmd.Root().RunE).Pointer()
	})
}
