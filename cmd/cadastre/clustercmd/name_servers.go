package clustercmd

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
)

// nameServerNote returns a note on what the removal of a member means for the delegations of the
// TLDs, or "" if the member is not one of their name servers. Call it before the removal, because
// the client may be connected to that very member.
func nameServerNote(ctx context.Context, client *cli.Client, id string) string {
	// Errors are ignored so that they do not hold up the removal. "cadastre status" reports such a
	// name server too.
	members, _ := client.Members(ctx, &clusterpb.MembersRequest{Local: true})
	list, _ := client.ListTLDs(ctx, &clusterpb.ListTLDsRequest{})
	var addresses []string
	for _, m := range members.GetMembers() {
		if m.GetId() == id {
			addresses = []string{m.GetRaftAddress(), m.GetGrpcAddress(), m.GetDnsAddress()}
		}
	}
	isOwn := func(raw []byte) bool {
		return slices.ContainsFunc(addresses, func(text string) bool {
			at, err := netip.ParseAddrPort(text)
			return err == nil && slices.Equal(at.Addr().AsSlice(), raw)
		})
	}
	var names []string
	for _, tld := range list.GetTlds() {
		for _, server := range tld.GetPolicy().GetApexServers() {
			if slices.ContainsFunc(server.GetAddresses(), isOwn) {
				names = append(names, server.GetName()+" of "+tld.GetName())
			}
		}
	}
	if len(names) == 0 {
		return ""
	}
	return fmt.Sprintf("\nIt was the name server %s. Unless another machine gets its addresses, change apex_servers\n"+
		"in the policy, and the NS records and glue in the parent zone. Keep the addresses until that is done.",
		strings.Join(names, " and "))
}
