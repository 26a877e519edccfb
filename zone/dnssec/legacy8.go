package dnssec

import "cadastre/registry"

// stepToAddDSAtLevel8 leaves the wait for caches to the operator, since the state cannot record the DS
// record of a standby key.
func (p *planner) stepToAddDSAtLevel8(standby *registry.ZoneKey, roll step) step {
	return newStep("add-ds", "%s; only when all its servers have had it for %d h: %s",
		p.addDS(standby), p.dsCacheHours(), roll.text)
}
