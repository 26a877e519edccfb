package objectcmd

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/registry"
)

// unconfirmedContact has the holder and the e-mail address of a contact that staff have checked.
type unconfirmedContact struct {
	ID        string   `json:"id"`
	Names     []string `json:"names"`
	MoreNames bool     `json:"more_names"`
}

// listUnconfirmed returns the other unconfirmed contacts that are like the first of the checked ones,
// and the lines that tell staff of them. The check is recorded by then, so a failure is only mentioned.
func listUnconfirmed(ctx context.Context, client *cli.Client, checked []string) (others []unconfirmedContact, lines []string) {
	others = []unconfirmedContact{}
	ctx, cancel := context.WithTimeout(ctx, cli.AdminTimeout)
	defer cancel()
	answer, err := client.UnconfirmedContacts(ctx, &clusterpb.UnconfirmedContactsRequest{Id: checked[0]})
	if err != nil {
		return others, []string{fmt.Sprintf("The holder's other contacts could not be listed: %v.", cli.UserError(err))}
	}
	for _, c := range answer.GetContacts() {
		isListed := func(id string) bool { return registry.ContactID(id).Key() == registry.ContactID(c.GetId()).Key() }
		if slices.ContainsFunc(checked, isListed) { // its check may wait for a second person
			continue
		}
		others = append(others, unconfirmedContact{ID: c.GetId(), Names: c.GetNames(), MoreNames: c.GetMoreNames()})
		line := "  " + c.GetId() + "  " + strings.Join(c.GetNames(), ", ")
		if c.GetMoreNames() {
			line += " and more"
		}
		lines = append(lines, line)
	}
	if len(others) == 0 {
		return others, nil
	}
	if answer.GetMore() {
		lines = append(lines, "  and more, which are listed once these are confirmed")
	}
	lines = slices.Insert(lines, 0, "These contacts have the same holder and e-mail address, and are not confirmed:")
	return others, append(lines, "To confirm those whose names are this customer's: cadastre contact verify ID... --fields email --method document")
}
