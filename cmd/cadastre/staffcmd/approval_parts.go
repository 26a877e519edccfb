package staffcmd

import (
	"context"
	"encoding/json"
	"strings"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
)

// completeDetails reads a list that was too long for one answer part by part, so that the second
// person sees all of it. Each part has its own time limit.
func completeDetails(ctx context.Context, client *cli.Client, p *clusterpb.Proposal) error {
	if !strings.HasPrefix(p.GetDetails(), `{"omitted":`) {
		return nil
	}
	whole := map[string]any{}
	for request := (&clusterpb.ListProposalsRequest{Number: p.GetNumber(), Paged: true}); ; {
		partCtx, cancel := context.WithTimeout(ctx, cli.AdminTimeout)
		page, err := client.ListProposals(partCtx, request)
		cancel()
		if err != nil {
			return cli.UserError(err)
		}
		for _, part := range page.GetProposals() {
			if err := addPart(whole, part.GetDetails()); err != nil {
				return err
			}
		}
		request.After = page.GetNextAfter()
		if request.GetAfter() == 0 {
			details, err := json.Marshal(whole)
			p.Details = string(details)
			return err
		}
	}
}

// addPart appends the lists of a part to those of whole. The other members are the first part's.
func addPart(whole map[string]any, details string) error {
	var part map[string]any
	if err := json.Unmarshal([]byte(details), &part); err != nil {
		return err
	}
	for name, value := range part {
		earlier, _ := whole[name].([]any)
		if list, isList := value.([]any); isList {
			whole[name] = append(earlier, list...)
		} else if whole[name] == nil {
			whole[name] = value
		}
	}
	return nil
}
