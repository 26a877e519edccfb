package tldcmd

import (
	"context"
	"fmt"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/core"
	"cadastre/registry"
)

// serverWarnings asks which of the zone's servers lie under a customer's name on another level. A
// failure does not keep the policy from being applied.
func serverWarnings(ctx context.Context, client *cli.Client, tld *registry.TLD) []string {
	request := &clusterpb.ServerWarningsRequest{Tld: string(tld.Name)}
	for _, server := range core.ServersOf(&tld.Policy) {
		request.Servers = append(request.Servers, string(server))
	}
	answer, err := client.ServerWarnings(ctx, request)
	if err != nil {
		return []string{fmt.Sprintf("the names above the zone's name servers could not be looked up: %v", cli.UserError(err))}
	}
	return answer.GetWarnings()
}
