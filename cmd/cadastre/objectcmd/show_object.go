package objectcmd

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/admin/jsondoc"
	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/registry"
	"cadastre/store"
)

// showObject shows an object as one node has it, once that is as fresh as asked.
func showObject(a *cli.App, cmd *cobra.Command, flags *cli.ConnFlags, kind registry.ObjectKind, key, consistency string) error {
	want, err := store.ParseFreshness(consistency)
	if err != nil {
		return &cli.UsageError{Reason: "--consistency " + err.Error()}
	}
	object, err := cli.Call(cmd, flags, (*cli.Client).ReadObject, &clusterpb.ReadObjectRequest{Kind: uint32(kind), Name: key, Consistency: cluster.ReadConsistencyOf(want)})
	if err != nil {
		return err
	}
	return a.PrintResult(objectDocument(object), objectText(object))
}

func objectDocument(o *clusterpb.ReadObjectResponse) any {
	facts := []jsondoc.Fact{}
	for _, f := range o.GetFacts() {
		facts = append(facts, jsondoc.Fact{Name: f.GetName(), Value: f.GetValue()})
	}
	return map[string]any{
		"kind": registry.ObjectKind(o.GetKind()).String(), "name": o.GetName(), "roid": o.GetRoid(),
		"applied_index": o.GetAppliedIndex(), "node": o.GetNodeId(), "facts": facts,
	}
}

func objectText(o *clusterpb.ReadObjectResponse) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s %s (%s), read from %s at index %d\n", registry.ObjectKind(o.GetKind()), o.GetName(), o.GetRoid(), o.GetNodeId(), o.GetAppliedIndex())
	for _, f := range o.GetFacts() {
		fmt.Fprintf(&b, "  %s: %s\n", f.GetName(), f.GetValue())
	}
	return b.String()
}
