package tldcmd

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/outbox/tmch"
	"cadastre/registry/policy"
)

// NewTMCHCommand returns the command "tmch".
func NewTMCHCommand(a *cli.App) *cobra.Command {
	flags := &cli.ConnFlags{}
	cmd := &cobra.Command{
		Use:   "tmch",
		Short: "Work with the Trademark Clearinghouse",
		Long: `The Trademark Clearinghouse (RFC 9361) issues the signed marks of a sunrise and the list of labels that
need a claims notice. It has to be told of the registrations that follow from both. A node with [tmch] in
its configuration fetches the lists and sends the reports.`,
		Example: "  cadastre tmch load --ca tmch.crt --crl tmch.crl\n  cadastre tmch status",
	}
	flags.AddFlags(cmd)
	cmd.AddCommand(newTMCHLoadCommand(a, flags), newTMCHStatusCommand(a, flags), newTMCHDecideCommand(a, flags, false), newTMCHDecideCommand(a, flags, true))
	return cmd
}

type tmchDocument struct {
	CA          string           `json:"ca"`
	CAExpiresAt string           `json:"ca_expires_at"`
	Lists       []tmchList       `json:"lists"`
	Reports     []tmchReportList `json:"reports"`
}

type tmchList struct {
	List       string `json:"list"`
	State      string `json:"state"`
	Needed     bool   `json:"needed"`
	Entries    uint64 `json:"entries"`
	CreatedAt  string `json:"created_at"`
	AgeSeconds int64  `json:"age_seconds"`
	LoadedAt   string `json:"loaded_at"`
	Signed     bool   `json:"signed"`
	Problem    string `json:"problem"`
}

type tmchReportList struct {
	TLD       string     `json:"tld"`
	Kind      string     `json:"kind"`
	Waiting   uint64     `json:"waiting"`
	InFile    uint64     `json:"in_file"`
	Rejected  uint64     `json:"rejected"`
	Accepted  uint64     `json:"accepted"`
	Dismissed uint64     `json:"dismissed"`
	DueAt     string     `json:"due_at"`
	Problem   string     `json:"problem"`
	Lines     []tmchLine `json:"lines"`
}

type tmchLine struct {
	Name         string `json:"name"`
	ROID         string `json:"roid"`
	Registrar    string `json:"registrar"`
	RegisteredAt string `json:"registered_at"`
	Result       string `json:"result"`
	Code         uint32 `json:"code"`
	Text         string `json:"text"`
}

func newTMCHStatusCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	return &cobra.Command{
		Use:   "status",
		Short: "Show the age of the lists and the state of the reports",
		Long: `Shows the CA, each list with its age, and for each TLD how many registrations wait to be reported, are in a
file whose log has not come, were rejected or were accepted. NEEDED marks the lists on which a running or near phase
depends. The first 100 rejected lines and the last 20 warnings of each kind of report follow.`,
		Example: "  cadastre tmch status\n  cadastre tmch status --json",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			status, err := cli.Call(cmd, flags, (*cli.Client).TmchStatus, &clusterpb.TmchStatusRequest{})
			if err != nil {
				return err
			}
			d := tmchDocumentOf(status)
			return a.PrintResult(d, d.text(a))
		},
	}
}

func tmchDocumentOf(status *clusterpb.TmchStatusResponse) *tmchDocument {
	d := &tmchDocument{Reports: []tmchReportList{}}
	if ca, err := tmch.ParseAuthority(status.GetAuthority()); err == nil {
		d.CA, d.CAExpiresAt = ca.Subject.CommonName, cli.FormatTime(ca.NotAfter.UnixMilli())
	}
	for _, l := range status.GetLists() {
		list := tmchList{
			List: l.GetList(), State: l.GetState(), Needed: l.GetNeeded(), Entries: l.GetEntries(), Signed: l.GetSigned(), Problem: l.GetProblem(),
			CreatedAt: cli.FormatTime(l.GetCreatedAtMs()), LoadedAt: cli.FormatTime(l.GetLoadedAtMs()),
		}
		if l.GetCreatedAtMs() != 0 {
			list.AgeSeconds = (status.GetNowMs() - l.GetCreatedAtMs()) / 1000
		}
		d.Lists = append(d.Lists, list)
	}
	for _, s := range status.GetReports() {
		report := tmchReportList{
			TLD: s.GetTld(), Kind: s.GetKind(), Problem: s.GetProblem(), Lines: []tmchLine{},
			Waiting: s.GetWaiting(), InFile: s.GetInFile(), Rejected: s.GetRejected(), Accepted: s.GetAccepted(), Dismissed: s.GetDismissed(),
		}
		if s.GetOldestAtMs() != 0 {
			report.DueAt = cli.FormatTime(s.GetOldestAtMs() + policy.LordnDeadline.Milliseconds())
		}
		for _, r := range s.GetResults() {
			line := tmchLine{
				Name: r.GetName(), ROID: r.GetRoid(), Registrar: r.GetRegistrar(),
				RegisteredAt: cli.FormatTime(r.GetRegisteredAtMs()), Result: "warning", Code: r.GetCode(), Text: r.GetText(),
			}
			if r.GetRejected() {
				line.Result = "rejected"
			}
			report.Lines = append(report.Lines, line)
		}
		d.Reports = append(d.Reports, report)
	}
	return d
}

func (d *tmchDocument) text(a *cli.App) string {
	parts := []string{"No CA is loaded, so signed marks are refused."}
	if d.CA != "" {
		parts[0] = fmt.Sprintf("CA: %s, valid until %s", cli.Printable(d.CA), d.CAExpiresAt)
	}
	yes := map[bool]string{true: "yes", false: "no"}
	lists := [][]string{{"LIST", "STATE", "NEEDED", "ENTRIES", "CREATED", "AGE", "SIGNED", "LAST DOWNLOAD"}}
	for _, l := range d.Lists {
		age := ""
		hours := l.AgeSeconds / int64(time.Hour.Seconds())
		if l.CreatedAt != "" {
			age = fmt.Sprintf("%dd %dh", hours/24, hours%24)
		}
		lists = append(lists, []string{l.List, l.State, yes[l.Needed], fmt.Sprint(l.Entries), l.CreatedAt, age, yes[l.Signed], l.Problem})
	}
	reports := [][]string{{"TLD", "REPORTS", "WAITING", "IN FILE", "REJECTED", "ACCEPTED", "DUE BY", "PROBLEM"}}
	lines := [][]string{{"NAME", "REGISTRAR", "REGISTERED", "RESULT", "CODE", "MEANING"}}
	for _, r := range d.Reports {
		reports = append(reports,
			[]string{r.TLD, r.Kind, fmt.Sprint(r.Waiting), fmt.Sprint(r.InFile), fmt.Sprint(r.Rejected), fmt.Sprint(r.Accepted), r.DueAt, r.Problem})
		for _, l := range r.Lines {
			lines = append(lines, []string{l.Name, l.Registrar, l.RegisteredAt, l.Result, cli.FormatNonZero(uint64(l.Code)), l.Text})
		}
	}
	for _, table := range [][][]string{lists, reports, lines} {
		if len(table) > 1 {
			parts = append(parts, strings.TrimRight(a.FormatNameTable(table), "\n"))
		}
	}
	return strings.Join(parts, "\n\n")
}

func newTMCHDecideCommand(a *cli.App, flags *cli.ConnFlags, dismisses bool) *cobra.Command {
	decision := &fsmpb.LordnDecide{Dismiss: dismisses}
	reason := ""
	done := "will be sent again"
	cmd := &cobra.Command{
		Use:   "resend --tld TLD [NAME…]",
		Short: "Report rejected registrations again",
		Long: "Puts the rejected lines of the names, or all of the TLD, into the next file. Remove the cause first: the lines get\n" +
			"their registrars' present IANA IDs.\n\nWith --stuck, it instead withdraws a file that is stuck, and puts all its lines into a new one.",
		Example: "  cadastre tmch resend --tld example\n  cadastre tmch resend --tld example --stuck claims",
	}
	if dismisses {
		cmd.Use = "dismiss --tld TLD [NAME…]"
		cmd.Short = "Give up reporting rejected registrations"
		done = "are given up"
		cmd.Long = "Forgets the rejected lines of the names, or all of the TLD. The clearinghouse never learns of these\nregistrations, so the holders of the marks are not told."
		cmd.Long += "\n\nWith --stuck, it instead forgets those lines of a file that is stuck. Its other lines go into a new file."
		cmd.Example = "  cadastre tmch dismiss --tld example shop.example --reason 'settled with the clearinghouse'"
	}
	cmd.RunE = func(cmd *cobra.Command, names []string) (err error) {
		if decision.GetTld() == "" || (dismisses && reason == "") {
			return &cli.UsageError{Reason: "--tld is required, and dismiss also needs --reason"}
		}
		if decision.Tld, err = cli.ParseName(decision.GetTld()); err != nil {
			return err
		}
		for _, text := range names {
			name, err := cli.ParseName(text)
			if err != nil {
				return err
			}
			decision.Names = append(decision.Names, name)
		}
		lines := "The rejected lines "
		if decision.GetFile() != "" {
			lines = "The file is withdrawn, and the lines "
		}
		return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
			for {
				result, err := client.Commit(ctx, &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_LordnDecide{LordnDecide: decision}})
				if err != nil {
					return err
				}
				if !result.GetMoreDue() {
					return a.PrintResult(map[string]any{"tld": decision.GetTld(), "raft_index": result.GetIndex()}, lines+done+".")
				}
			}
		})
	}
	cmd.Flags().StringVar(&decision.Tld, "tld", "", "the TLD whose reports were rejected")
	cmd.Flags().StringVar(&decision.File, "stuck", "", "the kind of report whose open file is stuck, as tmch status shows it, such as claims")
	cmd.Flags().StringVar(&reason, "reason", "", "reason, which the audit log records")
	return cmd
}
