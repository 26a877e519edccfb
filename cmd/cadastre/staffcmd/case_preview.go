package staffcmd

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"cadastre/admin/jsondoc"
	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
)

// previewWidening previews adding names to a case. It returns the names that are not in the case
// yet, and sentences on what adding them would involve.
func previewWidening(ctx context.Context, client *cli.Client, id string, names []string, reason string) (fresh, findings []string, err error) {
	listed, err := client.ListCases(ctx, &clusterpb.ListCasesRequest{})
	if err != nil {
		return nil, nil, cli.UserError(err)
	}
	at := slices.IndexFunc(listed.GetCases(), func(c *clusterpb.CaseFile) bool { return c.GetId() == id })
	if at < 0 {
		return names, nil, nil
	}
	present, err := namesOfCase(ctx, client, id)
	if err != nil {
		return nil, nil, err
	}
	isPresent := map[string]bool{}
	for _, n := range present {
		isPresent[n.GetName()] = true
	}
	for _, name := range names {
		if isPresent[name] {
			findings = append(findings, name+" is in the case already.")
		} else {
			fresh = append(fresh, name)
		}
	}
	acts := jsondoc.CaseOf(listed.GetCases()[at]).Acts
	if len(fresh) == 0 || len(acts) == 0 {
		return fresh, findings, nil
	}
	findings = append(findings, fmt.Sprintf("The actions of the case would apply to the new names: %s.", strings.Join(acts, ", ")))
	open := &fsmpb.CaseOpen{Id: id, Names: fresh[:min(len(fresh), caseBatch)]}
	result, err := client.TryOne(ctx, &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_CaseOpen{CaseOpen: open}})
	if result.GetProposal() != 0 {
		findings = append(findings, "A second person would have to approve it.")
	}
	return fresh, findings, err
}
