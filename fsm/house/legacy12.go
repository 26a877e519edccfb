package house

import (
	"cadastre/registry"
	"cadastre/store"
)

// affordableAtLevel12 returns the cheapest line for a name that the account can buy at the name's deadline, or nil.
// Below registry.LevelHolderChooses, that line is bought.
func (s *spending) affordableAtLevel12(name registry.DomainName) (cheapest *line) {
	available := s.spare
	for _, l := range s.lines {
		switch {
		case l.Name != name:
			continue
		case l.isBought, l.isSetAside:
			return l
		case l.isWanted(registry.WantQuoted):
			available = s.left
		case l.takesNoCredit, l.lacksFee(s.spare):
			continue
		}
		if cheapest == nil || l.price().Less(cheapest.price()) {
			cheapest = l
		}
	}
	if cheapest == nil || available.Less(cheapest.price()) {
		return nil
	}
	return cheapest
}

// isRepeatedAtLevel12 reports whether a payment repeats that of a finished request. Below registry.LevelNoSumRestores,
// such a payment is credit, whatever else it could pay for.
func isRepeatedAtLevel12(tx *store.ReadTx, quoted quotedNeed, isOpenSum bool) bool {
	return tx.FeatureLevel() < registry.LevelNoSumRestores && len(quoted.hasName) == 0 && quoted.needed.IsZero() && !isOpenSum
}
