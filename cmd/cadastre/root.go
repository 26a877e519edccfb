package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/node"
	"cadastre/registry"
)

// run executes one command line and returns the exit status.
func run(ctx context.Context, args []string, stdin io.Reader, stdout, stderr io.Writer) int {
	a := &app{stdin: stdin, stdout: stdout, stderr: stderr}
	return a.run(ctx, args)
}

func (a *app) run(ctx context.Context, args []string) int {
	root := newRoot(a)
	root.SetArgs(normalizeArgs(args))
	cmd, err := root.ExecuteContextC(ctx)
	if err == nil {
		return exitOK
	}
	if silent, ok := errors.AsType[*exitStatusError](err); ok {
		return silent.status
	}
	_, wrongUsage := errors.AsType[*usageError](err)
	a.say("cadastre: %s\n", oneLine(err))
	if errors.Is(err, registry.CodeSecondPerson) {
		return exitWaits
	}
	if wrongUsage || !a.started {
		a.say("See: %s --help\n", cmd.CommandPath())
		return exitUsage
	}
	return exitError
}

// normalizeArgs admits the long options -config and -help with one dash.
func normalizeArgs(args []string) []string {
	out := make([]string, 0, len(args))
	for i, arg := range args {
		if arg == "--" {
			return append(out, args[i:]...)
		}
		if arg == "-config" || strings.HasPrefix(arg, "-config=") || arg == "-help" {
			arg = "-" + arg
		}
		out = append(out, arg)
	}
	return out
}

func newRoot(a *app) *cobra.Command {
	root := &cobra.Command{
		Use:   "cadastre",
		Short: "A domain registry replicated by Raft",
		Long: `Cadastre runs the registry of a top-level domain: EPP for registrars, authoritative DNS, WHOIS,
RDAP and a web console. Every node of a cluster holds the whole database.

Commands that talk to a cluster need its address and your certificate. They look for them in this order:

  1. The flags --addr, --ca, --cert and --key, or --dev DIR for a cluster of "cadastre dev".
  2. The variables CADASTRE_ADDR, CADASTRE_CA, CADASTRE_CERT and CADASTRE_KEY
     (for "cadastre epp": CADASTRE_EPP_ADDR and so on).
  3. The context that --context or CADASTRE_CONTEXT names, or the default context.

Contexts are in ~/.config/cadastre/contexts.toml, in /etc/cadastre/contexts.toml, or in the file that
CADASTRE_CONTEXTS names. The examples in this help assume a default context:

  default = "prod"
  [context.prod]
  addr = ["n1.nic.example:7947", "n2.nic.example:7947"]
  ca = "ca.crt"        # relative to this file
  cert = "alice.crt"
  key = "alice.key"`,
		Example: `  cadastre dev --dir /tmp/cadastre   # try a whole cluster on this machine
  cadastre setup --tld example       # start a real registry`,
		SilenceErrors: true,
		SilenceUsage:  true,
		Version:       node.BuildVersion(),
	}
	root.SetVersionTemplate(versionText() + "\n")
	root.SetIn(a.stdin)
	root.SetOut(a.stdout)
	root.SetErr(a.stderr)
	root.PersistentFlags().BoolVar(&a.json, "json", false, "print the result as JSON")
	root.AddCommand(
		newSetupCommand(a), newServerCommand(a), newDevCommand(a), newDemoCommand(a), newEPPCommand(a),
		newCACommand(a), newClusterCommand(a), newTLDCommand(a), newPremiumCommand(a), newReservedCommand(a), newRegistrarCommand(a), newTokenCommand(a), newLaunchCommand(a), newClockCommand(a),
		newBackupCommand(a), newRestoreCommand(a), newNodeCommand(a), newOverviewCommand(a), newDoctorCommand(a), newCheckCommand(a), newAuditCommand(a),
	)
	root.AddCommand(newConsoleCommand(a))
	root.AddCommand(newObjectCommands(a)...)
	root.AddCommand(newHistoryCommand(a), newShowCommand(a), newMaintenanceCommand(a), newDisclosureCommand(a), newOperatorCommand(a), newPersonCommand(a), newApprovalCommand(a), newCaseCommand(a), newFreezeCommand(a), newNoteCommand(a), newGossipCommand(a), newKeyCommand(a), newReportCommand(a))
	root.AddCommand(newZoneCommand(a), newEscrowCommand(a), newImportCommand(a), newPackageFilesCommand(a))
	root.AddCommand(newVersionCommand(a))
	prepare(a, root)
	groupCommands(root)
	hideUnusedFlags(root)
	return root
}

// prepare makes every verb note that it was reached, and every group refuse what is not one
// of its verbs.
func prepare(a *app, cmd *cobra.Command) {
	for _, child := range cmd.Commands() {
		prepare(a, child)
	}
	if cmd.RunE == nil {
		cmd.Args = cobra.ArbitraryArgs
		cmd.RunE = func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 {
				return &usageError{fmt.Sprintf("unknown command %q for %q", args[0], cmd.CommandPath())}
			}
			a.say("%s", cmd.UsageString())
			return &usageError{fmt.Sprintf("%q needs a command", cmd.CommandPath())}
		}
		return
	}
	inner := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		a.started = true
		return inner(cmd, args)
	}
}
