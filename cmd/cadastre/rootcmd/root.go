package rootcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"
	"google.golang.org/grpc/status"

	"cadastre/cmd/cadastre/billingcmd"
	"cadastre/cmd/cadastre/cli"
	"cadastre/cmd/cadastre/clustercmd"
	"cadastre/cmd/cadastre/devcmd"
	"cadastre/cmd/cadastre/eppcmd"
	"cadastre/cmd/cadastre/escrowcmd"
	"cadastre/cmd/cadastre/nodecmd"
	"cadastre/cmd/cadastre/objectcmd"
	"cadastre/cmd/cadastre/registrarcmd"
	"cadastre/cmd/cadastre/registryfile"
	"cadastre/cmd/cadastre/staffcmd"
	"cadastre/cmd/cadastre/tldcmd"
	"cadastre/cmd/cadastre/zonecmd"
	"cadastre/node"
	"cadastre/registry"
)

// Run executes one command line and returns the exit status.
func Run(ctx context.Context, args []string, stdin io.Reader, stdout, stderr io.Writer) int {
	a := &cli.App{Stdin: stdin, Stdout: stdout, Stderr: stderr}
	return Execute(ctx, a, args)
}

// Execute is Run for a caller that has made the App.
func Execute(ctx context.Context, a *cli.App, args []string) int {
	root := New(a)
	root.SetArgs(withUsualName(normalizeArgs(args)))
	cmd, err := root.ExecuteContextC(ctx)
	if err == nil {
		return cli.ExitOK
	}
	if silent, ok := errors.AsType[*cli.ExitStatusError](err); ok {
		return silent.Status
	}
	if _, isBare := err.(interface{ GRPCStatus() *status.Status }); isBare { // a wrapped one has words of its own
		err = cli.UserError(err)
	}
	_, wrongUsage := errors.AsType[*cli.UsageError](err)
	a.Printf("cadastre: %s\n", cli.OneLine(err))
	if errors.Is(err, registry.CodeSecondPerson) {
		return cli.ExitPending
	}
	if wrongUsage || !a.Started {
		a.Printf("See: %s --help\n", cmd.CommandPath())
		return cli.ExitUsage
	}
	return cli.ExitError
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

// New returns the root command with all its subcommands.
func New(a *cli.App) *cobra.Command {
	root := &cobra.Command{
		Use:   "cadastre",
		Short: "A domain registry replicated by Raft",
		Long: `Cadastre runs the registry of a top-level domain: EPP for registrars, authoritative DNS, WHOIS,
RDAP and a web console. Every node of a cluster holds the whole database.

Daily work:

  cadastre status                   what needs attention
  cadastre console login            open the web console
  cadastre search TEXT              find a name or a person
  cadastre domain show NAME         see a name; "domain why" says why it does not resolve
  cadastre portal list              see the applications that wait
  cadastre billing invoices         see the invoices
  cadastre tld set TLD KEY=VALUE    change a price or a rule`,
		Example: `  cadastre dev --dir /tmp/cadastre   # try a whole cluster on this machine
  cadastre init                      # describe a real registry in one file`,
		SilenceErrors: true,
		SilenceUsage:  true,
		Version:       node.BuildVersion(),
	}
	root.SetVersionTemplate(versionText() + "\n")
	root.SetIn(a.Stdin)
	root.SetOut(a.Stdout)
	root.SetErr(a.Stderr)
	root.PersistentFlags().BoolVar(&a.JSON, "json", false, "print the result as JSON")
	addCommands(a, root)
	offerDryRuns(a, root)
	offerCSV(a, root)
	prepare(a, root)
	noticeSecondFiles(a, root)
	groupCommands(root)
	hideUnusedFlags(root)
	root.SetFlagErrorFunc(blameCommandFirst)
	addConnectionHelp(root)
	return root
}

// addCommands lists the top-level commands. commandGroups has their headings in the help.
func addCommands(a *cli.App, root *cobra.Command) {
	root.AddCommand(
		staffcmd.NewEventsCommand(a), staffcmd.NewWebhookCommand(a), staffcmd.NewOutboxCommand(a),
		clustercmd.NewCACommand(a),
		clustercmd.NewClusterCommand(a),
		clustercmd.NewClockCommand(a),
		clustercmd.NewOverviewCommand(a),
		clustercmd.NewDoctorCommand(a),
		clustercmd.NewCheckCommand(a),
		clustercmd.NewExportCommand(a),
		clustercmd.NewRehearseCommand(a, ScriptCommands),
		clustercmd.NewOperatorCommand(a),
		clustercmd.NewGossipCommand(a),
		devcmd.NewDevCommand(a),
		devcmd.NewDemoCommand(a),
		eppcmd.NewEPPCommand(a),
		eppcmd.NewHouseCommand(a),
		escrowcmd.NewReportCommand(a),
		escrowcmd.NewEscrowCommand(a),
		escrowcmd.NewImportCommand(a),
		registryfile.NewInitCommand(a), nodecmd.NewSetupCommand(a),
		nodecmd.NewServerCommand(a),
		nodecmd.NewBackupCommand(a),
		nodecmd.NewRestoreCommand(a),
		nodecmd.NewPeriodsCommand(a),
		nodecmd.NewLostCommand(a),
		nodecmd.NewNodeCommand(a),
		objectcmd.NewHistoryCommand(a),
		objectcmd.NewSearchCommand(a),
		objectcmd.NewShowCommand(a),
		objectcmd.NewDisclosureCommand(a),
		objectcmd.NewRetentionCommand(a),
		objectcmd.NewFreezeCommand(a),
		objectcmd.NewUndoCommand(a), objectcmd.NewPlanCommand(a), objectcmd.NewSurgeCommand(a),
		objectcmd.NewNoteCommand(a),
		registrarcmd.NewRegistrarCommand(a),
		billingcmd.NewBillingCommand(a),
		registrarcmd.NewMaintenanceCommand(a),
		staffcmd.NewAuditCommand(a),
		staffcmd.NewConsoleCommand(a), staffcmd.NewAPICommand(a),
		staffcmd.NewPersonCommand(a), staffcmd.NewSecretCommand(a),
		staffcmd.NewApprovalCommand(a),
		staffcmd.NewCaseCommand(a),
		staffcmd.NewAbuseCommand(a),
		staffcmd.NewMailCommand(a),
		staffcmd.NewPortalCommand(a),
		tldcmd.NewTLDCommand(a),
		tldcmd.NewPremiumCommand(a),
		tldcmd.NewReservedCommand(a),
		tldcmd.NewTokenCommand(a),
		tldcmd.NewLaunchCommand(a),
		tldcmd.NewTMCHCommand(a),
		zonecmd.NewKeyCommand(a),
		zonecmd.NewZoneCommand(a),
		newPackageFilesCommand(a),
		newVersionCommand(a),
	)
	root.AddCommand(objectcmd.NewObjectCommands(a)...)
}

// prepare makes every verb note that it was reached, and every group refuse what is not one
// of its verbs.
func prepare(a *cli.App, cmd *cobra.Command) {
	for _, child := range cmd.Commands() {
		prepare(a, child)
	}
	if cmd.RunE == nil {
		cmd.Args = cobra.ArbitraryArgs
		cmd.RunE = func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 {
				return unknownCommand(cmd, args[0])
			}
			a.Printf("%s", cmd.UsageString())
			return &cli.UsageError{Reason: fmt.Sprintf("%q needs a command", cmd.CommandPath())}
		}
		return
	}
	inner := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if err := cmp.Or(encodeTLDs(cmd, args), readTypedFlags(cmd)); err != nil {
			return err
		}
		a.Started = true
		a.EndTypingAt(cmd.Context().Done())
		a.BeginStatus(cmd.CommandPath())
		defer a.EndStatus()
		return inner(cmd, args)
	}
}
