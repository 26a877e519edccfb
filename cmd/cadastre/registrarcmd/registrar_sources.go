package registrarcmd

import (
	"context"
	"net/netip"
	"slices"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
)

// confirmOpenAccount warns if the update takes away the registrar's last network, which lets it log
// in from anywhere. On a terminal it asks first.
func confirmOpenAccount(ctx context.Context, a *cli.App, client *cli.Client, update *fsmpb.RegistrarUpdate) error {
	if len(update.GetRemoveSources()) == 0 || len(update.GetAddSources()) > 0 {
		return nil
	}
	list, err := client.ListRegistrars(ctx, &clusterpb.ListRegistrarsRequest{})
	if err != nil {
		return cli.UserError(err)
	}
	var removed []netip.Prefix
	for _, text := range update.GetRemoveSources() {
		network, err := core.ParseSource(text)
		if err != nil {
			return err
		}
		removed = append(removed, network)
	}
	stays := func(text string) bool {
		network, err := core.ParseSource(text)
		return err != nil || !slices.Contains(removed, network)
	}
	for _, r := range list.GetRegistrars() {
		if r.GetId() != update.GetId() || len(r.GetSources()) == 0 || slices.ContainsFunc(r.GetSources(), stays) {
			continue
		}
		a.Printf("warning: this removes the last network of %s, so it can then log in from any address. To shut it out, use --state disabled.\n", r.GetId())
		if a.IsInteractive() {
			return a.Confirm("Open the account to every address?")
		}
	}
	return nil
}
