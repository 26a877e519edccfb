package staffcmd

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/internal/pause"
	"cadastre/query/events"
	"cadastre/query/typed"
	"cadastre/registry"
)

const (
	// eventsPerCall is the maximum number of events that a node returns in one call.
	eventsPerCall = 1000
	// followWaitSeconds is how long each call of --follow waits, and so how soon a dead node is noticed.
	followWaitSeconds = 10
	// reconnectInterval is the pause before --follow tries the nodes again.
	reconnectInterval = time.Second
)

// NewEventsCommand returns the command "events".
func NewEventsCommand(a *cli.App) *cobra.Command {
	r := &eventPrinter{app: a, flags: &cli.ConnFlags{}, request: &clusterpb.EventsRequest{Limit: eventsPerCall}}
	var since string
	var serial uint32
	cmd := &cobra.Command{
		Use:   "events",
		Short: "Print what has happened, and follow it",
		Long: `Prints the events that you may see, the oldest first: from the beginning, from a time, or after the
cursor of an earlier event. With --json, each line is one event as the API and webhooks give it.

With --follow, it waits for more until you interrupt it, and goes on at another node if one fails.
With --zone, it prints the changes of the published zone instead, with their serials.`,
		Example: `  cadastre events --after now --follow
  cadastre events --since 2027-03-01 --type 'domain.*' --json
  cadastre events --zone example --follow`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			if cmd.Flags().Changed("since") {
				at, err := typed.Instant(since)
				if err != nil {
					return &cli.UsageError{Reason: fmt.Sprintf("--since: %v", err)}
				}
				r.request.SinceMs = new(at.UnixMilli())
			}
			if cmd.Flags().Changed("serial") {
				r.request.Serial = &serial
			}
			if cmd.Flags().Changed("zone") {
				if r.request.Tld, err = cli.ParseName(r.request.GetTld()); err != nil {
					return err
				}
			}
			return r.run(cmd.Context())
		},
	}
	r.flags.AddFlags(cmd)
	f := cmd.Flags()
	f.BoolVarP(&r.follows, "follow", "f", false, "wait for new events")
	f.StringVar(&r.request.After, "after", "", `begin after this cursor, or "now"`)
	f.StringVar(&since, "since", "", "begin at this date or time")
	f.StringSliceVar(&r.request.Types, "type", nil, "only this type, such as domain.created or domain.* (repeatable)")
	f.StringVar(&r.request.Tld, "zone", "", "print the changes of this TLD's zone")
	f.Uint32Var(&serial, "serial", 0, "with --zone: begin after the zone with this serial")
	return cmd
}

// eventPrinter prints a feed of events. Its request is kept pointing at the first event that has
// not been printed.
type eventPrinter struct {
	app       *cli.App
	flags     *cli.ConnFlags
	request   *clusterpb.EventsRequest
	follows   bool
	hasBegun  bool
	isWaiting bool
}

func (r *eventPrinter) run(ctx context.Context) error {
	if r.follows {
		r.app.EndStatus()
	}
	for {
		err := r.readFromOneNode(ctx)
		if r.follows && ctx.Err() != nil {
			return nil //nolint:nilerr // an interrupt is how --follow ends
		}
		if _, mayPass := errors.AsType[*nodeFailure](err); !mayPass || !r.follows || !r.hasBegun {
			return err
		}
		if !r.isWaiting {
			r.app.Printf("cadastre: %s; trying again\n", cli.OneLine(err))
		}
		r.isWaiting = true
		_ = pause.For(ctx, reconnectInterval) // the next round sees an interrupt
	}
}

// nodeFailure marks an error that may not occur with another node or in a later call.
type nodeFailure struct{ error }

func (f *nodeFailure) Unwrap() error { return f.error }

func (r *eventPrinter) readFromOneNode(ctx context.Context) error {
	dialing, cancel := context.WithTimeout(ctx, cli.AdminTimeout)
	defer cancel()
	client, err := r.flags.Dial(dialing)
	if err != nil {
		return &nodeFailure{err}
	}
	defer client.Close()
	for {
		response, err := r.call(ctx, client)
		if err != nil {
			return err
		}
		if err := r.print(response.GetEvents()); err != nil {
			return err
		}
		r.request.After = response.GetNext()
		r.request.SinceMs = nil
		r.request.Serial = nil
		r.hasBegun = true
		r.isWaiting = false
		if r.follows {
			r.request.WaitSeconds = followWaitSeconds
		} else if !response.GetMore() {
			return nil
		}
	}
}

func (r *eventPrinter) call(ctx context.Context, client *cli.Client) (*clusterpb.EventsResponse, error) {
	ctx, cancel := context.WithTimeout(ctx, followWaitSeconds*time.Second+cli.AdminTimeout)
	defer cancel()
	response, err := client.Events(ctx, r.request)
	if err == nil {
		return response, nil
	}
	err = cli.UserError(err)
	if refused, is := errors.AsType[*registry.Error](err); !is || refused.Code == registry.CodeUnavailable || refused.Code == registry.CodeOverloaded {
		return nil, &nodeFailure{err}
	}
	return nil, err
}

func (r *eventPrinter) print(page [][]byte) error {
	out := bufio.NewWriter(r.app.Stdout)
	for _, encoded := range page {
		line := string(encoded)
		if !r.app.JSON {
			var e events.Event
			if err := json.Unmarshal(encoded, &e); err != nil {
				return fmt.Errorf("read an event: %w", err)
			}
			line = cli.Printable(fmt.Sprintf("%-24s  %s  %s  %s", e.Timestamp, e.Cursor, e.Type, r.app.FormatNames(eventSummary(&e.Data))))
		}
		_, _ = out.WriteString(line + "\n") // an error here is returned by Flush
	}
	return out.Flush()
}

func eventSummary(d *events.EventData) string {
	words := []string{cmp.Or(d.Name, d.ID)}
	add := func(name, value string) {
		if value != "" {
			words = append(words, name+"="+value)
		}
	}
	if d.Serial != nil {
		add("serial", fmt.Sprint(*d.Serial))
	}
	add("registrar", d.Registrar)
	add("from", d.From)
	add("to", d.To)
	add("changed", strings.Join(d.Changed, ","))
	add("amount", d.Amount)
	add("currency", d.Currency)
	add("command", d.Command)
	return strings.Join(words, " ")
}
