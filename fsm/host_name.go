package fsm

import (
	"cadastre/registry"
)

// requireHostName refuses a name that no name server can have. An import brings what there was.
func (r *applier) requireHostName(field string, name registry.DomainName) error {
	if !r.has(registry.LevelHostNames) || r.party == byImport {
		return nil
	}
	return registry.CheckHostName(field, name)
}
