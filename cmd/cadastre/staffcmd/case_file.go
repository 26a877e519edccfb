package staffcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/admin/jsondoc"
	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/cmd/cadastre/objectcmd"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/rowfile"
)

// caseBatch is the number of names in one command.
const caseBatch = 500

// caseBatches returns the number of commands that carry count names.
func caseBatches(count int) int { return (count + caseBatch - 1) / caseBatch }

// NewCaseCommand returns the command "case".
func NewCaseCommand(a *cli.App) *cobra.Command {
	flags := &cli.ConnFlags{}
	cmd := &cobra.Command{
		Use:   "case",
		Short: "Handle abuse reports, disputes and court orders",
		Long: `A case locks, holds or redirects its names. The registrars' own settings are kept and apply again
when the case closes. If several cases cover a name, the actions of each last until that case
closes.`,
		Example: "  cadastre case open D2027-0001 --type udrp --name example.example --reason 'complaint received'\n  cadastre case act D2027-0001 lock --reason 'complaint received'",
	}
	flags.AddFlags(cmd)
	cmd.AddCommand(newCaseOpenCommand(a, flags), newCaseListCommand(a, flags), newCaseShowCommand(a, flags),
		newCaseActCommand(a, flags), newCaseReleaseCommand(a, flags), newCaseCloseCommand(a, flags))
	return cmd
}

func newCaseOpenCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var (
		open                 fsmpb.CaseOpen
		names                []string
		file, review, reason string
		dryRun               bool
	)
	cmd := &cobra.Command{
		Use:   "open ID --type TYPE --name NAME --reason TEXT",
		Short: "Open a case, or add names to an open one",
		Long: `Opens a case about domains. Give a few with --name, or a file with one on each line with -f. Names
that are not registered are reserved until the case closes. If the case is already open, the names
are added to it and --type is not needed. With --secret, registrars get no messages.`,
		Example: "  cadastre case open 4-O-17 --type court -f botnet.txt --review 2027-06-01 --secret --reason 'order of 3 March'",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			open.Id = args[0]
			if open.GetType() != "" && reason == "" {
				return &cli.UsageError{Reason: "--reason is missing"}
			}
			if review != "" {
				at, err := cli.ParseDay("review", review)
				if err != nil {
					return err
				}
				open.ReviewAtMs = at.UnixMilli()
			}
			if file != "" {
				listed, err := readCaseNames(a, file)
				if err != nil {
					return err
				}
				names = append(names, listed...)
			}
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				return openCase(ctx, a, client, &open, names, reason, dryRun)
			})
		},
	}
	f := cmd.Flags()
	f.StringVar(&open.Type, "type", "", "udrp, urs, dispute, court or abuse")
	f.StringSliceVar(&names, "name", nil, "domain that it is about (repeatable)")
	a.AddEncodingFlag(f)
	f.StringVarP(&file, "file", "f", "", "file with a domain on each line, or the CSV of \"cadastre domain list\"; - reads standard input")
	f.StringVar(&review, "review", "", "date by which the case should be reviewed")
	f.BoolVar(&open.Secret, "secret", false, "send registrars no messages")
	f.StringVar(&reason, "reason", "", "reason, which registrars see unless the case is secret")
	f.BoolVar(&dryRun, "dry-run", false, "only show what would happen to each name")
	return cmd
}

// readCaseNames reads names, one per line or from the column "name" of a CSV file. It does not
// validate them, so that the caller can report each invalid name separately.
func readCaseNames(a *cli.App, file string) (names []string, err error) {
	in, closeFile, err := a.OpenList(file)
	if err != nil {
		return nil, err
	}
	defer closeFile()
	rows, err := rowfile.NewReader(in, []rowfile.Column{{Name: "name", Others: []string{"domain", "domainname"}}})
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	for {
		row, line, err := rows.Next()
		if errors.Is(err, io.EOF) && len(names) == 0 {
			return nil, fmt.Errorf("%s has no names", file)
		}
		if errors.Is(err, io.EOF) {
			a.PrintNotes(rows.Notes(file))
			return names, nil
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		if row[0] == "" {
			return nil, fmt.Errorf("%s: line %d: the row has no name", file, line)
		}
		names = append(names, row[0])
	}
}

func openCase(ctx context.Context, a *cli.App, client *cli.Client, open *fsmpb.CaseOpen, names []string, reason string, dryRun bool) error {
	var results []jsondoc.LeftOut
	var fit []string
	for _, text := range names {
		name, err := cli.ParseName(text)
		if err != nil {
			results = append(results, jsondoc.LeftOut{Name: text, Message: err.Error()})
			continue
		}
		if !slices.Contains(fit, name) {
			fit = append(fit, name)
		}
	}
	var findings []string
	given := len(fit)
	if dryRun {
		var err error
		if fit, findings, err = previewWidening(ctx, client, open.GetId(), fit, reason); err != nil {
			return err
		}
	}
	added := len(fit)
	present := given - len(fit)
	var waiting cli.PendingProposals
	list := cli.ListSender{Client: client, Parts: caseBatches(len(fit)), Waiting: &waiting}
	send := list.Commit
	open.Check = dryRun
	if dryRun {
		send = client.TryOne
	}
	for first := true; first || len(fit) > 0; first = false {
		batch := min(len(fit), caseBatch)
		open.Names = fit[:batch]
		fit = fit[batch:]
		result, err := send(ctx, &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_CaseOpen{CaseOpen: open}})
		if err != nil && !waiting.Collect(err) {
			return err
		}
		for _, e := range result.GetErrors() {
			results = append(results, jsondoc.LeftOut{Name: e.GetValue(), Message: e.GetReason()})
			added = added - 1
		}
	}
	if err := waiting.Err(); err != nil {
		return err
	}
	lines := []string{fmt.Sprintf("The case %s is open; names added: %d.", open.GetId(), added)}
	if dryRun {
		lines[0] = fmt.Sprintf("%d names can go into the case %s; nothing was done.", added, open.GetId())
	}
	for _, r := range results {
		lines = append(lines, fmt.Sprintf("Left out %s: %s", r.Name, r.Message))
	}
	document := map[string]any{"case": open.GetId(), "added": added, "left_out": append([]jsondoc.LeftOut{}, results...)}
	if len(findings) > 0 {
		document["findings"] = findings
	}
	err := a.PrintResult(document, strings.Join(append(lines, findings...), "\n"))
	if err == nil && added+present == 0 && len(results) > 0 {
		err = fmt.Errorf("none of the names can go into the case %s", open.GetId())
	}
	return err
}

func newCaseListCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var all bool
	cmd := &cobra.Command{
		Use:     "list",
		Short:   "List the open cases, those due for review first",
		Long:    "Lists the open cases: first those whose day of review has come, then the others by that day. With --all also the closed ones.",
		Example: "  cadastre case list",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			response, err := cli.Call(cmd, flags, (*cli.Client).ListCases, &clusterpb.ListCasesRequest{})
			if err != nil {
				return err
			}
			cases := slices.DeleteFunc(response.GetCases(), func(c *clusterpb.CaseFile) bool { return !all && c.GetClosedAtMs() != 0 })
			slices.SortStableFunc(cases, func(x, y *clusterpb.CaseFile) int {
				never := func(ms int64) int64 { return cmp.Or(ms, int64(1)<<62) }
				return cmp.Or(cmp.Compare(x.GetClosedAtMs(), y.GetClosedAtMs()), cmp.Compare(never(x.GetReviewAtMs()), never(y.GetReviewAtMs())))
			})
			rows := [][]string{{"CASE", "TYPE", "REVIEW", "CLOSED", "NAMES", "DONE", "REASON"}}
			documents := []jsondoc.Case{}
			for _, c := range cases {
				d := jsondoc.CaseOf(c)
				documents = append(documents, d)
				rows = append(rows,
					[]string{d.ID, d.Type, strings.TrimSuffix(d.ReviewAt, "T00:00:00Z"), d.ClosedAt, fmt.Sprint(d.Names), strings.Join(d.Acts, ", "), d.Reason})
			}
			if len(documents) == 0 {
				return a.PrintList(documents, rows, "No case is open.")
			}
			return a.PrintList(documents, rows, a.FormatNameTable(rows))
		},
	}
	cmd.Flags().BoolVar(&all, "all", false, "also the closed ones")
	return cmd
}

// namesOfCase returns all names of a case with their current state.
func namesOfCase(ctx context.Context, client *cli.Client, id string) (names []*clusterpb.CaseName, err error) {
	for request := (&clusterpb.CaseNamesRequest{Id: id}); ; {
		page, err := client.CaseNames(ctx, request)
		if err != nil {
			return nil, cli.UserError(err)
		}
		names = append(names, page.GetNames()...)
		if !page.GetMore() {
			return names, nil
		}
		request.After = names[len(names)-1].GetName()
	}
}

// noteRemainingHosts prints the hosts that stay in the zone although the names are on hold.
func noteRemainingHosts(a *cli.App, names []*clusterpb.CaseName) {
	for _, n := range names {
		a.NoteRemainingHosts(n.GetName(), n.GetRemainingHosts())
	}
}

func newCaseShowCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	return a.WithSortFlag(&cobra.Command{
		Use:     "show ID",
		Short:   "Show the names in a case and their statuses",
		Long:    "Shows the names of a case with their registrars and statuses. A name without a registrar is reserved while the case is open.",
		Example: "  cadastre case show D2027-0001",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				names, err := namesOfCase(ctx, client, args[0])
				if err != nil {
					return err
				}
				noteRemainingHosts(a, names)
				cli.SortNames(a, names, (*clusterpb.CaseName).GetName)
				rows := [][]string{{"NAME", "SPONSOR", "IN THE ZONE", "STATUSES"}}
				documents := []map[string]any{}
				for _, n := range names {
					inZone := map[bool]string{true: "yes", false: "no"}[n.GetDelegated()]
					rows = append(rows, []string{n.GetName(), cmp.Or(n.GetSponsor(), "(nobody)"), inZone, strings.Join(n.GetStatuses(), " ")})
					documents = append(documents,
						map[string]any{"name": n.GetName(), "sponsor": n.GetSponsor(), "delegated": n.GetDelegated(), "statuses": append([]string{}, n.GetStatuses()...),
							"remaining_hosts": cli.NonNil(n.GetRemainingHosts())})
				}
				return a.PrintResult(documents, a.FormatNameTable(rows))
			})
		},
	})
}

func newCaseActCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var (
		servers, ds []string
		reason      string
		yes         bool
	)
	cmd := &cobra.Command{
		Use:   "act ID lock|hold|redirect|renew",
		Short: "Lock, hold, redirect or renew all names in a case",
		Long: `lock      nobody but the registry changes, deletes or transfers the names
hold      the names leave the zone
redirect  the names point to --ns, with --ds or without DS records; this overrides any hold
renew     the names get a further year, which their registrars pay, once in a case`,
		Example:   "  cadastre case act 4-O-17 redirect --ns ns1.sinkhole.org,ns2.sinkhole.org --reason 'order of 3 March'",
		Args:      cobra.ExactArgs(2),
		ValidArgs: []string{"lock", "hold", "redirect", "renew"},
		RunE: func(cmd *cobra.Command, args []string) error {
			act, err := caseAct(args[0], args[1], servers, ds)
			if err != nil {
				return err
			}
			if reason == "" {
				return &cli.UsageError{Reason: "--reason is missing: registrars are told why"}
			}
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				names, err := namesOfCase(ctx, client, act.GetId())
				if err != nil {
					return err
				}
				leave := 0
				skipped := []string{}
				for _, n := range names {
					if act.GetRenew() && n.GetSkipsRenewal() {
						skipped = append(skipped, n.GetName())
					}
					if act.GetHold() && n.GetDelegated() {
						leave++
					}
				}
				if leave > 0 && !yes {
					if err := a.Confirm(fmt.Sprintf("%s will leave the zone. Continue?", countedNames(leave))); err != nil {
						return err
					}
				}
				result, err := client.Commit(ctx, &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_CaseAct{CaseAct: act}})
				if err != nil {
					return err
				}
				if act.GetHold() {
					held, _ := namesOfCase(ctx, client, act.GetId()) // an error is ignored, since the note is only advice
					noteRemainingHosts(a, held)
				}
				return a.PrintResult(map[string]any{"case": act.GetId(), "names": len(names), "skipped": skipped, "leave_zone": leave, "raft_index": result.GetIndex()},
					caseActText(args[1], len(names), skipped, act.GetId()))
			})
		},
	}
	f := cmd.Flags()
	f.StringSliceVar(&servers, "ns", nil, "redirect: name servers, separated by commas")
	f.StringArrayVar(&ds, "ds", nil, "redirect: DS record as "+cli.DSFormat+" (repeatable)")
	f.StringVar(&reason, "reason", "", "reason, which registrars see unless the case is secret")
	f.BoolVar(&yes, "yes", false, "do not ask for confirmation")
	return cmd
}

func caseAct(id, what string, servers, ds []string) (*fsmpb.CaseAct, error) {
	act := &fsmpb.CaseAct{Id: id}
	if what != "redirect" && len(servers)+len(ds) > 0 {
		return nil, &cli.UsageError{Reason: "--ns and --ds go with redirect"}
	}
	var err error
	switch what {
	case "lock":
		act.Lock = true
	case "hold":
		act.Hold = true
	case "renew":
		act.Renew = true
	case "redirect":
		if act.Redirect, err = objectcmd.ParseNameServers(servers); err != nil {
			return nil, err
		}
		if len(act.GetRedirect().GetNames()) == 0 {
			return nil, &cli.UsageError{Reason: "--ns is missing: the servers to which the names point"}
		}
		signers, err := objectcmd.ParseDelegationSigners("", ds)
		if err != nil {
			return nil, err
		}
		act.Ds = signers.GetRecords()
	default:
		return nil, &cli.UsageError{Reason: fmt.Sprintf("%s: want lock, hold, redirect or renew", what)}
	}
	return act, nil
}

func newCaseCloseCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var reason string
	cmd := &cobra.Command{
		Use:     "close ID",
		Short:   "Close a case and lift its locks, hold and redirect",
		Long:    "Closes a case. Its names return to their registrars' settings. Other cases and changes made with \"cadastre domain\" stay in effect.",
		Example: "  cadastre case close D2027-0001 --reason 'complaint denied'",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if reason == "" {
				return &cli.UsageError{Reason: "--reason is missing: registrars are told why"}
			}
			command := &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_CaseClose{CaseClose: &fsmpb.CaseClose{Id: args[0]}}}
			return flags.CommitAndPrint(a, cmd, command, map[string]any{"case": args[0]}, fmt.Sprintf("Closed the case %s.", args[0]))
		},
	}
	cmd.Flags().StringVar(&reason, "reason", "", "reason, which registrars see unless the case is secret")
	return cmd
}

// caseActText returns the message that confirms an action of "cadastre case act".
func caseActText(action string, names int, skipped []string, id string) string {
	done := map[string]string{"lock": "locked", "hold": "put on hold", "redirect": "redirected", "renew": "renewed"}[action]
	text := fmt.Sprintf("%s %s (case %s).", countedNames(names-len(skipped)), done, id)
	if len(skipped) > 0 {
		text += "\nSkipped as unregistered, deleted, under review or at the longest term: " + strings.Join(skipped, ", ") +
			".\nTo renew one later, run: cadastre domain renew NAME --reason TEXT"
	}
	return text
}

func countedNames(n int) string {
	if n == 1 {
		return "1 name"
	}
	return fmt.Sprintf("%d names", n)
}
