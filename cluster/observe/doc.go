// Package observe looks at the registry as resolvers and registrars do. It checks results and knows
// no causes: whether the served zones validate, whether a walk from their parents ends at them, and
// whether the registry's host names work. Each check returns findings for package health.
//
// Start with zones.go, and for the walk with parents.go.
package observe

import (
	"time"

	"cadastre/cluster/health"
	"cadastre/registry"
	"cadastre/store"
)

// The kinds of findings. Each has the alert of that name, with "Cadastre" before it.
const (
	KindZoneInvalid     = health.KindZoneInvalid
	KindZoneUnreachable = "ZoneUnreachable"
	KindNameServers     = "NameServersWrong"
	KindParentDS        = "ParentDSWrong"
	KindParentServers   = "ParentServersWrong"
	KindParentSilent    = "ParentSilent"
	KindHostUncertified = "HostNotInCertificate"
	KindHostMissing     = "HostNotInZone"
)

// Kinds lists them.
func Kinds() []string {
	return []string{
		KindZoneInvalid, KindZoneUnreachable, KindNameServers, KindParentDS, KindParentServers, KindParentSilent, KindHostUncertified, KindHostMissing,
	}
}

// worldTime returns the machine's time, unless a trial cluster's manual clock stands for it.
func worldTime(tx *store.ReadTx, machineNow time.Time) time.Time {
	if tx.ClockMode() == registry.ClockManual {
		return tx.Now()
	}
	return machineNow
}
