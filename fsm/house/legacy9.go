package house

import (
	"time"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

// isNoLongerBilled reports whether billing was switched off after a name had expired, in a TLD with
// auto_renew. From registry.LevelNoHolderWaits on, the core renews such a name without asking.
func isNoLongerBilled(tx *store.ReadTx, tld *registry.TLD, d *registry.Domain) bool {
	return tld.Policy.AutoRenew && !core.IsBilledDirectly(tx, tld, d)
}

// isBarredAtLevel9 reports whether a status keeps a timely payment from lowering the price of a restore.
func isBarredAtLevel9(tx *store.ReadTx, d *registry.Domain) bool {
	return tx.FeatureLevel() < registry.LevelPaidNameReturns && RenewalBar(d) != ""
}

// isTimelyAtLevel9 judges all sales of a request by its first item, as the levels before registry.LevelMixedSales do.
func isTimelyAtLevel9(tx *store.ReadTx, p *registry.PaymentRequest, day time.Time) bool {
	return hasTakenTimelyMoney(tx, &p.Items[0], day)
}
