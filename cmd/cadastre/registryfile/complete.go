package registryfile

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/billingcmd"
	"cadastre/cmd/cadastre/cli"
	"cadastre/cmd/cadastre/tldcmd"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/shellword"
	"cadastre/internal/tomlfile"
	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/registry/policy/document"
)

// Complete creates in a running cluster the parts of the file that the cluster lacks, and changes
// nothing that exists. It returns a line for each difference, which says how to apply it. Omitted
// keys are not compared.
func (f *File) Complete(ctx context.Context, a *cli.App, client *cli.Client) (differences []string, err error) {
	create := func(what string, command *fsmpb.Command) error {
		if _, err := client.Commit(ctx, command); err != nil {
			return fmt.Errorf("create %s: %w", what, err)
		}
		a.Printf("Created %s.\n", what)
		return nil
	}
	for _, part := range []func() ([]string, error){
		func() ([]string, error) { return f.completeTLD(ctx, client, create) },
		func() ([]string, error) { return f.completeSecondLevels(ctx, a, client) },
		func() ([]string, error) { return f.completeBilling(ctx, client, create) },
		func() ([]string, error) { return f.completeHouse(ctx, client, create) },
	} {
		found, err := part()
		if err != nil {
			return nil, err
		}
		differences = append(differences, found...)
	}
	return differences, nil
}

type createFunc func(what string, command *fsmpb.Command) error

func (f *File) completeTLD(ctx context.Context, client *cli.Client, create createFunc) ([]string, error) {
	current, err := tldcmd.ReadCurrentPolicy(ctx, client, f.TLD.Name)
	if err != nil {
		return nil, err
	}
	if current.TLD() == nil {
		served, err := client.TLDCurrencies(ctx)
		if err != nil {
			return nil, err
		}
		if len(served) > 0 { // a mistyped name must not become a TLD
			return nil, fmt.Errorf("the file is for the TLD %s, but the cluster has %s; nothing was changed. Correct the name, or add a TLD with \"cadastre tld apply\"",
				f.TLD.Name, strings.Join(slices.Sorted(maps.Keys(served)), ", "))
		}
		return nil, create("the TLD "+string(f.TLD.Name), tldCommand(f.TLD))
	}
	return f.policyDifferences(current.TLD()), nil
}

func (f *File) policyDifferences(current *registry.TLD) []string {
	return append(keyDifferences(f.TLD, f.settings.Table("tld"), current), f.nameServerDifferences(current)...)
}

// keyDifferences compares the keys that the file gives.
func keyDifferences(tld *registry.TLD, given tomlfile.Settings, current *registry.TLD) (differences []string) {
	inForce := document.Entries(current)
	for i, wanted := range document.Entries(tld) {
		switch {
		case given[wanted.Key] == nil || wanted.Value == inForce[i].Value:
		case wanted.IsNested:
			differences = append(differences,
				fmt.Sprintf("%s differs; to change it, edit the output of \"cadastre tld show %s\" and apply that", wanted.Key, current.Name))
		default:
			differences = append(differences, fmt.Sprintf("%s: %s in the file, %s in force; to apply it: cadastre tld set %s %s",
				wanted.Key, cmp.Or(wanted.Value, "empty"), cmp.Or(inForce[i].Value, "empty"), current.Name, shellword.Quote(wanted.Key+"="+wanted.Value)))
		}
	}
	return differences
}

func (f *File) completeBilling(ctx context.Context, client *cli.Client, create createFunc) ([]string, error) {
	if f.billing == nil {
		return nil, nil
	}
	current, err := billingcmd.ReadSettings(ctx, client)
	if errors.Is(err, registry.CodeObjectDoesNotExist) {
		command, err := f.billingCommand()
		if err != nil {
			return nil, err
		}
		return nil, create("the billing settings", command)
	}
	if err != nil {
		return nil, err
	}
	return f.billingDifferences(current)
}

// billingDifferences lists the billing settings in the file that differ from those in force. It
// compares the commands built from the settings, because there every value is in its stored form.
func (f *File) billingDifferences(current *invoice.BillingSettings) (differences []string, err error) {
	inForce, err := tomlfile.SettingsOf(current)
	if err != nil {
		return nil, err
	}
	commandOf := func(settings tomlfile.Settings) proto.Message {
		billing, err := f.decodeBilling(settings)
		if err != nil {
			return nil
		}
		if billing.Logo == nil {
			billing.Logo = current.Logo
		}
		command, _ := billing.Command() // a value that makes the settings invalid counts as different
		return command
	}
	given := f.settings.Table("billing")
	same := commandOf(inForce)
	for _, key := range given.Keys() {
		if proto.Equal(same, commandOf(inForce.With(tomlfile.Settings{key: given[key]}))) {
			continue
		}
		value := "something else"
		if inForce[key] != nil {
			value = tomlfile.Format(inForce[key])
		}
		differences = append(differences,
			fmt.Sprintf("billing.%s: %s in the file, %s in force; to change it, edit the output of \"cadastre billing settings\" and apply that with -f",
				key, tomlfile.Format(given[key]), value))
	}
	return differences, nil
}

func (f *File) completeHouse(ctx context.Context, client *cli.Client, create createFunc) ([]string, error) {
	if !f.hasHouse() {
		return nil, nil
	}
	list, err := client.ListRegistrars(ctx, &clusterpb.ListRegistrarsRequest{})
	if err != nil {
		return nil, cli.UserError(err)
	}
	var houses, served, differences []string
	for _, r := range list.GetRegistrars() {
		if r.GetHouse() {
			houses = append(houses, r.GetId())
			served = append(served, r.GetTlds()...)
		}
	}
	if len(houses) == 0 {
		return nil, create("the house registrar", f.houseCommand())
	}
	for _, tld := range f.TLDs() {
		if needsHouse(tld) && !slices.Contains(served, string(tld.Name)) {
			differences = append(differences, fmt.Sprintf("the house registrar %s lacks the TLD; to add it: cadastre registrar set %s --add-tld %s",
				strings.Join(houses, " or "), shellword.Quote(houses[0]), tld.Name))
		}
	}
	return differences, nil
}
