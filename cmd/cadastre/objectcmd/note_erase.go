package objectcmd

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/admin/jsondoc"
	"cadastre/admin/plans"
	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/privacy"
	"cadastre/registry"
)

func newNoteEraseCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var (
		reason string
		yes    bool
	)
	cmd := &cobra.Command{
		Use:   "erase NAME NUMBER|SVTRID --reason TEXT",
		Short: "Erase one note, or the reason of one change, for good",
		Long: `Replaces the text of a note or of a reason with [erased]. Who wrote it and when remains. Give the
number of the note or the svTRID of the change, as "cadastre history NAME" shows them. For the reason
of a plan, give the word plan and its number. The reason then also leaves the changes that the plan made.

The command shows the text and asks first. An open case about the name prevents it. This cannot be
undone, not even by restoring a backup.`,
		Example: "  cadastre note erase example.example 17 --reason 'request 2027-117'\n" +
			"  cadastre note erase example.example 2-1534-0 --reason 'request 2027-117'\n  cadastre note erase plan 9 --reason 'request 2027-117'",
		Args: cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			if strings.TrimSpace(reason) == "" {
				return &cli.UsageError{Reason: "--reason is missing; the history keeps it"}
			}
			var erase *fsmpb.TextErase
			var v *jsondoc.Version
			err := flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) (err error) {
				erase, v, err = findTextToErase(ctx, client, args[0], args[1])
				return err
			})
			if err == nil && !yes {
				a.Printf("%s wrote at %s: %s\n", cli.Printable(v.Actor), v.At, cli.Printable(v.Reason))
				err = a.Confirm("Erase this for good?")
			}
			if err != nil {
				return err
			}
			command := &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_TextErase{TextErase: erase}}
			return flags.CommitAndPrint(a, cmd, command, map[string]any{"name": v.Name}, "Erased. The text leaves the files of all nodes within a week.")
		},
	}
	cmd.Flags().StringVar(&reason, "reason", "", "reason, recorded in the history")
	cmd.Flags().BoolVar(&yes, "yes", false, "do not ask")
	return cmd
}

// findTextToErase returns the command that erases a text, with the text and its author. "plan 9" means a plan,
// unless an object that is called plan has a note with that number.
func findTextToErase(ctx context.Context, client *cli.Client, name, which string) (erase *fsmpb.TextErase, v *jsondoc.Version, err error) {
	versions, err := readHistory(ctx, client, &clusterpb.HistoryRequest{Name: name})
	if err == nil {
		erase, v, err = textToErase(versions, name, which)
	}
	number := registry.ParsePlanSubject(name + " " + which)
	if err == nil || number == 0 {
		return erase, v, err
	}
	p, err := plans.GetWithReason(ctx, client, number)
	if err != nil {
		return nil, nil, cli.UserError(err)
	}
	erase = privacy.PlanReasonErase(number)
	return erase, &jsondoc.Version{Name: erase.GetSubject(), Actor: p.GetAuthor(), At: cli.FormatTime(p.GetCreatedAtMs()), Reason: p.GetReason()}, nil
}

// textToErase finds a note by its number, or a version by its svTRID, in the history of a name.
func textToErase(versions []jsondoc.Version, name, which string) (*fsmpb.TextErase, *jsondoc.Version, error) {
	at := slices.IndexFunc(versions, func(v jsondoc.Version) bool {
		return (v.Note != 0 && strconv.FormatUint(v.Note, 10) == which) || (v.ROID != "" && v.SvTRID == which)
	})
	if at < 0 {
		return nil, nil, fmt.Errorf("%s is neither the number of a note about %s nor the svTRID of one of its changes; see: cadastre history %[2]s", which, name)
	}
	v := &versions[at]
	if v.Note != 0 {
		return &fsmpb.TextErase{Subject: v.Name, Note: v.Note}, v, nil
	}
	erase, err := privacy.ReasonErase(v.ROID, v.SvTRID)
	return erase, v, err
}
