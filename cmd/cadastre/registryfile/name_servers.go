package registryfile

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/cmd/cadastre/tldcmd"
	"cadastre/registry"
)

// serverOf returns the TLD's name server that runs on a node. It matches by address, since the
// order of the nodes can change.
func serverOf(n Node, tld *registry.TLD) (registry.ApexServer, bool) {
	for _, server := range tld.Policy.ApexServers {
		if slices.ContainsFunc(server.Addresses, func(a netip.Addr) bool { return slices.Contains(n.Addresses, a) }) {
			return server, true
		}
	}
	return registry.ApexServer{}, false
}

func (f *File) nameServerDifferences(current *registry.TLD) (differences []string) {
	if f.settings["tld.apex_servers"] != nil {
		return nil
	}
	sorted := func(all []netip.Addr) []netip.Addr { return slices.SortedFunc(slices.Values(all), netip.Addr.Compare) }
	for _, n := range f.Nodes {
		server, found := serverOf(n, current)
		if found && !slices.Equal(sorted(server.Addresses), sorted(n.Addresses)) {
			differences = append(differences, fmt.Sprintf(
				"name server %s: %s by the file's nodes, %s in force under apex_servers; change the parent's glue too",
				server.Name, n.Addresses, server.Addresses))
		}
	}
	return differences
}

// NameServerAdvice returns advice on how to change the delegation after nodes were added or
// removed, or "" if there is none.
func (f *File) NameServerAdvice(ctx context.Context, client *cli.Client) (string, error) {
	current, err := tldcmd.ReadCurrentPolicy(ctx, client, f.TLD.Name)
	if err != nil || current.TLD() == nil {
		return "", err
	}
	overview, err := client.Overview(ctx, &clusterpb.OverviewRequest{})
	if err != nil {
		return "", cli.UserError(err)
	}
	var lines []string
	hasNode := map[string]bool{}
	for _, n := range f.Nodes {
		_, isWanted := serverOf(n, f.TLD)
		server, isServer := serverOf(n, current.TLD())
		hasNode[string(server.Name)] = isServer
		if isWanted && !isServer {
			lines = append(lines, fmt.Sprintf("no name server has the addresses of node %s, %s", n.ID, n.Addresses))
		}
	}
	for _, finding := range overview.GetFindings() {
		server, isRetired := strings.CutPrefix(finding.GetKey(), "RetiredNameServer/"+string(f.TLD.Name)+"/")
		if isRetired && !hasNode[server] {
			lines = append(lines, finding.GetText())
		}
	}
	if len(lines) == 0 {
		return "", nil
	}
	return fmt.Sprintf("\n\nThe name servers of %[1]s are not its nodes:\n  %[2]s\n"+
		"Once all nodes run, correct apex_servers in the output of \"cadastre tld show %[1]s\",\n"+
		"and give it to \"cadastre tld apply -f\". Then have the parent zone change its NS records and glue.",
		f.TLD.Name, strings.Join(lines, "\n  ")), nil
}
