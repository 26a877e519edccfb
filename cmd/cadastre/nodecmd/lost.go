package nodecmd

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/node"
	"cadastre/query/holds"
)

// NewLostCommand returns the command "lost".
func NewLostCommand(a *cli.App) *cobra.Command {
	flags := &cli.ConnFlags{}
	cmd := &cobra.Command{
		Use:   "lost",
		Short: "Decide about the registrars and sales of the time that a restore has dropped",
		Long: `A restore with --before, or with an older --copy, compares that copy with the newest one. A registrar
whose access differs cannot log in until you admit it. A name that was sold in between is kept until
its registrar registers it again, or you release it.`,
		Example: "  cadastre lost list\n  cadastre lost admit registrar-a --reason 'it has a new password'",
	}
	flags.AddFlags(cmd)
	cmd.AddCommand(newLostListCommand(a, flags), newLostAdmitCommand(a, flags), newLostReleaseCommand(a, flags))
	return cmd
}

func newLostListCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	request := &clusterpb.LostTimeRequest{}
	cmd := &cobra.Command{
		Use:     "list",
		Short:   "List the registrars that are shut out, and the names that are kept",
		Long:    "Shows what has changed about each registrar's access. A name leaves the list when it is registered again.",
		Example: "  cadastre lost list --registrar registrar-a",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			response, err := cli.Call(cmd, flags, (*cli.Client).LostTime, request)
			if err != nil {
				return err
			}
			var lost holds.LostTime
			if err := json.Unmarshal(response.GetJson(), &lost); err != nil {
				return fmt.Errorf("read the node's answer: %w", err)
			}
			text := formatLostTime(a, &lost, len(lost.Sales))
			if text == "" {
				text = "No registrar is shut out by a restore, and no name is kept.\n"
			}
			return a.PrintResult(lost, text)
		},
	}
	cmd.Flags().StringVar(&request.Registrar, "registrar", "", "list only this registrar and its names")
	return cmd
}

func newLostAdmitCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var reason string
	cmd := &cobra.Command{
		Use:   "admit REGISTRAR --reason TEXT",
		Short: "Let a registrar log in again",
		Long: `Ends the hold on a registrar's access. The registrar then has the state, password, certificates, networks and
people of the restored copy. So first repeat what had changed, with "cadastre registrar set" and "cadastre person".
The hold has ended its API tokens and invitations, so its people need new ones.`,
		Example: "  cadastre registrar set registrar-a --password-file password\n  cadastre lost admit registrar-a --reason 'it has a new password'",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			text := args[0] + " is no longer held. It has the access that \"cadastre registrar show " + args[0] + "\" shows."
			return releaseLostTime(a, flags, cmd, &fsmpb.LostTimeRelease{AdmittedRegistrar: args[0]}, reason, text)
		},
	}
	cmd.Flags().StringVar(&reason, "reason", "", "reason, recorded in the history")
	return cmd
}

func newLostReleaseCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var reason, registrar string
	cmd := &cobra.Command{
		Use:     "release NAME|--registrar ID --reason TEXT",
		Short:   "Let anybody register a kept name, or all kept names of one registrar",
		Long:    "Use it for names that their registrar does not want again, and for those that an intruder has registered.",
		Example: "  cadastre lost release shop.example --reason 'not wanted'\n  cadastre lost release --registrar registrar-a --reason 'sold by the intruder'",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if (len(args) == 0) == (registrar == "") {
				return &cli.UsageError{Reason: "give either a name or --registrar"}
			}
			if registrar != "" {
				return releaseLostTime(a, flags, cmd, &fsmpb.LostTimeRelease{NamesOfRegistrar: registrar}, reason, "No name is kept for "+registrar+" any more.")
			}
			name, err := cli.ParseName(args[0])
			if err != nil {
				return err
			}
			return releaseLostTime(a, flags, cmd, &fsmpb.LostTimeRelease{Name: name}, reason, name+" is no longer kept.")
		},
	}
	cmd.Flags().StringVar(&registrar, "registrar", "", "release all names that are kept for this registrar")
	cmd.Flags().StringVar(&reason, "reason", "", "reason, recorded in the history")
	return cmd
}

func releaseLostTime(a *cli.App, flags *cli.ConnFlags, cmd *cobra.Command, release *fsmpb.LostTimeRelease, reason, done string) error {
	if reason == "" {
		return &cli.UsageError{Reason: "--reason is missing; the history keeps it"}
	}
	command := &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_LostTimeRelease{LostTimeRelease: release}}
	return flags.CommitAndPrint(a, cmd, command, map[string]any{"released": true}, done)
}

// formatLostTime lists the registrars and up to mostNames names. It returns "" if there are none.
func formatLostTime(a *cli.App, lost *holds.LostTime, mostNames int) (text string) {
	if len(lost.Registrars) > 0 {
		rows := [][]string{{"REGISTRAR", "IN THE LOST TIME"}}
		for _, r := range lost.Registrars {
			rows = append(rows, []string{r.Registrar, strings.Join(r.DescribeChanges(), " ")})
		}
		text += "These registrars cannot log in. Give each the right access, and then run: " + holds.Named(holds.Registrars).Command + "\n" +
			cli.FormatTable(rows)
	}
	if len(lost.Sales) > 0 {
		rows := [][]string{{"NAME", "KEPT FOR"}}
		for _, sale := range lost.Sales[:min(len(lost.Sales), mostNames)] {
			rows = append(rows, []string{sale.Name, sale.Registrar})
		}
		text += fmt.Sprintf("Names that were sold in the lost time, and are kept for their registrars: %d. To free one, run: %s\n",
			len(lost.Sales), holds.Named(holds.Sales).Command) + a.FormatNameTable(rows)
	}
	return text
}

// describeLostTime tells the operator what a restore has learnt from the newest copy.
func describeLostTime(a *cli.App, r *node.RecoveryReport) string {
	text := formatLostTime(a, r.LostTime, namesAfterRestore)
	if len(r.LostTime.Sales) > namesAfterRestore {
		text += "For all names: cadastre lost list\n"
	}
	if r.SalesUnknown != nil {
		text += fmt.Sprintf("Not all that happened in the lost time is known, because %s. So all registrations wait for manual review "+
			"while periods are held. Repeat the changes of registrars' access yourself.\n", cli.Printable(r.SalesUnknown.Error()))
	}
	return text
}
