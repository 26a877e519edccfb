package objectcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"cadastre/admin/jsondoc"
	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/privacy"
	"cadastre/internal/pause"
)

// erasurePoll is how often the command line asks whether an erasure has finished.
const erasurePoll = 200 * time.Millisecond

// erasedContact is a row of the answer to "contact erase".
type erasedContact struct {
	ID     string `json:"id"`
	ROID   string `json:"roid"`
	Erased string `json:"erased"` // a privacy.ErasureExtent
}

func newContactEraseCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var (
		reason string
		take   []string
		yes    bool
	)
	erase := &fsmpb.ContactErase{}
	cmd := &cobra.Command{
		Use:   "erase ID --reason TEXT",
		Short: "Erase the personal data of a contact for good",
		Long: `Deletes a contact that nothing uses, and removes its personal data from all its versions, from its
copies, and from the notes, reasons, reports and messages that quote it. Who changed what and when
remains. With --former the contact stays, and only the values that it no longer has are erased.

The command suggests the versions of the person whom ID describes now. With --take you choose the
versions of a contact yourself, where the oldest is 1, or add a contact that "cadastre search" has
found. A copy or an original that you give with --keep loses nothing, until you repeat the command
without it. With --former, ID loses all its former values, whoever's they were.

ID is the contact's id or its ROID. The command shows what it will do and asks first. An open case
about a name that uses or used the contact prevents it. The data leaves the files of all nodes
within a week. This cannot be undone, not even by restoring a backup.`,
		Example: "  cadastre contact erase sh8013 --reason 'request 2027-114'\n  cadastre contact erase sh8013 --former --reason 'request 2027-115' --yes",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if strings.TrimSpace(reason) == "" {
				return &cli.UsageError{Reason: "--reason is missing; the history keeps it"}
			}
			erase.Id = args[0]
			plan, err := cli.Call(cmd, flags, (*cli.Client).ErasurePlan, &clusterpb.ErasurePlanRequest{Erase: erase, Take: take, WithPeople: !yes})
			if err == nil && !yes {
				a.Printf("%s\n", erasurePlanText(plan))
				if lines := peopleAndMoney(plan); len(lines) > 0 && !a.DryRun { // a dry run prints these lines at its end
					a.Printf("%s\n", strings.Join(lines, "\n"))
				}
				err = a.Confirm("Erase this for good?")
			}
			if err != nil {
				return err
			}
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				result, err := client.Commit(ctx, &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_ContactErase{ContactErase: plan.GetCommand()}})
				if err != nil {
					return cli.WithFindings(err, peopleAndMoney(plan))
				}
				left, isDone := awaitErasures(ctx, client, plan)
				return printErasure(a, plan, result.GetIndex(), left, isDone)
			})
		},
	}
	cmd.Flags().StringVar(&reason, "reason", "", "reason, recorded in the history")
	cmd.Flags().BoolVar(&erase.Former, "former", false, "keep the contact, and erase only its former values")
	cmd.Flags().StringArrayVar(&erase.Keep, "keep", nil, "id or ROID of a copy or an original to leave as it is (repeatable)")
	cmd.Flags().StringArrayVar(&take, "take", nil, "id or ROID of a contact that is the person's, alone or with versions, as in jane-1:2-3 (repeatable)")
	cmd.Flags().BoolVar(&yes, "yes", false, "do not ask")
	return cmd
}

// peopleAndMoney returns lines that say which person each contact is, if the plan was asked for
// that, and what money is left in their accounts.
func peopleAndMoney(plan *clusterpb.ErasurePlanResponse) (lines []string) {
	for _, c := range plan.GetContacts() {
		if c.GetPerson() != "" {
			lines = append(lines, cli.Printable(c.GetId()+" is "+c.GetPerson()+"."))
		}
		if c.GetMoney() != "" && !slices.Contains(lines, c.GetMoney()) {
			lines = append(lines, c.GetMoney())
		}
	}
	return lines
}

func erasurePlanText(plan *clusterpb.ErasurePlanResponse) string {
	rows := [][]string{{"CONTACT", "ROID", "REGISTRAR", "ERASURE"}}
	for _, c := range plan.GetContacts() {
		rows = append(rows, []string{cli.Printable(c.GetId()), c.GetRoid(), c.GetSponsor(), c.GetSummary()})
	}
	text := cli.FormatTable(rows)
	if count := plan.GetUnrelatedQuotes(); count > 0 {
		text += fmt.Sprintf("\nNotes, reasons and cases about other objects that also lose this person's name, address or number: %d. \"cadastre contact export\" shows them until then.", count)
	}
	return text
}

// awaitErasures waits for the erasures of the plan, and reports whether they finished before ctx
// ended. left lists the places that still quote the data. The erasures continue either way.
func awaitErasures(ctx context.Context, client *cli.Client, plan *clusterpb.ErasurePlanResponse) (left []string, isDone bool) {
	for {
		listed, err := client.Erasures(ctx, &clusterpb.ErasuresRequest{After: plan.GetLastNumber()})
		if err == nil && !slices.ContainsFunc(listed.GetErasures(), func(r *clusterpb.ErasureRecord) bool { return r.GetDoneAtMs() == 0 }) {
			return leftByErasures(plan, listed.GetErasures()), true
		}
		if errors.Join(err, pause.For(ctx, erasurePoll)) != nil {
			return []string{}, false
		}
	}
}

// leftByErasures lists the places that still quote the data of the plan's contacts. It ignores
// erasures that somebody else has ordered meanwhile.
func leftByErasures(plan *clusterpb.ErasurePlanResponse, records []*clusterpb.ErasureRecord) []string {
	left := []string{}
	for _, r := range records {
		if slices.ContainsFunc(plan.GetContacts(), func(c *clusterpb.PlannedErasure) bool { return c.GetRoid() == r.GetErasure().GetRoid() }) {
			left = append(left, r.GetLeft()...)
		}
	}
	slices.Sort(left)
	return slices.Compact(left)
}

func printErasure(a *cli.App, plan *clusterpb.ErasurePlanResponse, index uint64, left []string, isDone bool) error {
	var contacts []erasedContact
	for _, c := range plan.GetContacts() {
		contacts = append(contacts, erasedContact{ID: c.GetId(), ROID: c.GetRoid(), Erased: c.GetExtent()})
	}
	text := "Erased. The data leaves the files of all nodes within a week."
	if len(left) > 0 {
		text = "Erased, except for what is quoted in: " + cli.Printable(strings.Join(left, ", ")) + ".\n" +
			"The texts of a case are erased when it closes, and those of a bank payment when it is assigned or dismissed. An invoice never changes.\n" +
			"The erased data leaves the files of all nodes within a week."
	}
	if !isDone {
		text = "The erasure has begun and continues by itself. To see when it is done: cadastre contact erasures"
	}
	for _, c := range plan.GetContacts() {
		if !strings.Contains(text, c.GetMoney()) {
			text = c.GetMoney() + "\n" + text
		}
	}
	document := map[string]any{"contacts": contacts, "unrelated_quotes": plan.GetUnrelatedQuotes(), "done": isDone, "left": left, "raft_index": index}
	return a.PrintResult(document, erasurePlanText(plan)+"\n"+text)
}

func newContactErasuresCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var dir string
	cmd := &cobra.Command{
		Use:   "erasures",
		Short: "List the erasures that staff has ordered",
		Long: `Lists each erasure of a contact, an abuse report, a request on the site, a note or a reason, with
who ordered it and when it was done. The list holds references, and none of the erased data.

With --save it is also written to a directory of backups, where "cadastre restore" finds it and
repeats the erasures that a backup does not have. Nodes that save backups do this by themselves.`,
		Example: "  cadastre contact erasures\n  cadastre contact erasures --save /mnt/backups",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				listed, err := client.Erasures(ctx, &clusterpb.ErasuresRequest{})
				if err != nil {
					return cli.UserError(err)
				}
				rows, table := erasureRows(listed.GetErasures())
				text := cli.FormatTable(table)
				if len(rows) == 0 {
					text = "Staff has not ordered any erasure."
				}
				document := map[string]any{"erasures": rows}
				if dir != "" {
					path, err := cli.SaveErasureList(ctx, client, dir)
					if err != nil {
						return cli.UserError(err)
					}
					document["saved"] = path
					text = text + "\nSaved the list as " + path + "."
				}
				return a.PrintList(document, table, text)
			})
		},
	}
	cmd.Flags().StringVar(&dir, "save", "", "directory of backups in which to save the list")
	return cmd
}

func erasureRows(records []*clusterpb.ErasureRecord) (rows []jsondoc.Erasure, table [][]string) {
	rows = []jsondoc.Erasure{}
	table = [][]string{{"NUMBER", "OF", "FIELDS", "BY", "ORDERED", "DONE", "LEFT IN"}}
	for _, r := range records {
		row := jsondoc.ErasureOf(r)
		rows = append(rows, row)
		about := cli.Printable(privacy.ErasureFromProto(r.GetErasure()).About())
		fields := strings.Join(row.Fields, ",")
		if row.SomeVersions {
			fields += " (some versions)"
		}
		left := cli.Printable(cmp.Or(strings.Join(row.Left, ", "), "-"))
		table = append(table, []string{strconv.FormatUint(row.Number, 10), about, fields, row.By, row.At, cmp.Or(row.DoneAt, "under way"), left})
	}
	return rows, table
}
