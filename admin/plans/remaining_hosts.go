package plans

import "cadastre/query/namestate"

// RemainingHostsWarning warns of the hosts that the holds of a plan leave in the zone, if there are any.
func RemainingHostsWarning(hosts []string) string {
	if len(hosts) == 0 {
		return ""
	}
	return namestate.RemainingHostsText(hosts[:min(len(hosts), maxNamesInWarning)]) + either(len(hosts) > maxNamesInWarning, " and others.", ".")
}
