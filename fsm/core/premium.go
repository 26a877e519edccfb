package core

import (
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cmp"
)

// maxListEntries bounds the labels that one command puts on a list or takes off, so that its
// entry stays well below what one may hold.
const maxListEntries = 500

// premiumLoad puts labels on the list of premium names of a TLD, or changes their prices. Names
// that are registered keep theirs.
func (r *Context) premiumLoad(c *fsmpb.PremiumLoad) (*fsmpb.Result, error) {
	tld, err := r.RequireTLD(registry.DomainName(c.GetTld()))
	if err != nil {
		return nil, err
	}
	for _, name := range c.GetNames() {
		listed, unit, field := premiumNameFromProto(name), r.Unit(tld.Policy.Currency), "price of "+name.GetLabel()
		err := cmp.Or(unit.Check(field, listed.CreatePriceMinor), unit.Check(field, listed.RenewPriceMinor), unit.Check(field, listed.RestorePriceMinor))
		if err != nil {
			return nil, err
		}
		if r.Has(registry.LevelAgreedPrices) {
			if err := policy.CheckPremiumTakesEffect(tld, listed, r.now); err != nil {
				return nil, err
			}
		}
		r.tx.PutPremiumName(tld.Name, listed)
	}
	if !tld.HasPremiumList {
		next := *tld
		next.HasPremiumList = true
		r.tx.PutTLD(&next)
	}
	return OK(), nil
}

func premiumNameFromProto(name *fsmpb.PremiumName) *registry.PremiumName {
	return &registry.PremiumName{
		Label: name.GetLabel(), Class: name.GetClass(), CreatePriceMinor: name.GetCreatePriceMinor(),
		RenewPriceMinor: name.GetRenewPriceMinor(), RestorePriceMinor: name.GetRestorePriceMinor(),
	}
}

// tickNameLimit bounds the names that one tick looks at after the level was raised.
const tickNameLimit = 1000

// recordAgreedPrices keeps with a new premium name what it costs from now on, whatever is on the
// list later.
func (r *Context) recordAgreedPrices(d *registry.Domain, prices *policy.Prices) {
	if d.PriceClass != "" && r.Has(registry.LevelAgreedPrices) {
		d.Agreed = prices.Agreed(r.now)
	}
}

// premiumRemove takes labels off the list of premium names of a TLD.
func (r *Context) premiumRemove(c *fsmpb.PremiumRemove) (*fsmpb.Result, error) {
	tld, err := r.RequireTLD(registry.DomainName(c.GetTld()))
	if err != nil {
		return nil, err
	}
	for _, label := range c.GetLabels() {
		if _, found := r.tx.PremiumName(tld.Name, label); !found {
			return nil, Refuse(registry.CodeObjectDoesNotExist, "label", label, "the label is not on the list of premium names; those of the policy document are changed with it")
		}
		r.tx.DeletePremiumName(tld.Name, label)
	}
	return OK(), nil
}
