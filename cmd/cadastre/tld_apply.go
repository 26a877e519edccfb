package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/registry/policy/document"
)

// tldApplication is how a policy is applied.
type tldApplication struct {
	file, reason          string
	yes, dryRun, isStrict bool
}

func newTLDApplyCommand(a *app, flags *connFlags) *cobra.Command {
	var how tldApplication
	cmd := &cobra.Command{
		Use:   "apply -f FILE",
		Short: "Create a TLD or change its policy",
		Long: `Compares the file with the current policy, shows the difference and asks before it changes anything.
With "-f -" it reads standard input, which needs --yes. It lists prices that have no effect because
price_changes already override them. It warns about settings that are allowed but risky; with
--strict it refuses them.

The file replaces the whole policy: a key that it leaves out gets its default. Only
sacrificial_domain, contacts_at_transfer and [approval] keep their current values.`,
		Example: "  cadastre tld apply -f example.toml\n  cadastre tld apply -f example.toml --dry-run",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			switch {
			case how.file == "":
				return &usageError{"-f FILE is required"}
			case how.file == "-" && !how.yes && !how.dryRun:
				return &usageError{"-f - needs --yes, as the answer cannot come from standard input too"}
			}
			tld, err := a.readTLDFile(how.file)
			if err != nil {
				return err
			}
			return flags.withAdmin(cmd, func(ctx context.Context, client *admin) error { return a.applyPolicy(ctx, client, tld, &how) })
		},
	}
	f := cmd.Flags()
	f.StringVarP(&how.file, "file", "f", "", "the policy file, TOML")
	f.BoolVar(&how.yes, "yes", false, "do not ask for confirmation")
	f.BoolVar(&how.dryRun, "dry-run", false, "only show the difference")
	f.BoolVar(&how.isStrict, "strict", false, "refuse a policy that has warnings")
	f.StringVar(&how.reason, "reason", "", "reason, recorded in the history")
	return cmd
}

func (a *app) applyPolicy(ctx context.Context, client *admin, tld *registry.TLD, how *tldApplication) error {
	current, err := readPolicyInForce(ctx, client, tld.Name)
	if err != nil {
		return err
	}
	policy.FillLeftOut(current.tld, tld)
	warnings := policy.Warnings(tld)
	for _, warning := range warnings {
		a.say("Warning: %s.\n", warning)
	}
	if how.isStrict && len(warnings) > 0 {
		return fmt.Errorf("the policy has %d warnings and --strict is given; nothing was changed", len(warnings))
	}
	diff, err := current.difference(tld)
	if err != nil {
		return err
	}
	if !a.json {
		if _, err := fmt.Fprint(a.stdout, joinLines(diff)); err != nil {
			return err
		}
	}
	changed, err := a.changedPrices(ctx, client, &tld.Policy)
	if err != nil {
		return err
	}
	document := map[string]any{
		"tld": tld.Name, "difference": append([]string{}, diff...), "applied": false, "price_changes_in_force": changed, "warnings": append([]string{}, warnings...),
	}
	if len(diff) == 0 || how.dryRun {
		return a.result(document, fmt.Sprintf("%d lines differ; nothing was changed.", len(diff)))
	}
	if !how.yes {
		if err := a.confirm(fmt.Sprintf("Apply this to .%s?", tld.Name)); err != nil {
			return err
		}
	}
	result, err := current.replace(ctx, client, tld, how.reason)
	if err != nil {
		return err
	}
	document["applied"], document["raft_index"] = true, result.GetIndex()
	return a.result(document, fmt.Sprintf("Applied to .%s.", tld.Name))
}

func (a *app) readTLDFile(file string) (*registry.TLD, error) {
	if file == "-" {
		return document.Read(a.stdin, "standard input")
	}
	f, err := os.Open(file)
	if err != nil {
		return nil, fmt.Errorf("read the policy file: %w", err)
	}
	defer func() { _ = f.Close() }() // only read
	return document.Read(f, file)
}

// policyInForce is the policy of a TLD as operators see it, with what tells whether it is still the same.
type policyInForce struct {
	document string // "" for a TLD that is to be made
	tld      *registry.TLD
	revision *uint64
}

func readPolicyInForce(ctx context.Context, client *admin, name registry.DomainName) (policyInForce, error) {
	current, err := client.GetTLD(ctx, &clusterpb.GetTLDRequest{Name: string(name)})
	if err != nil {
		if err = plainError(err); errors.Is(err, registry.CodeObjectDoesNotExist) {
			err = nil
		}
		return policyInForce{}, err
	}
	tld := tldOfProto(current)
	text, err := document.TOML(tld)
	return policyInForce{document: text, tld: tld, revision: current.Revision}, err
}

// difference returns the lines by which the policy in force and the new one differ.
func (p *policyInForce) difference(tld *registry.TLD) ([]string, error) {
	wanted, err := document.TOML(tld)
	if err != nil {
		return nil, err
	}
	return document.DiffLines(p.document, wanted), nil
}

// replace puts the policy into force, unless another one has come in the place of p. Below the feature level at which
// the cluster itself compares them, a change in the same moment may go unnoticed.
func (p *policyInForce) replace(ctx context.Context, client *admin, tld *registry.TLD, reason string) (*fsmpb.Result, error) {
	if p.revision == nil {
		now, err := readPolicyInForce(ctx, client, tld.Name)
		if err != nil {
			return nil, err
		}
		if now.document != p.document {
			return nil, fmt.Errorf("the policy of .%s was changed meanwhile; run the command again to see the difference", tld.Name)
		}
	}
	return putTLD(ctx, client, tld, p.revision, reason)
}

// applyTLD puts the policy into force, whatever holds now.
func applyTLD(ctx context.Context, client *admin, tld *registry.TLD, reason string) (*fsmpb.Result, error) {
	return putTLD(ctx, client, tld, nil, reason)
}

func putTLD(ctx context.Context, client *admin, tld *registry.TLD, revision *uint64, reason string) (*fsmpb.Result, error) {
	return client.execute(ctx, &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_TldPut{TldPut: &fsmpb.TLDPut{
		Name: string(tld.Name), Roid: newROIDPart(), Policy: fsm.PolicyToProto(&tld.Policy), ExpectedRevision: revision,
	}}})
}

// changedPrices returns the changes that hold by now in place of other prices of the policy, and tells of them.
func (a *app) changedPrices(ctx context.Context, client *admin, p *registry.TLDPolicy) ([]document.PriceChange, error) {
	if len(p.PriceChanges) == 0 {
		return []document.PriceChange{}, nil
	}
	now, err := client.ClockGet(ctx, &clusterpb.ClockGetRequest{})
	if err != nil {
		return nil, plainError(err)
	}
	changed := document.PriceChanges(policy.ChangesInForce(p, time.UnixMilli(now.GetTimeMs())))
	if a.json {
		return changed, nil
	}
	for i := range changed {
		c := &changed[i]
		if c.Class == "" {
			a.say("create_price, renew_price, transfer_price and restore_price are overridden by the price_changes from %s: %s, %s, %s and %s.\n",
				c.From, c.CreatePrice, c.RenewPrice, c.TransferPrice, c.RestorePrice)
		} else {
			a.say("For all premium names of the class %s the price_changes from %s hold: %s a year, %s to renew and %s to restore.\n",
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
