package tldcmd

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/registry/policy/document"
)

// secondLevel is a zone that has the old value of a setting which changes in its parent.
type secondLevel struct {
	document.LeftBehind
	current CurrentPolicy
}

// follows reports whether the change reaches the level.
func (l secondLevel) follows() bool { return len(l.Taken) > 0 }

// secondLevelDocument has, in JSON, either the keys that a secondLevel takes over or those that it keeps.
type secondLevelDocument struct {
	TLD  registry.DomainName `json:"tld"`
	Keys []string            `json:"keys"`
	// Follows is set if the change covers these keys of the level too.
	Follows bool `json:"follows"`
}

// parentAmong returns the TLD directly above a name, or nil.
func parentAmong(list *clusterpb.ListTLDsResponse, name registry.DomainName) *registry.TLD {
	for _, listed := range list.GetTlds() {
		if listed.GetName() == string(name.Parent()) {
			return tldOfProto(listed)
		}
	}
	return nil
}

// readSecondLevels returns the levels that have an old value after a change. old is nil for a new TLD.
func (how *tldApplication) readSecondLevels(
	ctx context.Context, client *cli.Client, list *clusterpb.ListTLDsResponse, old, next *registry.TLD,
) (levels []secondLevel, err error) {
	if old == nil {
		return nil, nil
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
	reach := document.Reach{Vital: !how.withoutSecondLevels, Others: how.withSecondLevels}
	for _, level := range document.LevelsLeftBehind(old, next, zones, reach) {
		levels = append(levels, secondLevel{LeftBehind: level, current: policies[level.Present.Name]})
	}
	return levels, nil
}

// reviewSecondLevels says what becomes of the levels. If they are to follow, it refuses a change that does not fit one of them.
func (how *tldApplication) reviewSecondLevels(a *cli.App, levels []secondLevel) ([]secondLevelDocument, error) {
	documents := []secondLevelDocument{}
	isAnyKept := false
	for _, level := range levels {
		if own := level.OwnText(); own != "" && (how.withSecondLevels || slices.Contains(level.Own, "apex_servers")) {
			a.Printf("%s.\n", own)
		}
		if level.Misfit != nil {
			return nil, fmt.Errorf("%s cannot follow, so nothing was changed: %w; --without-second-levels leaves it as it is", level.Present.Name, level.Misfit)
		}
		if level.follows() {
			documents = append(documents, secondLevelDocument{TLD: level.Present.Name, Keys: level.Taken, Follows: true})
			a.Printf("%s, and gets the new one.\n", level.HasOld(level.Taken))
		}
		if len(level.Kept) > 0 {
			isAnyKept = true
			documents = append(documents, secondLevelDocument{TLD: level.Present.Name, Keys: level.Kept})
			a.Printf("%s, and keeps it.\n", level.HasOld(level.Kept))
		}
	}
	switch {
	case !isAnyKept, how.withoutSecondLevels:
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
		if !level.follows() {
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
		a.Printf("Staff review each order of a name in %s before it is granted.\n", level.Name)
		return
	}
	a.Printf("%s can buy names in %s, %s. To restrict that, set approval.needed_for or portal.applications.\n", who, level.Name, where)
}

// printParentsLists says what a new level gets of the loaded lists of its parent.
func printParentsLists(ctx context.Context, a *cli.App, client *cli.Client, level registry.DomainName) error {
	for _, isReserved := range []bool{true, false} {
		page, err := client.ListLabels(ctx, &clusterpb.ListLabelsRequest{Tld: string(level.Parent()), Reserved: isReserved})
		switch {
		case err != nil:
			return cli.UserError(err)
		case len(page.GetNames()) == 0:
		case isReserved:
			a.Printf("%s gets a copy of the loaded list of reserved names of %s.\n", level, level.Parent())
		default:
			a.Printf("%s lacks the loaded list of premium names of %s. To give it one: cadastre premium load -f FILE --tld %[1]s\n", level, level.Parent())
		}
	}
	return nil
}
