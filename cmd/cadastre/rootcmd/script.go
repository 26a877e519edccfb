package rootcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/admin/rehearsal"
	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
)

// ScriptCommands returns the command line interface that runs the lines of a rehearsal's script.
// While a command runs, dir is the working directory of the process, unless dir is empty.
func ScriptCommands(dir string) rehearsal.Commands { return scriptCommands{dir} }

type scriptCommands struct{ dir string }

// Check runs the command up to the point where it connects. By then it has read its flags and most
// of its files. object is the command's first argument.
func (s scriptCommands) Check(ctx context.Context, args []string) (object string, err error) {
	connects := false
	object, err = s.run(ctx, args, func() (clusterpb.AdminClient, error) {
		connects = true
		return nil, errors.New("the command is only checked")
	})
	switch {
	case connects:
		return object, nil
	case err == nil:
		return "", errors.New("this command does not work on the registry: run it by itself")
	default:
		return "", err
	}
}

// Run runs the command against the service, and discards what it prints.
func (s scriptCommands) Run(ctx context.Context, service clusterpb.AdminClient, args []string) error {
	_, err := s.run(ctx, args, func() (clusterpb.AdminClient, error) { return service, nil })
	return err
}

func (s scriptCommands) run(ctx context.Context, args []string, connect func() (clusterpb.AdminClient, error)) (object string, err error) {
	temp, err := os.MkdirTemp("", "cadastre-script-")
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(temp)) }()
	if s.dir != "" {
		var before string
		if before, err = os.Getwd(); err != nil {
			return "", err
		}
		if err := os.Chdir(s.dir); err != nil {
			return "", err
		}
		defer func() { err = errors.Join(err, os.Chdir(before)) }()
	}
	root := New(&cli.App{Stdin: strings.NewReader(""), Stdout: io.Discard, Stderr: io.Discard})
	cmd, rest, err := root.Find(withUsualName(args))
	if err != nil {
		return "", err
	}
	if err := cmd.ParseFlags(rest); err != nil {
		// drop the error's identity: that of --help would show the help of rehearse and exit with
		// status 0
		return "", errors.New(err.Error())
	}
	if err := admitToScript(cmd); err != nil {
		return "", err
	}
	operands := cmd.Flags().Args()
	err = errors.Join(setScriptFlags(cmd, temp), cmd.ValidateArgs(operands), cmd.ValidateRequiredFlags(), cmd.ValidateFlagGroups())
	if err != nil {
		return "", err
	}
	cmd.SetContext(cli.InRehearsal(ctx, connect))
	return cmd.Flags().Arg(0), cmd.RunE(cmd, operands)
}

// admitToScript refuses the commands that would have an effect outside the rehearsal's copy of the
// state.
func admitToScript(cmd *cobra.Command) error {
	if !cmd.HasParent() {
		return fmt.Errorf("%q is not a command: see cadastre --help", cmd.Flags().Arg(0))
	}
	path := strings.TrimPrefix(cmd.CommandPath(), "cadastre ")
	top := cmd
	for top.Parent().HasParent() {
		top = top.Parent()
	}
	// Only the commands that connect as staff have --urgent.
	isStaff := cmd.Flag("urgent") != nil && !slices.Contains(strings.Fields(unusedFlags()[path]), "addr")
	if !isStaff || top.GroupID == nodeGroup || top.GroupID == clusterGroup {
		return fmt.Errorf("%q cannot be rehearsed: a script takes the commands with which staff work on the registry's data", path)
	}
	if cmd.Flag("resolver") != nil {
		return fmt.Errorf("%q asks name servers, and a rehearsal sends nothing: leave it out", path)
	}
	for _, name := range []string{"out", "output", "results", "save", "follow", "wait"} {
		if flag := cmd.Flag(name); flag != nil && !slices.Contains([]string{"", "false", "0s"}, flag.Value.String()) {
			return fmt.Errorf("%q cannot be rehearsed with --%s %s: a script writes no files and waits for nothing", path, name, flag.Value)
		}
	}
	return nil
}

// setScriptFlags sets --yes and --reason, unless the script sets them. It makes an import write its
// report to temp and not wait for the zone.
func setScriptFlags(cmd *cobra.Command, temp string) (err error) {
	values := map[string]string{"yes": "true", "reason": "a rehearsal"}
	if cmd.Parent().Name() == "import" {
		if cmd.Flags().Changed("state") || cmd.Flags().Changed("report") {
			return errors.New("a rehearsed import writes no files: leave out --state and --report")
		}
		values["report"] = filepath.Join(temp, "report")
		values["rehearsed"] = "true"
	}
	for name, value := range values {
		if flag := cmd.Flag(name); flag != nil && !flag.Changed {
			err = errors.Join(err, cmd.Flags().Set(name, value))
		}
	}
	return err
}
