package admin

import (
	"time"

	"cadastre/cluster/health"
	"cadastre/escrow/courier"
	"cadastre/registry"
	"cadastre/store"
)

// readEnds collects what can expire, for the findings of the overview.
func readEnds(tx *store.ReadTx, now time.Time) health.Ends {
	ends := health.Ends{Registrars: tx.Registrars()}
	tx.EachLogins(func(l *registry.Logins) {
		if len(l.APITokens) > 0 {
			ends.Logins = append(ends.Logins, l)
		}
	})
	byKey := map[string]time.Time{} // TLDs share recipients, and reading a key verifies its signatures
	for _, tld := range tx.TLDs() {
		for _, recipient := range tld.Policy.Escrow {
			end, isKnown := byKey[recipient.PGPKey]
			if !isKnown {
				end = courier.KeyEnd(recipient.PGPKey, now, health.CertificateSoonDays)
				byKey[recipient.PGPKey] = end
			}
			if !end.IsZero() {
				key := health.EscrowKey{TLD: string(tld.Name), To: recipient.To, EndsAt: end}
				ends.EscrowKeys = append(ends.EscrowKeys, key)
			}
		}
	}
	return ends
}
