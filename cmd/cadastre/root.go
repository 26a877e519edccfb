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

// Run executes one command line and returns the exit status.
func Run(ctx context.Context, args []string, stdin io.Reader, stdout, stderr io.Writer) int {
	a := &App{Stdin: stdin, Stdout: stdout, Stderr: stderr}
	return Execute(ctx, a, args)
}

func Execute(ctx context.Context, a *App, args []string) int {
	root := NewRoot(a)
	root.SetArgs(normalizeArgs(args))
	cmd, err := root.ExecuteContextC(ctx)
	if err == nil {
		return ExitOK
	}
	if silent, ok := errors.AsType[*ExitStatusError](err); ok {
		return silent.Status
	}
	_, wrongUsage := errors.AsType[*UsageError](err)
	a.Printf("cadastre: %s\n", OneLine(err))
	if errors.Is(err, registry.CodeSecondPerson) {
		return ExitPending
	}
	if wrongUsage || !a.Started {
		a.Printf("See: %s --help\n", cmd.CommandPath())
		return ExitUsage
	}
	return ExitError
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

func NewRoot(a *App) *cobra.Command {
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
	root.SetIn(a.Stdin)
	root.SetOut(a.Stdout)
	root.SetErr(a.Stderr)
	root.PersistentFlags().BoolVar(&a.JSON, "json", false, "print the result as JSON")
	root.AddCommand(
		NewSetupCommand(a), NewServerCommand(a), NewDevCommand(a), NewDemoCommand(a), NewEPPCommand(a),
		NewCACommand(a), NewClusterCommand(a), NewTLDCommand(a), NewPremiumCommand(a), NewReservedCommand(a), NewRegistrarCommand(a), NewTokenCommand(a), NewLaunchCommand(a), NewClockCommand(a),
		NewBackupCommand(a), NewRestoreCommand(a), NewNodeCommand(a), NewOverviewCommand(a), NewDoctorCommand(a), NewCheckCommand(a), NewAuditCommand(a),
	)
	root.AddCommand(NewConsoleCommand(a))
	root.AddCommand(NewObjectCommands(a)...)
	root.AddCommand(NewHistoryCommand(a), NewShowCommand(a), NewMaintenanceCommand(a), NewDisclosureCommand(a), NewOperatorCommand(a), NewPersonCommand(a), NewApprovalCommand(a), NewCaseCommand(a), NewFreezeCommand(a), NewNoteCommand(a), NewGossipCommand(a), NewKeyCommand(a), NewReportCommand(a))
	root.AddCommand(NewZoneCommand(a), NewEscrowCommand(a), NewImportCommand(a), newPackageFilesCommand(a))
	root.AddCommand(newVersionCommand(a))
	prepare(a, root)
	groupCommands(root)
	hideUnusedFlags(root)
	return root
}

// prepare makes every verb note that it was reached, and every group refuse what is not one
// of its verbs.
func prepare(a *App, cmd *cobra.Command) {
	for _, child := range cmd.Commands() {
		prepare(a, child)
	}
	if cmd.RunE == nil {
		cmd.Args = cobra.ArbitraryArgs
		cmd.RunE = func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 {
				return &UsageError{Reason: fmt.Sprintf("unknown command %q for %q", args[0], cmd.CommandPath())}
			}
			a.Printf("%s", cmd.UsageString())
			return &UsageError{Reason: fmt.Sprintf("%q needs a command", cmd.CommandPath())}
		}
		return
	}
	inner := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		a.Started = true
		return inner(cmd, args)
	}
}
