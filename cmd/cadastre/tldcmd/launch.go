package tldcmd

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// NewLaunchCommand returns the command "launch".
func NewLaunchCommand(a *cli.App) *cobra.Command {
	flags := &cli.ConnFlags{}
	cmd := &cobra.Command{
		Use:   "launch",
		Short: "Decide the applications of a TLD's launch",
		Long: `During the launch of a TLD (RFC 8334) some phases take applications for names instead of
registrations: those with "applications = true" in the policy. Decide here which are valid and who gets
the names. Registrars get a message for each decision.`,
		Example: "  cadastre launch applications --tld example --status pendingValidation\n  cadastre launch allocate APPLICATION",
	}
	flags.AddFlags(cmd)
	cmd.AddCommand(newLaunchApplicationsCommand(a, flags))
	for _, verb := range launchVerbs {
		cmd.AddCommand(newLaunchDecideCommand(a, flags, verb))
	}
	return cmd
}

// ApplicationDocument is an application as operators see it.
type ApplicationDocument struct {
	ID           string   `json:"id"`
	Name         string   `json:"name"`
	Registrar    string   `json:"registrar"`
	Phase        string   `json:"phase"`
	Status       string   `json:"status"`
	StatusName   string   `json:"status_name"`
	AppliedAt    string   `json:"created_at"`
	StatusAt     string   `json:"status_at"`
	Registrant   string   `json:"registrant"`
	Years        uint32   `json:"period_years"`
	Reserved     string   `json:"reserved"`
	Codes        []string `json:"codes"`
	Marks        uint32   `json:"marks"`
	SignedMarkID string   `json:"signed_mark_id"`
	MarkName     string   `json:"mark_name"`
}

// marksText names a signed mark, and counts others.
func (d *ApplicationDocument) marksText() string {
	if d.SignedMarkID == "" {
		return cli.FormatNonZero(uint64(d.Marks))
	}
	return strings.TrimSpace("signed " + d.SignedMarkID + " " + cli.Printable(d.MarkName))
}

func newLaunchApplicationsCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	request := &clusterpb.ApplicationsRequest{}
	var status string
	cmd := &cobra.Command{
		Use:     "applications",
		Short:   "List the applications",
		Long:    "Lists applications: all, or those of a TLD, for a name or in a status. RESERVED is the price that is set aside for one.",
		Example: "  cadastre launch applications --name shop.example\n  cadastre launch applications --status pendingValidation --json",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if status != "" {
				wanted, err := parseApplicationStatus(status)
				if err != nil {
					return err
				}
				request.Status = uint32(wanted)
			}
			name, err := cli.ParseKey(request.Name)
			if err != nil {
				return err
			}
			request.Name = name
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				documents, err := readApplications(ctx, client, request)
				if err != nil {
					return err
				}
				cli.SortNames(a, documents, func(d ApplicationDocument) string { return d.Name })
				rows := [][]string{{"APPLICATION", "NAME", "REGISTRAR", "PHASE", "STATUS", "APPLIED", "YEARS", "RESERVED", "CODES", "MARKS"}}
				for _, d := range documents {
					rows = append(rows, []string{d.ID, d.Name, d.Registrar, d.Phase, strings.TrimSpace(d.Status + " " + d.StatusName), d.AppliedAt,
						fmt.Sprint(d.Years), d.Reserved, strings.Join(d.Codes, ","), d.marksText()})
				}
				return a.PrintList(documents, rows, a.FormatNameTable(rows))
			})
		},
	}
	cmd.Flags().StringVar(&request.Tld, "tld", "", "only those of the TLD")
	cmd.Flags().StringVar(&request.Name, "name", "", "only those for the name")
	cmd.Flags().StringVar(&status, "status", "", "only those in the status, such as pendingValidation")
	return a.WithSortFlag(cmd)
}

func parseApplicationStatus(s string) (registry.ApplicationStatus, error) {
	for status := registry.ApplicationPendingValidation; status <= registry.ApplicationCustom; status++ {
		if status.String() == s {
			return status, nil
		}
	}
	return 0, &cli.UsageError{Reason: fmt.Sprintf("--status %s: want pendingValidation, validated, invalid, pendingAllocation, allocated, rejected or custom", s)}
}

func readApplications(ctx context.Context, client *cli.Client, request *clusterpb.ApplicationsRequest) ([]ApplicationDocument, error) {
	stream, err := client.Applications(ctx, request)
	if err != nil {
		return nil, cli.UserError(err)
	}
	documents := []ApplicationDocument{}
	for {
		chunk, err := cli.NextChunk(stream)
		if err != nil {
			return nil, err
		}
		for _, p := range chunk.GetApplications() {
			documents = append(documents, ApplicationDocument{
				ID: p.GetId(), Name: p.GetName(), Registrar: p.GetRegistrar(), Phase: p.GetPhase(),
				Status: registry.ApplicationStatus(p.GetStatus()).String(), StatusName: p.GetStatusName(),
				AppliedAt: cli.FormatTime(p.GetCreatedAtMs()), StatusAt: cli.FormatTime(p.GetStatusAtMs()), Registrant: p.GetRegistrant(), Years: p.GetPeriodYears(),
				Reserved: registry.FormatAmount(p.GetPriceMinor(), p.GetCurrency()), Codes: append([]string{}, p.GetCodes()...), Marks: p.GetMarks(),
				SignedMarkID: p.GetSignedMarkId(), MarkName: p.GetMarkName(),
			})
		}
		if chunk.GetDone() {
			return documents, nil
		}
	}
}

// launchVerb moves applications to a status.
type launchVerb struct {
	use, short, long string
	status           registry.ApplicationStatus
}

var launchVerbs = []launchVerb{
	{"validate", "Accept the proof of applications", "Accepts the proof that came with applications. They can then be allocated.", registry.ApplicationValidated},
	{"invalidate", "Refuse the proof of applications", "Refuses the proof that came with applications, and gives the price back. This is final.", registry.ApplicationInvalid},
	{"pend", "Mark applications as waiting for allocation", "Marks applications as waiting until the registry allocates the names, such as after an auction.", registry.ApplicationPendingAllocation},
	{"hold", "Put applications into a status of your own", "Puts applications into a custom status with the name given by --as.", registry.ApplicationCustom},
	{"allocate", "Register the names that are applied for", "Registers the names of applications for their registrars, who pay now. Only one of several applications for a name can be allocated.", registry.ApplicationAllocated},
	{"reject", "Reject applications", "Rejects applications and gives the price back. This is final.", registry.ApplicationRejected},
}

func newLaunchDecideCommand(a *cli.App, flags *cli.ConnFlags, verb launchVerb) *cobra.Command {
	var reason, name string
	var reserved bool
	cmd := &cobra.Command{
		Use: verb.use + " APPLICATION…", Short: verb.short, Long: verb.long, Args: cobra.MinimumNArgs(1),
		Example: fmt.Sprintf("  cadastre launch %s AIFZ3WDKX5QQH2V4E-EXAMPLE --reason 'checked by hand'", verb.use),
		RunE: func(cmd *cobra.Command, ids []string) error {
			if verb.status == registry.ApplicationCustom && name == "" {
				return &cli.UsageError{Reason: "--as NAME is required"}
			}
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				commands := make([]*fsmpb.Command, len(ids))
				for i, id := range ids {
					commands[i] = &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_LaunchApplicationDecide{
						LaunchApplicationDecide: &fsmpb.LaunchApplicationDecide{ApplicationId: id, Status: uint32(verb.status), StatusName: name, OpensReserved: reserved},
					}}
				}
				if a.DryRun {
					return client.Try(ctx, commands...)
				}
				for i, id := range ids {
					result, err := client.Commit(ctx, commands[i])
					if err != nil {
						return fmt.Errorf("%s: %w", id, err)
					}
					document := map[string]any{"id": id, "status": verb.status.String(), "roid": result.GetRoid(), "raft_index": result.GetIndex()}
					if err := a.PrintResult(document, fmt.Sprintf("Application %s is %s.", id, verb.status)); err != nil {
						return err
					}
				}
				return nil
			})
		},
	}
	cmd.Flags().StringVar(&reason, "reason", "", "reason, which the registrar sees and the history records")
	if verb.status == registry.ApplicationAllocated {
		cmd.Flags().BoolVar(&reserved, "reserved", false, "also names whose labels were reserved since they were applied for")
	}
	if verb.status == registry.ApplicationCustom {
		cmd.Flags().StringVar(&name, "as", "", "name of the status")
	}
	return cmd
}
