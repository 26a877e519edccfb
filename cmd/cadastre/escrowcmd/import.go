package escrowcmd

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/core"
	"cadastre/internal/pause"
	"cadastre/internal/textfile"
	"cadastre/registry"
	"cadastre/zone"
)

const (
	// importBatch is how many objects one call brings at most.
	importBatch = 500
	// importCalls is how many calls are under way.
	importCalls = 4
	// importPatience bounds the time in which calls fail one after another: an election and a restart take less.
	importPatience = 2 * time.Minute
	importRetry    = 500 * time.Millisecond
	// importSaveEvery is how often the state file follows.
	importSaveEvery = time.Second
	// maxSkippedShown bounds the skipped names on the screen; the report has all.
	maxSkippedShown = 10
)

// importOptions are the settings of an import.
type importOptions struct {
	registrar, registrant, tld, reason, state, report string
	period                                            uint32
	charged, premium, dryRun                          bool
	// level is the feature level of the cluster.
	level uint32
}

// NewImportCommand returns the command "import".
func NewImportCommand(a *cli.App) *cobra.Command {
	flags := &cli.ConnFlags{}
	cmd := &cobra.Command{
		Use:     "import",
		Short:   "Import registrations from another system",
		Long:    "Imports registrations from a zone file, from escrow deposits or from CSV files.",
		Example: "  cadastre import zone example.zone --registrar registrar-a",
	}
	flags.AddFlags(cmd)
	cmd.AddCommand(newImportZoneCommand(a, flags), newImportEscrowCommand(a, flags), newImportCSVCommand(a, flags))
	cmd.AddCommand(newImportFollowCommand(a, flags), newImportStatusCommand(a, flags), newImportFinishCommand(a, flags))
	return cmd
}

func newImportZoneCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	o := &importOptions{}
	cmd := &cobra.Command{
		Use:   "zone FILE",
		Short: "Import the delegations of a zone file as registrations",
		Long: `Registers every delegation of a zone file for one registrar: its name servers become
hosts, those inside the TLD with their addresses, and DS records are kept. The rules of
the TLD hold as for a create; what they refuse is skipped and reported with the reason.
Nothing is charged unless --charged is given, and nothing is charged twice. All names are
renewed at the usual prices, unless --premium is given.

The file may be any master file without $INCLUDE. If one record of a name cannot be taken, the name
is registered without it. Names that are missing or incomplete are reported, and the exit status is 1.
Correct the file and import it again: names that nothing else has changed take its name servers,
addresses and DS records. An import that was interrupted goes on where it was when you start it again.`,
		Example: "  cadastre import zone example.zone --registrar registrar-a --registrant c-100",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if o.registrar == "" {
				return &cli.UsageError{Reason: "--registrar ID is required"}
			}
			client, err := flags.Dial(cmd.Context())
			if err != nil {
				return err
			}
			defer client.Close()
			return importZone(cmd.Context(), a, client, args[0], o)
		},
	}
	f := cmd.Flags()
	f.StringVar(&o.registrar, "registrar", "", "the registrar that gets the registrations")
	f.StringVar(&o.registrant, "registrant", "", "a contact of that registrar; needed where the TLD requires a registrant")
	f.StringVar(&o.tld, "tld", "", "the TLD (default: the owner of the file's SOA)")
	f.Uint32Var(&o.period, "period", 1, "years from now until the registrations expire")
	f.BoolVar(&o.charged, "charged", false, "charge the registrar as for creates")
	f.BoolVar(&o.premium, "premium", false, "names on the list of premium names keep its prices, to which the registrar has agreed")
	f.BoolVar(&o.dryRun, "dry-run", false, "show what the file has and what would be left out of it, and change nothing; the names are not tried")
	f.StringVar(&o.reason, "reason", "import", "what the history gives as the reason")
	f.StringVar(&o.state, "state", "", "where progress is kept (default: FILE.import)")
	f.StringVar(&o.report, "report", "", "where skipped names are listed (default: FILE.skipped)")
	return cmd
}

// importState is the content of the state file: how far the import of a file is.
type importState struct {
	SHA256    string `json:"sha256"`
	Registrar string `json:"registrar"`
	Done      int    `json:"done"` // jobs, in their order
	Created   int    `json:"created"`
	Present   int    `json:"present"`
	Refused   int    `json:"refused"`
	// Incomplete and Noted are parts of names: those that are missed, and those that nobody misses.
	Incomplete int `json:"incomplete"`
	Noted      int `json:"noted"`
	// Corrected says that another version of the file was imported before.
	Corrected bool `json:"corrected"`
	// Target is what importTarget returned for the run.
	Target string `json:"target"`
}

// importTarget describes what the progress of an import depends on, beside its file and registrar.
// A TLD has another ROID in each registry, and each time that it is created.
func importTarget(tld *registry.TLD, o *importOptions, jobs int) string {
	return fmt.Sprintf("tld=%s jobs=%d registrant=%q period=%d charged=%t premium=%t", tld.ROID, jobs, o.registrant, o.period, o.charged, o.premium)
}

// resumed returns the state itself if it is that of an interrupted run with the same target, and otherwise a new one.
func (s *importState) resumed(target string, jobs int) *importState {
	if s.Target == target && s.Done < jobs {
		return s
	}
	hadFindings := s.Refused+s.Incomplete > 0 // what was in the way may have been outside the file
	return &importState{SHA256: s.SHA256, Registrar: s.Registrar, Target: target, Corrected: hadFindings || s.Corrected && s.Done < jobs}
}

// importZone imports a file.
func importZone(ctx context.Context, a *cli.App, client *cli.Client, path string, o *importOptions) error {
	o.state, o.report = cmp.Or(o.state, path+".import"), cmp.Or(o.report, path+".skipped")
	contents, sum, err := readZoneFile(path, registry.DomainName(o.tld))
	if err != nil {
		return err
	}
	tld, tlds, err := importedTLD(ctx, client, contents.TLD, o)
	if err != nil {
		return err
	}
	// A file of xx may delegate shop.co.xx itself. That name belongs to co.xx if that is a TLD here.
	if inner := slices.DeleteFunc(contents.Inner, func(name registry.DomainName) bool { return !slices.Contains(tlds, name) }); len(inner) > 0 {
		if contents, sum, err = readZoneFile(path, contents.TLD, inner...); err != nil {
			return err
		}
	}
	contents.MatchPolicy(&tld.Policy)
	plan := planImport(contents, tld, tlds, o.level)
	state, err := loadImportState(o.state, sum, o.registrar)
	if err != nil {
		return err
	}
	if o.dryRun {
		return previewZone(ctx, a, client, contents, plan, o)
	}
	state = state.resumed(importTarget(tld, o, len(plan.jobs)), len(plan.jobs))
	report, err := openReport(o.report, state.Done > 0)
	if err != nil {
		return err
	}
	r := &importRun{client: client, options: o, state: state, report: report, jobs: plan.jobs, bar: a.NewProgressBar()}
	if state.Done == 0 {
		r.begin(contents, plan)
	}
	r.advice, err = raiseSerial(ctx, client, contents, o.reason)
	if err == nil {
		err = r.run(ctx)
	}
	err = errors.Join(err, r.save(), report.close())
	r.bar.End()
	if err != nil {
		return err
	}
	summary := r.summary(contents)
	if err := a.PrintResult(summary, r.text(contents)); err != nil || summary.isWhole() {
		return err
	}
	return &cli.ExitStatusError{Status: cli.ExitError}
}

// previewZone prints what the file and the policy show without trying any name. It writes no file.
func previewZone(ctx context.Context, a *cli.App, client *cli.Client, c *zone.Contents, plan *importPlan, o *importOptions) error {
	ctx, cancel := context.WithTimeout(ctx, cli.AdminTimeout)
	defer cancel()
	listed, err := client.ListRegistrars(ctx, &clusterpb.ListRegistrarsRequest{})
	if err != nil {
		return cli.UserError(err)
	}
	if !slices.ContainsFunc(listed.GetRegistrars(), func(r *clusterpb.Registrar) bool { return r.GetId() == o.registrar }) {
		return fmt.Errorf("there is no registrar %q: see cadastre registrar list", o.registrar)
	}
	s := &ImportSummary{TLD: string(c.TLD), Records: c.Records, Delegations: len(c.Delegations), Incomplete: len(plan.omitted), NotImported: len(c.Skipped), DryRun: true}
	for _, skipped := range slices.Concat(c.Skipped, plan.omitted, plan.notes) {
		s.Findings = append(s.Findings, cli.Printable(fmt.Sprintf("line %d %s %s", skipped.Line, skipped.Name, skipped.Reason)))
	}
	head := fmt.Sprintf("The file of %s has %d delegations in %d records. %d would be incomplete; %d names in the file are not delegations.",
		s.TLD, s.Delegations, s.Records, s.Incomplete, s.NotImported)
	const tail = "The names were not tried, so the registry may still refuse some.\nThis was a dry run: nothing has changed."
	if err := a.PrintResult(s, strings.Join(slices.Concat([]string{head}, s.Findings, []string{tail}), "\n")); err != nil || s.isWhole() {
		return err
	}
	return &cli.ExitStatusError{Status: cli.ExitError}
}

// begin reports what the file has and the registry will not.
func (r *importRun) begin(c *zone.Contents, plan *importPlan) {
	r.state.Incomplete, r.state.Noted = 0, len(plan.notes)
	for _, s := range slices.Concat(c.Skipped, plan.notes) {
		r.skip(s.Line, string(s.Name), s.Reason)
	}
	for _, s := range plan.omitted {
		r.lack(s.Line, string(s.Name), s.Reason)
	}
}

// readZoneFile reads the delegations of a file and its digest.
func readZoneFile(path string, tld registry.DomainName, inner ...registry.DomainName) (*zone.Contents, string, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, "", fmt.Errorf("read the zone file: %w", err)
	}
	defer func() { _ = f.Close() }() // only read
	hash := sha256.New()
	for _, name := range inner { // with other zones there are other jobs, and an earlier import cannot be resumed
		hash.Write([]byte(name + "\n"))
	}
	contents, err := zone.ReadDelegations(textfile.Reader(io.TeeReader(f, hash)), tld, inner...)
	if err != nil {
		return nil, "", fmt.Errorf("%s: %w", path, err)
	}
	return contents, hex.EncodeToString(hash.Sum(nil)), nil
}

// importedTLD returns the TLD, which must be one of the registry, and all of them. It notes in
// the options what the cluster can do.
func importedTLD(ctx context.Context, client *cli.Client, tld registry.DomainName, o *importOptions) (*registry.TLD, servedTLDs, error) {
	ctx, cancel := context.WithTimeout(ctx, cli.AdminTimeout)
	defer cancel()
	response, err := client.ListTLDs(ctx, &clusterpb.ListTLDsRequest{})
	if err != nil {
		return nil, nil, cli.UserError(err)
	}
	o.level = response.GetFeatureLevel()
	var tlds servedTLDs
	for _, t := range response.GetTlds() {
		tlds = append(tlds, registry.DomainName(t.GetName()))
	}
	if !slices.Contains(tlds, tld) {
		return nil, nil, fmt.Errorf("the file is of .%s, which is no TLD of this registry", tld)
	}
	current, err := client.GetTLD(ctx, &clusterpb.GetTLDRequest{Name: string(tld)})
	if err != nil {
		return nil, nil, cli.UserError(err)
	}
	return &registry.TLD{Name: tld, ROID: registry.ROID(current.GetRoid()), Policy: core.PolicyFromProto(current.GetPolicy())}, tlds, nil
}

// loadImportState goes on with an earlier import of the same file, or begins with a corrected one, for the same registrar.
func loadImportState(path, sum, registrar string) (*importState, error) {
	fresh := &importState{SHA256: sum, Registrar: registrar}
	text, err := os.ReadFile(path)
	if errors.Is(err, os.ErrNotExist) {
		return fresh, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read the state of the import: %w", err)
	}
	var state importState
	if err := json.Unmarshal(text, &state); err != nil {
		return nil, fmt.Errorf("read the state of the import: %s is not one: %w", path, err)
	}
	if state.Registrar != registrar {
		return nil, fmt.Errorf("%s is the state of an import for another registrar; remove it, or name another with --state", path)
	}
	if state.SHA256 != sum {
		fresh.Corrected = true
		return fresh, nil
	}
	return &state, nil
}

// save writes the state file whole or not at all.
func (r *importRun) save() error {
	text, err := json.Marshal(r.state)
	if err != nil {
		return err
	}
	return cli.WriteAtomic(r.options.state, string(text)+"\n", 0o644)
}

// callImport makes one call, again while the cluster cannot answer.
func callImport(ctx context.Context, client *cli.Client, request *clusterpb.ZoneImportRequest) (*clusterpb.ZoneImportResponse, error) {
	began := time.Now()
	for {
		attempt, cancel := context.WithTimeout(ctx, 2*cli.AdminTimeout)
		response, err := client.ZoneImport(attempt, request)
		cancel()
		if err == nil && len(response.GetResults()) == len(request.GetCommands()) {
			return response, nil
		}
		if err == nil {
			return nil, errors.New("the node returned the wrong number of results")
		}
		code := status.Code(err)
		err = cli.UserError(err)
		refused, isRefusal := errors.AsType[*registry.Error](err)
		if code == codes.ResourceExhausted && !isRefusal { // gRPC's limit on a message; an overloaded node sends a refusal
			return nil, fmt.Errorf("import: a call or its answer is too large: %w", err)
		}
		passing := !isRefusal || refused.Code == registry.CodeUnavailable || refused.Code == registry.CodeOutcomeUnknown || refused.Code == registry.CodeOverloaded
		if !passing || ctx.Err() != nil || time.Since(began) > importPatience {
			return nil, fmt.Errorf("import: %w (start it again to go on)", err)
		}
		if err := pause.For(ctx, importRetry); err != nil {
			return nil, err
		}
	}
}
