package escrowcmd

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/query/followed"
	"cadastre/registry"
)

// followFlags are the flags of "import follow" and "import finish".
type followFlags struct{ tld, reason string }

func (f *followFlags) register(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.tld, "tld", "", "the TLD")
	cmd.Flags().StringVar(&f.reason, "reason", "", "reason, recorded in the history")
}

func (f *followFlags) name() (string, error) {
	if f.tld == "" {
		return "", &cli.UsageError{Reason: "--tld NAME is required"}
	}
	return cli.ParseName(f.tld)
}

func newImportFollowCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var f followFlags
	cmd := &cobra.Command{
		Use:   "follow",
		Short: "Make an empty TLD follow another registry",
		Long: `Makes an empty TLD a copy of one that another registry still runs. Each import
then makes it equal to its source, deletions included, and reports where the policy here would have
decided otherwise. Registrars can log in and read, and their changes are refused. Nothing is renewed,
purged, charged, mailed, probed or deposited until "cadastre import finish".`,
		Example: "  cadastre import follow --tld example",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			name, err := f.name()
			if err != nil {
				return err
			}
			command := &fsmpb.Command{Reason: f.reason, Body: &fsmpb.Command_ImportFollow{ImportFollow: &fsmpb.ImportFollow{Tld: name}}}
			return flags.CommitAndPrint(a, cmd, command, map[string]any{"tld": name},
				fmt.Sprintf(".%s follows another registry. Import a full deposit, tables or a zone file next.", name))
		},
	}
	f.register(cmd)
	return cmd
}

func newImportFinishCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var f followFlags
	var yes bool
	cmd := &cobra.Command{
		Use:   "finish",
		Short: "Make a following TLD live for good",
		Long: `Ends following. Registrars can change their names, periods run, and no import deletes anything any
more. This cannot be undone, so stop the old registry and import its last changes first. Under the
approval rule "tld" a second person must approve, before any further import.`,
		Example: "  cadastre import finish --tld example --reason 'the migration'",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			name, err := f.name()
			if err != nil {
				return err
			}
			tld, err := cli.Call(cmd, flags, (*cli.Client).GetTLD, &clusterpb.GetTLDRequest{Name: name})
			state := tld.GetFollowing()
			if err == nil && state != nil && !yes {
				err = a.Confirm(finishQuestion(name, state))
			}
			if err != nil {
				return err
			}
			finish := &fsmpb.ImportFinish{Tld: name, Run: state.GetRun(), AsOfMs: state.GetAsOfMs(), Misfits: state.GetMisfits()}
			command := &fsmpb.Command{Reason: f.reason, Body: &fsmpb.Command_ImportFinish{ImportFinish: finish}}
			return flags.CommitAndPrint(a, cmd, command, map[string]any{"tld": name}, fmt.Sprintf(".%s is live.", name))
		},
	}
	f.register(cmd)
	cmd.Flags().BoolVar(&yes, "yes", false, "do not ask for confirmation")
	return cmd
}

func finishQuestion(name string, state *clusterpb.Following) string {
	if state.GetAsOfMs() == 0 {
		return fmt.Sprintf("No import into .%s has ended. Make it live for good?", name)
	}
	return fmt.Sprintf(".%s has the data of %s. What did not fit in the last import: %d. "+
		"Names past their dates will be renewed and charged, or run out, as its report says. Make it live for good?",
		name, cli.FormatTime(state.GetAsOfMs()), state.GetMisfits())
}

// followingDocument is a row of "import status --json".
type followingDocument struct {
	TLD          string    `json:"tld"`
	Since        time.Time `json:"since"`
	AsOf         time.Time `json:"as_of,omitzero"`
	Deposit      string    `json:"deposit,omitempty"`
	Misfits      uint64    `json:"misfits"`
	IsUnfinished bool      `json:"import_unfinished"`
}

func newImportStatusCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	return &cobra.Command{
		Use:     "status",
		Short:   "List the TLDs that follow another registry",
		Long:    "Lists the TLDs that follow another registry, with the time of their data and the last deposit that they took.",
		Example: "  cadastre import status",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			response, err := cli.Call(cmd, flags, (*cli.Client).ListTLDs, &clusterpb.ListTLDsRequest{})
			if err != nil {
				return err
			}
			documents := []followingDocument{}
			rows := [][]string{{"TLD", "FOLLOWS SINCE", "DATA OF", "DEPOSIT", "LAST IMPORT"}}
			for _, tld := range response.GetTlds() {
				f := followingOfProto(tld.GetFollowing())
				if f == nil {
					continue
				}
				last := fmt.Sprintf("%d did not fit", f.Misfits)
				if f.Run == 0 {
					last = "none"
				} else if !f.RunAsOf.IsZero() {
					last = "running or interrupted"
				}
				documents = append(documents, followingDocument{tld.GetName(), f.Since, f.AsOf, f.Deposit, f.Misfits, !f.RunAsOf.IsZero()})
				rows = append(rows,
					[]string{tld.GetName(), cli.FormatTime(f.Since.UnixMilli()), cli.FormatTime(tld.GetFollowing().GetAsOfMs()), cmp.Or(f.Deposit, "-"), last})
			}
			text := a.FormatNameTable(rows)
			if len(documents) == 0 {
				text = "No TLD follows another registry."
			}
			return a.PrintList(map[string]any{"following": documents}, rows, text)
		},
	}
}

func followingOfProto(f *clusterpb.Following) *registry.Following {
	if f == nil {
		return nil
	}
	at := func(ms int64) time.Time {
		if ms == 0 {
			return time.Time{}
		}
		return time.UnixMilli(ms).UTC()
	}
	return &registry.Following{
		Since: at(f.GetSinceMs()), Run: f.GetRun(), RunAsOf: at(f.GetRunAsOfMs()), AsOf: at(f.GetAsOfMs()), Deposit: f.GetDeposit(), Misfits: f.GetMisfits(),
		Resend: f.GetResend(), Transient: f.GetTransient(),
	}
}

// List implements migration.Follower.
func (o *objectImport) List(ctx context.Context, r *followed.Request) (*followed.Page, error) {
	ctx, cancel := context.WithTimeout(ctx, cli.AdminTimeout)
	defer cancel()
	page, err := o.client.ListFollowed(ctx, &clusterpb.ListFollowedRequest{
		Tld: string(r.TLD), List: string(r.List), After: r.After, AsOfMs: r.AsOf.UnixMilli(), Roid: string(r.ROID),
		ForZoneFile: r.ForZoneFile,
	})
	if err != nil {
		return nil, cli.UserError(err)
	}
	return &followed.Page{Items: page.GetItems(), Next: page.GetNext(), Names: page.GetNames()}, nil
}

// Record implements migration.Follower.
func (o *objectImport) Record(ctx context.Context, run *fsmpb.ImportRun) error {
	_, err := o.client.Commit(ctx, &fsmpb.Command{Reason: o.reason, Body: &fsmpb.Command_ImportRun{ImportRun: run}})
	return err
}

// Confirm implements migration.Follower.
func (o *objectImport) Confirm(question string) error {
	if o.yes {
		return nil
	}
	return o.app.Confirm(question)
}
