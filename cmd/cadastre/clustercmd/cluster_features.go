package clustercmd

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
)

func newClusterFeaturesCommand(a *cli.App) *cobra.Command {
	var flags cli.ConnFlags
	cmd := &cobra.Command{
		Use:   "features",
		Short: "Show the cluster's feature level and each node's version",
		Long: `Shows the cluster's feature level, which determines the rules and commands in use, and the version
and supported levels of each node. The level does not change during a rolling upgrade. When every
node runs the new version, raise it with "cadastre cluster raise-level".`,
		Example: "  cadastre cluster features",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			response, err := cli.Call(cmd, &flags, (*cli.Client).Features, &clusterpb.FeaturesRequest{})
			if err != nil {
				return err
			}
			return a.PrintResult(featuresDocument(response), featuresText(response))
		},
	}
	flags.AddFlags(cmd)
	return cmd
}

// FeaturesMember is a node as "cluster features --json" prints it.
type FeaturesMember struct {
	ID        string `json:"id"`
	Version   string `json:"version"`
	MinLevel  uint32 `json:"min_level"`
	MaxLevel  uint32 `json:"max_level"`
	Reachable bool   `json:"reachable"`
	Problem   string `json:"problem,omitempty"`
}

func featuresDocument(r *clusterpb.FeaturesResponse) any {
	members := []FeaturesMember{}
	for _, m := range r.GetMembers() {
		members = append(members, FeaturesMember{ID: m.GetNodeId(), Version: m.GetVersion(), MinLevel: m.GetMinLevel(),
			MaxLevel: m.GetMaxLevel(), Reachable: m.GetReachable(), Problem: m.GetProblem()})
	}
	return map[string]any{"level": r.GetLevel(), "can_raise_to": r.GetCanRaiseTo(), "answered_by": r.GetAnsweredBy(),
		"members": members, "obstacles": cli.NonNil(r.GetObstacles())}
}

func featuresText(r *clusterpb.FeaturesResponse) string {
	rows := [][]string{{"NODE", "SUPPORTS", "PROGRAM", "PROBLEM"}}
	for _, m := range r.GetMembers() {
		supports := "unknown"
		if m.GetReachable() {
			supports = fmt.Sprintf("%d to %d", m.GetMinLevel(), m.GetMaxLevel())
		}
		rows = append(rows, []string{m.GetNodeId(), supports, cmp.Or(m.GetVersion(), "-"), m.GetProblem()})
	}
	text := fmt.Sprintf("feature level %d, answered by %s\n%s", r.GetLevel(), r.GetAnsweredBy(), cli.FormatTable(rows))
	switch {
	case len(r.GetObstacles()) > 0:
		text += "\nNot higher yet: " + strings.Join(r.GetObstacles(), "; ") + "."
	case r.GetCanRaiseTo() > r.GetLevel():
		text += fmt.Sprintf("\nEvery node supports level %d: cadastre cluster raise-level", r.GetCanRaiseTo())
	}
	return text
}

func newClusterRaiseLevelCommand(a *cli.App) *cobra.Command {
	var (
		flags  cli.ConnFlags
		reason string
		to     uint32
	)
	cmd := &cobra.Command{
		Use:   "raise-level",
		Short: "Raise the feature level after all nodes are upgraded",
		Long: `Raises the feature level to the highest that the connected node supports, or to the level given with
--to. Every node must be up and support that level. This cannot be undone: afterwards, a version
that does not support the level can neither start on the data nor join.`,
		Example: "  cadastre cluster raise-level --reason 'all nodes upgraded'",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				request := &clusterpb.RaiseLevelRequest{Level: to, Reason: reason}
				if a.DryRun {
					return client.TryCall(ctx, &clusterpb.DryRunCallRequest{Call: &clusterpb.DryRunCallRequest_RaiseLevel{RaiseLevel: request}})
				}
				response, err := client.RaiseLevel(ctx, request)
				if err != nil {
					return cli.UserError(err)
				}
				text := fmt.Sprintf("The feature level is %d, raised from %d.", response.GetLevel(), response.GetFromLevel())
				if response.GetLevel() == response.GetFromLevel() {
					text = fmt.Sprintf("The feature level is %d already.", response.GetLevel())
					text += outdatedNodes(ctx, client)
				}
				return a.PrintResult(map[string]any{"from_level": response.GetFromLevel(), "level": response.GetLevel()}, text)
			})
		},
	}
	flags.AddFlags(cmd)
	cmd.Flags().StringVar(&reason, "reason", "", "reason, recorded in the history")
	cmd.Flags().Uint32Var(&to, "to", 0, "the level (default: the highest that the connected node supports)")
	return cmd
}

// outdatedNodes names the nodes that support a lower level than another. Such a node, when it is the one
// that is asked, knows of no higher level.
func outdatedNodes(ctx context.Context, client *cli.Client) (text string) {
	features, _ := client.Features(ctx, &clusterpb.FeaturesRequest{}) // the level is known without it
	var highest uint32
	for _, m := range features.GetMembers() {
		highest = max(highest, m.GetMaxLevel())
	}
	for _, m := range features.GetMembers() {
		if m.GetReachable() && m.GetMaxLevel() < highest {
			text += fmt.Sprintf("\nFor level %d, upgrade node %s, which supports only %d.", highest, m.GetNodeId(), m.GetMaxLevel())
		}
	}
	return text
}
