package dnssec

import "cadastre/registry"

// stepsAtLevel8 returns all remaining steps of a rollover as one step, since the state at that
// feature level records neither the DS record of a standby key nor the removal of the old DS
// record. command is the command that has the new key take over.
func (p *planner) stepsAtLevel8(next *registry.ZoneKey, command string) step {
	return newStep("add-ds", "%s; only when all its servers have had it for %d h: %s; then wait for "+
		"dnskey_ttl_seconds and propagation_seconds, and have the parent remove the old record "+
		"(you get no reminder of that)", p.addDS(next), p.dsCacheHours(), command)
}
