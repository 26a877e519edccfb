package tldcmd

import (
	"context"
	"fmt"
	"strings"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/registry/policy/document"
)

// secondLevel is a zone that a change of its parent leaves behind, unless --second-levels is given.
type secondLevel struct {
	document.LeftBehind
	current CurrentPolicy
}

// secondLevelDocument is a secondLevel in JSON.
type secondLevelDocument struct {
	TLD  registry.DomainName `json:"tld"`
	Keys []string            `json:"keys"`
	// Follows is set if the change covers this level too.
	Follows bool `json:"follows"`
}

// readSecondLevels returns the levels that a change leaves behind. old is nil for a new TLD.
func readSecondLevels(ctx context.Context, client *cli.Client, old, next *registry.TLD) (levels []secondLevel, err error) {
	if old == nil {
		return nil, nil
	}
	list, err := client.ListTLDs(ctx, &clusterpb.ListTLDsRequest{})
	if err != nil {
		return nil, cli.UserError(err)
	}
	var zones []*registry.TLD
	policies := map[registry.DomainName]CurrentPolicy{}
	for _, listed := range list.GetTlds() {
		name := registry.DomainName(listed.GetName())
		if !name.IsBelow(old.Name) {
			continue
		}
		current, err := ReadCurrentPolicy(ctx, client, name) // with its revision
		if err != nil {
			return nil, err
		}
		if current.tld != nil {
			policies[name] = current
			zones = append(zones, current.tld)
		}
	}
	for _, level := range document.LevelsLeftBehind(old, next, zones) {
		levels = append(levels, secondLevel{LeftBehind: level, current: policies[level.Present.Name]})
	}
	return levels, nil
}

// reviewSecondLevels says what becomes of the levels. If they are to follow, it refuses a change that does not fit one of them.
func (how *tldApplication) reviewSecondLevels(a *cli.App, levels []secondLevel) ([]secondLevelDocument, error) {
	documents := []secondLevelDocument{}
	for _, level := range levels {
		if own := level.OwnText(); own != "" && how.withSecondLevels {
			a.Printf("%s.\n", own)
		}
		if len(level.Keys) == 0 {
			continue
		}
		documents = append(documents, secondLevelDocument{TLD: level.Present.Name, Keys: level.Keys, Follows: how.withSecondLevels})
		switch {
		case !how.withSecondLevels:
			a.Printf("%s, and keeps it.\n", level)
		case level.Misfit != nil:
			return nil, fmt.Errorf("%s cannot follow, so nothing was changed: %w", level.Present.Name, level.Misfit)
		default:
			a.Printf("%s, and gets the new one.\n", level)
		}
	}
	switch {
	case len(documents) == 0, how.withSecondLevels:
	case how.yes && !how.dryRun:
		a.Printf("Change each of them with cadastre tld set or tld apply. Next time, --second-levels does that for you.\n")
	default:
		a.Printf("To change them too, run this command with --second-levels. That works only until the TLD has changed.\n")
	}
	return documents, nil
}

// changeSecondLevels changes one level after the other. Changes that take a second person are added to waiting.
func changeSecondLevels(ctx context.Context, client *cli.Client, levels []secondLevel, reason string, waiting *cli.PendingProposals) error {
	var failures []string
	for _, level := range levels {
		if len(level.Keys) == 0 {
			continue
		}
		policy.FillLeftOut(level.Present, level.Next)
		changing, cancel := context.WithTimeout(ctx, cli.AdminTimeout)
		_, err := level.current.replace(changing, client, level.Next, level.Reason(reason))
		cancel()
		if err != nil && !waiting.Collect(err) {
			failures = append(failures, fmt.Sprintf("%s (%v)", level.Present.Name, err))
		}
	}
	if len(failures) > 0 {
		return fmt.Errorf("these second levels keep their old values, and each needs a change of its own: %s", strings.Join(failures, "; "))
	}
	return nil
}

// PrintBuyers says who can buy names in a new second level.
func PrintBuyers(a *cli.App, level *registry.TLD) {
	p := &level.Policy
	who := "Anybody"
	if len(p.RegistrantCountries) > 0 || len(p.RegistrantKinds) > 0 {
		who = "Anybody who meets its rules for registrants"
	}
	where := "through its registrars"
	if p.PortalEnabled && p.PortalApplications {
		where = "on the site and through its registrars"
	}
	if p.Approval.Needs(registry.NeedCreate) {
		where += ", after a review by staff"
	}
	a.Printf("%s can buy names in %s, %s. To restrict that, set approval.needed_for or portal.applications.\n", who, level.Name, where)
}

// printLackingLists names the loaded lists of a TLD, which a new level does not get.
func printLackingLists(ctx context.Context, a *cli.App, client *cli.Client, level registry.DomainName) error {
	for _, kind := range []string{"reserved", "premium"} {
		page, err := client.ListLabels(ctx, &clusterpb.ListLabelsRequest{Tld: string(level.Parent()), Reserved: kind == "reserved"})
		if err != nil {
			return cli.UserError(err)
		}
		if len(page.GetNames()) > 0 {
			a.Printf("%s lacks the loaded list of %s names of %s. To give it one: cadastre %[2]s load -f FILE --tld %[1]s\n", level, kind, level.Parent())
		}
	}
	return nil
}
