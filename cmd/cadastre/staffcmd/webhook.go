package staffcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/admin/jsondoc"
	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/shellword"
	"cadastre/query/events"
)

const heldNote = "Nothing is sent until an operator runs: cadastre outbox resume\n"

// webhookCommands are the subcommands of "webhook", with the flags that they share.
type webhookCommands struct {
	*cli.App
	flags     cli.ConnFlags
	registrar string
}

// NewWebhookCommand returns the command "webhook".
func NewWebhookCommand(a *cli.App) *cobra.Command {
	w := &webhookCommands{App: a}
	cmd := &cobra.Command{
		Use:   "webhook",
		Short: "Have events sent to other systems",
		Long: `A webhook gets events by HTTPS, in order and at least once, signed by the Standard Webhooks
specification. The staff's webhooks need the role keeper. A registrar's people with the role
technical or manager manage their registrar's, which get only that registrar's events.`,
		Example: "  cadastre webhook add shop --url https://hooks.example.net/registry\n  cadastre webhook test shop",
	}
	w.flags.AddFlags(cmd)
	cmd.PersistentFlags().StringVar(&w.registrar, "registrar", "", "the registrar that owns the webhook (default: your own, or the staff)")
	cmd.AddCommand(w.newAdd(), w.newSet(), w.newList(), w.newShow(), w.newTest(), w.newRemove())
	return cmd
}

func (w *webhookCommands) newAdd() *cobra.Command {
	return w.setter(&clusterpb.SetWebhookRequest{Create: true}, &cobra.Command{
		Use:     "add NAME --url URL",
		Short:   "Create a webhook and print its secret",
		Long:    "Creates a webhook, which gets the events from now on. The secret with which the receiver verifies them\nis printed only this once.",
		Example: "  cadastre webhook add shop --url https://hooks.example.net/registry --type 'domain.*'",
	})
}

func (w *webhookCommands) newSet() *cobra.Command {
	request := &clusterpb.SetWebhookRequest{}
	cmd := w.setter(request, &cobra.Command{
		Use:   "set NAME",
		Short: "Change a webhook, switch it off or on, or replace its secret",
		Long: `Changes what you name, and has a failing webhook tried again at once. A webhook that is switched on
again goes on where it stopped. After --new-secret, requests carry both signatures for 24 hours.`,
		Example: "  cadastre webhook set shop --on\n  cadastre webhook set shop --after now   # skip what has not been delivered",
	})
	cmd.Flags().BoolVar(&request.NewSecret, "new-secret", false, "replace the secret, and print the new one")
	cmd.Flags().Bool("on", false, "deliver events again")
	cmd.Flags().Bool("off", false, "deliver nothing until --on")
	cmd.Flags().Bool("all-types", false, "send all types of events")
	cmd.MarkFlagsMutuallyExclusive("on", "off")
	cmd.MarkFlagsMutuallyExclusive("type", "all-types")
	cmd.MarkFlagsOneRequired("url", "type", "all-types", "after", "new-secret", "on", "off")
	return cmd
}

// setter adds to cmd the flags and the action that "webhook add" and "webhook set" share.
func (w *webhookCommands) setter(request *clusterpb.SetWebhookRequest, cmd *cobra.Command) *cobra.Command {
	var url string
	var types []string
	f := cmd.Flags()
	f.StringVar(&url, "url", "", "the HTTPS address of the receiver")
	f.StringSliceVar(&types, "type", nil, "send only this type, such as domain.created or domain.* (repeatable)")
	f.StringVar(&request.After, "after", "", `go on after this cursor of "cadastre events", or "now"`)
	f.StringVar(&request.Reason, "reason", "", "why, for the audit log")
	cmd.Args = cobra.ExactArgs(1)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		// false for "add", which lacks these flags
		isSet := func(name string) bool { on, _ := f.GetBool(name); return on }
		request.Name = args[0]
		request.RegistrarId = w.registrar
		switch {
		case request.GetCreate() && url == "":
			return &cli.UsageError{Reason: "give the address of the receiver with --url"}
		case f.Changed("type") && len(types) == 0, f.Changed("after") && request.GetAfter() == "":
			return &cli.UsageError{Reason: "--type and --after must not be empty"}
		}
		if f.Changed("url") {
			request.Url = &url
		}
		if len(types) > 0 || isSet("all-types") {
			request.Types = &fsmpb.EventTypes{Types: types}
		}
		if isSet("on") || isSet("off") {
			request.Off = new(isSet("off"))
		}
		response, err := cli.Call(cmd, &w.flags, (*cli.Client).SetWebhook, request)
		if err != nil {
			return err
		}
		doc := jsondoc.WebhookOf(response.GetWebhook())
		text := fmt.Sprintf("The webhook %s is %s.", doc.Name, doc.State)
		if doc.Secret = response.GetSecret(); doc.Secret != "" {
			text += " Give this secret to the receiver; it is not shown again:\n" + doc.Secret
		}
		return w.PrintResult(doc, text)
	}
	return cmd
}

func (w *webhookCommands) read(ctx context.Context, client *cli.Client, request *clusterpb.WebhooksRequest) (docs []*jsondoc.Webhook, _ error) {
	request.RegistrarId = w.registrar
	response, err := client.Webhooks(ctx, request)
	if err != nil {
		return nil, cli.UserError(err)
	}
	if response.GetHeld() {
		w.Printf(heldNote)
	}
	for _, hook := range response.GetWebhooks() {
		docs = append(docs, jsondoc.WebhookOf(hook))
	}
	return docs, nil
}

func (w *webhookCommands) newList() *cobra.Command {
	return &cobra.Command{
		Use:     "list",
		Short:   "List webhooks and how they stand",
		Long:    "Lists the webhooks that you may see. Staff see those of all registrars too, unless they name one.",
		Example: "  cadastre webhook list",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return w.flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				docs, err := w.read(ctx, client, &clusterpb.WebhooksRequest{All: true})
				if err != nil {
					return err
				}
				rows := [][]string{{"NAME", "OWNER", "STATE", "URL", "TYPES", "PROBLEM"}}
				for _, d := range docs {
					rows = append(rows, []string{d.Name, cmp.Or(d.Registrar, "(staff)"), d.State, d.URL, cmp.Or(strings.Join(d.Types, ","), "all"), d.Problem})
				}
				return w.PrintList(append([]*jsondoc.Webhook{}, docs...), rows, cli.FormatTable(rows))
			})
		},
	}
}

func deliveryText(d *jsondoc.WebhookDelivery) string {
	if d.Status == 0 {
		return d.Problem
	}
	return fmt.Sprintf("%s (HTTP %d)", cmp.Or(d.Problem, "delivered"), d.Status)
}

func (w *webhookCommands) newShow() *cobra.Command {
	return &cobra.Command{
		Use:     "show NAME",
		Short:   "Show a webhook with its delivery log",
		Long:    "Shows a webhook's settings, how far it has come, and its latest 50 attempts, the newest first.",
		Example: "  cadastre webhook show shop",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return w.flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				d, err := w.readOne(ctx, client, &clusterpb.WebhooksRequest{Name: args[0]})
				if err != nil {
					return err
				}
				facts := slices.DeleteFunc([][]string{
					{"name", d.Name}, {"owner", cmp.Or(d.Registrar, "(staff)")}, {"url", d.URL}, {"types", cmp.Or(strings.Join(d.Types, ","), "all")}, {"state", d.State},
					{"delivered up to", d.Cursor}, {"problem", d.Problem}, {"failing since", d.FailingSince}, {"next attempt", d.RetryAt},
				}, func(row []string) bool { return row[1] == "" })
				log := [][]string{{"TIME", "EVENT", "TYPE", "MS", "RESULT"}}
				for _, a := range d.Deliveries {
					log = append(log, []string{a.At, a.EventID, a.EventType, fmt.Sprint(a.Milliseconds), deliveryText(&a)})
				}
				return w.PrintResult(d, cli.FormatTable(facts)+"\n"+cli.FormatTable(log))
			})
		},
	}
}

func (w *webhookCommands) readOne(ctx context.Context, client *cli.Client, request *clusterpb.WebhooksRequest) (*jsondoc.Webhook, error) {
	if request.GetName() == "" {
		return nil, &cli.UsageError{Reason: "the name of the webhook is empty"}
	}
	docs, err := w.read(ctx, client, request)
	if err != nil {
		return nil, err
	}
	return docs[0], nil
}

// named returns a webhook's name together with its owner. It asks the node, because only the node
// knows the owner when the caller is a registrar's employee.
func (w *webhookCommands) named(ctx context.Context, client *cli.Client, name string) (*fsmpb.WebhookName, error) {
	d, err := w.readOne(ctx, client, &clusterpb.WebhooksRequest{Name: name})
	if err != nil {
		return nil, err
	}
	return &fsmpb.WebhookName{Name: d.Name, Registrar: d.Registrar}, nil
}

func (w *webhookCommands) newTest() *cobra.Command {
	return &cobra.Command{
		Use:     "test NAME",
		Short:   "Send a test event",
		Long:    "Has the sending node deliver one event of the type webhook.test, and prints what came of it. The exit\nstatus is 1 unless the receiver accepted it.",
		Example: "  cadastre webhook test shop",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return w.flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				name, err := w.named(ctx, client, args[0])
				if err != nil {
					return err
				}
				if _, err := client.Commit(ctx, &fsmpb.Command{Body: &fsmpb.Command_WebhookTest{WebhookTest: name}}); err != nil {
					return err
				}
				d, err := w.readOne(ctx, client, &clusterpb.WebhooksRequest{Name: args[0], AwaitTest: true})
				if err != nil {
					return err
				}
				test := d.LastTest()
				if test == nil {
					return errors.New("the result of the test is not known yet; see: cadastre webhook show " + shellword.Quote(args[0]))
				}
				if err := w.PrintResult(test, events.TestType+": "+deliveryText(test)); err != nil || test.Delivered {
					return err
				}
				return &cli.ExitStatusError{Status: cli.ExitError}
			})
		},
	}
}

func (w *webhookCommands) newRemove() *cobra.Command {
	var reason string
	cmd := &cobra.Command{
		Use:     "remove NAME",
		Short:   "Remove a webhook",
		Long:    "Removes a webhook with its secret and its delivery log. To pause it instead: cadastre webhook set NAME --off",
		Example: "  cadastre webhook remove shop",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return w.flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				name, err := w.named(ctx, client, args[0])
				if err != nil {
					return err
				}
				result, err := client.Commit(ctx, &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_WebhookRemove{WebhookRemove: name}})
				if err != nil {
					return err
				}
				return w.PrintResult(map[string]any{"name": args[0], "raft_index": result.GetIndex()}, "Removed the webhook "+args[0]+".")
			})
		},
	}
	cmd.Flags().StringVar(&reason, "reason", "", "why, for the audit log")
	return cmd
}
