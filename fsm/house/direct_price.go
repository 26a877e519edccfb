package house

import (
	"cmp"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/registry/policy"
	"cadastre/store"
)

// retailTax returns today's tax on what the customers of a registrar buy.
func retailTax(tx *store.ReadTx, house registry.RegistrarID) registry.Tax {
	registrar, _ := tx.Registrar(house)
	return tx.SettingsInForce().TaxOn(cmp.Or(registrar, &registry.Registrar{}), tx.Calendar().Day(tx.Now()))
}

// ApplicantPrice returns what an applicant pays for a new name now. It includes tax if the TLD bills its customers.
func ApplicantPrice(
	tx *store.ReadTx, tld *registry.TLD, house registry.RegistrarID, name registry.DomainName, years uint32,
) money.Amount {
	if !core.BillsCustomers(tx, tld) {
		return HousePrice(tx, tld, house, name, years)
	}
	tax := retailTax(tx, house)
	fee := policy.DropFee(tx, tld, name)
	sale := policy.Sale{Operation: registry.OperationCreate, Name: name, Registrar: house, Years: years, At: tx.Now()}
	taxOnFee := fee.Tax(tax, registry.UnitOf(tld.Policy.Currency))
	return policy.RetailPrice(tx, tld, sale, tax).Plus(fee).Plus(taxOnFee)
}

// RenewalItem returns what the registrant has to buy to keep a name: a renewal, or a restore if the name is deleted.
func RenewalItem(tx *store.ReadTx, d *registry.Domain, years uint32) (registry.PaymentItem, error) {
	item, err := pricedItem(tx, d, years)
	status := RenewalBar(d)
	if err == nil && status != "" {
		err = errBarred(d, status)
	}
	return item, err
}

func errBarred(d *registry.Domain, status registry.Status) error {
	return core.Refuse(registry.CodeStatusProhibits, "status", string(status),
		"the status forbids renewing or restoring %s", d.Name)
}

// OwnRenewalItem is RenewalItem for what the registrant can buy without staff.
func OwnRenewalItem(tx *store.ReadTx, d *registry.Domain, years uint32) (registry.PaymentItem, error) {
	item, err := RenewalItem(tx, d, years)
	if err != nil || item.Operation != registry.OperationRestore {
		return item, err
	}
	isOwnDeletion := tx.FeatureLevel() >= registry.LevelOwnRestore && core.WasDeletedOnSite(tx, d)
	if !isOwnDeletion && core.MissedDeadline(tx, d).IsZero() {
		err = core.Refuse(registry.CodeStatusProhibits, "name", string(d.Name),
			"the name was not deleted for lack of payment; ask the registry's staff to restore it")
	}
	return item, err
}

// RenewalBar returns the status that has to be lifted before the name can be renewed or restored, or "" if there is none.
func RenewalBar(d *registry.Domain) registry.Status {
	if d.Phase == registry.PhaseRedemption { // a client's status can no longer be lifted
		return core.FirstOf(d.Statuses, registry.StatusServerRenewProhibited, registry.StatusServerUpdateProhibited)
	}
	return core.FirstOf(d.Statuses, registry.StatusClientRenewProhibited, registry.StatusServerRenewProhibited)
}

// pricedItem is RenewalItem without regard to RenewalBar.
func pricedItem(tx *store.ReadTx, d *registry.Domain, years uint32) (item registry.PaymentItem, err error) {
	if tx.IsMirror(d.TLD) {
		return item, core.ErrMirror(d.TLD)
	}
	tld, found := tx.TLD(d.TLD)
	if !found || !core.IsBilledDirectly(tx, tld, d) {
		return item, errNotBilled(d.Name)
	}
	item = registry.PaymentItem{
		Operation: registry.OperationRenew,
		Name:      d.Name,
		ROID:      d.ROID,
		ExpiresAt: d.ExpiresAt,
		State:     registry.ItemOpen,
	}
	tax := retailTax(tx, d.Sponsor)
	forbidding := core.FirstOf(d.Statuses, registry.StatusPendingCreate)
	if d.Phase == registry.PhaseRedemption {
		item.Operation = registry.OperationRestore
		item.Years = yearsOfRestore(tx, d)
		if !core.RenewalRestores(tx, d) {
			restore := policy.Sale{Operation: item.Operation, Domain: d, Registrar: d.Sponsor, At: tx.Now()}
			item.FeeMinor = policy.RetailPrice(tx, tld, restore, tax).Minor()
		}
	} else {
		item.Years, err = policy.PeriodYears(tld, years)
		if err == nil {
			item.Years = max(item.Years, yearsOwed(tx, d))
		}
		err = cmp.Or(err, policy.CheckTerm(tx.Now(), policy.AddYears(d.ExpiresAt, item.Years)))
		forbidding = cmp.Or(forbidding, core.FirstOf(d.Statuses, registry.StatusPendingDelete))
	}
	if forbidding != "" {
		return item, errBarred(d, forbidding)
	}
	item.GrossMinor = item.FeeMinor
	if item.Years > 0 {
		renewal := policy.RetailPrice(tx, tld, policy.Renewal(d, item.Years, tx.Now()), tax)
		item.GrossMinor = money.Of(item.FeeMinor).Plus(renewal).Minor()
	}
	return item, err
}

// yearsOfRestore returns the years that are sold with a restore. There are none if the name cannot have expired
// by the time the restore is paid.
func yearsOfRestore(tx *store.ReadTx, d *registry.Domain) uint32 {
	if d.ExpiresAt.After(core.Later(tx.Now(), d.PhaseEndsAt)) {
		return 0
	}
	return max(core.RestoreRenewYears, yearsOwed(tx, d))
}

// yearsOwed returns how many years take an expired name beyond today, and beyond the day by which it has to be paid.
func yearsOwed(tx *store.ReadTx, d *registry.Domain) (years uint32) {
	if tx.FeatureLevel() < registry.LevelYearsOwed || d.ExpiresAt.After(tx.Now()) {
		return 0
	}
	lastDay := core.Later(tx.Now(), LastDay(tx, d))
	for !policy.AddYears(d.ExpiresAt, years).After(lastDay) {
		years++
	}
	return years
}

// isOutdated reports whether an unpaid item has waited for so long that all its years would lie in the past.
// A paid item is never outdated, and still buys its years.
func isOutdated(tx *store.ReadTx, item *registry.PaymentItem) bool {
	isPaid := item.Want == registry.WantPaid || !item.MissedAt.IsZero() || !item.RefusedAt.IsZero()
	if isPaid {
		return false
	}
	endOfTerm := policy.AddYears(item.ExpiresAt, item.Years)
	return !endOfTerm.After(tx.Now()) && tx.FeatureLevel() >= registry.LevelYearsOwed
}

func currencyOf(ctx *core.Context, d *registry.Domain) string {
	if tld, found := ctx.Tx().TLD(d.TLD); found {
		return tld.Policy.Currency
	}
	return ""
}

// payableItem returns a name, and the renewal or restore that its holder can buy to keep it. The returned name is
// nil if the holder can buy nothing.
func payableItem(tx *store.ReadTx, name registry.DomainName) (*registry.Domain, registry.PaymentItem) {
	if tld, found := tx.TLDOf(name); !found || !tld.Policy.DirectEnabled {
		return nil, registry.PaymentItem{}
	}
	d, found := tx.Domain(name)
	if !found {
		return nil, registry.PaymentItem{}
	}
	item, err := pricedItem(tx, d, 0) // a name with a RenewalBar needs the warning too
	if err != nil {
		return nil, registry.PaymentItem{}
	}
	isDeletedOnPurpose := d.Phase == registry.PhaseRedemption && core.MissedDeadline(tx, d).IsZero()
	if isDeletedOnPurpose {
		return nil, registry.PaymentItem{}
	}
	return d, item
}

func errNotBilled(name registry.DomainName) error {
	return core.Refuse(registry.CodeParameterPolicy, "name", string(name),
		"only names of the house registrar are billed, in a TLD with direct.enabled")
}
