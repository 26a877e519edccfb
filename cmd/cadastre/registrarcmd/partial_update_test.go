package registrarcmd

import (
	"context"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"google.golang.org/grpc"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
)

func TestMaintenanceUpdateKeepsWhatItIsNotGiven(t *testing.T) {
	item := &fsmpb.MaintenanceItem{}
	for _, args := range [][]string{
		{"--reconnect", "--change-programs", "--description", "old", "--description-html", "<b>kept</b>"},
		{"--reconnect=false", "--description", "new"},
	} {
		cmd, spec := &cobra.Command{}, &maintenanceFlags{}
		spec.register(cmd)
		if err := cmd.ParseFlags(args); err != nil {
			t.Fatal(err)
		}
		if err := spec.apply(item, cmd.Flags().Changed); err != nil {
			t.Fatal(err)
		}
	}
	texts := item.GetDescriptions()
	if i := item.GetIntervention(); i.GetConnection() || !i.GetImplementation() || len(texts) != 2 || texts[0].GetText() != "new" || texts[1].GetText() != "<b>kept</b>" {
		t.Errorf("after the update: %v", item)
	}
}

// twoNetworks is a node with one registrar.
type twoNetworks struct{ clusterpb.AdminClient }

func (twoNetworks) ListRegistrars(context.Context, *clusterpb.ListRegistrarsRequest, ...grpc.CallOption) (*clusterpb.ListRegistrarsResponse, error) {
	return &clusterpb.ListRegistrarsResponse{Registrars: []*clusterpb.Registrar{{Id: "acme", Sources: []string{"192.0.2.0/24", "2001:db8::/48"}}}}, nil
}

func TestRemovingTheLastNetworkWarns(t *testing.T) {
	both := []string{"2001:DB8::/48", "192.0.2.0/24"}
	for update, warns := range map[*fsmpb.RegistrarUpdate]bool{
		{Id: "acme", RemoveSources: both}:                                          true,
		{Id: "acme", RemoveSources: both[:1]}:                                      false,
		{Id: "acme", RemoveSources: both, AddSources: []string{"198.51.100.0/24"}}: false,
	} {
		var said strings.Builder
		err := confirmOpenAccount(t.Context(), &cli.App{Stderr: &said}, &cli.Client{AdminClient: twoNetworks{}}, update)
		if err != nil || strings.Contains(said.String(), "from any address") != warns {
			t.Errorf("%v: %q, %v", update, said.String(), err)
		}
	}
}
