package billing

import (
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// paysRestoresAtLevel12 reports whether an amount pays all the other requests, restores included, as it does at level 12
// alone. All restores have one price, so money that may be paid twice pays none of them.
func (c Choice) paysRestoresAtLevel12(tx *store.ReadTx, all []OtherRequest, amount money.Amount) bool {
	isAtLevel12 := tx.FeatureLevel() >= registry.LevelSumPaysAll && tx.FeatureLevel() < registry.LevelNoSumRestores
	return isAtLevel12 && !c.MayPayTwice && c.isSumWith(tx, all, amount)
}
