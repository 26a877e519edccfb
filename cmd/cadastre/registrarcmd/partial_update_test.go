package registrarcmd

import (
	"testing"

	"github.com/spf13/cobra"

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
