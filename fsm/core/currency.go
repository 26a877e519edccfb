package core

import (
	"cmp"
	"maps"
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/registry/policy"
	"cadastre/store"
)

// CurrencyOfNewAccount returns the currency for a new registrar that was given none. It is the
// currency of the first TLD in tlds, for which the registrar is accredited. If tlds is empty, it is
// the currency that all TLDs share. served maps each TLD to its currency.
func CurrencyOfNewAccount(served map[string]string, tlds []string) (string, error) {
	if len(tlds) > 0 {
		if currency, found := served[tlds[0]]; found {
			return currency, nil
		}
		return "", Refuse(registry.CodeObjectDoesNotExist, "tld", tlds[0], "there is no such TLD here; see: cadastre tld list")
	}
	if all := slices.Compact(slices.Sorted(maps.Values(served))); len(all) == 1 {
		return all[0], nil
	}
	return "", Refuse(registry.CodeParameterMissing, "currency", "", "give the currency of the account, or a TLD whose currency it takes")
}

// TLDCurrencies returns the currency of each TLD.
func TLDCurrencies(tx *store.ReadTx) map[string]string {
	served := map[string]string{}
	for _, tld := range tx.TLDs() {
		served[string(tld.Name)] = tld.Policy.Currency
	}
	return served
}

// requireCurrency refuses an unknown currency code, unless a TLD already uses the code from the
// time before codes were checked.
func requireCurrency(tx *store.ReadTx, level uint32, code string) error {
	if err := policy.CheckCurrency(code); err != nil || level < registry.LevelListedCodes {
		return err
	}
	err := registry.CheckCurrency(code)
	if err != nil && slices.ContainsFunc(tx.TLDs(), func(tld *registry.TLD) bool { return tld.Policy.Currency == code }) {
		return nil
	}
	return err
}

// requireWholePrices refuses prices in a policy that are not a multiple of the currency's smallest
// unit. Amounts that the old policy had may stay, so that other changes do not have to wait for new
// prices. old is nil for a new TLD.
func (r *Context) requireWholePrices(old, next *registry.TLD) error {
	unit := r.Unit(next.Policy.Currency)
	had := map[int64]bool{}
	if old != nil && old.Policy.Currency == next.Policy.Currency {
		for _, minor := range old.Policy.Amounts() {
			had[minor] = true
		}
	}
	for key, minor := range next.Policy.Amounts() {
		if err := unit.Check(key, minor); err != nil && !had[minor] {
			return err
		}
	}
	return nil
}

// RequireWholeChange refuses a change of a balance that is not a multiple of the currency's
// smallest unit, unless it settles a fraction that the account has from earlier prices or tax.
func (r *Context) RequireWholeChange(id registry.RegistrarID, currency, field string, change money.Amount) error {
	unit := r.Unit(currency)
	err := unit.Check(field, change.Minor())
	if err != nil && r.tx.AccountBalance(store.RegistrarAccount(id), currency).Plus(change).Fits(unit) {
		return nil
	}
	return err
}

// requireWholeTerms checks the currencies that an update adds, and its amounts.
func (r *Context) requireWholeTerms(old *registry.Registrar, c *fsmpb.RegistrarUpdate) error {
	for _, code := range c.GetAddCurrencies() {
		if err := requireCurrency(&r.tx.ReadTx, r.level, code); err != nil && !old.HasAccount(code) {
			return err
		}
	}
	currency := cmp.Or(c.GetAccountCurrency(), old.Currency)
	return cmp.Or(r.Unit(currency).Check("credit_limit", c.GetCreditLimitMinor()), r.Unit(currency).Check("low_balance", c.GetLowBalanceMinor()),
		r.RequireWholeChange(old.ID, currency, "deposit", money.Of(c.GetDepositMinor())))
}

// requireFirstAccount checks the account of a new registrar.
func (r *Context) requireFirstAccount(c *fsmpb.RegistrarCreate, tlds []registry.DomainName) error {
	for _, name := range tlds {
		if currency := r.tx.CurrencyOf(name); currency != c.GetCurrency() && r.Has(registry.LevelWorkableSettings) {
			return Refuse(registry.CodeParameterPolicy, "tld", string(name),
				"prices under this TLD are in %s, and the registrar's account is in %s; "+
					"give it that currency, or leave the TLD out and add it later with an account of its own",
				currency, c.GetCurrency())
		}
	}
	unit := r.Unit(c.GetCurrency())
	return cmp.Or(unit.Check("credit_limit", c.GetCreditLimitMinor()), unit.Check("low_balance", c.GetLowBalanceMinor()),
		unit.Check("deposit", c.GetOpeningDepositMinor()))
}
