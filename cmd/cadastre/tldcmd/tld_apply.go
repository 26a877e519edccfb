package tldcmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/query/listing"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/registry/policy/document"
)

// tldApplication is how a policy is applied.
type tldApplication struct {
	file, reason          string
	yes, dryRun, isStrict bool
	// withSecondLevels takes all changes to the second levels, and withoutSecondLevels not even the vital ones.
	withSecondLevels, withoutSecondLevels bool
	// parent is set for a new second level that starts as a copy of it.
	parent CurrentPolicy
	// isNewLevel is set for any new second level.
	isNewLevel bool
	// kept describes the protections that hold although the file leaves them out.
	kept []string
}

func newTLDApplyCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var how tldApplication
	cmd := &cobra.Command{
		Use:   "apply -f FILE",
		Short: "Create a TLD or change its policy",
		Long: `Compares the file with the current policy, shows the difference and asks before it changes anything.
With "-f -" it reads standard input, which needs --yes. It lists prices that have no effect because
price_changes already override them. It warns about settings that are allowed but risky; with
--strict it refuses them. It also warns of a name server under a customer's name on another level.
If the rules on labels or registrants change, it counts the registered names that do not meet them.
Those names stay, and can be renewed. A second level that has the TLD's name servers, or its
recipients of deposits, follows their change. Other settings of which it has the old value change
only with --second-levels. A new second level gets its parent's loaded reserved names.

The file replaces the whole policy: a key that it leaves out gets its default. Only the prices,
auto_renew, the periods of deletion, sacrificial_domain, contacts_at_transfer, transfer_codes,
rdds.closed_searches, direct.enabled, [[escrow]] and the keys of [approval] keep their current values.
The file of a new TLD must state its four prices.`,
		Example: "  cadastre tld apply -f example.toml\n  cadastre tld apply -f example.toml --dry-run",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			switch {
			case how.file == "":
				return &cli.UsageError{Reason: "-f FILE is required"}
			case how.file == "-" && !how.yes && !how.dryRun:
				return &cli.UsageError{Reason: "-f - needs --yes, as the answer cannot come from standard input too"}
			}
			file, err := decodeTLDFile(a, how.file)
			if err != nil {
				return err
			}
			return reviewAndApplyPolicy(cmd.Context(), a, flags, file.TLD, &how, func(inForce, parent *registry.TLD) (*registry.TLD, error) {
				tld, err := file.Policy(inForce, parent)
				if err == nil {
					how.kept = file.DescribeKept(tld)
				}
				return tld, err
			})
		},
	}
	cmd.Flags().StringVarP(&how.file, "file", "f", "", "the policy file, TOML; - reads standard input")
	how.addFlags(cmd)
	how.addSecondLevelsFlag(cmd)
	return cmd
}

func (how *tldApplication) addSecondLevelsFlag(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&how.withSecondLevels, "second-levels", false, "also change the second levels that have the old value of a changed setting")
	cmd.Flags().BoolVar(&how.withoutSecondLevels, "without-second-levels", false, "do not change the name servers and deposits of the second levels either")
	cmd.MarkFlagsMutuallyExclusive("second-levels", "without-second-levels")
}

func (how *tldApplication) addFlags(cmd *cobra.Command) {
	f := cmd.Flags()
	f.BoolVar(&how.yes, "yes", false, "do not ask for confirmation")
	f.BoolVar(&how.dryRun, "dry-run", false, "only show the difference")
	f.BoolVar(&how.isStrict, "strict", false, "refuse a policy that has warnings")
	f.StringVar(&how.reason, "reason", "", "reason, recorded in the history")
}

// baseline returns the policy with which the next one is compared.
func (how *tldApplication) baseline(current *CurrentPolicy) *CurrentPolicy {
	if how.parent.tld != nil {
		return &how.parent
	}
	return current
}

// apply has a timeout for each zone that it changes.
func (how *tldApplication) apply(
	ctx context.Context, a *cli.App, client *cli.Client, current *CurrentPolicy, tld *registry.TLD, levels []secondLevel,
) (*fsmpb.Result, error) {
	if how.parent.tld != nil {
		return AddSecondLevel(ctx, a, client, tld, how.reason)
	}
	if how.isNewLevel {
		return createLevel(ctx, a, client, tld, nil, how.reason)
	}
	applying, cancel := context.WithTimeout(ctx, cli.AdminTimeout)
	defer cancel()
	result, err := current.replace(applying, client, tld, how.reason)
	var waiting cli.PendingProposals
	if !slices.ContainsFunc(levels, secondLevel.follows) || (err != nil && !waiting.Collect(err)) {
		return result, err
	}
	if err := changeSecondLevels(ctx, client, levels, how.reason, &waiting); err != nil {
		return nil, errors.Join(fmt.Errorf("the change of .%s is accepted, but %w", tld.Name, err), waiting.Err())
	}
	return result, waiting.Err()
}

// policyMaker makes a TLD's next policy of the one in force and of its parent's. Each is nil if there is none.
type policyMaker func(inForce, parent *registry.TLD) (*registry.TLD, error)

// reviewAndApplyPolicy applies the policy that next makes. It has one timeout
// for reading and one for applying. Counting names and the user's answer, which come between them, may take longer.
func reviewAndApplyPolicy(
	ctx context.Context, a *cli.App, flags *cli.ConnFlags, name registry.DomainName, how *tldApplication, next policyMaker,
) error {
	client, err := flags.Dial(ctx)
	if err != nil {
		return err
	}
	defer client.Close()
	reading, cancel := context.WithTimeout(ctx, cli.AdminTimeout)
	defer cancel()
	current, err := ReadCurrentPolicy(reading, client, name)
	if err != nil {
		return err
	}
	zones, err := client.ListTLDs(reading, &clusterpb.ListTLDsRequest{})
	if err != nil {
		return cli.UserError(err)
	}
	parent := parentAmong(zones, name)
	how.isNewLevel = current.tld == nil && parent != nil
	tld, err := next(current.tld, parent)
	if err != nil {
		return err
	}
	if err := requireIDNTables(reading, client, tld.Policy.IDNTables); err != nil {
		return err
	}
	if current.tld != nil && !policy.SameIDNTables(&current.tld.Policy, &tld.Policy) {
		if err := addListedPatterns(reading, client, tld); err != nil { // for the warnings
			return err
		}
	}
	warnings := current.complete(zones, tld)
	ofPolicy := len(warnings) // --strict judges the file, and not what customers have registered
	warnings = append(warnings, serverWarnings(reading, client, tld)...)
	for _, warning := range warnings {
		a.Printf("Warning: %s.\n", warning)
	}
	if how.isStrict && ofPolicy > 0 {
		return fmt.Errorf("the policy has %d warnings and --strict is given; nothing was changed", ofPolicy)
	}
	diff, err := how.baseline(&current).difference(tld)
	if err != nil {
		return err
	}
	if !a.JSON {
		if _, err := fmt.Fprint(a.Stdout, joinLines(diff)); err != nil {
			return err
		}
	}
	a.PrintNotes(how.kept)
	changed, err := changedPrices(reading, a, client, &tld.Policy)
	if err != nil {
		return err
	}
	levels, err := how.readSecondLevels(reading, client, zones, current.tld, tld)
	if err != nil {
		return err
	}
	listed, err := how.reviewSecondLevels(a, levels)
	if err != nil {
		return err
	}
	document := map[string]any{
		"tld": tld.Name, "difference": append([]string{}, diff...), "applied": false, "price_changes_in_force": changed, "warnings": append([]string{}, warnings...),
		"misfits": reportMisfits(ctx, a, client, current.tld, tld), "second_levels": listed, "kept": append([]string{}, how.kept...),
	}
	if len(diff) == 0 || how.dryRun {
		return a.PrintResult(document, fmt.Sprintf("%d lines differ; nothing was changed.", len(diff)))
	}
	if !how.yes {
		if err := a.Confirm(fmt.Sprintf("Apply this to .%s?", tld.Name)); err != nil {
			return err
		}
	}
	result, err := how.apply(ctx, a, client, &current, tld, levels)
	if err != nil {
		return err
	}
	document["applied"], document["raft_index"] = true, result.GetIndex()
	applied := "Applied to ." + string(tld.Name)
	for _, level := range listed {
		if level.Follows {
			applied += ", ." + string(level.TLD)
		}
	}
	return a.PrintResult(document, applied+".")
}

// reportMisfits says how many registered names do not meet the next policy. It returns nil if they
// could not be counted, which does not keep the policy from being applied.
func reportMisfits(ctx context.Context, a *cli.App, client *cli.Client, present, next *registry.TLD) []listing.Misfit {
	misfits := []listing.Misfit{}
	if present == nil || !listing.HasNewRules(&present.Policy, &next.Policy) {
		return misfits
	}
	answer, err := client.CountMisfits(ctx, &clusterpb.CountMisfitsRequest{Tld: string(next.Name), Policy: core.PolicyToProto(&next.Policy)})
	if err != nil {
		a.Printf("Warning: the names that do not meet the new rules could not be counted: %v.\n", cli.UserError(err))
		return nil
	}
	for _, m := range answer.GetMisfits() {
		misfit := listing.Misfit{Setting: m.GetSetting(), Names: m.GetNames(), Example: registry.DomainName(m.GetExample())}
		misfits = append(misfits, misfit)
		a.Printf("%s\n", misfit)
	}
	return misfits
}

// ReadTLDFile reads the policy document of a cluster's first TLD.
func ReadTLDFile(a *cli.App, path string) (*registry.TLD, error) {
	file, err := decodeTLDFile(a, path)
	if err != nil {
		return nil, err
	}
	return file.Policy(nil, nil)
}

// decodeTLDFile reads a policy document from a file, or from standard input if the path is "-".
func decodeTLDFile(a *cli.App, path string) (*document.File, error) {
	in, closeFile, err := a.OpenInput(path)
	if err != nil {
		return nil, fmt.Errorf("read the policy file: %w", err)
	}
	defer closeFile()
	return document.Decode(in, cli.InputName(path))
}

// CurrentPolicy is the policy of a TLD as operators see it, with what reports whether it is still
// the same.
type CurrentPolicy struct {
	Document string // "" for a TLD that is to be made
	tld      *registry.TLD
	revision *uint64
}

// TLD returns nil if the TLD does not exist.
func (p *CurrentPolicy) TLD() *registry.TLD { return p.tld }

// ReadCurrentPolicy asks for the policy of a TLD. It is empty if the TLD does not exist.
func ReadCurrentPolicy(ctx context.Context, client *cli.Client, name registry.DomainName) (CurrentPolicy, error) {
	current, err := client.GetTLD(ctx, &clusterpb.GetTLDRequest{Name: string(name)})
	if err != nil {
		if err = cli.UserError(err); errors.Is(err, registry.CodeObjectDoesNotExist) {
			err = nil
		}
		return CurrentPolicy{}, err
	}
	tld := tldOfProto(current)
	text, err := document.TOML(tld)
	return CurrentPolicy{Document: text, tld: tld, revision: current.Revision}, err
}

// complete makes tld the policy that is to follow p, and returns the warnings about it.
func (p *CurrentPolicy) complete(zones *clusterpb.ListTLDsResponse, tld *registry.TLD) []string {
	policy.FillLeftOut(p.tld, tld)
	warnings := policy.Warnings(tld)
	if p.tld != nil {
		return warnings
	}
	if parent := parentAmong(zones, tld.Name); parent != nil {
		warnings = append(warnings, policy.SecondLevelWarnings(parent, tld)...)
	}
	return append(warnings, policy.FitNewTLD(tld, zones.GetFeatureLevel())...)
}

// difference returns the lines by which the policy in force and the new one differ.
func (p *CurrentPolicy) difference(tld *registry.TLD) ([]string, error) {
	wanted, err := document.TOML(tld)
	if err != nil {
		return nil, err
	}
	return document.DiffLines(p.Document, wanted), nil
}

// replace puts the policy into force, unless another one has come in the place of p. Below the feature level at which
// the cluster itself compares them, a change in the same moment may go unnoticed.
func (p *CurrentPolicy) replace(ctx context.Context, client *cli.Client, tld *registry.TLD, reason string) (*fsmpb.Result, error) {
	if p.revision == nil {
		now, err := ReadCurrentPolicy(ctx, client, tld.Name)
		if err != nil {
			return nil, err
		}
		if now.Document != p.Document {
			return nil, fmt.Errorf("the policy of .%s was changed meanwhile; run the command again to see the difference", tld.Name)
		}
	}
	return putTLD(ctx, client, tld, p.revision, reason)
}

// ApplyTLD puts the policy into force, whatever holds now.
func ApplyTLD(ctx context.Context, client *cli.Client, tld *registry.TLD, reason string) (*fsmpb.Result, error) {
	return putTLD(ctx, client, tld, nil, reason)
}

func putTLD(ctx context.Context, client *cli.Client, tld *registry.TLD, revision *uint64, reason string) (*fsmpb.Result, error) {
	return client.Commit(ctx, &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_TldPut{TldPut: &fsmpb.TLDPut{
		Name: string(tld.Name), Roid: cli.RandomID(), Policy: core.PolicyToProto(&tld.Policy), ExpectedRevision: revision,
	}}})
}

// changedPrices returns the changes that hold by now in place of other prices of the policy, and tells of them.
func changedPrices(ctx context.Context, a *cli.App, client *cli.Client, p *registry.TLDPolicy) ([]document.PriceChange, error) {
	if len(p.PriceChanges) == 0 {
		return []document.PriceChange{}, nil
	}
	now, err := client.ClockGet(ctx, &clusterpb.ClockGetRequest{})
	if err != nil {
		return nil, cli.UserError(err)
	}
	changed := document.PriceChanges(policy.ChangesInForce(p, time.UnixMilli(now.GetTimeMs())), p.Currency)
	if a.JSON {
		return changed, nil
	}
	for i := range changed {
		c := &changed[i]
		if c.Class == "" {
			a.Printf("create_price, renew_price, transfer_price and restore_price are overridden by the price_changes from %s: %s, %s, %s and %s.\n",
				c.From, c.CreatePrice, c.RenewPrice, c.TransferPrice, c.RestorePrice)
		} else {
			a.Printf("For all premium names of the class %s the price_changes from %s hold: %s a year, %s to renew and %s to restore.\n",
				c.Class, c.From, c.CreatePrice, c.RenewPrice, c.RestorePrice)
		}
	}
	return changed, nil
}

func joinLines(lines []string) string {
	if len(lines) == 0 {
		return ""
	}
	return strings.Join(lines, "\n") + "\n"
}
