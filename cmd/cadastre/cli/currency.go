package cli

import (
	"context"
	"fmt"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"cadastre/cluster/clusterpb"
)

// TLDCurrencies returns the currency of each TLD.
func (c *Client) TLDCurrencies(ctx context.Context) (map[string]string, error) {
	list, err := c.ListTLDs(ctx, &clusterpb.ListTLDsRequest{})
	if err != nil {
		return nil, UserError(err)
	}
	served := map[string]string{}
	for _, tld := range list.GetTlds() {
		served[tld.GetName()] = tld.GetPolicy().GetCurrency()
	}
	return served, nil
}

// CurrencyOfName returns the currency of a TLD, or that of the TLD of a name.
func (c *Client) CurrencyOfName(ctx context.Context, name string) (string, error) {
	served, err := c.TLDCurrencies(ctx)
	for rest := strings.ToLower(name); rest != ""; _, rest, _ = strings.Cut(rest, ".") {
		if currency, found := served[rest]; found {
			return currency, nil
		}
	}
	return "", err // without an error, the command that names it is refused with the reason
}

// CurrencyOfAccount returns the currency that was given, or else that of the registrar's main account.
func (c *Client) CurrencyOfAccount(ctx context.Context, id, given string) (string, error) {
	if given != "" {
		return given, nil
	}
	list, err := c.ListRegistrars(ctx, &clusterpb.ListRegistrarsRequest{})
	if status.Code(err) == codes.PermissionDenied { // a registrar's people write two decimals, or name the currency
		return "", nil
	}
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
