package objectcmd

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// statusChange holds the flags of `domain status` and its like.
type statusChange struct {
	decision
	add, remove []string
	// consistency is of a look at the statuses, which a change is not.
	consistency string
}

// statusObject is a kind of object whose statuses an operator can change.
type statusObject struct {
	kind     registry.ObjectKind
	argument string // how usage names the object
	example  string
	command  func(key string, c *statusChange) *fsmpb.Command
}

// statusObjects are the kinds, a group of verbs each.
var statusObjects = []statusObject{
	{registry.KindDomain, "NAME", "example.example", func(key string, c *statusChange) *fsmpb.Command {
		return &fsmpb.Command{Reason: c.reason, Body: &fsmpb.Command_DomainServerUpdate{DomainServerUpdate: &fsmpb.DomainServerUpdate{
			Name: key, AddStatuses: c.add, RemoveStatuses: c.remove, Case: c.about(),
		}}}
	}},
	{registry.KindHost, "NAME", "ns1.example.example", func(key string, c *statusChange) *fsmpb.Command {
		return &fsmpb.Command{Reason: c.reason, Body: &fsmpb.Command_HostServerUpdate{HostServerUpdate: &fsmpb.HostServerUpdate{
			Name: key, AddStatuses: c.add, RemoveStatuses: c.remove, Case: c.about(),
		}}}
	}},
	{registry.KindContact, "ID", "sh8013", func(key string, c *statusChange) *fsmpb.Command {
		return &fsmpb.Command{Reason: c.reason, Body: &fsmpb.Command_ContactServerUpdate{ContactServerUpdate: &fsmpb.ContactServerUpdate{
			Id: key, AddStatuses: c.add, RemoveStatuses: c.remove, Case: c.about(),
		}}}
	}},
	{registry.KindOrg, "ID", "res1523", func(key string, c *statusChange) *fsmpb.Command {
		return &fsmpb.Command{Reason: c.reason, Body: &fsmpb.Command_OrgServerUpdate{OrgServerUpdate: &fsmpb.OrgServerUpdate{
			Id: key, AddStatuses: c.add, RemoveStatuses: c.remove, Case: c.about(),
		}}}
	}},
}

// phrase is the kind as sentences name it.
func (o *statusObject) phrase() string {
	if o.kind == registry.KindOrg {
		return "an organisation"
	}
	return "a " + o.kind.String()
}

func statusExample(object statusObject) string {
	return fmt.Sprintf("  cadastre %[1]s status %[2]s\n  cadastre %[1]s status %[2]s --add serverUpdateProhibited --reason 'court order'", object.kind, object.example)
}

func newStatusCommand(a *cli.App, flags *cli.ConnFlags, object statusObject) *cobra.Command {
	var change statusChange
	cmd := &cobra.Command{
		Use:   "status " + object.argument,
		Short: "Show the statuses, set and remove server statuses",
		Long: fmt.Sprintf("Without --add and --remove, shows %[1]s as fresh as --consistency asks. With them, sets and removes statuses of %[1]s that its registrar cannot: %[2]s. The registrar finds two messages in its queue, with the object before and after (RFC 8590).",
			object.phrase(), strings.Join(serverStatuses(object.kind), ", ")),
		Example: statusExample(object),
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			show := change.isNone() && change.file == ""
			if !show {
				if err := change.check(object.kind); err != nil {
					return err
				}
			}
			if change.file != "" {
				return change.runForNames(a, cmd, flags, object.command("", &change))
			}
			key := args[0]
			if object.kind == registry.KindDomain || object.kind == registry.KindHost {
				var err error
				if key, err = cli.ParseName(key); err != nil {
					return err
				}
			}
			if show {
				return showObject(a, cmd, flags, object.kind, key, change.consistency)
			}
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				result, err := client.Commit(ctx, object.command(key, &change))
				if err != nil {
					return err
				}
				if object.kind == registry.KindDomain && slices.Contains(change.add, string(registry.StatusServerHold)) {
					facts, _ := client.ExplainName(ctx, &clusterpb.ExplainNameRequest{Name: key}) // it is only advice
					a.NoteRemainingHosts(key, facts.GetRemainingHosts())
				}
				return a.PrintResult(map[string]any{object.kind.String(): key, "raft_index": result.GetIndex()}, fmt.Sprintf("Changed %s %s.", object.kind, key))
			})
		},
	}
	f := cmd.Flags()
	f.StringSliceVar(&change.add, "add", nil, "status to set (repeatable)")
	f.StringSliceVar(&change.remove, "remove", nil, "status to remove (repeatable)")
	f.StringVar(&change.consistency, "consistency", "linearizable", "how fresh what is shown must be: linearizable, session=INDEX, stale or stale=DURATION")
	change.register(f)
	if object.kind == registry.KindDomain {
		change.offerNames(a, cmd)
	}
	return cmd
}

// serverStatuses lists what an operator may set on an object of the kind.
func serverStatuses(kind registry.ObjectKind) []string {
	var names []string
	for _, status := range []registry.Status{
		registry.StatusServerHold, registry.StatusServerUpdateProhibited, registry.StatusServerDeleteProhibited,
		registry.StatusServerTransferProhibited, registry.StatusServerRenewProhibited, registry.StatusServerLinkProhibited,
		registry.StatusHold, registry.StatusTerminated,
	} {
		if registry.IsServerStatus(kind, status) {
			names = append(names, string(status))
		}
	}
	return names
}

// isNone says that nothing is to be changed.
func (c *statusChange) isNone() bool {
	return len(c.add)+len(c.remove) == 0 && c.reason == "" && c.caseID == "" && c.caseType == "" && c.caseName == ""
}

// check finds what is wrong with the flags before a node is asked.
func (c *statusChange) check(kind registry.ObjectKind) error {
	if len(c.add)+len(c.remove) == 0 {
		return &cli.UsageError{Reason: "give --add or --remove"}
	}
	for _, s := range append(append([]string{}, c.add...), c.remove...) {
		if !registry.IsServerStatus(kind, registry.Status(s)) {
			return &cli.UsageError{Reason: fmt.Sprintf("%s: want one of %s", s, strings.Join(serverStatuses(kind), ", "))}
		}
	}
	return c.decision.check()
}
