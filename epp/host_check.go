package epp

import (
	"context"

	"cadastre/epp/eppxml"
	"cadastre/registry"
	"cadastre/store"
)

// hostCheck is <check> of hosts (RFC 5732 section 3.1.1).
func (c *call) hostCheck(ctx context.Context, q *eppxml.HostCheck) (*commandResult, error) {
	if err := checkCount(len(q.Names)); err != nil {
		return nil, err
	}
	results := make([]eppxml.CheckResult, 0, len(q.Names))
	err := c.view(ctx, func(tx *store.ReadTx) error {
		results = results[:0]
		for _, name := range q.Names {
			results = append(results, checked(name, c.hostUnavailable(tx, name)))
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return ok(eppxml.AppendHostChkData(nil, results)), nil
}

// hostUnavailable says why no host of the name can be made, "" if one can: whether its
// superordinate domain is the client's own is for the create to say.
func (c *call) hostUnavailable(tx *store.ReadTx, given string) string {
	name, err := registry.ParseDomainName(given)
	if _, isTLD := tx.TLD(name); err == nil && isTLD {
		return reasonIsTLD
	}
	if err != nil || registry.CheckHostName("name", name) != nil {
		return syntaxReason(given)
	}
	host, exists := tx.Host(name)
	tld, inside := tx.TLDOf(name)
	switch {
	case !inside && exists:
		return reasonInUse
	case !inside:
		return ""
	case tld.Policy.HostAttributes:
		return reasonAttributes
	}
	domain, found := tx.Domain(name.AncestorWithLabels(tld.Name.Labels() + 1))
	switch {
	case exists && !(found && domain.Sponsor == c.registrar && len(host.Addresses) == 0 && tx.FeatureLevel() >= registry.LevelHostAdoption):
		return reasonInUse // but for one that its sponsor can complete
	case !found:
		return reasonNoDomain
	case domain.Phase != registry.PhaseNone:
		return reasonDeleted
	default:
		return ""
	}
}
