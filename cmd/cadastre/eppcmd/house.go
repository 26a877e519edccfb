package eppcmd

import (
	"context"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/epp/eppclient"
	"cadastre/fsm/fsmpb"
)

// houseFlags are the flags with which staff connect to the cluster and give orders for the house
// registrar, the registrar that the registry runs itself.
type houseFlags struct {
	cli.ConnFlags
	reason       string
	isCorrection bool
}

// NewHouseCommand returns the command "house", which has the orders of "epp" for staff.
func NewHouseCommand(a *cli.App) *cobra.Command {
	flags := &eppFlags{house: &houseFlags{}}
	cmd := &cobra.Command{
		Use:   "house",
		Short: "Register and manage the names of the registry's own registrar",
		Long: `Gives orders for the house registrar, which "cadastre registrar create ID --house" makes. You need your staff
certificate and the role support. The rules for registrars apply, and the history names you.
The customer is not asked to pay, and gets no invoice. To sell a name or a renewal, use "cadastre billing request".`,
		Example: `  cadastre house create contact jd1 --name 'Jane Doe' --city Berlin --cc DE --email jd@host.invalid
  cadastre house create domain demo.example --registrant jd1 --period 2y --why 'order 4711'
  cadastre house renew domain demo.example`,
	}
	flags.house.AddFlags(cmd)
	cmd.PersistentFlags().StringVar(&flags.house.reason, "why", "", "reason for the order, recorded in the history")
	cmd.AddCommand(newEPPCheckCommand(a, flags), newEPPCreateCommand(a, flags), newEPPUpdateCommand(a, flags), newEPPRenewCommand(a, flags),
		newEPPRestoreCommand(a, flags), newEPPDeleteCommand(a, flags), newEPPTransferCommand(a, flags))
	renameInHelp(cmd)
	return cmd
}

func renameInHelp(cmd *cobra.Command) {
	rename := strings.NewReplacer("cadastre epp ", "cadastre house ")
	cmd.Long, cmd.Example = rename.Replace(cmd.Long), rename.Replace(cmd.Example)
	for _, child := range cmd.Commands() {
		renameInHelp(child)
	}
}

// houseTransport carries EPP frames over the admin service.
type houseTransport struct {
	app    *cli.App
	client *cli.Client
	flags  *houseFlags
}

// open returns an EPP client that sends its commands over the admin service. It first sends an
// empty frame in order to fail at once if there is no house registrar. Otherwise the first order
// would count as unanswered.
func (f *houseFlags) open(ctx context.Context, a *cli.App) (*eppclient.Client, error) {
	client, err := f.Dial(ctx)
	if err != nil {
		return nil, err
	}
	transport := &houseTransport{a, client, f}
	if _, err := transport.Exchange(ctx, nil); err != nil {
		client.Close()
		return nil, err
	}
	return eppclient.Through(transport), nil
}

func (t *houseTransport) Exchange(ctx context.Context, frame []byte) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, eppAnswerTimeout)
	defer cancel()
	if t.flags.isCorrection {
		correction := &fsmpb.Command_ContactUpdate{ContactUpdate: &fsmpb.ContactUpdate{IsCorrection: true}}
		if err := t.client.CheckLevel(ctx, &fsmpb.Command{Body: correction}); err != nil {
			return nil, err
		}
	}
	response, err := t.client.HouseOrder(ctx, &clusterpb.HouseOrderRequest{
		Frame: frame, Reason: t.flags.reason, IsCorrection: t.flags.isCorrection,
	})
	if err != nil {
		return nil, cli.UserError(err)
	}
	t.app.NoteGift(response.GetIsGift())
	return response.GetFrame(), nil
}

func (t *houseTransport) Close() error {
	t.client.Close()
	return nil
}
