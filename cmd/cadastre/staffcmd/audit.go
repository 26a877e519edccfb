package staffcmd

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/query/typed"
	"cadastre/registry"
)

// auditKinds are the words for --kind.
func auditKinds() map[string]registry.ObjectKind {
	kinds := make(map[string]registry.ObjectKind)
	for _, k := range []registry.ObjectKind{
		registry.KindDomain, registry.KindHost, registry.KindContact, registry.KindOrg, registry.KindRegistrar, registry.KindTLD, registry.KindCase,
	} {
		kinds[k.String()] = k
	}
	return kinds
}

// NewAuditCommand returns the command "audit".
func NewAuditCommand(a *cli.App) *cobra.Command {
	flags := &cli.ConnFlags{}
	var since, until, kind string
	req := &clusterpb.AuditRequest{}
	cmd := &cobra.Command{
		Use:   "audit",
		Short: "Show the audit log: who changed what, and when",
		Long: `Lists the latest changes in time order. They include changes of all objects and of the cluster
itself: nodes, roles, CAs and revoked certificates. For every detail of one object, use "cadastre
history".`,
		Example: "  cadastre audit --since 24h --actor alice\n  cadastre audit --object example.example --since 2026-12-01\n  cadastre audit --kind cluster",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			// report invalid flags before connecting
			if err := setAuditTimes(req, since, until, time.Now()); err != nil {
				return err
			}
			req.Cluster = kind == "cluster"
			if kind != "" && !req.GetCluster() {
				found, ok := auditKinds()[kind]
				if !ok {
					return &cli.UsageError{Reason: fmt.Sprintf("--kind %q is none of domain, host, contact, org, registrar, tld, case and cluster", kind)}
				}
				req.Kind = uint32(found)
			}
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				if since != "" || until != "" {
					clock, err := client.ClockGet(ctx, &clusterpb.ClockGetRequest{})
					if err != nil {
						return cli.UserError(err)
					}
					if err := setAuditTimes(req, since, until, time.UnixMilli(clock.GetTimeMs())); err != nil {
						return err
					}
				}
				response, err := client.Audit(ctx, req)
				if err != nil {
					return cli.UserError(err)
				}
				return a.PrintResult(auditDocument(response), auditText(a, response))
			})
		},
	}
	flags.AddFlags(cmd)
	f := cmd.Flags()
	f.StringVar(&since, "since", "", "only later changes: a time, a date, or a span such as 24h")
	f.StringVar(&until, "until", "", "only changes up to this time")
	f.StringVar(&req.Actor, "actor", "", "only changes by this staff user, registrar or registrar's user")
	f.StringVar(&req.Object, "object", "", "only changes of the objects or the case with this name, id or ROID")
	f.StringVar(&kind, "kind", "", "only domain, host, contact, org, registrar, tld, case, or cluster")
	f.Uint32Var(&req.Limit, "limit", 100, "how many of the latest changes to show, at most 10000")
	return cmd
}

func setAuditTimes(req *clusterpb.AuditRequest, since, until string, now time.Time) (err error) {
	if req.SinceMs, err = auditTime("--since", since, now); err != nil {
		return err
	}
	req.UntilMs, err = auditTime("--until", until, now)
	return err
}

// auditTime parses a time, a date, or a span before now such as 24h, into Unix milliseconds. It
// returns 0 for an empty text.
func auditTime(flag, text string, now time.Time) (int64, error) {
	if text == "" {
		return 0, nil
	}
	if span, err := time.ParseDuration(text); err == nil && span > 0 {
		return now.Add(-span).UnixMilli(), nil
	}
	at, err := typed.Instant(text)
	if err != nil {
		return 0, &cli.UsageError{Reason: fmt.Sprintf("%s %v, or a span such as 24h", flag, err)}
	}
	return at.UnixMilli(), nil
}

// AuditEntryDocument is an entry of the audit log as --json prints it.
type AuditEntryDocument struct {
	At        string `json:"at"`
	ActorKind string `json:"actor_kind"`
	Actor     string `json:"actor"`
	Person    string `json:"person,omitempty"`
	Verb      string `json:"verb"`
	Proposal  uint64 `json:"proposal,omitempty"`
	Kind      string `json:"kind"`
	Name      string `json:"name"`
	ROID      string `json:"roid,omitempty"`
	Deleted   bool   `json:"deleted,omitempty"`
	Reason    string `json:"reason,omitempty"`
	Node      string `json:"node,omitempty"`
	ClTRID    string `json:"cltrid,omitempty"`
	RaftIndex uint64 `json:"raft_index"`
}

func auditDocument(r *clusterpb.AuditResponse) any {
	changes := []AuditEntryDocument{}
	for _, c := range r.GetChanges() {
		changes = append(changes, AuditEntryDocument{
			At:        cli.FormatTime(c.GetAtMs()),
			ActorKind: strings.ToLower(strings.TrimPrefix(fsmpb.ActorKind(c.GetActorKind()).String(), "ACTOR_KIND_")),
			Actor:     c.GetActor(), Person: c.GetPerson(), Verb: c.GetVerb(),
			Node: c.GetNode(), Proposal: c.GetProposal(),
			Kind: changeKind(c), Name: c.GetName(), ROID: c.GetRoid(), Deleted: c.GetDeleted(), Reason: c.GetReason(), ClTRID: c.GetCltrid(), RaftIndex: c.GetIndex(),
		})
	}
	return map[string]any{"changes": changes, "more": r.GetMore(), "incomplete": r.GetIncomplete()}
}

func changeKind(c *clusterpb.AuditedChange) string {
	if c.GetKind() == 0 {
		return "cluster"
	}
	return registry.ObjectKind(c.GetKind()).String()
}

func auditText(a *cli.App, r *clusterpb.AuditResponse) string {
	rows := [][]string{{"TIME", "WHO", "COMMAND", "KIND", "NAME", "REASON"}}
	for _, c := range r.GetChanges() {
		verb := c.GetVerb()
		name := c.GetName()
		if c.GetProposal() != 0 {
			verb += fmt.Sprintf(" (proposal %d)", c.GetProposal())
		}
		if c.GetDeleted() {
			name += " (deleted)"
		}
		rows = append(rows, []string{
			cli.FormatTime(c.GetAtMs()), cmp.Or(cli.FormatActor(c.GetActor(), c.GetPerson()), "registry"),
			verb, changeKind(c), cmp.Or(name, "-"), cmp.Or(c.GetReason(), "-"),
		})
	}
	text := a.FormatNameTable(rows)
	if r.GetMore() {
		text += "\nThere are earlier changes: narrow the question, or raise --limit."
	}
	if r.GetIncomplete() {
		text += "\nChanges from before the last upgrade are still being indexed: some are missing."
	}
	return text
}
