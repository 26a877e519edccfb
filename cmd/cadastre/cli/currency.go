package cli

import (
	"context"
	"fmt"
	"strings"

	"cadastre/cluster/clusterpb"
)

// CurrencyOfName returns the currency of a TLD, or that of the TLD of a name.
func (c *Client) CurrencyOfName(ctx context.Context, name string) (string, error) {
	list, err := c.ListTLDs(ctx, &clusterpb.ListTLDsRequest{})
	if err != nil {
		return "", UserError(err)
	}
	for rest := strings.ToLower(name); rest != ""; _, rest, _ = strings.Cut(rest, ".") {
		for _, tld := range list.GetTlds() {
			if tld.GetName() == rest {
				return tld.GetPolicy().GetCurrency(), nil
			}
		}
	}
	return "", nil // the command that names it is refused, with the reason
}

// CurrencyOfAccount returns the currency that was given, or else that of the registrar's main account.
func (c *Client) CurrencyOfAccount(ctx context.Context, id, given string) (string, error) {
	if given != "" {
		return given, nil
	}
	list, err := c.ListRegistrars(ctx, &clusterpb.ListRegistrarsRequest{})
	if err != nil {
		return "", fmt.Errorf("find the currency of %s: %w", id, UserError(err))
	}
	for _, r := range list.GetRegistrars() {
		if r.GetId() == id {
			return r.GetCurrency(), nil
		}
	}
	return "", nil // the command that names it is refused, with the reason
}
