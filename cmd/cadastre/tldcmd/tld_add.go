package tldcmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/shellword"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/registry/policy/document"
)

func newTLDAddCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var how tldApplication
	cmd := &cobra.Command{
		Use:   "add ZONE [KEY=VALUE...]",
		Short: "Add a second level, such as co.example, with its parent's rules",
		Long: `Creates a zone directly under one of your TLDs, with a copy of that TLD's policy and the settings that
you name, as for "cadastre tld set". It shows the differences and what it leaves out, and asks first.
The zone also gets the parent's loaded reserved names and its house registrar. In a level such as gov
or mil, staff review who gets a name, unless you set approval.needed_for. The copy follows a later
change of the parent's name servers, and other changes only with --second-levels.`,
		Example: "  cadastre tld add co.example\n  cadastre tld add org.example renew_price=6.00 direct.renew_price=12.10",
		Args:    cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			name, err := registry.ParseTypedName(strings.TrimPrefix(args[0], "."))
			if err != nil {
				return err
			}
			values, err := parseSettings(name, args[1:])
			if err != nil {
				return err
			}
			how.parent, err = readParent(cmd, a, flags, name)
			if err != nil {
				return err
			}
			return reviewAndApplyPolicy(cmd.Context(), a, flags, name, &how, func(current, _ *registry.TLD) (*registry.TLD, error) {
				if current != nil {
					return nil, fmt.Errorf("%s exists already; to change it: cadastre tld set %[1]s KEY=VALUE", name)
				}
				tld, leftOut, err := document.SecondLevel(how.parent.tld, name, nil)
				if err != nil {
					return nil, err
				}
				PrintLeftOut(a, name, slices.DeleteFunc(leftOut, func(key string) bool { return values[key] != "" }))
				policy.FillLeftOut(nil, tld)
				// The difference then shows the name and the given settings, and not what every copy changes.
				how.parent.Document, err = document.TOML(&registry.TLD{Name: name.Parent(), Policy: tld.Policy})
				if err != nil {
					return nil, err
				}
				tld, err = document.WithEntries(tld, values)
				if err == nil {
					PrintBuyers(a, tld)
				}
				return tld, err
			})
		},
	}
	how.addFlags(cmd)
	return cmd
}

func readParent(cmd *cobra.Command, a *cli.App, flags *cli.ConnFlags, name registry.DomainName) (parent CurrentPolicy, err error) {
	if name.Labels() < 2 {
		return parent, &cli.UsageError{Reason: fmt.Sprintf("%s is no second level: give its whole name, or start a TLD with \"cadastre tld model\"", name)}
	}
	err = flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) (err error) {
		parent, err = ReadCurrentPolicy(ctx, client, name.Parent())
		if err != nil || parent.tld == nil {
			return err
		}
		return printParentsLists(ctx, a, client, name)
	})
	if err == nil && parent.tld == nil {
		err = fmt.Errorf("there is no TLD %s to start from; see: cadastre tld list", name.Parent())
	}
	return parent, err
}

// PrintLeftOut names the parent's settings that a second level has not got.
func PrintLeftOut(a *cli.App, name registry.DomainName, keys []string) {
	if len(keys) > 0 {
		a.Printf("%s has the policy of %s, without %s.\n", name, name.Parent(), strings.Join(keys, ", "))
	}
}

// AddSecondLevel creates a zone below a TLD of the cluster, copies that TLD's loaded reserved names, and
// only then gives it to that TLD's house registrar. Each step has its own timeout.
func AddSecondLevel(ctx context.Context, a *cli.App, client *cli.Client, tld *registry.TLD, reason string) (*fsmpb.Result, error) {
	reading, cancel := context.WithTimeout(ctx, cli.AdminTimeout)
	defer cancel()
	list, err := client.ListRegistrars(reading, &clusterpb.ListRegistrarsRequest{})
	if err != nil {
		return nil, cli.UserError(err)
	}
	var houses []string
	for _, r := range list.GetRegistrars() {
		if r.GetHouse() && slices.Contains(r.GetTlds(), string(tld.Name.Parent())) {
			houses = append(houses, r.GetId())
		}
	}
	return createLevel(ctx, a, client, tld, houses, reason)
}

// createLevel is AddSecondLevel with the registrars that are to get the zone.
func createLevel(ctx context.Context, a *cli.App, client *cli.Client, tld *registry.TLD, houses []string, reason string) (*fsmpb.Result, error) {
	reading, cancel := context.WithTimeout(ctx, cli.AdminTimeout)
	defer cancel()
	reserved, err := readReservedClasses(reading, client, string(tld.Name.Parent()))
	if err != nil {
		return nil, err
	}
	remedy := func(registrar string) string {
		return fmt.Sprintf("cadastre registrar set %s --add-tld %s", shellword.Quote(registrar), tld.Name)
	}
	var steps []string // for a person to take if this command cannot
	if len(reserved) > 0 {
		steps = append(steps, fmt.Sprintf("cadastre reserved load --from-tld %s --tld %s", tld.Name.Parent(), tld.Name))
	}
	for _, house := range houses {
		steps = append(steps, remedy(house))
	}
	result, err := new(CurrentPolicy).replace(reading, client, tld, reason)
	if errors.Is(err, registry.CodeSecondPerson) && len(steps) > 0 {
		return nil, fmt.Errorf("%w; once %s exists, it needs: %s", err, tld.Name, strings.Join(steps, "; "))
	}
	if err != nil {
		return nil, err
	}
	var waiting cli.PendingProposals
	err = loadReserved(ctx, client, reservedTarget{tld: string(tld.Name)}, reserved, reason, &waiting)
	if err != nil {
		return nil, fmt.Errorf("%s was created, but lacks reserved names: %w; it needs: %s", tld.Name, err, strings.Join(steps, "; "))
	}
	if err := waiting.Err(); err != nil {
		return nil, fmt.Errorf("%s was created, but its reserved names wait: %w; after that, let registrars sell it: %s", tld.Name, err, remedy("ID"))
	}
	for _, house := range houses {
		update := &fsmpb.RegistrarUpdate{Id: house, AddTlds: []string{string(tld.Name)}}
		_, err := client.Commit(ctx, &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_RegistrarUpdate{RegistrarUpdate: update}})
		if err != nil {
			return nil, fmt.Errorf("%s was created, but the house registrar lacks it: %w; to add it: %s", tld.Name, err, remedy(house))
		}
		a.Printf("The house registrar %s has %s too.\n", house, tld.Name)
	}
	a.Printf("To let another registrar sell it: %s\n", remedy("ID"))
	return result, nil
}
