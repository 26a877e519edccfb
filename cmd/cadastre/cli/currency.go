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
	// An unknown TLD is no error here: the command that names it is refused later, with the reason.
	return "", err
}

// CurrencyOfAccount returns the currency that was given, or else that of the registrar's main account.
func (c *Client) CurrencyOfAccount(ctx context.Context, id, given string) (string, error) {
	if given != "" {
		return given, nil
	}
	list, err := c.ListRegistrars(ctx, &clusterpb.ListRegistrarsRequest{})
	// A registrar's users may not list registrars. They write two decimals, or name the currency.
	if status.Code(err) == codes.PermissionDenied {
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
	// An unknown registrar is no error here: the command that names it is refused later, with the
	// reason.
	return "", nil
}
