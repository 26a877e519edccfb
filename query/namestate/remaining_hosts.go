package namestate

import (
	"strings"

	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone"
)

// maxHostsRead limits the subordinate hosts that RemainingHosts reads. Only a hoster's name has
// anywhere near that many.
const maxHostsRead = 100

// RemainingHosts returns the hosts in or below a name on serverHold whose addresses stay in the zone,
// because other names use them as name servers.
func RemainingHosts(tx *store.ReadTx, d *registry.Domain) (remaining []string) {
	tld, found := tx.TLD(d.TLD)
	if !found || d.IsDelegated() || !d.Statuses.Has(registry.StatusServerHold) {
		return nil
	}
	hosts := tx.SubordinateHostsAfter(d.Name, "", maxHostsRead)
	for _, attribute := range d.HostAttributes {
		if attribute.Name == d.Name || attribute.Name.IsBelow(d.Name) {
			hosts = append(hosts, attribute.Name)
		}
	}
	for _, host := range hosts {
		if len(zone.Content(tx, tld, host, 0)) > 0 {
			remaining = append(remaining, string(host))
		}
	}
	return remaining
}

// RemainingHostsText returns a sentence that lists the result of RemainingHosts and says why these
// hosts still resolve.
func RemainingHostsText(hosts []string) string {
	return "These hosts still resolve, because other names use them as name servers: " + strings.Join(hosts, ", ")
}
