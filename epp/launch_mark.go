package epp

import (
	"context"
	"errors"

	"cadastre/epp/smd"
	"cadastre/registry"
	"cadastre/store"
)

// verifiedMark checks the signature of the mark that comes with a create. It returns nil if there is
// none.
func (c *call) verifiedMark(ctx context.Context, signed [][]byte) (*registry.SignedMark, error) {
	if len(signed) == 0 {
		return nil, nil
	}
	if len(signed) > 1 {
		return nil, refuse(registry.CodeParameterPolicy, "signedMark", "", "send only the one signed mark that has the label")
	}
	var authority []byte
	if err := c.view(ctx, func(tx *store.ReadTx) error { authority = tx.TrademarkAuthority(); return nil }); err != nil {
		return nil, err
	}
	if len(authority) == 0 {
		return nil, refuse(registry.CodeParameterPolicy, "signedMark", "",
			"the registry has not loaded the CA of the Trademark Clearinghouse, so it takes no signed marks; give a code or an unsigned mark with an application, where the phase takes them")
	}
	mark, err := smd.Verify(signed[0], authority)
	switch {
	case errors.Is(err, smd.ErrUnreadable):
		return nil, refuse(registry.CodeParameterSyntax, "signedMark", "", "%v", err)
	case err != nil:
		return nil, refuse(registry.CodeParameterPolicy, "signedMark", "", "%v", err)
	}
	return mark, nil
}

// claimKey returns the lookup key of a name whose label is on the claims list, "" for any other.
func claimKey(tx *store.ReadTx, given string) string {
	name, err := registry.ParseDomainName(given)
	if err != nil {
		return ""
	}
	if _, isDirectlyBelow := tx.TLD(name.Parent()); !isDirectlyBelow {
		return ""
	}
	entry, _ := tx.TrademarkEntry(registry.ClaimsList, name.FirstLabel())
	return entry.LookupKey
}
