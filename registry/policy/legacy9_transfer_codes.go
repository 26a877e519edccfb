package policy

import (
	"fmt"

	"cadastre/registry"
)

// FitNewTLD takes transfer_codes out of a new TLD's policy if the cluster does not know that key yet,
// so that the default policy and the models work during an upgrade. It warns if that loses a protection.
func FitNewTLD(tld *registry.TLD, level uint32) (warnings []string) {
	if level >= registry.LevelTransferCodes {
		return nil
	}
	if tld.Policy.TransferCodes == registry.OwnCodeOnly {
		warnings = append(warnings, fmt.Sprintf("transfer_codes = 'own' is left out, since it needs feature level %d: "+
			"set it once you have raised the level", registry.LevelTransferCodes))
	}
	tld.Policy.TransferCodes = 0
	return warnings
}
